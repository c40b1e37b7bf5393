/** Finds where cluster-wide process names are registered and looked up. */

import { defineFlow } from '../../analysis/solver/flow';
import { lookUpDefinitionData, perModule } from '../../analysis/summaries/descriptions';
import type { Code } from '../../analysis/summaries/project-code';
import { callBehind } from '../../analysis/values/bindings';
import { containedIn } from '../../analysis/values/contained-values';
import { conditionsOf, testOutcomesAt } from '../../analysis/values/control-dependence';
import { definitionOf, dependenciesOf, dependsOn, sameValue } from '../../analysis/values/data-flow';
import { optionsIn } from '../../analysis/values/evaluation/evaluate';
import { type Flow, parameterAt } from '../../analysis/values/flow/backward';
import { withPath } from '../../analysis/values/flow/parts';
import { isPidOrRefName } from '../../analysis/values/name-words';
import { comesOnlyFrom, mayComeFrom, originsOf } from '../../analysis/values/origins';
import { optionDefault } from '../../analysis/values/process-state';
import {
  ancestorsOf,
  callsIn,
  callsTo,
  type FileFacts,
  type FunctionClause,
  functionClauseOf,
  type ModuleDef,
  moduleOf,
  onceFor,
} from '../../elixir/facts';
import { type Call, descendants, type Expr, isAlias } from '../../elixir/ir';
import { type Memo, memoIn } from '../../incremental/reads';
import {
  argumentOf,
  clusterRegistryModules,
  functionsWhere,
  functionsWithEffect,
  knownBehaviours,
  libraryFunctionOf,
  modulesWithEffect,
} from '../../libraries/functions';
import { contains, type Place } from '../../text/positions';
import type { ProjectFacts } from '../project';
import { type NameTakenResult, resultWhenNameTaken } from './already-started';

/** A name such as `{:global, name}` or `{:via, Horde.Registry, {registry, name}}`. */
export interface ClusterName {
  /** The registry module, such as `:global`, `Horde.Registry`, `Swarm` or `:syn`. */
  readonly registry: string;
  /** `term` is the registered key, and `at` the whole name tuple. If another module builds the name, both are the call to that module. */
  readonly term: Expr;
  readonly at: Expr;
  readonly made?: NameFromOtherFile;
  /** Whether the name can also be a literal that is not a cluster-wide name, such as a local atom in another branch. */
  readonly isConditional?: boolean;
}

/** A name built in another file, with the location of its tuple. */
interface NameFromOtherFile extends Place {
  readonly registry: string;
  readonly shared: ReturnType<typeof nameSharingOf>;
  readonly isOfThisNode: boolean;
}

/** Returns the cluster-wide name that the expression evaluates to, following the module's variables, attributes and functions. */
export function clusterNameOf(file: FileFacts, e: Expr): ClusterName | undefined {
  const at = definitionOf(file, optionDefault(definitionOf(file, e)) ?? e);
  return at.kind === 'tuple' ? parseNameTuple(at) : undefined;
}

const clusterNameFlow: Flow<Omit<NameFromOtherFile, keyof Place>> = {
  from(file, e, path) {
    const name = e.kind === 'tuple' && path.length === 0 && parseNameTuple(e);
    return name && { registry: name.registry, shared: nameSharingOf(file, name.term), isOfThisNode: isNodeSpecificName(file, name) };
  },
  besides: (_file, e, path) => withPath([optionDefault(e)], path),
};
const ownNameFlow = defineFlow('own process names', {
  ...clusterNameFlow,
  crosses: ['result'],
  stopAt: (file, e) => !!parameterAt(file, e),
});
const passedNameFlow = defineFlow('given process names', { ...clusterNameFlow, crosses: ['result', 'caller', 'argument'] });

/** Like `clusterNameOf`, but also follows branches and calls into other files. Does not follow parameters to their callers. */
export function traceClusterName(file: FileFacts, e: Expr, project?: ProjectFacts): ClusterName | undefined {
  const { sources, ends } = ownNameFlow.into(file, e, project?.code);
  if (!sources[0]) return undefined;
  const { expr, exit, found, at } = sources[0];
  const name =
    expr?.kind === 'tuple' ? parseNameTuple(expr) : { registry: found.registry, term: exit, at: exit, made: { ...found, ...at } };
  return name && { ...name, isConditional: ends.has('literal') };
}

/** Whether the name may contain a node-specific value: `node()`, `self()` or a reference. */
export function isNodeSpecificName(file: FileFacts, { term, made }: ClusterName): boolean {
  return made?.isOfThisNode ?? containedIn(file, term).some((part) => mayComeFrom(file, part, 'this-node', 'self', 'reference'));
}

