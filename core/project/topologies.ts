/** Finds a file's libcluster topologies: in config, variables, module attributes and child specs. */

import { registerDerive } from '../analysis/sources/file-queries';
import { roleOf } from '../analysis/sources/file-role';
import { clausesOf } from '../analysis/values/data-flow';
import { evaluate } from '../analysis/values/evaluation/evaluate';
import { alternativesOf, entriesOf, envVariableReadBy, type ListValue, textOf, type Value } from '../analysis/values/evaluation/value';
import { ancestorsOf, collect, enclosing, type FileFacts, functionsIn, onceFor, parentOf, textOf as textAt } from '../elixir/facts';
import { type Call, conditionOf, descendants, type Expr, isAlias, isAtom, type Pair, tupleItems } from '../elixir/ir';
import * as libcluster from '../libraries/libcluster';
import { nearest } from '../text/nearest';
import { isOneOf } from '../text/one-of';
import { contains, type Place, type Range } from '../text/positions';
import { configIn, isUnconditional } from './config';
import {
  type Environments,
  environmentBit,
  environmentsAt,
  environmentsOfPath,
  everyEnvironment,
  singleEnvironmentOf,
} from './environment';
import { deploymentEnvironmentOfPath } from './platforms/workload';
import { type Environment, isDependencyOlderThan, type ProjectFacts } from './project';

/** A topology as it is written: `name: [strategy: Module, config: [...]]`. */
export interface TopologyExpr {
  /** Empty if the option list has no name. */
  readonly name: string;
  /** The range of the name and its options, or of the options alone. */
  readonly range: Range;
  readonly nameRange?: Range;
  /** The expression that produces the options, usually a keyword list. */
  readonly options: Expr;
  /** All options written as `key: value`, including unrecognised ones. */
  readonly pairs: readonly Pair[];
  /** There may be more options than `pairs`. */
  readonly open: boolean;
  readonly strategy: Pair | undefined;
  /** Full name of the strategy's module, where it is known. */
  readonly strategyName?: string;
  readonly config: Pair | undefined;
  readonly connect: Pair | undefined;
  readonly disconnect: Pair | undefined;
  readonly listNodes: Pair | undefined;
  readonly environment?: Environment;
}

/** Returns the file's libcluster topologies in source order. */
export const topologiesIn = onceFor((file: FileFacts): readonly TopologyExpr[] => {
  const topologies = new Map<number, TopologyExpr>();
  if (libcluster.topologyWords.test(file.text)) {
    const collector: Collector = { file, topologies, named: environmentsOfFile(file.path) };
    collectFromConfig(collector);
    collectFromChildSpecs(collector);
    collectByName(collector);
    collectByStrategy(collector);
  }
  return [...topologies.values()].sort((a, b) => a.range.start - b.range.start);
});

/** Like `environmentsOfPath`, but also recognises per-environment modules such as `lib/app/config/runtime/dev.ex`. */
function environmentsOfFile(path: string): Environments {
  const named = /\/(?:config|runtime)\/(dev|test)\.ex$/.exec(path)?.[1];
  return named === undefined ? environmentsOfPath(path) : environmentBit(named);
}

/** Matches the standard config files, which are assumed to be loaded even if no `import_config` names them. */
const standardConfigFilePattern = /\/?(?:config|runtime|releases|prod|prod\.secret|dev|test)\.exs$/;

/**
 * Whether the topology is dead config: nothing imports its file, or it is under `config :libcluster` and no code reads that. Since version
 * 3, libcluster does not read its own application environment.
 */
export const isTopologyUnused = (file: FileFacts, topology: TopologyExpr, project: ProjectFacts | undefined): boolean =>
  isTopologyFileUnused(file.path, isInLibclusterConfig(file, topology), project);

/**
 * Whether the project defines an application but never mentions `Cluster.Supervisor`. False before libcluster 3.0, which started that
 * supervisor automatically.
 */
export function startsNoTopology(project: ProjectFacts): boolean {
  if (isDependencyOlderThan(project, libcluster.application, '3') || project.code.names(libcluster.supervisor)) return false;
  const modules = project.code.filesWith([/Application\b(?!\.)/]).flatMap((file) => file.modules);
  return modules.some(({ behaviours }) => behaviours.includes('Application'));
}

/**
 * Whether the file's topologies are never started, so that editing them has no effect. A file named after an environment is assumed to be
 * imported.
 */
export const areTopologiesNeverStarted = ({ path }: FileFacts, project: ProjectFacts | undefined): boolean =>
  project !== undefined &&
  (startsNoTopology(project) || (deploymentEnvironmentOfPath(path) === undefined && isTopologyFileUnused(path, false, project)));

