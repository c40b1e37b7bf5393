/** Suggestions that complete or correct a libcluster topology, and the supervisor that starts it. */

import { lastPart } from '../../../analysis/sources/project-sources';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import type { Entry } from '../../../analysis/values/evaluation/value';
import { snakeCaseOf } from '../../../analysis/values/name-words';
import { type FileFacts, parentOf, textOf } from '../../../elixir/facts';
import { type Expr, keywordPair, type List, type Pair, pairsOf } from '../../../elixir/ir';
import { baseNames, strategies } from '../../../libraries/libcluster';
import { replace } from '../../../lint/edits/basic';
import { addChildren } from '../../../lint/edits/children';
import { codeOf, replaceCode } from '../../../lint/edits/code';
import { withoutLeftovers } from '../../../lint/edits/leftovers';
import { addItemAfter, addItems, removeItem, suggestionOf } from '../../../lint/edits/lists';
import type { Fix, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { appAt } from '../../../project/project';
import { type TopologyExpr, topologiesIn } from '../../../project/topologies';
import type { Range, TextEdit } from '../../../text/positions';

function configOf(file: FileFacts, { config }: TopologyExpr): List | undefined {
  const list = config && evaluate(file, config.value).expr;
  return list?.kind === 'list' ? list : undefined;
}

/** Adds pairs under `config:`, and `config:` itself where it is missing. */
function addToConfig(file: FileFacts, topology: TopologyExpr, pairs: readonly string[]): TextEdit | undefined {
  const list = configOf(file, topology);
  if (topology.config) return list && addItems(file.text, list, pairs);
  return topology.strategy && addItemAfter(file.text, topology.strategy.range, `config: [${pairs.join(', ')}]`);
}

/** A key with a conventional value, for the user to confirm. */
function samplePair(key: string, project: ProjectFacts | undefined): string {
  const app = project?.releaseNames[0] ?? 'my_app';
  const label = app.replaceAll('_', '-');
  if (key === 'hosts') return `hosts: [${tabStop(`:"${app}@10.0.0.1", :"${app}@10.0.0.2"`)}]`;
  const samples: Record<string, string> = { query: `${label}.internal`, kubernetes_selector: `app=${label}`, namespace: 'default' };
  return `${key}: "${tabStop(baseNames.includes(key) ? app : (samples[key] ?? `${label}-headless`))}"`;
}

const listed = (keys: readonly string[]): string => keys.map((key) => `\`${key}\``).join(' and ');

export function withKeys(
  file: FileFacts,
  topology: TopologyExpr,
  keys: readonly string[],
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const pairs = keys.map((key) => samplePair(key, project));
  // Without a timeout, `Epmd` connects only once.
  if (keys.includes('hosts') && !keywordPair(configOf(file, topology), 'timeout')) pairs.push('timeout: 30_000');
  return suggestionOf({ title: keys.length > 1 ? 'Add the missing keys' : `Add ${keys[0]}`, caveat: `Fill in ${listed(keys)}.` }, [
    addToConfig(file, topology, pairs),
  ]);
}

/** Replaces a value with an atom. The mode `:hostname` also needs the name of the service. */
export function withValue(
  file: FileFacts,
  topology: TopologyExpr,
  value: Expr,
  atom: string,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const [title, edit, service] = [`Use :${atom}`, replace(value.range, `:${atom}`), 'kubernetes_service_name'];
  if (atom !== 'hostname' || keywordPair(configOf(file, topology), service)) return suggestionOf(title, [edit]);
  return suggestionOf({ title, caveat: 'Fill in the service.' }, [edit, addToConfig(file, topology, [samplePair(service, project)])]);
}

export function withoutKey(file: FileFacts, entry: Expr): readonly Suggestion[] {
  return suggestionOf(
    'Remove this key',
    parentOf(file, entry)?.kind === 'list' ? [removeItem(file.text, entry.range), ...withoutLeftovers(file, [entry])] : [],
  );
}

export function renameKey(file: FileFacts, { expr, key, name }: Entry, meant: string, isKnown: boolean): Fix | undefined {
  const written = textOf(file, key.expr.range);
  if (expr.kind !== 'pair' || !/^:?\w+:?$/.test(written)) return undefined;
  const fix = { title: `Rename it to ${meant}`, edits: [replace(key.expr.range, written.replace(name, meant))] };
  return isKnown ? fix : { ...fix, safety: 'unsafe' };
}

/** Moves a key that stands beside `config:` into it, under the name that the strategy reads. */
export function movedIntoConfig(file: FileFacts, topology: TopologyExpr, pair: Pair, name: string): readonly Suggestion[] {
  if (keywordPair(configOf(file, topology), name)) return withoutKey(file, pair);
  const code = `${name}: ${codeOf(file, pair.value.range)}`;
  const edits = topology.config
    ? [addToConfig(file, topology, [code]), removeItem(file.text, pair.range)]
    : [replaceCode(file, pair.range, `config: [${code}]`)];
  return suggestionOf('Move it under config:', edits);
}

/** Moves an option of the topology itself, such as `connect:`, out of `config:`. */
export function movedOutOfConfig(file: FileFacts, topology: TopologyExpr, entry: Expr, name: string): readonly Suggestion[] {
  const { strategy, options } = topology;
  if (!strategy || entry.kind !== 'pair' || keywordPair(options, name)) return withoutKey(file, entry);
  const edits = [addItemAfter(file.text, strategy.range, codeOf(file, entry.range)), removeItem(file.text, entry.range)];
  return suggestionOf('Move it out of config:', edits);
}

/** Uses the strategy that was meant, with the keys that it needs. Without one, each strategy whose keys are all there. */
export function withStrategy(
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
    if (!strategy) return suggestionOf({ title, caveat: 'Needs its package and its options.' }, [replace(given.range, name)]);
    const renamed = new Map<string, TextEdit>();
    for (const { key } of pairsOf(list)) {
      const to = key.kind === 'atom' ? strategy.renamed[key.value] : undefined;
      if (to && !keywordPair(list, to)) renamed.set(to, replace(key.range, textOf(file, key.range).replace(/\w+/, to)));
    }
    const isKnown = list !== undefined || !topology.config;
    const missing = strategy.required.filter((key) => isKnown && !keywordPair(list, key) && !renamed.has(key));
    const pairs = missing.map((key) => samplePair(key, project));
    const added = missing.length > 0 ? [addToConfig(file, topology, pairs)] : [];
    const caveat = missing.length > 0 ? `Fill in ${listed(missing)}.` : undefined;
    return suggestionOf({ title, caveat }, [replace(given.range, name), ...renamed.values(), ...added]);
  });
}

