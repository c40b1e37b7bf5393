import { guardAt } from '../../analysis/stores/guards';
import { logOnlyFailureBranchOf } from '../../analysis/stores/lock-failures';
import { numberOf } from '../../analysis/values/evaluation/evaluate';
import { mayMatch } from '../../analysis/values/pattern-matching';
import { isStatement } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { sharesRequester } from './analysis/requesters';
import { lockFailureSuggestions } from './edits/global-lock';

export default {
  id: 'global-lock-result-ignored',
  summary: 'The failure of a `:global` lock with limited retries is not handled.',
  category: 'consistency',
  designKind: 'lock',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds a failure branch only where the code shows what it may return, and no comment would be lost.',
  triggers: { calls: [':global.trans/4', ':global.set_lock/3'] },

  *check(file, { project }) {
    for (const call of callsTo(file, [':global.trans/4', ':global.set_lock/3'])) {
      if (numberOf(file, call.args.at(-1)) === undefined || sharesRequester(file, call, project?.code)) continue;
      const lacks = unhandledFailureSuffix(file, call);
      if (lacks === undefined) continue;
      const isOptional = call.name === 'trans' && isStatement(file, call) && numberOf(file, call.args.at(-1)) === 0;
      const own = functionClauseOf(file, call)?.def;
      yield {
        range: call.callee,
        ...(isOptional && /^(?:maybe|try)_/.test(own?.name ?? '') && { severity: 'info' }),
        ...(isOptional &&
          /^handle_(?:info|cast|continue)$/.test(own?.name ?? '') && { silencedBy: guardAt(file, call, leftToHolderMessage) }),
        message:
          call.name === 'trans'
            ? `Unhandled lock failure: when retries run out, \`:global.trans/4\` skips the function and returns \`:aborted\`${lacks}. Handle \`:aborted\`.`
            : `Unhandled lock failure: \`:global.set_lock/3\` returns \`false\` without the lock when retries run out${lacks}. Continue only on \`true\`.`,
        suggestions: () => lockFailureSuggestions(file, call, logOnlyFailureBranchOf(file, call), project),
      };
    }
  },
} satisfies Rule;

/** If a failure to acquire the lock is unhandled, returns a suffix for the message (possibly empty). Undefined if it is handled. */
function unhandledFailureSuffix(file: FileFacts, call: Call): string | undefined {
  if (logOnlyFailureBranchOf(file, call)) return ', but the work still runs';
  const refusal = call.name === 'trans' ? 'aborted' : 'false';
  const parent = parentOf(file, call);
  if (isStatement(file, call)) return '';
  if (parent?.kind !== 'case' || parent.subject !== call) return undefined;
  if (parent.clauses.some(({ patterns: [pattern] }) => mayMatch(pattern, refusal))) return undefined;
  return ', which no clause matches';
}

const leftToHolderMessage = 'This callback tries once and has no caller to answer, so it leaves the work to the holder of the lock.';
