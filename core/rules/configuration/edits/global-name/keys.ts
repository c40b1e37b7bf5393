/** Checks that keys and messages mean the same on every node. */

import type { CallSite } from '../../../../analysis/calls/call-graph';
import { keyOriginsOf } from '../../../../analysis/servers/process-names';
import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { everything, withPath } from '../../../../analysis/values/flow/parts';
import { calledName, children } from '../../../../elixir/ir';
import type { NamedServer } from './members';
import { callAt, Obstacle } from './obstacle';

const countingFunctions =
  /^(?:(?:System|:erlang)\.(?:unique_integer|monotonic_time)|:ets\.(?:update_counter|info)|:(?:counters|atomics)\.\w+|Agent\.get_and_update|Registry\.count|\w*Supervisor\.(?:count|which)_children)$/;

const counters = defineFlow('counters in keys', {
  from: (_, e) =>
    countingFunctions.test(calledName(e)) ||
    (e.kind === 'binary' && e.operator === '+' && e.right.kind === 'integer' && e.right.value === 1),
  through: (_, e, path) => (e.kind === 'unknown' ? withPath(children(e), path) : undefined),
});

/** Each node counts for itself, and a cluster-wide name would confuse the processes that get the same number. */
export function checkKeysAreUnique(code: Code, { server }: NamedServer): void {
  const [counter] = counters.at(code, server.path, server.name.id, [...server.name.path, '2/3:via', '1/', everything]);
  if (counter) throw new Obstacle(counter.at, 'The key comes from this count, so two nodes would give one key to different processes.');
}

const handleFunctions = /^(?::ets\.new|:digraph\.new|(?:File|:file|Port)\.open!?|Process\.send_after|:erlang\.pid_to_list)$/;

const localValues = defineFlow('values of one node', {
  from: (_, e) =>
    countingFunctions.test(calledName(e)) ||
    handleFunctions.test(calledName(e)) ||
    (e.kind === 'call' && calledName(e) === 'Kernel.inspect' && calledName(e.args[0]) === 'Kernel.self'),
});

/** Callers on two nodes would send the same count as an id, or times and handles that the other node cannot use. */
export function checkMessagesArePortable(code: Code, sends: readonly CallSite[]): void {
  for (const { file, e } of sends.flatMap((site) => callAt(code, site) ?? [])) {
    const [local] = e.args[1] ? localValues.into(file, e.args[1], code, [everything]).sources : [];
    if (local) throw new Obstacle(local.at, 'The process gets this value, which has a meaning only on the node that made it.');
  }
}

/** Whether each start makes its own key, so that two starts do not race. */
export function hasGeneratedKeys(code: Code, { server, name }: NamedServer): boolean {
  const origins = keyOriginsOf(code, server, name);
  return origins.length > 0 && origins.every(({ found }) => found === 'new');
}
