/** Suggestions that complete or correct a libcluster topology, and the supervisor that starts it. */

import { lastPart } from '../../../analysis/sources/project-sources';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import type { Entry } from '../../../analysis/values/evaluation/value';
import { snakeCaseOf } from '../../../analysis/values/name-words';
import { type FileFacts, parentOf, textOf } from '../../../elixir/facts';
import { type Expr, keywordPair, type List, type Pair, pairsOf, tupleItems } from '../../../elixir/ir';
import { packageOf } from '../../../libraries/functions';
import { baseNames, strategies, supervisor } from '../../../libraries/libcluster';
import { withConflicts } from '../../../lint/conflicts';
import { replace } from '../../../lint/edits/basic';
import { addChild } from '../../../lint/edits/children';
import { codeOf, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { removeUnusedCode } from '../../../lint/edits/leftovers';
import { removeItem } from '../../../lint/edits/lists';
import type { PlaceholderValue } from '../../../lint/edits/settings';
import type { Fix, SuggestedEdit, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { insertAfter, insertItems } from '../../../project/additions/items';
import { dependencyCode, insertDependencies } from '../../../project/additions/mix-options';
import { appAt, type ProjectFacts } from '../../../project/project';
import { type TopologyExpr, topologiesIn } from '../../../project/topologies';
import type { Label } from '../../../text/labels';
import type { Range, TextEdit } from '../../../text/positions';

function configOf(file: FileFacts, { config }: TopologyExpr): List | undefined {
  const list = config && evaluate(file, config.value).expr;
  return list?.kind === 'list' ? list : undefined;
}

/** Adds pairs under `config:`, and `config:` itself where it is missing. */
function addToConfig(file: FileFacts, topology: TopologyExpr, pairs: readonly string[]): TextEdit | undefined {
  const list = configOf(file, topology);
  if (topology.config) return list && insertItems(file.text, list, pairs);
  return topology.strategy && insertAfter(file.text, topology.strategy, `config: [${pairs.join(', ')}]`);
}

/**
 * Returns a tab stop for a missing option. A node basename defaults to the release name if there is exactly one release; anything else
 * defaults to `System.fetch_env!/1`.
 */
function optionPlaceholder(key: string, project: ProjectFacts | undefined): PlaceholderValue {
  const [release, other] = project?.releaseNames ?? [];
  if (baseNames.includes(key) && release && !other) return { code: `"${tabStop(release)}"`, request: `Check \`${key}\`.` };
  const variable = `CLUSTER_${key.replace(/^kubernetes_/, '').toUpperCase()}`;
  const read = `System.fetch_env!("${variable}")`;
  return {
    code: tabStop(key === 'hosts' ? `Enum.map(String.split(${read}, ","), &String.to_atom/1)` : read),
    request: `Fill in \`${key}\`, or set \`${variable}\`.`,
  };
}

/** Suggests `edits` plus tab stops for the missing `keys`. If no key is missing, the suggestion needs no input. */
export function suggestAddKeys(
  file: FileFacts,
  topology: TopologyExpr,
  keys: readonly string[],
  project: ProjectFacts | undefined,
  title = keys.length > 1 ? 'Add the missing keys' : `Add ${keys[0]}`,
  edits: readonly TextEdit[] = [],
): readonly Suggestion[] {
  if (keys.length === 0) return suggestFix(title, ...edits);
  const options = keys.map((key) => ({ key, ...optionPlaceholder(key, project) }));
  const pairs = options.map(({ key, code }) => `${key}: ${code}`);
  // Without a timeout, `Epmd` connects only once.
  if (keys.includes('hosts') && !keywordPair(configOf(file, topology), 'timeout')) pairs.push('timeout: 30_000');
  return suggestTemplate({ title, caveat: options.map(({ request }) => request).join(' ') }, ...edits, addToConfig(file, topology, pairs));
}

/** Replaces an option's value in the option itself: a variable or an attribute that holds it may have other readers. */
function replaceValue(file: FileFacts, { expr }: Entry, code: string): readonly TextEdit[] {
  const value = expr.kind === 'pair' ? expr.value : tupleItems(expr, 2)[1];
  return value ? [replace(value.range, code), ...removeUnusedCode(file, [value])] : [];
}

/** Replaces a value with an atom. The mode `:hostname` also needs the name of the service. */
export function suggestAtomValue(
  file: FileFacts,
  topology: TopologyExpr,
  entry: Entry,
  atom: string,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const [edits, service] = [replaceValue(file, entry, `:${atom}`), 'kubernetes_service_name'];
  const missing = atom === 'hostname' && !keywordPair(configOf(file, topology), service) ? [service] : [];
  return edits.length > 0 ? suggestAddKeys(file, topology, missing, project, `Use :${atom}`, edits) : [];
}

/** Suggests turning an atom into a string. Secrets, and values such as `nil` or numbers, get a tab stop for the user to fill in. */
export function suggestStringValue(file: FileFacts, entry: Entry, project: ProjectFacts | undefined): readonly Suggestion[] {
  const { name, value } = entry;
  const title = name === 'secret' ? 'Read the secret from the environment' : 'Make it a string';
  if (name !== 'secret' && value.kind === 'atom' && /^(?!(?:nil|true|false|ignore)$)[\w.-]+$/.test(value.value))
    return suggestFix(title, ...replaceValue(file, entry, `"${value.value}"`));
  const { code, request } = optionPlaceholder(name, project);
  return suggestTemplate({ title, caveat: request }, ...replaceValue(file, entry, code));
}

export function suggestRemoveKey(file: FileFacts, entry: Expr): readonly Suggestion[] {
  return suggestFix(
    'Remove this key',
    ...(parentOf(file, entry)?.kind === 'list' ? [removeItem(file, entry.range), ...removeUnusedCode(file, [entry])] : []),
  );
}

export function renameKey(file: FileFacts, { expr, key, name }: Entry, meant: string): Fix | undefined {
  const written = textOf(file, key.expr.range);
  if (expr.kind !== 'pair' || !/^:?\w+:?$/.test(written)) return undefined;
  return { title: `Rename it to ${meant}`, edits: [replace(key.expr.range, written.replace(name, meant))] };
}

/** Moves a sibling key of `config:` into `config:`, under the name that the strategy reads. */
export function suggestMoveIntoConfig(file: FileFacts, topology: TopologyExpr, pair: Pair, name: string): readonly Suggestion[] {
  if (keywordPair(configOf(file, topology), name)) return suggestRemoveKey(file, pair);
  const code = `${name}: ${codeOf(file, pair.value.range)}`;
  const edits = topology.config
    ? [addToConfig(file, topology, [code]), removeItem(file, pair.range)]
    : [replaceCode(file, pair.range, `config: [${code}]`)];
  return suggestFix('Move it under config:', ...edits);
}

/** Moves an option of the topology itself, such as `connect:`, out of `config:`. */
export function suggestMoveOutOfConfig(file: FileFacts, topology: TopologyExpr, entry: Expr, name: string): readonly Suggestion[] {
  const { strategy, options } = topology;
  if (!strategy || entry.kind !== 'pair' || keywordPair(options, name)) return suggestRemoveKey(file, entry);
  const edits = [insertAfter(file.text, strategy, codeOf(file, entry.range)), removeItem(file, entry.range)];
  return suggestFix('Move it out of config:', ...edits);
}

/**
 * Suggests switching to the strategy `meant` and adding its required keys. If `meant` is undefined, suggests each strategy whose required
 * keys are already present.
 */
export function suggestStrategy(
  file: FileFacts,
  topology: TopologyExpr,
  meant: string | undefined,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const list = configOf(file, topology);
  const given = topology.strategy && evaluate(file, topology.strategy.value).expr;
  if (given?.kind !== 'alias') return [];
  const fitting = [...strategies].filter(([, { required }]) => required.length > 0 && required.every((key) => keywordPair(list, key)));
  return (meant === undefined ? fitting.map(([name]) => name) : [meant]).flatMap((name) => {
    const strategy = strategies.get(name);
    const title = `Use ${name.replace('Cluster.Strategy.', '')}`;
    // Skip strategies from other packages: they also need a new dependency and their own options.
    if (!strategy) return [];
    const renamed = new Map<string, TextEdit>();
    for (const { key } of pairsOf(list)) {
      const to = key.kind === 'atom' ? strategy.renamed[key.value] : undefined;
      if (to && !keywordPair(list, to)) renamed.set(to, replace(key.range, textOf(file, key.range).replace(/\w+/, to)));
    }
    const isKnown = list !== undefined || !topology.config;
    const missing = strategy.required.filter((key) => isKnown && !keywordPair(list, key) && !renamed.has(key));
    return suggestAddKeys(file, topology, missing, project, title, [replace(given.range, name), ...renamed.values()]);
  });
}

/** Suggests renaming a duplicate topology by appending its strategy's name, or a number if that name is taken. */
export function suggestUniqueTopologyName(file: FileFacts, { name, strategyName = '' }: TopologyExpr, range: Range): readonly Suggestion[] {
  const kind = snakeCaseOf(lastPart(strategyName));
  const isTaken = kind === '' || topologiesIn(file).some((other) => other.name === `${name}_${kind}`);
  const fresh = `${name}_${isTaken ? topologiesIn(file).length : kind}`;
  return suggestFix('Give this topology its own name', replace(range, textOf(file, range).replace(name, fresh)));
}

export function suggestUniqueChildId(file: FileFacts, child: Expr, given: Expr | undefined, number: number): readonly Suggestion[] {
  const id = `:cluster_supervisor_${number}`;
  const edit = given
    ? replace(given.range, id)
    : replaceCode(file, child.range, `Supervisor.child_spec(${codeOf(file, child.range)}, id: ${id})`);
  return suggestFix('Give this child its own id', edit);
}

/** Suggests starting `Cluster.Supervisor` in the application that depends on libcluster. */
export function suggestClusterSupervisor(project: ProjectFacts): readonly Suggestion[] {
  const caveat = project.dependencies.has('libcluster_postgres')
    ? 'A database outage can then stop the application. The snippet `libcluster-keeper` outlasts one.'
    : undefined;
  return suggestWithSupervisor(project, { title: 'Start Cluster.Supervisor with the application', caveat });
}

/** Adds a strategy's package. Also starts the supervisor if the project lacks it, and `isConfigured` says that it would find the topology. */
export function suggestPackage(project: ProjectFacts, name: string, isConfigured: boolean): readonly Suggestion[] {
  const item = dependencyCode({ name, requirement: `${packageOf(name)?.requirement}` });
  const mix = project.sources.at('mix.exs')?.facts();
  const place = mix && insertDependencies(mix, [item]);
  const dependency = place && !place.doubt ? { ...place.edit, path: 'mix.exs' } : undefined;
  // Under a plain supervisor, the Postgres strategy stops the application in a database outage.
  const startsToo = isConfigured && name !== 'libcluster_postgres' && !project.code.mentions(supervisor);
  const label = { title: 'Add the package and start Cluster.Supervisor', caveat: 'Run `mix deps.get`.' };
  const both = startsToo ? suggestWithSupervisor(project, label, dependency) : [];
  if (both.length > 0) return both;
  const caveat = 'Run `mix deps.get`. If nothing starts the topology, `libcluster-supervisor-wiring` reports that next.';
  return suggestFix({ title: 'Add the package to mix.exs', caveat }, dependency);
}

function suggestWithSupervisor(
  project: ProjectFacts,
  label: Label,
  ...others: readonly (SuggestedEdit | undefined)[]
): readonly Suggestion[] {
  const app = appAt(project.apps, project.dependencies.get('libcluster')?.place?.path ?? '');
  const topologies = 'Application.get_env(:libcluster, :topologies, [])';
  const child = addChild(project, app, (namespace) => `{Cluster.Supervisor, [${topologies}, [name: ${namespace}.ClusterSupervisor]]}`);
  return child ? withConflicts(child.conflicts, suggestFix(label, ...others, child.edit)) : [];
}
