/** Finds where a message goes, and which registry, supervisor or table a call names. */

import { type CallSite, stepAt } from '../../../../analysis/calls/call-graph';
import { nameFlow, type ProcessName } from '../../../../analysis/servers/process-names';
import { serverModules } from '../../../../analysis/servers/servers';
import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { withPath } from '../../../../analysis/values/flow/parts';
import { settingReaders } from '../../../../analysis/values/known-functions';
import { calledName, tagOf } from '../../../../elixir/ir';
import type { Place } from '../../../../text/positions';
import { type At, callAt } from './tie';

/** Calls whose first argument is a server. */
export const requestPattern = new RegExp(String.raw`^(?:(?:${serverModules.join('|')})\.(?:call|cast|stop|whereis)|Agent\.(?!start)\w+)$`);

/** Returns the index of the argument that receives the message, or -1 for a timer of the caller itself. */
export function targetIndexAt(site: CallSite): number | undefined {
  const { calls, arity } = stepAt(site);
  if (requestPattern.test(calls) || /^(?:Kernel\.send|Process\.send(?:_after)?)$/.test(calls)) return 0;
  if (/^:timer\.send_(?:after|interval)$/.test(calls)) return arity === 2 ? -1 : 1;
  return /^:erlang\.(?:send_after|start_timer)$/.test(calls) ? 1 : undefined;
}

/** `at` is the expression that builds or looks up the name. */
type Target = Pick<ProcessName, 'family' | 'isShared'> & { readonly kind: ProcessName['kind'] | 'pid'; readonly at?: Place };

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
  return call && target ? targets.into(call.file, target, code).sources.map(({ found, at }) => ({ ...found, at })) : [];
}

const atoms = defineFlow<string>('names of registries, supervisors and tables', {
  from: (file, e, path) => path.length === 0 && (e.kind === 'alias' || e.kind === 'atom') && constantOf(file, e),
  through(_, e, path) {
    if (e.kind === 'tuple' && path.length === 0 && tagOf(e) !== 'via') return withPath([e.items[0]], []);
    return e.kind === 'call' && /^:ets\.(?:new|whereis)$/.test(calledName(e)) ? withPath([e.args[0]], path) : undefined;
  },
});

/** Returns the atoms that a value may be, or that a tuple starts with. Empty if the code does not show any. */
export function atomsAt(code: Code, value: At | undefined): readonly string[] {
  const constant = value && constantOf(value.file, value.e);
  if (constant !== undefined) return [constant];
  return value ? atoms.into(value.file, value.e, code).sources.map(({ found }) => found) : [];
}
