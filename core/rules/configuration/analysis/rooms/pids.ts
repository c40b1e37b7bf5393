/** Finds the calls that work only for a pid of their own node: a room's pid in its callers, or a caller's pid in the room. */

import { callSiteOf, callSitesInFunction, stepAt } from '../../../../analysis/calls/call-graph';
import { hasClusterRegistryName } from '../../../../analysis/nodes/cluster-registry';
import { runsRemotely } from '../../../../analysis/servers/server-calls';
import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { utilityModules } from '../../../../analysis/summaries/summary';
import { definitionOf } from '../../../../analysis/values/data-flow';
import { parameterAt } from '../../../../analysis/values/flow/backward';
import type { Selectors } from '../../../../analysis/values/flow/parts';
import { listGivenTo } from '../../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, parentOf } from '../../../../elixir/facts';
import { type Call, type Capture, calledName, callsBelow, type Expr } from '../../../../elixir/ir';
import { hasAnyEffect } from '../../../../libraries/functions';
import { checksNodeOfPid } from '../../../../project/usage/cluster-names';
import { finalUsesOf, type Holder } from './holders';
import { isNear, mayHoldValues, type Rooms } from './rooms';
import { callsBelowSites, callsInFilesWith, pathsTo, sitesOf, usesOf } from './server-code';
import { requestPattern, targetsAt } from './targets';
import { type At, callAt, possibleTie, type Tie, tie } from './tie';

/** The argument of each function that must be a local pid. */
const localPidArguments: ReadonlyMap<string, number> = new Map([
  ...['alive?', 'info', 'send_after', 'register'].map((name) => [`Process.${name}`, 0] as const),
  ...['is_process_alive', 'process_info', 'garbage_collect'].map((name) => [`:erlang.${name}`, 0] as const),
  ...['send_after', 'start_timer', 'register'].map((name) => [`:erlang.${name}`, 1] as const),
]);

const anyPidFunctions =
  /^(?:Process\.(?:send|monitor|link|unlink|exit)|:erlang\.(?:monitor|link|unlink)|:timer\.send_\w+|:(?:sys|e?rpc|pg)\.\w+|\w*Supervisor\.terminate_child|Registry\.(?:keys|values)|.*\bassign)$/;

export function* pidTies(rooms: Rooms): Iterable<Tie> {
  const { code } = rooms;
  let isPassedOn = false;
  for (const { file, e, by, path } of finalUsesOf(code, holdersOfPids(rooms))) {
    if (by?.kind !== 'call') continue;
    const name = by.module ? calledName(by) : by.name;
    const isMessage = /\.(?:send|call|cast)$/.test(name) && by.args[0] !== e;
    isPassedOn ||= isMessage || name.startsWith(':ets.');
    const isKnown =
      requestPattern.test(name) || anyPidFunctions.test(name) || localPidArguments.has(name) || hasClusterRegistryName(by.module);
    if (path.length === 0 && !isKnown && !utilityModules.has(by.module ?? ''))
      yield possibleTie({ file, e: by }, `Check that \`${name}\` accepts a pid of another node, where the shared process may run.`);
  }
  const words = /alive\b|Process\.(?:info|send_after|register)|process_info|garbage_collect|:erlang\.(?:send_after|start_timer|register)/;
  for (const call of usesOf(code, words, (name) => localPidArguments.has(name))) {
    const site = callSiteOf(call.file, call.e);
    // A pid that has gone to another process or a table may turn up anywhere.
    if (!site || runsRemotely(code, site) || hasLocalPid(rooms, call) || !(isPassedOn || mayHoldValues(rooms, site))) continue;
    const name = calledName(call.e);
    const found = /alive/.test(name)
      ? tie(call, `Call the cluster registry's \`alive?/1\`, since \`${name}\` raises for a pid of another node.`, 'rename')
      : tie(call, `Run \`${name}\` on the node of the pid, since it raises for a process of another node.`);
    yield { ...found, needsLocalPid: true, isUncertain: !isNear(rooms, site) };
  }
  yield* localPidTests(rooms);
}

