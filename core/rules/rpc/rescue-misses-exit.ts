import { callSiteOf } from '../../analysis/calls/call-graph';
import { blockedCallerOf, entryPointsOf, lifetimeOf } from '../../analysis/processes/entry-points';
import { codeAround } from '../../analysis/summaries/project-code';
import { isLogging } from '../../analysis/values/logging';
import { type Call, calledName, containsKind, type Expr, statementsOf } from '../../elixir/ir';
import { genServerLikeModules } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { rescueToCatchFix, rescueToCatchSuggestions } from './edits/exit';

export default {
  id: 'rescue-misses-exit',
  summary: '`rescue` wraps only a call to a process, which fails with an exit that `rescue` does not catch.',
  category: 'availability',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The edit changes only a `rescue` that is written in this function.',
  triggers: { words: ['rescue'], pattern: /(?:Gen|:gen_)\w{1,20}\.(?:call|stop)|Agent\.|Task\.await/ },

  *check(file) {
    for (const e of file.exprs) {
      if (e.kind !== 'try' || e.rescue.length === 0 || e.catch.length > 0 || e.otherwise.length > 0) continue;
      // Check only catch-all clauses (`_` or `error`), not those that name an exception.
      if (!e.rescue.every(({ patterns }) => patterns[0]?.kind === 'variable')) continue;
      const [call, other] = statementsOf(e.body).filter((each) => !isLogging(each) && !isSimpleBinding(each));
      if (call?.kind !== 'call' || other || !isExitingCallWithSimpleArgs(call)) continue;
      const code = codeAround(file, undefined);
      const isProcess = blockedCallerOf(code, file, call)?.kind === 'process';
      // LiveView and channel clients reconnect after a crash, so lower the severity for them. A tuple target is the exception: it may name
      // another node, whose loss would crash them all.
      const rejoins = entryPointsOf(code, callSiteOf(file, call)).every((entry) => entry.kind !== 'callback' || lifetimeOf(entry));
      const fix = rescueToCatchFix(file, e, call);
      yield {
        range: call.callee,
        message: `\`rescue\` does not catch exits: if the called process is dead or times out, ${isProcess ? 'this process' : 'the caller'} crashes. Use \`catch :exit, _\`.`,
        ...(rejoins && call.args[0]?.kind !== 'tuple' && { severity: 'info' as const }),
        ...(!isProcess && { severity: 'info' as const, strict: !hasDynamicTarget(call) }),
        ...(fix ? { fix } : { suggestions: () => rescueToCatchSuggestions(file, e, call) }),
      };
    }
  },
} satisfies Rule;

/**
 * Whether the target is a variable or field, which suggests a process that may be gone. A named server usually lives as long as its
 * callers.
 */
const hasDynamicTarget = ({ args: [target] }: Call): boolean => target?.kind === 'variable' || target?.kind === 'field';

/**
 * Whether `e` binds a variable without a call, a field access or a binary operator, as in `wait = 5_000`. Such a binding is assumed not to
 * raise.
 */
const isSimpleBinding = (e: Expr): boolean =>
  e.kind === 'match' && e.pattern.kind === 'variable' && !containsKind(e, 'call', 'field', 'binary', 'apply');

const exitingCallPattern = new RegExp(
  String.raw`^(?:(?:${genServerLikeModules.join('|')}|:gen_statem)\.call|GenServer\.stop|Agent\.(?:get|update|get_and_update|stop)|Task\.await(?:_many)?)$`,
);

/**
 * Whether the called function fails by exiting, and no argument or tuple item is itself a call, except one like `self()`. Other arguments,
 * such as `[fetch!(id)]`, can still raise, so the edit keeps the `rescue` for them.
 */
function isExitingCallWithSimpleArgs(call: Call): boolean {
  return exitingCallPattern.test(calledName(call)) && call.args.every(isSimpleArgument);
}

function isSimpleArgument(e: Expr): boolean {
  if (e.kind === 'tuple') return e.items.every(isSimpleArgument);
  return e.kind !== 'call' || (e.module === 'Kernel' && e.args.length === 0);
}
