import { callSiteOf } from '../../analysis/calls/call-graph';
import { entryPointsOf, isOneOff, isRunByMany } from '../../analysis/processes/entry-points';
import { isSharedCounter, rankRaceFinding } from '../../analysis/ranking';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import type { FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { obstacleBetween } from '../../lint/edits/obstacles';
import { withStoreRepeatConflicts } from '../../lint/edits/repeats';
import type { Rule } from '../../lint/rule';
import { dirtyActivityAround, rowUpdates, transactionAround } from './analysis/mnesia';
import { rowClaimsIn } from './analysis/mnesia-claims';
import { transactionSuggestions } from './edits/mnesia-transaction';

export default {
  id: 'mnesia-dirty-read-modify-write',
  summary: 'A Mnesia row is read, changed and written back without a transaction around both.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs code that Mnesia may retry, and dirty operations that each have a transactional form.',
  yieldsTo: ['kv-get-then-put'],
  triggers: { calls: [':mnesia.dirty_write', ':mnesia.write'] },

  *check(file, { project }) {
    const code = codeAround(file, project);
    const updates = rowUpdates(file);
    const claimed = rowClaimsIn(code, file).filter(({ read }) => !updates.some((update) => update.read === read));
    for (const update of [...updates, ...claimed]) {
      const { read, write, kind } = update;
      const lost = update.isClaim ? { stake: { kind: 'ownership' } as const } : { value: update.record };
      const race = { read, write, isDirty: true, ...lost };
      yield rankRaceFinding(file, project, race, {
        range: write.range,
        ...(isSharedCounter(code, file, race) && mayRunConcurrently(code, file, write) && { severity: 'warning' as const }),
        ...(update.isClaim && { about: `claim ${read.id}` }),
        message: update.isClaim
          ? 'Check-then-act race: two processes can both find the row free in a dirty read, and both claim it. Read and write in one transaction, with a write lock.'
          : kind === 'outside'
            ? 'Lost update: the row was read before this transaction, so concurrent writes are overwritten. Read it inside, with `:mnesia.read(table, key, :write)`.'
            : 'Lost update: a dirty read followed by a write is not atomic. Do both in `:mnesia.transaction/1`, with a write lock.',
        related: [{ message: 'The row is read here.', range: read.range }],
        suggestions: () => {
          const own = [read, write, ...update.helped, dirtyActivityAround(file, write), transactionAround(file, write)].flatMap(
            (call) => call ?? [],
          );
          const suggestions = transactionSuggestions(code, file, update);
          return update.isClaim ? suggestions : withStoreRepeatConflicts(code, file, write, own, suggestions);
        },
        whyNoEdit: () => obstacleBetween(code, file, read, write),
      });
    }
  },
} satisfies Rule;

/** Whether several processes may run the write at once. A function with no callers yet counts, since it may get any number of them. */
function mayRunConcurrently(code: Code, file: FileFacts, write: Call): boolean {
  if (isRunByMany(code, file, write)) return true;
  return !isOneOff(file, write) && entryPointsOf(code, callSiteOf(file, write)).some(({ kind }) => kind !== 'callback');
}
