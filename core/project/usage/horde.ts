/** Registries and supervisors of Horde that code starts, with their options. */

import type { Code } from '../../analysis/code';
import { lastPart } from '../../analysis/sources';
import { calledFunction, definitionOf } from '../../analysis/values';
import { callsTo, type FileFacts, findModule, functionClauseOf, groupBy, onceFor, parentOf } from '../../elixir/facts';
import { type Alias, type Call, descendants, type Expr, type Pair, tagOf } from '../../elixir/ir';
import { contains, type Range } from '../../text/positions';
import type { ProjectFacts } from '../project';
import { optionIn } from './cluster-names';

export type HordeModule = 'Horde.Registry' | 'Horde.DynamicSupervisor';

export interface HordeStart {
  readonly module: HordeModule;
  /** Where the module is named: `Horde.Registry` of the child, or the function that is called. */
  readonly at: Range;
  /** The keyword list of the options, as far as it is written in one place. */
  readonly options: Expr;
  /** The module is a callback module's own: other options, and the name, are given elsewhere. */
  readonly callback: boolean;
}

/** Children `{Horde.Registry, options}`, and calls of `start_link/1`, `child_spec/1` and `init/1`, in the order of the text. */
export const hordeStartsIn = onceFor((file: FileFacts): readonly HordeStart[] => {
  const found: HordeStart[] = [];
  for (const e of file.exprs) {
    if (e.kind !== 'tuple') continue;
    const [named, options, starting] = e.items;
    const module = hordeModule(named);
    if (!module || !options) continue;
    if (e.items.length === 2) found.push({ module, at: (named as Alias).range, options, callback: false });
    // `start: {Horde.Registry, :start_link, [options]}`
    const [only, ...others] = starting?.kind === 'list' ? starting.items : [];
    const isStart = options.kind === 'atom' && options.value === 'start_link';
    if (isStart && only && others.length === 0) found.push({ module, at: (named as Alias).range, options: only, callback: false });
  }
  for (const module of modules) {
    for (const call of callsTo(file, [`${module}.start_link/1`, `${module}.child_spec/1`, `${module}.init/1`])) {
      const [options] = call.args;
      if (options) found.push({ module, at: call.callee, options, callback: call.name === 'init' });
    }
    // With a callback module, what its `init/1` is given: usually the options.
    for (const call of callsTo(file, [`${module}.start_link/2`, `${module}.start_link/3`])) {
      const [named, options] = call.args;
      if (named?.kind === 'alias' && options) found.push({ module, at: call.callee, options, callback: true });
    }
  }
  return found.sort((a, b) => a.at.start - b.at.start);
});

/** Whether the project starts registries of Horde and gives none of them members: then each node has its own, with only its own processes. */
export function areRegistriesAlone(code: Code): boolean {
  const alone = code.gather(['Horde'], startsAlone);
  return alone.length > 0 && alone.every(Boolean) && !['set_members', 'join_hordes', 'NodeListener'].some(code.mentions);
}

const startsAlone = (file: FileFacts): readonly boolean[] =>
  hordeStartsIn(file)
    .filter(({ module }) => module === 'Horde.Registry')
    .map((start) => !start.callback && hordeKeys(file, start) !== undefined && !hordeOption(file, start, 'members'));

/** A part of the options of one Horde, with the file that holds it. */
export interface HordePart {
  readonly file: FileFacts;
  readonly start: HordeStart;
}

/**
 * The supervisors and registries that this file starts or defines, each with all parts of its options: of a callback module also those of the
 * children `{MyApp.Sup, options}` elsewhere in the project, which come first because they win.
 */
export function hordesIn(file: FileFacts, project: ProjectFacts | undefined): readonly (readonly HordePart[])[] {
  const plain = hordeStartsIn(file).filter((start) => !start.callback);
  const named = new Set<string>();
  for (const module of file.modules) if (hordeBehaviour(module.behaviours)) named.add(module.name);
  for (const e of file.exprs) {
    const [first] = e.kind === 'tuple' && e.items.length === 2 ? e.items : [];
    if (first?.kind === 'alias' && hordeBehaviour(project?.code.moduleNamed(first.name)?.behaviours ?? [])) named.add(first.name);
  }
  return [...plain.map((start) => [{ file, start }]), ...[...named].map((name) => partsOf(name, file, project))];
}

function hordeBehaviour(behaviours: readonly string[]): HordeModule | undefined {
  return modules.find((module) => behaviours.includes(module));
}

function partsOf(name: string, file: FileFacts, project: ProjectFacts | undefined): readonly HordePart[] {
  const files = [file, ...(project?.code.factsWith([lastPart(name)]) ?? []).filter((other) => other.path !== file.path)];
  const home = files.find((other) => findModule(other, name));
  const module = home && findModule(home, name);
  const behaviour = module && hordeBehaviour(module.behaviours);
  if (!home || !module || !behaviour) return [];
  const children = files.flatMap((other) => childrenOf(name, behaviour, other));
  const own = hordeStartsIn(home).filter((start) => start.callback && contains(module.range, start.at));
  return [...children, ...own.map((start) => ({ file: home, start }))];
}

