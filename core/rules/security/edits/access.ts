/** Suggestions that limit who joins the cluster, and what a request may run in it. */

import { definitionOf } from '../../../analysis/values/data-flow';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { type FileFacts, parentOf } from '../../../elixir/facts';
import { children, type Expr, keywordValue } from '../../../elixir/ir';
import { application, gossip } from '../../../libraries/libcluster';
import { replace } from '../../../lint/edits/basic';
import { codeOf, suggest } from '../../../lint/edits/code';
import { addItemAfter, addItems, suggestionOf } from '../../../lint/edits/lists';
import { addRuntimeSetting } from '../../../lint/edits/settings';
import type { Context, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { isNeverRun, type TopologyExpr, topologiesIn } from '../../../project/topologies';
import type { TextEdit } from '../../../text/positions';
import { isForTrying } from '../analysis/cookies';
import { isConditional, lacksSecret } from '../analysis/gossip';
import { otherFiles, together } from './together';

/** Nodes with and without the secret do not find each other, so all topologies get it. Those of other projects are out of reach. */
export function withGossipSecret(file: FileFacts, topology: TopologyExpr, context: Context): readonly Suggestion[] {
  const { project } = context;
  if (isNeverRun(file, project) || project?.neighbours.some((mix) => mix.includes(`:${application}`))) return [];
  const paths = project?.topologies.flatMap(({ strategy, path }) => (strategy === gossip ? path : [])) ?? [];
  const others = [file, ...otherFiles(project, file.path, paths)].flatMap((each) =>
    topologiesIn(each).flatMap((other) =>
      other !== topology && !isForTrying(each.path) && !isNeverRun(each, project) && lacksSecret(each, context, other)
        ? { path: each.path, suggestions: secretFor(each, other, project) }
        : [],
    ),
  );
  return together([{ path: file.path, suggestions: secretFor(file, topology, project) }, ...others], project, 'CLUSTER_SECRET');
}

function secretFor(
  file: FileFacts,
  { name, options, strategy, config, environment }: TopologyExpr,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const isConfig = file.path.endsWith('.exs');
  const read = 'System.fetch_env!("CLUSTER_SECRET")';
  const current = /^import Config\b/m.test(file.text) ? 'config_env()' : file.text.includes('Mix.Config') && 'Mix.env()';
  // Development and tests go on without the variable.
  const secret = current && environment === undefined ? `if(${current} == :prod, do: ${read})` : read;
  const isReadAtBuild = isConfig && !/(?:runtime|releases)\.exs$/.test(file.path);
  // The configuration is merged by key, so a build needs no secret.
  const isMerged = project?.config.some(
    ({ app, keys, path }) => path === file.path && `${app} ${keys.join()}` === `libcluster topologies,${name},strategy`,
  );
  // Where the topology is absent, a secret alone would be one without a strategy.
  const atBoot =
    /\/(?:config|prod)\.exs$/.test(file.path) &&
    !isConditional(file, options) &&
    isMerged &&
    project &&
    addRuntimeSetting(project, `config :libcluster, topologies: [${name}: [config: [secret: ${read}]]]`);
  if (atBoot) return suggest({ title: 'Give Gossip a secret', caveat: 'Set `CLUSTER_SECRET` on every node.' }, atBoot);

  const when = isReadAtBuild ? 'at build time' : `on every node${isConfig ? '' : ', also in development and tests'}`;
  const title = { title: 'Give Gossip a secret', caveat: `Set \`CLUSTER_SECRET\` ${when}.` };
  if (!config) return suggestionOf(title, [strategy && addItemAfter(file.text, strategy.range, `config: [secret: ${secret}]`)]);
  const list = evaluate(file, config.value).expr;
  if (list.kind !== 'list') return [];
  const given = keywordValue(list, 'secret');
  return suggestionOf(title, [given ? replace(given.range, secret) : addItems(file.text, list, [`secret: ${secret}`])]);
}

const sampleEntries = { node: '"name" => :"app@10.0.0.1"', module: '"name" => AllowedModule', function: '"name" => :allowed_function' };

export interface NamedByRequest {
  readonly argument: Expr;
  readonly what: keyof typeof sampleEntries;
}

/** Looks the request's strings up in maps, in place of converting them to atoms. Anything else raises. */
export function withAllowList(file: FileFacts, named: readonly NamedByRequest[]): readonly Suggestion[] {
  const edits = named.map(({ argument, what }): TextEdit | undefined => {
    const conversion = definitionOf(file, argument);
    const [input, ...others] = inputsOf(conversion);
    const parent = parentOf(file, conversion);
    if (!input || others.length > 0 || (parent?.kind === 'call' && parent.applied)) return undefined;
    return replace(conversion.range, `Map.fetch!(%{${tabStop(sampleEntries[what])}}, ${codeOf(file, input.range)})`);
  });
  return suggestionOf(`Look up the ${named.map(({ what }) => what).join(' and ')} in an allowlist`, edits);
}

const inputsOf = (e: Expr): readonly Expr[] =>
  e.kind === 'variable' || e.kind === 'field' || e.kind === 'access' ? [e] : children(e).flatMap(inputsOf);
