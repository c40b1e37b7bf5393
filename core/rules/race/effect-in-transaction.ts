import { findInExpr, isSiteOfCall, placeOf } from '../../analysis/calls/call-graph';
import { externalRequestSearch } from '../../analysis/calls/external-effects';
import { guardAt, lockTakenIn } from '../../analysis/stores/guards';
import { isRepoCall } from '../../analysis/stores/store-calls';
import { codeAround } from '../../analysis/summaries/project-code';
import { ancestorsOf, collect } from '../../elixir/facts';
import { callsBelow, isEnumeration } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { outermostCallsIn, rowWriteSearch, transactionOf, transactionTextPattern } from './analysis/commits';

/** The call depth searched if the default depth finds no request. Such a long chain may never run, so its finding is only `info`. */
const deepSearchLimits = { hops: 5 };

export default {
  id: 'effect-in-transaction',
  summary: 'An external request is sent inside a database transaction.',
  category: 'consistency',
  severity: 'warning',
  whyNoEdit: 'After the commit, a failed request no longer rolls back, so you must decide whether to retry it or to compensate.',
  triggers: {
    words: ['Repo', 'Multi'],
    pattern: transactionTextPattern,
    when: ({ reaches }) => reaches([transactionTextPattern, externalRequestSearch.word], deepSearchLimits),
  },

  *check(file, { project }) {
    const code = codeAround(file, project);
    for (const { body, steps } of collect(file.exprs, (e) => (e.kind === 'call' ? transactionOf(file, e) : []))) {
      // Skip `Repo.stream`: it requires a transaction, and its rows are often sent to an external system.
      if (callsBelow(body).some((e) => isRepoCall(e) && e.name === 'stream')) continue;
      // Report only requests after the first write: until then there is nothing to roll back.
      let hasWritten = steps.some((step) => step.id < body.id && /^(?:insert|update|delete)/.test(step.name));
      const hasMore = steps.some((step) => step.callee.start > body.range.end && /^(?:insert|update|delete|run)/.test(step.name));
      const statements = outermostCallsIn(body);
      const isNear = statements.some((at) => findInExpr(externalRequestSearch, code, file, at));
      for (const at of statements) {
        const does = hasWritten ? findInExpr(externalRequestSearch, code, file, at, isNear ? undefined : deepSearchLimits.hops) : undefined;
        hasWritten ||= findInExpr(rowWriteSearch, code, file, at) !== undefined;
        if (!does) continue;
        const later = statements.slice(statements.indexOf(at) + 1);
        const mayFailAfter = hasMore || later.some((other) => findInExpr(rowWriteSearch, code, file, other));
        const isRepeated = [...ancestorsOf(file, at)].some(isEnumeration);
        const lock = lockTakenIn(code, file, body);
        yield {
          range: at.callee,
          silencedBy: lock && lock.id <= at.id ? guardAt(file, lock, 'This lock is taken to be held during the request.') : undefined,
          // Only `info` if the request is found only by the deep search, or is outside a loop with no later write, so that only the commit
          // can fail after it.
          ...((!isNear || (!mayFailAfter && !isRepeated)) && { severity: 'info' as const }),
          message:
            'External request in a transaction: a rollback cannot undo it, and locks stay held while it runs. Send it after the commit, or from a background job.',
          ...(!isSiteOfCall(does, at) && { related: [{ message: 'The request is sent here.', ...placeOf(does) }] }),
        };
        // Report once per transaction: later requests would be moved along with this one.
        break;
      }
    }
  },
} satisfies Rule;