/** Whether the topology is in `config :libcluster`. */
export const isInLibclusterConfig = (file: FileFacts, { options }: TopologyExpr): boolean =>
  [...ancestorsOf(file, options)].some((e) => e.kind === 'call' && e.name === 'config' && isAtom(e.args[0], libcluster.application));

export function isTopologyFileUnused(file: string, isOfLibcluster: boolean, project: ProjectFacts | undefined): boolean {
  const name = file.slice(file.lastIndexOf('/') + 1);
  const isImported = project?.code.filesWith(['import_config', `"${name}"`]).some(({ path }) => roleOf(path) === 'setting');
  const isSetting = /(?:^|\/)config\/|^[^/]*$/.test(file);
  // Distillery's `config_providers` load files from `rel/`, often under another name.
  const isProvided = /(?:^|\/)rel\//.test(file) && project?.textOf('rel/config.exs')?.includes('config_providers');
  if (file.endsWith('.exs') && !isProvided && !(isSetting && (!project || isImported || standardConfigFilePattern.test(file)))) return true;
  if (!project || !isOfLibcluster || isDependencyOlderThan(project, libcluster.application, '3')) return false;
  return !project.code.filesWith([`:${libcluster.application}`]).some(({ path }) => roleOf(path) === 'production');
}

/** Whether a later production config file overrides the strategy of the topology at this location. */
export function isStrategyReplaced(config: ProjectFacts['config'], { path, range }: Place): boolean {
  const strategies = config.filter((entry) => entry.keys.at(-1) === 'strategy' && (entry.environment ?? 'prod') === 'prod');
  const own = strategies.find((entry) => entry.path === path && contains(range, entry.value.range));
  if (!own) return false;
  // `staging.exs` counts as production too, but is never read together with `prod.exs`.
  const overriding = own.environment ? /\b(?:runtime|releases)\.exs$/ : /\b(?:runtime|releases|prod)\.exs$/;
  const later = strategies.slice(strategies.indexOf(own)).filter((entry) => entry.path !== path && overriding.test(entry.path));
  return later.some((entry) => entry.app === own.app && entry.keys.join() === own.keys.join() && isUnconditional(entry));
}

/** Whether an enclosing condition reads an environment variable. Whoever sets that variable presumably sets the node names too. */
export function isGatedByEnvVariable(file: FileFacts, { options }: Pick<TopologyExpr, 'options'>): boolean {
  const parts = [...ancestorsOf(file, options)].flatMap((e) => conditionOf(e) ?? []).flatMap((condition) => [...descendants(condition)]);
  return parts.some((e) => (e.kind === 'variable' || e.kind === 'call') && envVariableReadBy(evaluate(file, e)) !== undefined);
}

interface Collector {
  readonly file: FileFacts;
  /** Keyed by the id of each topology's options expression. */
  readonly topologies: Map<number, TopologyExpr>;
  readonly named: Environments;
}

/** Collects the topologies in `config :libcluster, topologies: …`. */
function collectFromConfig(to: Collector): void {
  for (const entry of configIn(to.file)) {
    if (entry.app === libcluster.application && entry.keys.length === 1 && entry.keys[0] === 'topologies') {
      addTopologies(to, evaluate(to.file, entry.value), entry.environment ? environmentBit(entry.environment) : everyEnvironment, false);
    }
  }
}

/** Collects the topologies in `{Cluster.Supervisor, [topologies, options]}` and `Cluster.Supervisor.start_link([topologies])`. */
function collectFromChildSpecs(to: Collector): void {
  const add = (argument: Expr | undefined): void => {
    if (!argument) return;
    const value = evaluate(to.file, argument);
    const first = value.kind === 'list' ? value.items[0] : undefined;
    addTopologies(to, first && first.kind !== 'tuple' ? first : value, environmentsAt(to.file, argument), false);
  };
  for (const name of ['start_link', 'child_spec']) {
    for (const call of to.file.calls.get(`${libcluster.supervisor}.${name}`) ?? []) add(call.args[0]);
  }
  if (!to.file.text.includes(libcluster.supervisor) && !to.file.text.includes(`alias ${libcluster.namespace}`)) return;
  for (const [module, argument] of to.file.exprs.map((e) => tupleItems(e, 2))) if (isAlias(module, libcluster.supervisor)) add(argument);
}

