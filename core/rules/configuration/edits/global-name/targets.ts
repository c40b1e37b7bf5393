/** Finds where a message goes. */

import { type CallSite, stepAt } from '../../../../analysis/calls/call-graph';
import { nameFlow, type ProcessName } from '../../../../analysis/servers/process-names';
import { serverModules } from '../../../../analysis/servers/servers';
import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { settingReaders } from '../../../../analysis/values/known-functions';
import { calledName } from '../../../../elixir/ir';
import { callAt } from './obstacle';

/** Calls whose first argument is a server. */
export const requestPattern = new RegExp(String.raw`^(?:(?:${serverModules.join('|')})\.(?:call|cast|stop|whereis)|Agent\.(?!start)\w+)$`);

/** Returns the index of the argument that receives the message, or -1 for a timer of the caller itself. */
export function targetIndexAt(site: CallSite): number | undefined {
  const { calls, arity } = stepAt(site);
  if (requestPattern.test(calls) || /^(?:Kernel\.send|Process\.send(?:_after)?)$/.test(calls)) return 0;
  if (/^:timer\.send_(?:after|interval)$/.test(calls)) return arity === 2 ? -1 : 1;
  return /^:erlang\.(?:send_after|start_timer)$/.test(calls) ? 1 : undefined;
}

type Target = Pick<ProcessName, 'family'> & { readonly kind: ProcessName['kind'] | 'pid' };

const targets = defineFlow<Target>('targets of messages', {
  ...nameFlow,
  from(file, e, path) {
    if (/^(?:Kernel\.self|(?:GenServer|Agent)\.start(?:_link)?)$/.test(calledName(e))) return { kind: 'pid', family: undefined };
    return settingReaders.has(calledName(e)) ? { kind: 'computed', family: undefined } : nameFlow.from?.(file, e, path);
  },
});

/** Returns the names and pids that a call may send to, as far as the code shows them. */
export function targetsAt(code: Code, site: CallSite): readonly Target[] {
  const index = targetIndexAt(site);
  if (index === undefined) return [];
  if (index < 0) return [{ kind: 'pid', family: undefined }];
  const { constant, size } = stepAt(site).args[index] ?? {};
  if (constant !== undefined && size === undefined) return [{ kind: 'atom', family: constant }];
  const call = callAt(code, site);
  const target = call?.e.args[index];
  return call && target ? targets.into(call.file, target, code).sources.map(({ found }) => found) : [];
}
