import type { Rule } from '../../lint/rule';

export default {
  id: 'suppression-without-reason',
  summary: 'A suppression comment has no reason.',
  category: 'correctness',
  severity: 'warning',
  strict: true,
  whyNoEdit: 'Only the author of the comment knows its reason.',
  triggers: { words: ['netsplit'] },
  last: true,

  *check(_file, { suppressions = [] }) {
    for (const { range, reason, error } of suppressions) {
      if (error || reason !== undefined) continue;
      yield { range, message: 'Suppression without a reason: reviewers cannot tell whether it is still valid. Add the reason after `--`.' };
    }
  },
} satisfies Rule;
