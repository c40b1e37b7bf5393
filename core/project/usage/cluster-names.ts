/** Names that processes take in the whole cluster: who registers them, and who looks them up. */

import { defineFlow } from '../../analysis/solver/flow';
import { described, perModule } from '../../analysis/summaries/descriptions';
import type { Code } from '../../analysis/summaries/project-code';
import { callBehind } from '../../analysis/values/bindings';
import { containedIn } from '../../analysis/values/contained-values';
import { definitionOf } from '../../analysis/values/data-flow';
import { optionsIn } from '../../analysis/values/evaluation/evaluate';
import { type Flow, parameterAt } from '../../analysis/values/flow/backward';
import { each } from '../../analysis/values/flow/parts';
import { namesProcess } from '../../analysis/values/name-words';
import { comesOnlyFrom, mayComeFrom, originsOf } from '../../analysis/values/origins';
import { optionDefault } from '../../analysis/values/process-state';
import {
  callsIn,
  callsTo,
  type FileFacts,
  type FunctionClause,
  functionClauseOf,
  type ModuleDef,
  moduleOf,
  onceFor,
} from '../../elixir/facts';
import { type Call, type Expr, isAlias } from '../../elixir/ir';
import { type Memo, memoIn } from '../../incremental/reads';
import {
  argumentOf,
  functionsThat,
  functionsWhere,
  knownBehaviours,
  libraryFunctionOf,
  modulesThat,
  registries,
} from '../../libraries/functions';
import type { Place } from '../../text/positions';
import type { ProjectFacts } from '../project';
import { answerWhenTaken, type TakenAnswer } from './already-started';

/** A name such as `{:global, name}` or `{:via, Horde.Registry, {registry, name}}`. */
export interface ClusterName {
  /** `:global`, `Horde.Registry`, `Swarm`, `:syn`. */
  readonly registry: string;
  /** What is registered there, and the whole tuple. Where another module makes the name, both are the call of its function. */
  readonly term: Expr;
  readonly at: Expr;
  readonly made?: MadeName;
  /** Another branch gives the process a local name. */
  readonly isConditional?: boolean;
}

/** A name that another file makes, with the place of its tuple. */
interface MadeName extends Place {
  readonly registry: string;
  readonly shared: ReturnType<typeof isSharedName>;
  readonly isOfThisNode: boolean;
}

/** The name of a process in the whole cluster that the expression is, also through a variable, attribute or function of the module. */
export function clusterNameOf(file: FileFacts, e: Expr): ClusterName | undefined {
  const at = definitionOf(file, optionDefault(definitionOf(file, e)) ?? e);
  return at.kind === 'tuple' ? writtenName(at) : undefined;
}

const names: Flow<Omit<MadeName, keyof Place>> = {
  from(file, e, path) {
    const name = e.kind === 'tuple' && path.length === 0 && writtenName(e);
    return name && { registry: name.registry, shared: isSharedName(file, name.term), isOfThisNode: isOfThisNode(file, name) };
  },
  besides: (_file, e, path) => each([optionDefault(e)], path),
};
const ownNames = defineFlow('own process names', { ...names, crosses: ['result'], stopAt: (file, e) => !!parameterAt(file, e) });
const givenNames = defineFlow('given process names', { ...names, crosses: ['result', 'caller', 'argument'] });

/** The cluster-wide name that the expression may be, through branches and other files; not one that a caller passes. */
export function nameBehind(file: FileFacts, e: Expr, project?: ProjectFacts): ClusterName | undefined {
  const { sources, ends } = ownNames.into(file, e, project?.code);
  if (!sources[0]) return undefined;
  const { expr, exit, found, at } = sources[0];
  const name = expr?.kind === 'tuple' ? writtenName(expr) : { registry: found.registry, term: exit, at: exit, made: { ...found, ...at } };
  return name && { ...name, isConditional: ends.has('literal') };
}

/** Whether the name holds something that no other node has. */
export function isOfThisNode(file: FileFacts, { term, made }: ClusterName): boolean {
  return made?.isOfThisNode ?? containedIn(file, term).some((part) => mayComeFrom(file, part, 'this-node', 'self', 'reference'));
}

