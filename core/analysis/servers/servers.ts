/** Finds the places that start a GenServer, Agent or state machine, and what each clause of such a server does to its state. */

import { type FileFacts, type FunctionClause, functionClauseOf, functionsIn, type ModuleDef, moduleOf, onceFor } from '../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, tupleItems } from '../../elixir/ir';
import { genServerLikeModules, knownBehaviours } from '../../libraries/functions';
import type { Place } from '../../text/positions';
import { namesakeOf } from '../nodes/cluster-registry';
import { changesState, tagsOf } from '../replication/state-changes';
import type { Code } from '../summaries/project-code';
import type { Summary } from '../summaries/summary';
import { parameterIndexOf } from '../values/bindings';
import { bodiesOf, exprsRunBy, resultsOf } from '../values/data-flow';
import { constantOf, optionsIn } from '../values/evaluation/evaluate';
import type { Selectors } from '../values/flow/parts';

/** A value for a flow to trace: the part `path` of the expression `id`. */
export interface TracedValue {
  readonly id: number;
  readonly path: Selectors;
}

/** A start of a server that may give it a name. The place is that of the name, or of the options that may hold it. */
export interface Server extends Place {
  /** The callback module. An Agent has none, so it is the module that starts it. */
  readonly module: string;
  readonly isAgent: boolean;
  /** The name or, for a server that calls `Registry.register` itself, the key. */
  readonly name: TracedValue;
  /** The first argument of that `Registry.register`. */
  readonly registry?: TracedValue & { readonly isShared: boolean };
}

/** The modules that start servers, and send requests to them. */
export const serverModules: readonly string[] = [...genServerLikeModules, ':gen_statem', 'Agent'];

export const serversIn = (file: FileFacts): readonly Server[] => [
  ...file.exprs.flatMap((e) => startedBy(file, e) ?? []),
  ...[...file.calls].flatMap(([name, calls]) =>
    name.endsWith('.register') && namesakeOf(name) === 'Registry.register' ? calls.flatMap((call) => registeredBy(file, call) ?? []) : [],
  ),
];

/** Reads a call, also one that a child specification writes as `{module, function, arguments}`. */
function invocationOf(file: FileFacts, e: Expr): Pick<Call, 'module' | 'name' | 'args'> | undefined {
  if (e.kind === 'call') return e;
  const [module, name, args] = tupleItems(e, 3);
  return module && name?.kind === 'atom' && args?.kind === 'list'
    ? { module: constantOf(file, module), name: name.value, args: args.items }
    : undefined;
}

function startedBy(file: FileFacts, e: Expr): Server | undefined {
  const { module: starter = '', name, args = [] } = invocationOf(file, e) ?? {};
  if ((name !== 'start' && name !== 'start_link') || !serverModules.includes(starter)) return undefined;
  const [isAgent, isErlang] = [starter === 'Agent', starter.startsWith(':')];
  if (!(isAgent ? [2, 4] : [isErlang ? 4 : 3]).includes(args.length)) return undefined;
  const [given, callbacks] = (isErlang ? args : [args.at(-1), args[0]]) as readonly [Expr, Expr];
  const module = isAgent ? moduleOf(file, e)?.name : constantOf(file, callbacks);
  if (module === undefined) return undefined;
  const written = isErlang ? given : optionsIn(file, given).get('name');
  const range = { ...(written ?? given).range };
  return { module, isAgent, path: file.path, range, name: { id: given.id, path: isErlang ? [] : ['.name'] } };
}

const runAtStart = onceFor(({ functions }: ModuleDef, file: FileFacts): ReadonlySet<Expr> => {
  const starting = functions.filter(({ name, callback }) => callback && (name === 'init' || name === 'handle_continue'));
  return new Set(exprsRunBy(file, starting.flatMap(bodiesOf)));
});

function registeredBy(file: FileFacts, call: Call): Server | undefined {
  const [registry, key] = call.args as readonly [Expr, Expr];
  const module = moduleOf(file, call);
  if (call.args.length !== 3 || !module?.behaviours.some((name) => serverModules.includes(name)) || !runAtStart(module, file).has(call))
    return undefined;
  const place = { path: file.path, range: { ...call.callee } };
  const given = { id: registry.id, path: [], isShared: call.module !== 'Registry' };
  return { ...place, module: module.name, isAgent: false, name: { id: key.id, path: [] }, registry: given };
}

/** The functions that run when the server starts. It may defer that work with a message to itself. */
export const startingFunctionsOf = (code: Code, { module }: Server): readonly Summary[] =>
  code.functionsOf(module).filter(({ name }) => /^(?:start_link|init|handle_continue|handle_info)$/.test(name));

/** A clause that handles a call or a cast. */
export interface RequestHandler {
  readonly module: string;
  /** The tags of the messages that it matches. Empty if it may match any. */
  readonly tags: readonly string[];
  readonly changesState: boolean;
}

export const requestHandlersOf = (code: Code, module: string): readonly RequestHandler[] =>
  code.gatherAt(module, requestHandlersIn).filter((each) => each.module === module);

const requestHandlersIn = (file: FileFacts): readonly RequestHandler[] =>
  functionsIn(file).flatMap(({ clauses }) => clauses.flatMap((clause) => handlerOf(file, clause) ?? []));

/** The clauses for plain messages, as `send/2` delivers them. */
export const messageHandlersOf = (code: Code, module: string): readonly RequestHandler[] =>
  code.gatherAt(module, messageHandlersIn).filter((each) => each.module === module);

const messageHandlersIn = (file: FileFacts): readonly RequestHandler[] =>
  functionsIn(file)
    .flatMap(({ name, clauses }) => (name === 'handle_info' ? clauses : []))
    .map((owner) => ({
      module: owner.def.module.name,
      tags: tagsOf(owner.clause.patterns[0], owner.clause.guard),
      changesState: changesState(file, owner),
    }));

/** A state machine gets calls and casts in `handle_event/4`, or in the function of its state. */
function handlerOf(file: FileFacts, owner: FunctionClause): RequestHandler | undefined {
  const { def, clause } = owner;
  const [module, [first, second]] = [def.module.name, clause.patterns];
  if (def.name === 'handle_call' || def.name === 'handle_cast')
    return { module, tags: tagsOf(first, clause.guard), changesState: changesState(file, owner) };
  const isMachine = def.module.behaviours.some((name) => knownBehaviours.get(name)?.anyOfArity);
  if (!isMachine || !['call', 'cast'].includes(atomOrTagOf(first) ?? '')) return undefined;
  return { module, tags: tagsOf(second, clause.guard), changesState: !resultsOf(clause.body).every((result) => keepsData(file, result)) };
}

function keepsData(file: FileFacts, result: Expr): boolean {
  const [tag, data] = [atomOrTagOf(result), tupleItems(result)[1]];
  if (tag !== 'keep_state' || !data) return tag === 'keep_state_and_data';
  return parameterIndexOf(file, data) === (functionClauseOf(file, result)?.def.arity ?? 0) - 1;
}
