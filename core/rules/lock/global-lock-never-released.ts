import { isInTask } from '../../analysis/processes/entry-points';
import { isLocalLock } from '../../analysis/values/lock-arguments';
import { callsTo, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import { type Call, conditionOf } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { isReleasedElsewhere, releaseSuggestions } from './edits/global-lock';

export default {
  id: 'global-lock-never-released',
  summary: 'A `:global` lock is acquired for some work and never released.',
  category: 'availability',
  designKind: 'lock',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit releases the lock only after work in this branch, and only if evaluating the lock id again gives the same id.',
  triggers: { calls: [':global.set_lock'] },

  *check(file, { project }) {
    for (const call of callsTo(file, [':global.set_lock'])) {
      if (isLocalLock(file, call) || !isBranchCondition(file, call) || isInTask(file, call)) continue;
      if (!functionClauseOf(file, call) || isReleasedElsewhere(file, call, project)) continue;
      yield {
        range: call.callee,
        message:
          'Lock never released: this `:global` lock blocks other callers until the process exits. Use `:global.trans/2`, or call `:global.del_lock/1` after the work.',
        suggestions: () => releaseSuggestions(file, call),
      };
    }
  },
} satisfies Rule;

/** Whether a `case` or `if` tests the call's result directly, so that the locked work is in this function. */
function isBranchCondition(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  return parent !== undefined && conditionOf(parent) === call;
}
