/** Whether two nodes can start a process with the same key. */

import { keyOriginsOf } from '../../../../analysis/servers/process-names';
import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { everything, withPath } from '../../../../analysis/values/flow/parts';
import { calledName, children } from '../../../../elixir/ir';
import type { NamedServer } from './members';
import { Obstacle } from './obstacle';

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

/** Whether each start makes its own key, so that two starts do not race. */
export function hasGeneratedKeys(code: Code, { server, name }: NamedServer): boolean {
  const origins = keyOriginsOf(code, server, name);
  return origins.length > 0 && origins.every(({ found }) => found === 'new');
}