/** Collects the values of variables, attributes and functions whose name contains `topology` or `topologies`. */
function collectByName(to: Collector): void {
  if (!to.file.text.includes('topolog')) return;
  const isName = (name: string): boolean => /topolog(?:y|ies)/.test(name);
  for (const e of to.file.exprs) {
    if (e.kind === 'match' && e.pattern.kind === 'variable' && isName(e.pattern.name))
      addTopologies(to, evaluate(to.file, e.value), everyEnvironment, true);
    else if (e.kind === 'attribute-write' && isName(e.name)) addTopologies(to, evaluate(to.file, e.value), everyEnvironment, true);
  }
  for (const def of functionsIn(to.file)) {
    if (!isName(def.name) || (def.kind !== 'def' && def.kind !== 'defp')) continue;
    for (const { body } of clausesOf(def)) addTopologies(to, evaluate(to.file, body), everyEnvironment, true);
  }
}

/** Collects any remaining keyword list whose `strategy:` is from libcluster or one of its add-on packages. */
function collectByStrategy(to: Collector): void {
  const known = new Set([...to.topologies.values()].map(({ strategy }) => strategy));
  for (const e of to.file.exprs) {
    if (e.kind !== 'list') continue;
    const strategy = e.items.find((item): item is Pair => item.kind === 'pair' && isAtom(item.key, 'strategy'));
    if (!strategy || to.topologies.has(e.id) || known.has(strategy)) continue;
    const value = evaluate(to.file, strategy.value);
    if (!alternativesOf(value).some((v) => v.kind === 'module' && libcluster.isStrategy(v.name))) continue;
    if (!e.items.every(isOption)) continue;
    const options = evaluate(to.file, e);
    if (options.kind === 'list') addTopology(to, topologyNameOf(to.file, e), options, everyEnvironment);
  }
}

const configKeys = new Set([...libcluster.strategies.values()].flatMap((s) => [...s.required, ...s.optional, ...Object.keys(s.renamed)]));

/**
 * Whether the item could be a libcluster option, even a misplaced or misspelt one. Rules out other libraries' settings that also contain a
 * strategy.
 */
function isOption(item: Expr): boolean {
  if (item.kind !== 'pair' || item.key.kind !== 'atom') return true;
  const { value: key } = item.key;
  return libcluster.topologyKeys.includes(key) || configKeys.has(key) || nearest(key, libcluster.topologyKeys) !== undefined;
}

type TopologyName = Pick<TopologyExpr, 'name' | 'nameRange' | 'range'>;

/** Returns the name of a topology's option list: from `name: [...]`, `{:name, [...]}`, a `put` call, or the variable that holds it. */
function topologyNameOf(file: FileFacts, options: Expr): TopologyName {
  const parent = parentOf(file, options);
  if (parent?.kind === 'pair' && parent.value === options) return topologyNameFromKey(parent.key, parent.range, options);
  if (parent?.kind === 'tuple' && parent.items.length === 2 && parent.items[0])
    return topologyNameFromKey(parent.items[0], parent.range, options);
  if (parent?.kind === 'match' && parent.pattern.kind === 'variable') return { name: parent.pattern.name, range: options.range };
  if (parent?.kind === 'call' && parent.name === 'put' && parent.args[2] === options && parent.args[1]) {
    return topologyNameFromKey(parent.args[1], parent.range, options);
  }
  return { name: '', range: options.range };
}

function topologyNameFromKey(key: Expr, range: Range, options: Expr): TopologyName {
  if (key.kind === 'atom' || key.kind === 'alias') return { name: key.kind === 'atom' ? key.value : key.name, nameRange: key.range, range };
  return { name: '', range: options.range };
}

/** Adds each entry of a topology list. `reached` is the environments that use the list. With `unsure`, skips entries without a strategy. */
function addTopologies(to: Collector, topologies: Value, reached: Environments, unsure: boolean): void {
  for (const option of alternativesOf(topologies)) {
    for (const entry of entriesOf(option) ?? []) {
      for (const options of alternativesOf(entry.value)) {
        if (options.kind !== 'list' || !entriesOf(options)) continue;
        if (unsure && !options.items.some((item) => isStrategyEntry(item))) continue;
        const branches = branchesOf(to.file, options);
        for (const branch of branches) addTopology(to, { name: entry.name, range: branch.expr.range }, branch, reached);
        if (branches.length > 0) continue;
        const range = entry.expr.kind === 'pair' || entry.expr.kind === 'tuple' ? entry.expr.range : options.expr.range;
        addTopology(to, { name: entry.name, nameRange: entry.key.expr.range, range }, options, reached);
      }
    }
  }
}

