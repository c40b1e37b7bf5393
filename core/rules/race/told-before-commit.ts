import { findInExpr, isSiteOfCall, placeOf, stepAt } from '../../analysis/calls/call-graph';
import { hasLongLivedEntries } from '../../analysis/stores/local-caches';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { precedes } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import { isApplication } from '../../project/evidence';
import { mayHavePreCommitEffect, outermostCallsIn, type PreCommitEffect, preCommitEffectsIn, rowWriteSearch } from './analysis/commits';
import { findSubscriberQuery } from './analysis/listeners';

const messages: Readonly<Record<PreCommitEffect['kind'], string>> = {
  'answered in transaction':
    "Response sent before commit: the client's next request may read the old rows. Send the response after the transaction.",
  'cleared in transaction':
    'Cache invalidated before commit: another process can read the old row and cache it again. Clear the cache after the transaction.',
  'cleared before write':
    'Cache invalidated before the write: another process can read the old row in between and cache it again. Clear the cache after the write.',
  'told in transaction':
    'Broadcast before commit: a subscriber that queries the database immediately reads the old data. Broadcast after the transaction.',
};

export default {
  id: 'told-before-commit',
  summary: 'A cache is invalidated, or other processes are notified, before the database change is committed.',
  category: 'consistency',
  severity: 'warning',
  whyNoEdit: 'Moving the call reorders side effects, and other code may depend on their order.',
  triggers: { words: ['Repo', 'Multi'], when: mayHavePreCommitEffect },

  *check(file, { project }) {
    const seen = new Set<number>();
    const code = codeAround(file, project);
    for (const early of preCommitEffectsIn(file, project)) {
      const { kind, at, does, body } = early;
      if (seen.has(at.id)) continue;
      seen.add(at.id);
      const told = kind === 'told in transaction' ? does : undefined;
      const message = told && stepAt(told).args.at(-1);
      const needsReader = told && (!message?.onlyNames || (project && isApplication(project) && message.constant?.startsWith(':')));
      const reader = needsReader && findSubscriberQuery(code, file, told, at.args.find((arg) => arg.kind === 'atom')?.value);
      const where = told ? 'The message is sent here.' : 'The cache is cleared here.';
      yield {
        range: at.range,
        // Report each transaction once.
        ...(body && { about: `${kind} ${body.id}` }),
        ...(needsReader && !reader && { silencedBy: { message: 'No clause that matches it reads the database.', range: at.range } }),
        ...(((told && !message?.onlyNames) || !isHarmLikely(code, file, early)) && { severity: 'info' as const }),
        message: messages[kind],
        related: [
          ...(does && !isSiteOfCall(does, at) ? [{ message: where, ...placeOf(does) }] : []),
          ...(reader ? [{ message: 'A subscriber reads the database here.', ...placeOf(reader) }] : []),
        ],
      };
    }
  },
} satisfies Rule;

/**
 * Whether harm is likely: a stale row would stay in the cache, or more writes follow the broadcast. With no later write, the commit usually
 * finishes before a subscriber queries.
 */
function isHarmLikely(code: Code, file: FileFacts, { kind, at, does, body }: PreCommitEffect): boolean {
  if (!does) return false;
  if (kind !== 'told in transaction') return hasLongLivedEntries(code, does);
  return (
    body !== undefined && outermostCallsIn(body).some((later) => precedes(file, at, later) && findInExpr(rowWriteSearch, code, file, later))
  );
}
