import { waiterOf } from '../../analysis/processes/entry-points';
import { boundOf } from '../../analysis/processes/waiting';
import { codeAround } from '../../analysis/summaries/project-code';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, type Expr, isAlias, isAtom } from '../../elixir/ir';
import { replace } from '../../lint/edits/basic';
import { suggest } from '../../lint/edits/code';
import type { Context, Finding, Rule } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import { endless, endlessCalls, isInteractive, isLocal, isWrapper } from '../../project/usage/remote';
import { isRemoteTarget } from '../../project/usage/sinks';
import { remoteFunctionOf, timeoutAbove, timeoutFix, timeoutSuggestions } from './edits/timeout';

export default {
  id: 'rpc-infinite-timeout',
  summary: 'A remote call has no timeout.',
  category: 'availability',
  severity: 'info',
  yieldsTo: ['rpc-in-loop'],
  fixable: 'unsafe',
  hasSuggestions: true,
  triggers: { calls: [...endless, 'GenServer.call/3'] },

  *check(file, context) {
    for (const call of endlessCalls(file)) {
      if (isLocal(file, call) || isWrapper(file, call, context)) continue;
      const ownLimit = argumentsOf(call).find(isLimit);
      // A large number is as likely a size, unless the function waits.
      const isTime = ownLimit && (ownLimit.kind !== 'integer' || takesItsTime(call));
      const timeout = isTime ? timeoutAbove(file, ownLimit) : asksServer(call) ? '10_000' : takesItsTime(call) ? '60_000' : '5_000';
      const fix = ownLimit || timeout !== '5_000' ? undefined : timeoutFix(file, call);
      const name = `${call.module}.${call.name}/${call.args.length}`;
      const advice = name.endsWith('.multi_call/2') ? 'Use `multi_call/4` with a timeout' : 'Pass a timeout';
      yield {
        range: call.callee,
        message: `Remote call without a timeout: if a node hangs, \`${name}\` blocks ${heldUp(file, call, context)} forever. ${advice}.`,
        ...waiting(file, call, context),
        ...(fix ? { fix } : { suggestions: () => timeoutSuggestions(file, call, timeout, context.project) }),
      };
    }
    for (const call of callsTo(file, ['GenServer.call/3'])) {
      const timeout = call.args[2];
      if (!timeout || !isAtom(timeout, 'infinity') || !isRemoteTarget(file, call.args[0])) continue;
      yield {
        range: timeout.range,
        message: `Remote call with an infinite timeout: a node that hangs blocks ${heldUp(file, call, context)} forever. Pass a finite timeout and handle the exit.`,
        ...waiting(file, call, context),
        suggestions: () => suggest('Exit after a timeout', replace(timeout.range, tabStop('30_000'))),
      };
    }
  },
} satisfies Rule;

function heldUp(file: FileFacts, call: Call, { project }: Context): string {
  const waiter = waiterOf(codeAround(file, project), file, call);
  if (!waiter) return 'the caller';
  return waiter.kind === 'request' ? 'the request' : `the process in \`${waiter.callback}\``;
}

/** What bounds the call already, or who waits for it in another file. */
function waiting(file: FileFacts, call: Call, { project }: Context): Pick<Finding, 'related' | 'severity' | 'silencedBy'> {
  const code = codeAround(file, project);
  const waiter = waiterOf(code, file, call);
  const isElsewhere = waiter !== undefined && waiter.path !== file.path;
  return {
    silencedBy: boundOf(code, file, call),
    ...(!waiter && isInteractive(file, call) && { severity: 'hint' }),
    ...(isElsewhere && { related: [{ message: 'This is blocked until the call returns.', range: waiter.range, path: waiter.path }] }),
  };
}

/** Functions for which five seconds may be too few. */
const takesItsTime = (call: Call): boolean => /start|stop|load(?!ed)|sync|wait|backup|migrat/.test(remoteFunctionOf(call));

/** What is passed to the function on the other node, where it is written as a list. */
function argumentsOf(call: Call): readonly Expr[] {
  const last = call.args.at(-1);
  return last?.kind === 'list' ? last.items : [];
}

/** `:rpc.call(node, GenServer, :call, [server, request])`: over there it waits five seconds. */
function asksServer(call: Call): boolean {
  const [module, name] = call.args.slice(-3, -1);
  const isServer = isAlias(module, 'GenServer') && isAtom(name, 'call');
  return isServer && argumentsOf(call).length === 2;
}

/** Whether the called function is told how long it may take. */
function isLimit(e: Expr): boolean {
  if (e.kind === 'integer') return e.value >= 5_000;
  if (e.kind === 'call') return e.module === ':timer';
  return (e.kind === 'variable' || e.kind === 'attribute' || e.kind === 'field') && /timeout|_ms$/.test(e.name);
}