/** Splits options chosen by a conditional into one list per branch. Evaluation merges them, but each is a separate topology. */
function branchesOf(file: FileFacts, options: ListValue): readonly ListValue[] {
  const strategies = options.items.filter(isStrategyEntry);
  const isChosen = strategies.length > 1 || isOneOf(options.expr.kind, 'if', 'case', 'cond', 'with', 'try');
  if (options.expr.kind === 'list' || !options.open || !isChosen) return [];
  return strategies.flatMap(({ expr }) => {
    const written = parentOf(file, expr);
    const value = written && evaluate(file, written);
    // A list that is an operand, an argument or an assigned value may get more options later.
    const isPart = written !== undefined && isOneOf(parentOf(file, written)?.kind, 'binary', 'call', 'match', 'attribute-write');
    return value?.kind === 'list' ? { ...value, open: value.open || isPart } : [];
  });
}

/** Whether the item is `strategy: Module`, as opposed to a supervisor's `strategy: :one_for_one`. */
function isStrategyEntry(item: Value): boolean {
  const [key, value] = item.kind === 'tuple' ? item.items : [];
  return key?.kind === 'atom' && key.value === 'strategy' && value?.kind === 'module';
}

function addTopology(to: Collector, name: TopologyName, options: ListValue, reached: Environments): void {
  const id = options.expr.id;
  if (to.topologies.has(id)) return;
  const pairs = options.items.flatMap((item) => (item.expr.kind === 'pair' ? [item.expr] : []));
  const pairOf = (key: string): Pair | undefined => pairs.find((p) => isAtom(p.key, key));
  const strategy = pairOf('strategy');
  const module = strategy && evaluate(to.file, strategy.value);
  const branch = environmentsAt(to.file, options.expr);
  // A branch for development stays out of production, also in a file that only production loads.
  const environment = singleEnvironmentOf(branch & reached & to.named || branch & to.named || branch || to.named);

  to.topologies.set(id, {
    ...name,
    options: options.expr,
    pairs,
    open: options.open || pairs.length < options.items.length,
    strategy,
    ...(module?.kind === 'module' && { strategyName: module.name }),
    config: pairOf('config'),
    connect: pairOf('connect'),
    disconnect: pairOf('disconnect'),
    listNodes: pairOf('list_nodes'),
    ...(environment && { environment }),
  });
}

/** Returns the `hosts` of a `Cluster.Strategy.Epmd` topology, or undefined unless all of them are known. */
export function hostsOf(file: FileFacts, topology: TopologyExpr): { readonly nodes: readonly string[]; readonly range: Range } | undefined {
  if (!libcluster.byHosts.test(topology.strategyName ?? '') || !topology.config) return undefined;
  const hosts = entriesOf(evaluate(file, topology.config.value))?.find(({ name }) => name === 'hosts')?.value;
  const nodes = hosts?.kind === 'list' && !hosts.open ? hosts.items.map((item) => nodeOf(file, item)) : [undefined];
  return hosts && nodes.every((node) => node !== undefined) ? { nodes, range: hosts.expr.range } : undefined;
}

/** Returns the nodes of a literal `:ra` member list among the call's arguments: `[{:kv, :"a@host"}, …]`. */
export function literalRaftMembersOf(
  file: FileFacts,
  call: Call,
): { readonly nodes: readonly string[]; readonly range: Range } | undefined {
  for (const argument of call.args) {
    const list = evaluate(file, argument);
    if (list.kind !== 'list' || list.open || list.items.length === 0) continue;
    const nodes = list.items.map((item) =>
      item.kind === 'tuple' && item.items.length === 2 && item.items[1] ? nodeOf(file, item.items[1]) : undefined,
    );
    if (!nodes.includes(undefined)) return { nodes: nodes as string[], range: list.expr.range };
  }
  return undefined;
}

/** Returns a node name. For an interpolated atom such as `:"app@10.0.0.#{i}"`, which still denotes one node, returns its source text. */
function nodeOf(file: FileFacts, value: Value): string | undefined {
  const written = value.kind === 'unknown' && value.expr.kind === 'unknown' ? textAt(file, value.expr.range) : '';
  const name = textOf(value) ?? (/^:["']/.test(written) ? written.slice(2, -1) : '');
  return name.includes('@') ? name : undefined;
}

/**
 * Returns, for each child spec of libcluster's supervisor in the file, whether it is directly in a list and outside any `if`, `case` or
 * `cond`.
 */
export const unconditionalStartFlagsIn = (file: FileFacts): readonly boolean[] =>
  collect(file.exprs, (e) => {
    if (!isAlias(tupleItems(e)[0], libcluster.supervisor)) return [];
    return parentOf(file, e)?.kind === 'list' && !enclosing(file, e, 'if', 'case', 'cond');
  });
registerDerive(unconditionalStartFlagsIn);