export function writtenName(at: Expr & { readonly kind: 'tuple' }): ClusterName | undefined {
  const [tag, second, third] = at.items;
  if (tag?.kind !== 'atom' || !second) return undefined;
  if (tag.value === 'global' && at.items.length === 2) return { registry: ':global', term: second, at };
  if (tag.value !== 'via' || !third) return undefined;
  const registry = second.kind === 'alias' ? second.name : second.kind === 'atom' ? `:${second.value}` : '';
  return registries.includes(registry) ? { registry, term: third, at } : undefined;
}

const starters = [
  'Agent',
  'PartitionSupervisor',
  ...[...knownBehaviours].flatMap(([name, { isProcess }]) => (isProcess ? name : [])),
  ...modulesThat('starts child'),
];

/** The name that a call like `GenServer.start_link(module, argument, name: …)` gives its process, where it is one of the whole cluster. */
export function nameOfStart(file: FileFacts, call: Call, project?: ProjectFacts): ClusterName | undefined {
  const name = nameGivenBy(file, call);
  return name && nameBehind(file, name, project);
}

function nameGivenBy(file: FileFacts, call: Call): Expr | undefined {
  const { module, args } = call;
  if (!/^start(?:_link|_monitor)?$/.test(call.name) || module === undefined) return undefined;
  if (module === ':gen_statem' || module === ':gen_server') return args.length === 4 ? args[0] : undefined;
  const last = starters.includes(module) ? args.at(-1) : undefined;
  return last && optionsIn(file, last).get('name');
}

/** Where the name is written that `start_link` of a module gives its process in the whole cluster. */
export function placeOfClusterName(file: FileFacts, code: Code, module: string): MadeName | undefined {
  const [name] = (described(file, code, module, startNamesIn) ?? []).flatMap(({ path, id }) => ownNames.at(code, path, id));
  return name && { ...name.found, ...name.at };
}

const startNamesIn = (file: FileFacts) =>
  perModule(file, (module) =>
    callsIn(file, module).flatMap((call) => {
      const given = functionClauseOf(file, call)?.def.name === 'start_link' && moduleOf(file, call) === module && nameGivenBy(file, call);
      return given ? { path: file.path, id: given.id } : [];
    }),
  );

/** A `start_link` that gives its process a name in the whole cluster. */
export interface NamedStart {
  readonly clause: FunctionClause;
  /** `GenServer.start_link(…)`. */
  readonly call: Call;
  readonly name: ClusterName;
  /** What `start_link` answers where another process has the name, unless it is dealt with. */
  readonly taken?: TakenAnswer;
}

/** The named starts of the file's modules, in the order of the text. */
export function namedStartsIn(file: FileFacts, project?: ProjectFacts): readonly NamedStart[] {
  const found: NamedStart[] = [];
  for (const call of [...file.calls.values()].flat()) {
    const clause = /^start/.test(call.name) ? functionClauseOf(file, call) : undefined;
    const name = clause?.def.name === 'start_link' ? nameOfStart(file, call, project) : undefined;
    const taken = clause && name && answerWhenTaken(file, call);
    if (clause && name) found.push({ clause, call, name, ...(taken && { taken }) });
  }
  return found.sort((a, b) => a.call.range.start - b.call.range.start);
}

/** Whether the name is the same on every node: it is made of constants and settings; `given`: also of what the caller passes. */
export function isSharedName(file: FileFacts, term: Expr): 'same' | 'given' | undefined {
  let shared: 'same' | 'given' = 'same';
  for (const part of containedIn(file, term)) {
    if (part.kind === 'variable' && namesProcess(part.name)) return undefined;
    for (const origin of originsOf(file, part)) {
      if (origin.kind === 'parameter' || origin.kind === 'field') shared = 'given';
      else if (origin.kind !== 'constant' && origin.kind !== 'setting') return undefined;
    }
  }
  return shared;
}

/** The same of a whole name, which a function of another file may make of what it is given here. */
export function isSharedClusterName(file: FileFacts, { term, made }: ClusterName): 'same' | 'given' | undefined {
  const shared = made ? made.shared : isSharedName(file, term);
  if (!made || term.kind !== 'call' || shared !== 'given') return shared;
  const given = term.args.map((arg) => isSharedName(file, arg));
  if (given.includes(undefined)) return undefined;
  return given.every((each) => each === 'same') ? 'same' : 'given';
}

