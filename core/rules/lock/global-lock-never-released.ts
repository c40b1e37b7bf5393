import { isInTask } from '../../analysis/processes/entry-points';
import { isLocalLock } from '../../analysis/values/lock-arguments';
import { callsTo, type FileFacts, functionClauseOf, isProcess, moduleOf, parentOf } from '../../elixir/facts';
import { type Call, conditionOf } from '../../elixir/ir';
import type { Context, Rule } from '../../lint/rule';
import { releaseSuggestions } from './edits/global-lock';

export default {
  id: 'global-lock-never-released',
  summary: 'A `:global` lock is acquired for some work and never released.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { calls: [':global.set_lock'] },

  *check(file, context) {
    if (isReleased(file, context)) return;
    for (const call of callsTo(file, [':global.set_lock'])) {
      if (isLocalLock(file, call) || !decidesHere(file, call) || belongsToProcess(file, call) || isInTask(file, call)) continue;
      yield {
        range: call.callee,
        message:
          'Lock never released: this `:global` lock blocks other callers until the process exits. Use `:global.trans/2`, or call `:global.del_lock/1` after the work.',
        suggestions: () => releaseSuggestions(file, call),
      };
    }
  },
} satisfies Rule;

function isReleased(file: FileFacts, { project }: Context): boolean {
  return file.calls.has(':global.del_lock') || project?.code.mayCall(':global.del_lock') === true;
}

/** Whether what is done with the lock is done here: in a `case` or `if` on the answer. */
function decidesHere(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  return parent !== undefined && conditionOf(parent) === call;
}

/** The code of a process, which may hold the lock on purpose as long as it lives. */
function belongsToProcess(file: FileFacts, call: Call): boolean {
  const module = moduleOf(file, call);
  return module === undefined || !functionClauseOf(file, call) || isProcess(module);
}