export function parseNameTuple(at: Expr & { readonly kind: 'tuple' }): ClusterName | undefined {
  const [tag, second, third] = at.items;
  if (tag?.kind !== 'atom' || !second) return undefined;
  if (tag.value === 'global' && at.items.length === 2) return { registry: ':global', term: second, at };
  if (tag.value !== 'via' || !third) return undefined;
  const registry = second.kind === 'alias' ? second.name : second.kind === 'atom' ? `:${second.value}` : '';
  return clusterRegistryModules.includes(registry) ? { registry, term: third, at } : undefined;
}

const processStartModules = [
  'Agent',
  'PartitionSupervisor',
  ...[...knownBehaviours].flatMap(([name, { isProcess }]) => (isProcess ? name : [])),
  ...modulesWithEffect('starts child'),
];

/** Returns the name passed to a call like `GenServer.start_link(module, argument, name: …)`, if it is cluster-wide. */
export function nameOfStart(file: FileFacts, call: Call, project?: ProjectFacts): ClusterName | undefined {
  const name = nameGivenBy(file, call);
  return name && traceClusterName(file, name, project);
}

/** Returns the name that a start call gives its process. */
export function nameGivenBy(file: FileFacts, call: Call): Expr | undefined {
  const { module, args } = call;
  if (!/^start(?:_link|_monitor)?$/.test(call.name) || module === undefined) return undefined;
  if (module === ':gen_statem' || module === ':gen_server') return args.length === 4 ? args[0] : undefined;
  const last = processStartModules.includes(module) ? args.at(-1) : undefined;
  return last && optionsIn(file, last).get('name');
}

/** Returns the cluster-wide name that a module's `start_link` registers, with its location. */
export function placeOfClusterName(file: FileFacts, code: Code, module: string): NameFromOtherFile | undefined {
  const [name] = (lookUpDefinitionData(file, code, module, startNamesIn) ?? []).flatMap(({ path, id }) => ownNameFlow.at(code, path, id));
  return name && { ...name.found, ...name.at };
}

const startNamesIn = (file: FileFacts) =>
  perModule(file, (module) =>
    callsIn(file, module).flatMap((call) => {
      const given = functionClauseOf(file, call)?.def.name === 'start_link' && moduleOf(file, call) === module && nameGivenBy(file, call);
      return given ? { path: file.path, id: given.id } : [];
    }),
  );

/** A `start_link` function that registers its process under a cluster-wide name. */
export interface NamedStart {
  readonly clause: FunctionClause;
  /** The call that starts the process, such as `GenServer.start_link(…)`. */
  readonly call: Call;
  readonly name: ClusterName;
  /** The result of `start_link` if the name is already registered. Absent if it is unknown or handled in another way. */
  readonly taken?: NameTakenResult;
}

/** Returns the file's `start_link` functions that register a cluster-wide name, in source order. */
export function namedStartsIn(file: FileFacts, project?: ProjectFacts): readonly NamedStart[] {
  const found: NamedStart[] = [];
  for (const call of [...file.calls.values()].flat()) {
    const clause = /^start/.test(call.name) ? functionClauseOf(file, call) : undefined;
    const name = clause?.def.name === 'start_link' ? nameOfStart(file, call, project) : undefined;
    const taken = clause && name && resultWhenNameTaken(file, call);
    if (clause && name) found.push({ clause, call, name, ...(taken && { taken }) });
  }
  return found.sort((a, b) => a.call.range.start - b.call.range.start);
}

/**
 * Returns `same` if the name consists of constants and settings, and so is presumably equal on every node. Returns `given` if it also
 * depends on a parameter or a field, and undefined otherwise.
 */
export function nameSharingOf(file: FileFacts, term: Expr): 'same' | 'given' | undefined {
  let shared: 'same' | 'given' = 'same';
  for (const part of containedIn(file, term)) {
    if (part.kind === 'variable' && isPidOrRefName(part.name)) return undefined;
    for (const origin of originsOf(file, part)) {
      if (origin.kind === 'parameter' || origin.kind === 'field') shared = 'given';
      else if (origin.kind !== 'constant' && origin.kind !== 'setting') return undefined;
    }
  }
  return shared;
}

/** Like `nameSharingOf`, for a `ClusterName`. If a function in another file builds the name, also checks the arguments passed to it. */
export function clusterNameSharingOf(file: FileFacts, { term, made }: ClusterName): 'same' | 'given' | undefined {
  const shared = made ? made.shared : nameSharingOf(file, term);
  if (!made || term.kind !== 'call' || shared !== 'given') return shared;
  const given = term.args.map((arg) => nameSharingOf(file, arg));
  if (given.includes(undefined)) return undefined;
  return given.every((each) => each === 'same') ? 'same' : 'given';
}

/** A call that registers a process under a cluster-wide name. */
export interface Registration {
  readonly call: Call;
  readonly registry: string;
  readonly name: Expr;
  /** The registered process. Absent if the caller registers itself. */
  readonly process?: Expr;
  /** The function that resolves name conflicts. */
  readonly resolver?: Expr;
}

/** The known functions that register a cluster-wide name. Rules use them as triggers. */
export const registerFunctions = functionsWithEffect('registers name');

