import { blockedCallerOf } from '../../analysis/processes/entry-points';
import { waitLimitOf } from '../../analysis/processes/waiting';
import { codeAround } from '../../analysis/summaries/project-code';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, isAtom } from '../../elixir/ir';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Context, Finding, Rule } from '../../lint/rule';
import { callsWithoutTimeout, isInRpcWrapper, isInteractive, noTimeoutFunctions, targetsLocalNode } from '../../project/usage/remote';
import { isRemoteTarget } from '../../project/usage/sinks';
import { timeoutSuggestions } from './edits/timeout';

export default {
  id: 'rpc-infinite-timeout',
  summary: 'A remote call has no timeout.',
  category: 'availability',
  severity: 'info',
  yieldsTo: ['rpc-in-loop'],
  hasSuggestions: true,
  reportsAtOrigin: true,
  whyNoEdit: 'The edit adds a timeout only to a plain call, without a comment in it.',
  triggers: { calls: [...noTimeoutFunctions, 'GenServer.call/3'] },

  *check(file, context) {
    const unbounded = callsWithoutTimeout(file).filter((call) => !targetsLocalNode(file, call) && !isInRpcWrapper(file, call, context));
    for (const call of unbounded) {
      const name = `${call.module}.${call.name}/${call.args.length}`;
      const advice = name.endsWith('.multi_call/2') ? 'Use `multi_call/4` with a timeout' : 'Pass a timeout';
      yield {
        range: call.callee,
        message: `Remote call without a timeout: if a node hangs, \`${name}\` blocks ${describeBlockedCaller(file, call, context)} forever. ${advice}.`,
        ...callerDependentFields(file, call, context),
        ...offering(() => timeoutSuggestions(file, call, context.project)),
      };
    }
    for (const call of callsTo(file, ['GenServer.call/3'])) {
      const timeout = call.args[2];
      if (!timeout || !isAtom(timeout, 'infinity') || !isRemoteTarget(file, call.args[0])) continue;
      yield {
        range: timeout.range,
        message: `Remote call with an infinite timeout: a node that hangs blocks ${describeBlockedCaller(file, call, context)} forever. Pass a finite timeout and handle the exit.`,
        whyNoEdit: () => noEdit('`:infinity` was chosen here, and only you know how long the call may take.'),
        ...callerDependentFields(file, call, context),
      };
    }
  },
} satisfies Rule;

function describeBlockedCaller(file: FileFacts, call: Call, { project }: Context): string {
  const waiter = blockedCallerOf(codeAround(file, project), file, call);
  if (!waiter) return 'the caller';
  return waiter.kind === 'request' ? 'the request' : `the process in \`${waiter.callback}\``;
}

/**
 * Returns the finding's fields that depend on the callers: an outer timeout that silences it, its severity, and a blocked caller in another
 * file.
 */
function callerDependentFields(file: FileFacts, call: Call, { project }: Context): Pick<Finding, 'related' | 'severity' | 'silencedBy'> {
  const code = codeAround(file, project);
  const waiter = blockedCallerOf(code, file, call);
  const isElsewhere = waiter !== undefined && waiter.path !== file.path;
  return {
    silencedBy: waitLimitOf(code, file, call),
    ...(!waiter && isInteractive(file, call) && { severity: 'hint' }),
    ...(isElsewhere && { related: [{ message: 'This is blocked until the call returns.', range: waiter.range, path: waiter.path }] }),
  };
}