/** After its strategy, where that tells the two apart. */
export function withOwnName(file: FileFacts, { name, strategyName = '' }: TopologyExpr, range: Range): readonly Suggestion[] {
  const kind = snakeCaseOf(lastPart(strategyName));
  const isTaken = kind === '' || topologiesIn(file).some((other) => other.name === `${name}_${kind}`);
  const fresh = `${name}_${isTaken ? topologiesIn(file).length : kind}`;
  return suggestionOf('Give this topology its own name', [replace(range, textOf(file, range).replace(name, tabStop(fresh)))]);
}

export function withOwnId(file: FileFacts, child: Expr, given: Expr | undefined, number: number): readonly Suggestion[] {
  const id = tabStop(`:cluster_supervisor_${number}`);
  const edit = given
    ? replace(given.range, id)
    : replaceCode(file, child.range, `Supervisor.child_spec(${codeOf(file, child.range)}, id: ${id})`);
  return suggestionOf('Give this child its own id', [edit]);
}

/** In the application that depends on libcluster. */
export function withSupervisor(project: ProjectFacts): readonly Suggestion[] {
  const app = appAt(project.apps, project.dependencies.get('libcluster')?.place?.path ?? '')?.name;
  const topologies = 'Application.get_env(:libcluster, :topologies, [])';
  const child = addChildren(project, app, (namespace) => [`{Cluster.Supervisor, [${topologies}, [name: ${namespace}.ClusterSupervisor]]}`]);
  return suggestionOf('Start Cluster.Supervisor with the application', [child]);
}