/** A call that registers a process under a name of the whole cluster. */
export interface Registration {
  readonly call: Call;
  readonly registry: string;
  readonly name: Expr;
  /** The process; absent where it is the one that calls. */
  readonly process?: Expr;
  /** What decides which of two processes of one name stays. */
  readonly resolver?: Expr;
}

/** Every function that registers a name, for triggers. */
export const registrars = functionsThat('registers name');

/** Registrations of the file, in the order of the text; not those that a `name:` option makes. */
export function registrationsIn(file: FileFacts, within?: ModuleDef, project?: ProjectFacts): readonly Registration[] {
  return callsTo(file, registrars, within).flatMap((call): Registration[] => {
    const [name, process, resolver] = (['name', 'process', 'resolver'] as const).map((part) =>
      argumentOf(call, part, project?.code.versions),
    );
    return name ? [{ call, registry: call.module ?? '', name, ...(process && { process }), ...(resolver && { resolver }) }] : [];
  });
}

/** The call that starts the process which a registration names. */
export function starterOf(file: FileFacts, registration: Call): Call | undefined {
  const call = callBehind(file, argumentOf(registration, 'process'));
  return call && /^(?:start|spawn)/.test(call.name) ? call : undefined;
}

/** Where the process that runs the module gets a name in the whole cluster: it registers itself, or `start_link` names it. */
export function ownRegistration(file: FileFacts, module: ModuleDef, project?: ProjectFacts): OwnRegistration | undefined {
  return memoIn(ownRegistrations(module), project ?? module, () => findOwnRegistration(file, module, project));
}

interface OwnRegistration {
  readonly registry: string;
  readonly at: Expr;
}

/** By project; without one, by the module itself. */
const ownRegistrations = onceFor((_: ModuleDef) => new WeakMap<object, Memo<OwnRegistration | undefined>>());

function findOwnRegistration(file: FileFacts, module: ModuleDef, project: ProjectFacts | undefined): OwnRegistration | undefined {
  for (const { call, registry, process } of registrationsIn(file, module, project)) {
    if (moduleOf(file, call) === module && (!process || comesOnlyFrom(file, process, 'self'))) return { registry, at: call };
  }
  for (const call of callsIn(file, module)) {
    if (moduleOf(file, call) !== module || !call.args.slice(0, 2).some((arg) => isAlias(arg, module.name))) continue;
    const name = nameOfStart(file, call, project);
    if (name) return { registry: name.registry, at: name.at };
    const options = /^start(?:_link)?$/.test(call.name) ? call.args[2] : undefined;
    const given = options && givenNames.into(file, options, project?.code, ['.name']).sources[0];
    if (given) return { registry: given.found.registry, at: options };
  }
  return undefined;
}

/** A search for the process that has a name in the whole cluster. */
export interface Lookup {
  readonly call: Call;
  readonly registry: string;
  /** The name that is looked for. */
  readonly name: Expr | undefined;
  /** How the answer says that there is none. */
  readonly absent: 'undefined' | 'nil' | 'empty';
}

/** Every function that looks a name up, for triggers. */
export const lookups: readonly string[] = [...functionsWhere(({ absent }) => absent !== undefined), 'GenServer.whereis/1'];

/** The search in the whole cluster that the call makes. */
export function lookupOf(file: FileFacts, call: Call): Lookup | undefined {
  const mfa = `${call.module}.${call.name}/${call.args.length}`;
  const absent = libraryFunctionOf(call)?.absent;
  if (absent && call.module !== undefined) return { call, registry: call.module, name: call.args.at(-1), absent };
  const [target] = call.args;
  if (mfa !== 'GenServer.whereis/1' || !target) return undefined;
  const name = clusterNameOf(file, target);
  return name && { call, registry: name.registry, name: name.term, absent: 'nil' };
}

const asksNodeOf = onceFor(
  (clause: FunctionClause, file: FileFacts) => callsTo(file, ['Kernel.node/1', ':erlang.node/1'], clause).length > 0,
);

/** Whether the function of `e` asks, anywhere, on which node a process is: then it tells processes of this node from others. */
export function tellsNodesApart(file: FileFacts, e: Expr): boolean {
  const clause = functionClauseOf(file, e);
  return clause !== undefined && asksNodeOf(clause, file);
}