/** Returns the file's explicit registration calls in source order. Excludes `name:` options. */
export function registrationsIn(file: FileFacts, within?: ModuleDef, project?: ProjectFacts): readonly Registration[] {
  return callsTo(file, registerFunctions, within).flatMap((call): Registration[] => {
    const [name, process, resolver] = (['name', 'process', 'resolver'] as const).map((part) =>
      argumentOf(call, part, project?.code.versions),
    );
    return name ? [{ call, registry: call.module ?? '', name, ...(process && { process }), ...(resolver && { resolver }) }] : [];
  });
}

/** Returns the `start…` or `spawn…` call that created the registered process. */
export function starterOf(file: FileFacts, registration: Call): Call | undefined {
  const call = callBehind(file, argumentOf(registration, 'process'));
  return call && /^(?:start|spawn)/.test(call.name) ? call : undefined;
}

/** Returns where the module's own process gets a cluster-wide name, by registering itself or through `start_link`. */
export function ownRegistration(file: FileFacts, module: ModuleDef, project?: ProjectFacts): OwnRegistration | undefined {
  return memoIn(ownRegistrationCache(module), project ?? module, () => findOwnRegistration(file, module, project));
}

interface OwnRegistration {
  readonly registry: string;
  readonly at: Expr;
}

/** A per-module cache keyed by project. The module itself is the key if there is no project. */
const ownRegistrationCache = onceFor((_: ModuleDef) => new WeakMap<object, Memo<OwnRegistration | undefined>>());

function findOwnRegistration(file: FileFacts, module: ModuleDef, project: ProjectFacts | undefined): OwnRegistration | undefined {
  for (const { call, registry, process } of registrationsIn(file, module, project)) {
    if (moduleOf(file, call) === module && (!process || comesOnlyFrom(file, process, 'self'))) return { registry, at: call };
  }
  for (const call of callsIn(file, module)) {
    if (moduleOf(file, call) !== module || !call.args.slice(0, 2).some((arg) => isAlias(arg, module.name))) continue;
    const name = nameOfStart(file, call, project);
    if (name) return { registry: name.registry, at: name.at };
    const options = /^start(?:_link)?$/.test(call.name) ? call.args[2] : undefined;
    const given = options && passedNameFlow.into(file, options, project?.code, ['.name']).sources[0];
    if (given) return { registry: given.found.registry, at: options };
  }
  return undefined;
}

/** A call that looks up a process by its cluster-wide name. */
export interface Lookup {
  readonly registry: string;
  /** The result for an unregistered name: `:undefined`, `nil` or `[]`. */
  readonly absent: 'undefined' | 'nil' | 'empty';
}

/** The known functions that can look up a cluster-wide name. Rules use them as triggers. */
export const lookupFunctions: readonly string[] = [...functionsWhere(({ absent }) => absent !== undefined), 'GenServer.whereis/1'];

/** Parses a call as a cluster-wide name lookup, or returns undefined if it is not one. */
export function lookupOf(file: FileFacts, call: Call): Lookup | undefined {
  const mfa = `${call.module}.${call.name}/${call.args.length}`;
  const absent = libraryFunctionOf(call)?.absent;
  if (absent && call.module !== undefined) return { registry: call.module, absent };
  const [target] = call.args;
  if (mfa !== 'GenServer.whereis/1' || !target) return undefined;
  const name = clusterNameOf(file, target);
  return name && { registry: name.registry, absent: 'nil' };
}

const nodeCallsIn = onceFor(
  (clause: FunctionClause, file: FileFacts) => new Set<Expr>(callsTo(file, ['Kernel.node/1', ':erlang.node/1'], clause)),
);

/** Whether `node/1` of a pid in `e` decides if or where `e` runs, or is in a filter that the pid has passed. */
export const checksNodeOfPid = (file: FileFacts, e: Expr): boolean => isCheckedByNode(e, file);

const isCheckedByNode = onceFor((e: Expr, file: FileFacts): boolean => {
  const clause = functionClauseOf(file, e);
  const calls = clause && nodeCallsIn(clause, file);
  if (!calls?.size) return false;
  const inputs = [...dependenciesOf(file, e)];
  const isOfPid = (pid: Expr) => inputs.some((input) => sameValue(file, input, pid) || dependsOn(file, pid, input));
  const targets = [...ancestorsOf(file, e)].flatMap((above) =>
    above.kind === 'call' ? above.args.filter((arg) => !contains(arg.range, e.range)) : [],
  );
  const isFilter = (input: Expr) => input.kind === 'fn' && [...descendants(input)].some((part) => calls.has(part));
  const asksPid = (part: Expr) => part.kind === 'call' && calls.has(part) && part.args.some(isOfPid);
  const decides = (test: Expr) => [...dependenciesOf(file, test)].some(asksPid);
  if (inputs.some(isFilter) || targets.some(decides) || [...conditionsOf(file, e)].some(([test]) => decides(test))) return true;
  return testOutcomesAt(file, e).some(([test]) => decides(test));
});