function childrenOf(name: string, module: HordeModule, file: FileFacts): readonly HordePart[] {
  const children = childrenByName(file).get(name) ?? [];
  return children.map(({ at, options }) => ({ file, start: { module, at, options, callback: true } }));
}

/** Pairs of a module and its options, as children are written, by the module's name. */
const childrenByName = onceFor((file: FileFacts) => {
  const pairs = file.exprs.flatMap((e) => {
    const [first, options] = e.kind === 'tuple' && e.items.length === 2 ? e.items : [];
    return first?.kind === 'alias' && options ? [{ name: first.name, at: first.range, options }] : [];
  });
  return groupBy(pairs, (pair) => pair.name);
});

/** The option that holds for a Horde, and the file that sets it. */
export function effectiveOption(parts: readonly HordePart[], name: string): (HordeOption & { readonly file: FileFacts }) | undefined {
  for (const { file, start } of parts) {
    const option = hordeOption(file, start, name);
    if (option) return { ...option, file };
  }
  return undefined;
}

const modules: readonly HordeModule[] = ['Horde.Registry', 'Horde.DynamicSupervisor'];

function hordeModule(e: Expr | undefined): HordeModule | undefined {
  return e?.kind === 'alias' ? modules.find((module) => module === e.name) : undefined;
}

/** An option where it is written: with its key, or put into the list by a call. */
export function hordeOption(file: FileFacts, { options }: HordeStart, name: string): HordeOption | undefined {
  const value = optionIn(file, options, name);
  const pair = value && parentOf(file, value);
  return value && { value, range: pair?.kind === 'pair' ? pair.range : value.range };
}

export interface HordeOption {
  readonly value: Expr;
  readonly range: Range;
}

/** The keys of the options, when all of them are written out; undefined when some may come from elsewhere. */
export function hordeKeys(file: FileFacts, { options }: HordeStart): readonly Pair[] | undefined {
  const list = definitionOf(file, options);
  if (list.kind !== 'list' || list.tail) return undefined;
  const pairs = list.items.filter((item): item is Pair => item.kind === 'pair' && item.key.kind === 'atom');
  return pairs.length === list.items.length ? pairs : undefined;
}

/** Whether a supervisor places its children by a quorum. */
export function usesQuorum(parts: readonly HordePart[]): boolean {
  const strategy = effectiveOption(parts, 'distribution_strategy');
  const value = strategy && definitionOf(strategy.file, strategy.value);
  return value?.kind === 'alias' && value.name === 'Horde.UniformQuorumDistribution';
}

/** What makes the members of a Horde follow the visible nodes: `:auto`, or a read of them; undefined where they are named. */
export function followsNodes(members: HordeOption & { readonly file: FileFacts }): Expr | undefined {
  const value = definitionOf(members.file, members.value);
  return value.kind === 'atom' && value.value === 'auto' ? value : visibleNodesIn(members.file, members.value);
}

/** The read of the visible nodes from which a list of members is made, directly or in a function of the module. */
export function visibleNodesIn(file: FileFacts, e: Expr, hops = 3): Call | undefined {
  const value = definitionOf(file, e);
  for (const inside of descendants(value)) {
    if (inside.kind !== 'call') continue;
    if (/^(?:Node\.list|:erlang\.nodes)$/.test(`${inside.module}.${inside.name}`)) return inside;
    for (const { clause } of (hops > 0 && calledFunction(file, inside)?.clauses) || []) {
      const found = visibleNodesIn(file, clause.body, hops - 1);
      if (found) return found;
    }
  }
  return undefined;
}

/** Calls of `Horde.Cluster.set_members` that run when a node goes down: in the clause for `:nodedown`, or a function that it calls. */
export function membersSetOnNodedown(file: FileFacts): readonly Call[] {
  const downs = file.exprs.filter((e) => e.kind === 'clause' && e.patterns.some(isNodedown));
  const reached = new Set<unknown>();
  for (const e of downs.flatMap((down) => [...descendants(down)])) if (e.kind === 'call') reached.add(e).add(calledFunction(file, e));
  return callsTo(file, ['Horde.Cluster.set_members']).filter((call) => {
    const def = functionClauseOf(file, call)?.def;
    return reached.has(call) || (def !== undefined && reached.has(def));
  });
}

function isNodedown(pattern: Expr): boolean {
  if (pattern.kind === 'match') return isNodedown(pattern.pattern) || isNodedown(pattern.value);
  return tagOf(pattern) === 'nodedown';
}
