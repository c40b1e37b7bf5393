/** Checks that keys and messages mean the same on every node. */

import { type CallSite, stepAt } from '../../../../analysis/calls/call-graph';
import { keyOriginsOf } from '../../../../analysis/servers/process-names';
import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { everything, withPath } from '../../../../analysis/values/flow/parts';
import { calledName, children } from '../../../../elixir/ir';
import { serverAdapterPattern } from '../../../../libraries/any-node';
import { reposOf } from './known-calls';
import type { NamedServer } from './members';
import { callAt, Obstacle } from './obstacle';
import { callsInFilesWith } from './server-code';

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

/** A database on each node numbers its rows for itself, and the id of a row is a usual key. */
export function checkRowIdsAreUnique(code: Code): void {
  const local = reposOf(code).find(({ adapter }) => !serverAdapterPattern.test(adapter));
  if (local) throw new Obstacle(local.at, 'Each node may have its own database, so two nodes would give one id to different processes.');
}

const navigation = /\b(?:push_navigate|push_redirect|redirect)\b/;

/** The key of a new process often reaches its start through the address of its page. */
export function checkAddressesAreUnique(code: Code): void {
  const sites = callsInFilesWith(code, navigation).filter((site) => navigation.test(stepAt(site).calls));
  for (const { file, e } of sites.flatMap((site) => callAt(code, site) ?? [])) {
    const [counter] = e.args[1] ? counters.into(file, e.args[1], code, [everything]).sources : [];
    if (counter)
      throw new Obstacle(counter.at, "This count goes into a page's address. As a key, two nodes would give it to different processes.");
  }
}

const handleFunctions = /^(?::ets\.new|:digraph\.new|(?:File|:file|Port)\.(?:open|stream)!?|Process\.send_after|:erlang\.pid_to_list)$/;

const localValues = defineFlow('values of one node', {
  from: (_, e) =>
    countingFunctions.test(calledName(e)) ||
    handleFunctions.test(calledName(e)) ||
    (e.kind === 'call' && calledName(e) === 'Kernel.inspect' && calledName(e.args[0]) === 'Kernel.self'),
  // A lazy stream holds its source.
  through: (_, e, path) => (e.kind === 'call' && e.module === 'Stream' ? withPath(e.args, path) : undefined),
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
