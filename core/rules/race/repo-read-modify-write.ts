import { downgradeIfOneOff, ownProcessGuardOf, rankRaceFinding } from '../../analysis/ranking';
import { optimisticLockOf } from '../../analysis/stores/guards';
import { stakeOfField, valuableKindIn } from '../../analysis/stores/stakes';
import { codeAround } from '../../analysis/summaries/project-code';
import { splitIntoWords } from '../../analysis/values/name-words';
import { groupBy } from '../../elixir/facts';
import { offering } from '../../lint/edits/attempt';
import { conflictAt } from '../../lint/edits/places';
import type { Rule } from '../../lint/rule';
import { type Database, databaseOf, immediateTransactionOf, lockAdviceFor, lockModeOf } from './analysis/repos';
import { fieldChecksBefore, unguardedIncrements } from './analysis/row-checks';
import { fieldUpdates, isSpendable, mapUpdates, possibleRowSourcesOf, spendableWords } from './analysis/row-updates';
import { lockProtectionTest } from './analysis/schemas';
import { scopeAround } from './edits/locking/scope';
import { relyingOnEcto } from './edits/repo-functions';
import { guardedIncrementSuggestions, rowIncrementSuggestions } from './edits/row-increment';
import { rowUpdateEditsOf } from './edits/row-update';

const spendableFieldSource = String.raw`\w{0,30}(?:${spendableWords.join('|')})\w{0,30}`;

export default {
  id: 'repo-read-modify-write',
  summary: 'A database field is read, changed in Elixir and written back.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs a row that it can lock in its query or reload, in the function that computes the new value.',
  triggers: {
    words: ['Repo'],
    parts: spendableWords,
    pattern: new RegExp(
      String.raw`(?:[Rr]epo|Multi)\.update\b|\binc:|\.${spendableFieldSource}(?: ?\|\| ?0\))?\s?[-+](?!>)|\.(?:add|sub\w*)!?\([\w.]{1,60}\.${spendableFieldSource}`,
    ),
  },

  *check(file, { project }) {
    const code = codeAround(file, project);
    // Report one finding per update, since it writes all its fields at once.
    for (const [first, ...others] of groupBy(fieldUpdates(file, project), ({ update }) => update).values()) {
      if (!first) continue;
      const { update, row, field, value, read } = first;
      const fields = [field, ...others.map((other) => other.field)];
      const checks = [first, ...others].flatMap((sum) => fieldChecksBefore(code, file, update, sum.field));
      const increments = rowIncrementSuggestions(file, project, first, checks);
      const stakes = [first, ...others].flatMap((sum) => stakeOfField(code, file, update, sum.field, sum.isMoney) ?? []);
      const stake = stakes.find((each) => !('at' in each)) ?? stakes[0];
      const checked = [...possibleRowSourcesOf(file, row, update), ...(read ? [read] : [])];
      const race = { write: update, checked, field, stake, isProtectedBy: lockProtectionTest(code, file, row) };
      const finding = rankRaceFinding(file, project, race, {
        range: value?.range ?? update.callee,
        silencedBy: optimisticLockOf(code, file, update, row) ?? immediateTransactionOf(file, update, read),
        // One lock on the read covers every update that is computed from it.
        ...(read && { about: `${field} ${read.id}` }),
        ...([first, ...others].some(isSpendable) && !ownProcessGuardOf(file, update) && { severity: 'warning' as const }),
        message: `Lost update: a concurrent change to ${formatFieldList(fields)} can be overwritten. ${adviceFor(databaseOf(file, project, read ?? update), increments.length > 0, checks.length > 0)}`,
        ...offering(() => rowUpdateEditsOf(file, project, first)),
        ...(read && { related: [{ message: 'The row is read here.', range: read.callee }] }),
      });
      yield downgradeIfOneOff(file, update, finding);
    }
    for (const { update, row, field, value, read } of mapUpdates(file, project)) {
      const checked = [...possibleRowSourcesOf(file, row, update), ...(read ? [read] : [])];
      const race = { write: update, checked, field, isProtectedBy: lockProtectionTest(code, file, row) };
      const finding = rankRaceFinding(file, project, race, {
        range: value.range,
        silencedBy: optimisticLockOf(code, file, update, row) ?? immediateTransactionOf(file, update, read),
        message: `Lost update: all of \`${field}\` is written, over concurrent changes to other keys. ${lockAdviceFor(databaseOf(file, project, read ?? update))}`,
        ...offering(() => rowUpdateEditsOf(file, project, { update, row, field, read })),
      });
      yield downgradeIfOneOff(file, update, finding);
    }
    for (const found of unguardedIncrements(code, file)) {
      const { update, field, test } = found;
      const race = {
        write: update,
        checked: possibleRowSourcesOf(file, test),
        field,
        stake: { kind: valuableKindIn(splitIntoWords(field)) ?? 'amount' } as const,
      };
      const finding = rankRaceFinding(file, project, race, {
        range: update.callee,
        ...(isSpendable({ field, isMoney: false }) && !ownProcessGuardOf(file, update) && { severity: 'warning' as const }),
        message: `Check-then-update race: two requests can both pass the check of \`${field}\`, and both change it. Put the check into the \`where\`, and handle 0 updated rows.`,
        suggestions: () => relyingOnEcto(scopeAround(file, project), file, [update], guardedIncrementSuggestions(code, file, found)),
        whyNoEdit: () =>
          conflictAt(
            file,
            test,
            'This check moves into the query only if it compares the field, and directly encloses a plain `Repo.update_all`.',
          ),
        related: [{ message: 'The old value is checked here.', range: test.range }],
      });
      yield downgradeIfOneOff(file, update, finding);
    }
  },
} satisfies Rule;

function adviceFor(database: Database, canIncrement: boolean, isChecked: boolean): string {
  const advice = 'Lock first, then check';
  if (database === 'SQLite3') return `${advice}: use a transaction with \`mode: :immediate\`.`;
  if (!canIncrement) return `${advice}: read the row with \`${database === 'Tds' ? 'UPDLOCK' : lockModeOf(database)}\` in a transaction.`;
  return `${advice}. If it is the only write, use ${isChecked ? '`inc:` with the check in `where`' : '`update_all` with `inc:`'}.`;
}

function formatFieldList(fields: readonly string[]): string {
  const [first, second, third] = fields.map((field) => `\`${field}\``);
  if (second === undefined) return `${first}`;
  return third === undefined ? `${first} and ${second}` : `${first} and ${fields.length - 1} other fields`;
}
