/** Finds the calls that work only for a pid of their own node: a room's pid in its callers, or a caller's pid in the room. */

import { callSiteOf, stepAt } from '../../../../analysis/calls/call-graph';
import { hasClusterRegistryName } from '../../../../analysis/nodes/cluster-registry';
import { runsRemotely } from '../../../../analysis/servers/server-calls';
import { defineFlow } from '../../../../analysis/solver/flow';
import { utilityModules } from '../../../../analysis/summaries/summary';
import { parameterAt } from '../../../../analysis/values/flow/backward';
import type { Selectors } from '../../../../analysis/values/flow/parts';
import { listGivenTo } from '../../../../analysis/values/result-branches';
import { type Call, type Capture, calledName } from '../../../../elixir/ir';
import { checksNodeOfPid } from '../../../../project/usage/cluster-names';
import { finalUsesOf, type Holder } from './holders';
import { isNear, type Rooms } from './rooms';
import { callsInFilesWith, usesOf } from './server-code';
import { requestPattern, targetsAt } from './targets';
import { type At, callAt, type Tie, tie } from './tie';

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
      yield tie({ file, e: by }, `Check that \`${name}\` accepts a pid of another node, where the shared process may run.`);
  }
  const words = /alive\b|Process\.(?:info|send_after|register)|process_info|garbage_collect|:erlang\.(?:send_after|start_timer|register)/;
  for (const call of usesOf(code, words, (name) => localPidArguments.has(name))) {
    const site = callSiteOf(call.file, call.e);
    // A pid that has gone to another process or a table may turn up anywhere.
    if (!site || runsRemotely(code, site) || hasLocalPid(rooms, call) || !(isPassedOn || isNear(rooms, site))) continue;
    const name = calledName(call.e);
    if (/alive/.test(name))
      yield tie(call, `Call the cluster registry's \`alive?/1\`, since \`${name}\` raises for a pid of another node.`, 'rename');
    else yield tie(call, `Run \`${name}\` on the node of the pid, since it raises for a process of another node.`);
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

const localPidSources =
  /^(?:(?:Kernel|:erlang)\.(?:self|spawn(?:_link|_monitor)?)|Process\.(?:whereis|list)|Task\.(?:Supervisor\.)?(?:start|async)\w*)$/;

/** What a callback receives may come from any node, even if its sender wrote `self()`. */
const pidOrigins = defineFlow<'local' | 'any'>('nodes of pids', {
  from(file, e) {
    if (localPidSources.test(calledName(e))) return 'local';
    const isSent = e.kind === 'call' && (/^(?:GenServer|Agent|:ets)$/.test(e.module ?? '') || hasClusterRegistryName(e.module));
    return isSent || parameterAt(file, e)?.owner.def.callback ? 'any' : undefined;
  },
  crosses: ['result', 'caller', 'argument'],
});

export function hasLocalPid({ code }: Rooms, { file, e }: At<Call | Capture>): boolean {
  const pid = e.kind === 'call' ? e.args[localPidArguments.get(calledName(e)) ?? 0] : listGivenTo(file, e);
  if (!pid) return false;
  if (checksNodeOfPid(file, pid)) return true;
  const { sources, ends, isPartial } = pidOrigins.into(file, pid, code, e.kind === 'call' ? [] : ['item']);
  return !isPartial && sources.every(({ found }) => found === 'local') && [...ends].every((end) => end === 'literal');
}
