import { downgradeIfOneOff, ownProcessGuardOf, rankRaceFinding, staysInOneServer } from '../../analysis/ranking';
import { guardAt, optimisticLockOf } from '../../analysis/stores/guards';
import { codeAround } from '../../analysis/summaries/project-code';
import { bindingOf } from '../../analysis/values/bindings';
import { dependenciesOf } from '../../analysis/values/data-flow';
import { type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import { type Call, keywordValue } from '../../elixir/ir';
import { offering } from '../../lint/edits/attempt';
import { conflictAt } from '../../lint/edits/places';
import type { Rule } from '../../lint/rule';
import { observableEffectsIn, raceOf, worstRepeatedEffect } from './analysis/repeated-steps';
import { databaseOf, immediateTransactionOf, lockAdviceFor } from './analysis/repos';
import { claimBefore } from './analysis/row-claims';
import { transitionsIn } from './analysis/row-transitions';
import { possibleRowSourcesOf, repoUpdatePattern } from './analysis/row-updates';
import { lockProtectionTest } from './analysis/schemas';
import { mayHaveOneWriter } from './analysis/writers';
import { bestRowLockOf, rowLocksOf } from './edits/row-lock';

export default {
  id: 'repo-check-then-update',
  summary: "Two requests can both read a row's old state, and both perform a step that must happen once.",
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs a row that it can lock in its query or reload, in the function that checks it.',
  triggers: { words: ['Repo'], when: ({ reaches }) => reaches([repoUpdatePattern], { hops: 2 }) },

  *check(file, { project }) {
    const code = codeAround(file, project);
    const noticed = onceFor((clause: FunctionClause) => observableEffectsIn(file, clause, project));
    for (const transition of transitionsIn(file, project)) {
      const { row, update, field, test, read } = transition;
      const clause = functionClauseOf(file, update);
      if (!clause) continue;
      const twice = worstRepeatedEffect(file, transition, noticed(clause), project);
      const isTaken = !twice && read !== undefined && picksNextFreeRow(file, read);
      const harmless =
        !twice && !isTaken ? guardAt(file, test, 'No step behind this check is known to do harm if it runs twice.') : undefined;
      const claim = claimBefore(file, transition, twice?.at ?? update);
      const isProtectedBy = harmless ? undefined : lockProtectionTest(code, file, row);
      const race = { ...raceOf(file, project, transition, twice), checked: possibleRowSourcesOf(file, row, update), isProtectedBy };
      const database = databaseOf(file, project, read ?? update);
      const isSqlite = database === 'SQLite3';
      const finding = rankRaceFinding(file, project, race, {
        range: update.callee,
        silencedBy:
          harmless ??
          immediateTransactionOf(file, update, read) ??
          (claim && guardAt(file, claim, 'Only the request whose conditional update has changed the row gets past this.')) ??
          (staysInOneServer(file, project, update) ? ownProcessGuardOf(file, update) : optimisticLockOf(code, file, update, row)),
        about: String(test.range.start),
        ...((twice ? twice.isMild : isTaken && mayHaveOneWriter(code, file, update)) && { severity: 'info' as const }),
        message: twice
          ? `Check-then-update race: two requests can both read the old \`${field}\`, so ${twice.what}. ${isSqlite ? 'Use an immediate transaction, or' : 'Lock the row, or use'} a conditional update.`
          : `Check-then-update race: two requests can both claim this row. ${lockAdviceFor(database, true)}`,
        ...offering(() => {
          const use = { row, update, read, field, guarded: twice ? [test, twice.at] : [test], skipsLocked: !twice };
          const outside = conflictAt(
            file,
            test,
            `This check of \`${field}\` cannot run under a lock on the row, and only that would end the race.`,
          );
          return bestRowLockOf(
            rowLocksOf(file, project, use).map((lock) => ('covers' in lock && !lock.covers(test, field) ? outside : lock)),
          );
        }),
        related: [
          { message: 'The old state is checked here.', range: test.range },
          ...(twice && twice.at !== update ? [{ message: 'This can run twice.', range: twice.at.callee }] : []),
        ],
      });
      yield downgradeIfOneOff(file, update, finding);
    }
  },
} satisfies Rule;

/** Whether the query picks the same next row for every caller: it has `limit: 1`, and no pinned value comes from the caller. */
function picksNextFreeRow(file: FileFacts, read: Call): boolean {
  const made = [...dependenciesOf(file, read)];
  const isOne = made.some((e) => {
    const limit = e.kind === 'call' && e.name === 'limit' ? e.args.at(-1) : keywordValue(e, 'limit');
    return limit?.kind === 'integer' && limit.value === 1;
  });
  const pinned = made.flatMap((e) => (e.kind === 'unary' && e.operator === '^' ? [...dependenciesOf(file, e)] : []));
  return isOne && pinned.every((e) => (bindingOf(file, e)?.source.from ?? 'value') === 'value');
}