/** `node(pid) == node()` holds for every pid only while all share a node. A function that also calls other nodes is ready for the rest. */
function* localPidTests({ code, near }: Rooms): Iterable<Tie> {
  for (const { file, e } of usesOf(code, /\bnode\(/, (name) => /^(?:Kernel|:erlang)\.node$/.test(name))) {
    const test = parentOf(file, e);
    if (!near.has(file.path) || e.kind !== 'call' || e.args.length !== 1 || test?.kind !== 'binary') continue;
    const other = definitionOf(file, test.left === e ? test.right : test.left);
    const isOwnNode =
      other.kind === 'call' && other.args.length === 0 && /^(?:(?:Kernel|:erlang)\.node|Node\.self)$/.test(calledName(other));
    const calls = functionClauseOf(file, e)?.def.clauses.flatMap(({ clause }) => callsBelow(clause)) ?? [];
    if (isOwnNode && !calls.some((call) => hasAnyEffect(call, 'runs on other nodes')))
      yield possibleTie(
        { file, e },
        'Check what this does with a pid of another node, since a shared process and its callers may run on any.',
      );
  }
}

/** Where the pid is in the result of each call that returns one. */
const pidPaths: Readonly<Record<string, Selectors>> = {
  lookup: ['item', '0/2'],
  match: ['item', '0/2'],
  which_children: ['item', '1/4'],
  whereis_name: [],
};

function holdersOfPids({ code, registry, registryCalls, supervisorCalls, starts }: Rooms): readonly Holder[] {
  const whereis = callsInFilesWith(code, 'GenServer.whereis').filter(
    (site) => stepAt(site).calls === 'GenServer.whereis' && targetsAt(code, site).some(({ family }) => family === registry),
  );
  const started = starts.flatMap((site) => callAt(code, site) ?? []);
  return [
    ...[...registryCalls, ...supervisorCalls].flatMap((call) => {
      const path = pidPaths[call.e.name];
      return path ? { ...call, path } : [];
    }),
    ...whereis.flatMap((site) => callAt(code, site) ?? []).map((call) => ({ ...call, path: [] })),
    ...started.flatMap((call) => [['1/2:ok'], ['1/2:error', '1/2:already_started']].map((path) => ({ ...call, path }))),
  ];
}

/** Returns the ties that get pids of other nodes once the call of `cured`, a lookup or a listing, covers them. */
export function tiesBehind(code: Code, cured: Tie, ties: readonly Tie[]): readonly Tie[] {
  const call = callAt(code, cured);
  if (!call || !(call.e.name in pidPaths || /^(?:select|dispatch)$/.test(call.e.name))) return [];
  const callers = pathsTo(code, sitesOf([call])).flatMap(({ site }) => callSitesInFunction(site.function));
  const paths = new Set(callsBelowSites(code, callers).map((site) => site.function.path));
  return ties.filter(({ needsLocalPid, path }) => needsLocalPid && paths.has(path));
}

const localPidSources =
  /^(?:(?:Kernel|:erlang)\.(?:self|spawn(?:_link|_monitor)?)|Process\.(?:whereis|list)|Task\.(?:Supervisor\.)?(?:start|async)\w*)$/;

type PidOrigin = 'local' | 'any';

/** What a callback receives may come from any node, even if its sender wrote `self()`. */
function originOf(file: FileFacts, e: Expr): PidOrigin | undefined {
  if (localPidSources.test(calledName(e))) return 'local';
  const isSent = e.kind === 'call' && (/^(?:GenServer|Agent|:ets)$/.test(e.module ?? '') || hasClusterRegistryName(e.module));
  return isSent || parameterAt(file, e)?.owner.def.callback ? 'any' : undefined;
}

/** The callers of a server with a local name are on its node, so the trace goes on through its requests and its state. */
function originInLocalServer(file: FileFacts, e: Expr, modules: readonly string[]): PidOrigin | undefined {
  const { owner, index } = parameterAt(file, e) ?? {};
  if (!owner?.def.callback || !modules.includes(owner.def.module.name)) return originOf(file, e);
  if (owner.def.name === 'handle_call' && index === 1) return 'local';
  return owner.def.name === 'handle_info' && index === 0 ? 'any' : undefined;
}

const pidOrigins = defineFlow<PidOrigin>('nodes of pids', { from: originOf, crosses: ['result', 'caller', 'argument'] });

/** Whether the value is the pid of the process that evaluates it, or of one that it has started. */
export function isOwnPid(code: Code, { file, e }: At): boolean {
  const { sources, ends, isPartial } = pidOrigins.into(file, e, code);
  return !isPartial && ends.size === 0 && sources.every(({ found }) => found === 'local');
}

export function hasLocalPid({ code, others }: Rooms, { file, e }: At<Call | Capture>): boolean {
  const pid = e.kind === 'call' ? e.args[localPidArguments.get(calledName(e)) ?? 0] : listGivenTo(file, e);
  if (!pid) return false;
  if (checksNodeOfPid(file, pid)) return true;
  const servers = others.flatMap(({ server, name }) => (name.kind === 'atom' ? server.module : []));
  const from = (home: FileFacts, part: Expr) => originInLocalServer(home, part, servers);
  const { sources, ends, isPartial } = pidOrigins.into(file, pid, code, e.kind === 'call' ? [] : ['item'], from);
  return !isPartial && sources.every(({ found }) => found === 'local') && [...ends].every((end) => end === 'literal');
}
