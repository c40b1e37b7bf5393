/** Shared analysis for the `:ra` rules: state machines, the calls that their `apply/3` runs, server starts and commands. */

import { defineCallSearch, findInExpr } from '../../../analysis/calls/call-graph';
import type { Code } from '../../../analysis/summaries/project-code';
import { clausesOf, definitionOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { originsOf } from '../../../analysis/values/origins';
import { ancestorsOf, callsTo, collect, type FileFacts, findFunction, groupBy, type ModuleDef, onceFor } from '../../../elixir/facts';
import { type Call, calledName, type Expr, isAtom, tagOf, tupleItems, valueOfPair } from '../../../elixir/ir';
import { argumentOf, functionsWithEffect } from '../../../libraries/functions';
import { machineTags } from '../../../libraries/ra';
import type { ProjectContext, ProjectFacts } from '../../../project/project';
import type { Place } from '../../../text/positions';

/**
 * Returns the file's `:ra` state machines: modules with `apply/3` that declare the behaviour, or that the project passes to a server start.
 */
export function machinesIn(file: FileFacts, context: ProjectContext): readonly ModuleDef[] {
  const isStarted = (name: string): boolean =>
    [...startedMachines(file), ...(context.project?.code.gather([':module,', /:ra\b/], startedMachines) ?? [])].includes(name);
  return file.modules.filter((m) => findFunction(m, 'apply', 3) && (m.behaviours.includes(':ra_machine') || isStarted(m.name)));
}

/** Returns each `Machine` in the `{:module, Machine, config}` argument of a call that starts `:ra` servers. */
function startedMachines(file: FileFacts): readonly string[] {
  const given = callsTo(file, [':ra.start_cluster', ':ra.start_or_restart_cluster', ':ra.start_server']).flatMap(({ args }) => args);
  return given
    .map((arg) => tupleItems(arg))
    .flatMap(([tag, module]) => (isAtom(tag, 'module') && module?.kind === 'alias' ? module.name : []));
}

/** Functions that start a Raft member on this node. */
export const serverStartFunctions = [':ra.start_cluster', ':ra.start_or_restart_cluster', ':ra.start_server', ':ra.restart_server'];

/** Yields the calls that every replica runs during `apply/3`, grouped by `causeOf` so that each cause is reported once. */
export function* groupCallsInApply<Cause>(file: FileFacts, machine: ModuleDef, causeOf: (call: Call) => Cause | undefined) {
  const clauses = clausesOf(findFunction(machine, 'apply', 3));
  const calls = exprsRunBy(file, clauses, (e) => isEffectCallback(file, e)).filter((e) => e.kind === 'call');
  for (const [cause, [first, ...others]] of groupBy(calls, causeOf)) if (cause && first) yield [cause, [first, ...others]] as const;
}

const localStores: readonly { readonly reads: RegExp; readonly writes: RegExp }[] = [
  { reads: /^:ets\.(?:lookup|member|match|select|foldl)/, writes: /^:ets\.(?:insert|delete|update_)/ },
  { reads: /^Process\.get$/, writes: /^Process\.put$/ },
  { reads: /^File\.(?:read|stat|ls|exists)/, writes: /^File\.(?:write|rm|mkdir|cp|rename|touch)/ },
  { reads: /^:rocksdb\.get$/, writes: /^:rocksdb\.(?:put|delete|write)/ },
];

/**
 * Whether the call accesses per-replica storage: ETS, the process dictionary or files, if the machine both writes and reads them. In such a
 * machine, calls to local GenServers count too, since they may be part of that storage.
 */
export function isReplicaStorageCall(file: FileFacts, machine: ModuleDef, call: Call): boolean {
  const name = calledName(call);
  const isToLocalServer = /^GenServer\.(?:call|cast)$/.test(name) && call.args[0]?.kind !== 'tuple';
  return replicaStoresOf(machine, file).some(({ reads, writes }) => isToLocalServer || reads.test(name) || writes.test(name));
}

const searchFor = (functions: RegExp) =>
  defineCallSearch(/:ets\.|Process\.(?:get|put)|File\.|:rocksdb\./, (_code, { calls }) => functions.test(calls));

const storeSearches = localStores.map(({ reads, writes }) => ({ reads, reading: searchFor(reads), writing: searchFor(writes) }));

/**
 * Whether the function named `read` reads a kind of store that `apply/3` writes, in any module. A GenServer may be part of a store that
 * `apply/3` both writes and reads.
 */
export function isWrittenByMachine(code: Code, file: FileFacts, machine: ModuleDef, read = ''): boolean {
  const applies = (search: ReturnType<typeof searchFor>): boolean =>
    clausesOf(findFunction(machine, 'apply', 3)).some(({ body }) => findInExpr(search, code, file, body));
  return storeSearches.some(
    ({ reads, reading, writing }) => (reads.test(read) || (read === 'GenServer.call' && applies(reading))) && applies(writing),
  );
}

const replicaStoresOf = onceFor((machine: ModuleDef, file: FileFacts) => {
  const names = [...groupCallsInApply(file, machine, calledName)].map(([name]) => name);
  return localStores.filter(({ reads, writes }) => names.some((name) => reads.test(name)) && names.some((name) => writes.test(name)));
});

/** Whether `e` is an anonymous function inside an effect such as `{:log, indexes, fn … end}`. Only the leader runs it, once. */
const isEffectCallback = (file: FileFacts, e: Expr): boolean =>
  e.kind === 'fn' && [...ancestorsOf(file, e)].some((around) => /^(?:log|log_ext|mod_call|aux)$/.test(tagOf(around) ?? ''));

/** Returns the machine and initial-members arguments of each call that starts a cluster or server. */
function raStartArgumentsIn(file: FileFacts): readonly { readonly machine: Expr; readonly members: Expr }[] {
  return callsTo(file, functionsWithEffect('starts voters')).flatMap((call) => {
    const members = argumentOf(call, 'members');
    const machine = members && call.args[call.args.indexOf(members) - 1];
    return members && machine && machineTags.includes(tagOf(definitionOf(file, machine)) ?? '') ? [{ machine, members }] : [];
  });
}

/** Returns the `config` expression of each `{:module, Machine, config}` passed to a start call or as `machine:`. */
export function machineConfigsIn(file: FileFacts): readonly Expr[] {
  const machines = raStartArgumentsIn(file).map(({ machine }) => machine);
  machines.push(...collect(file.exprs, (e) => valueOfPair(e, 'machine') ?? []));
  const found = machines.flatMap((machine) => {
    const value = definitionOf(file, machine);
    const [tag, module, config] = tupleItems(value, 3);
    return config && isAtom(tag, 'module') && (module?.kind === 'alias' || module?.kind === 'atom') ? [config] : [];
  });
  return [...new Set(found)];
}

/** Returns the initial member lists: arguments of start calls, and `initial_members:` in a server's configuration. */
export function initialMembersIn(file: FileFacts): readonly Expr[] {
  const given = raStartArgumentsIn(file).map(({ members }) => members);
  if (!file.calls.has(':ra.start_server') && !file.calls.has(':ra.start_cluster')) return given;
  return [...given, ...collect(file.exprs, (e) => valueOfPair(e, 'initial_members') ?? [])];
}

export const isScriptOrTestPath = (path: string): boolean => path.endsWith('.exs') || /(?:^|\/)(?:test|bench)\//.test(path);

/** Returns the project's calls to any of the functions, excluding scripts, tests and benchmarks. */
export const callsInProject = ({ code }: ProjectFacts, names: readonly string[]): readonly Place[] =>
  names.flatMap((name) => code.callsTo(name)).filter(({ path }) => !isScriptOrTestPath(path));

/** Returns the literal commands that the call sends, including those that arrive through a parameter. */
export function literalCommands(file: FileFacts, { args: [, command] }: Call): readonly Expr[] {
  const literals = (command ? originsOf(file, command) : []).flatMap((origin) => (origin.kind === 'constant' ? origin.at : []));
  return literals.filter(({ kind }) => kind === 'tuple' || kind === 'atom' || kind === 'map');
}
