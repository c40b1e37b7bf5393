/** Says why a lost update in a key-value store has no edit. */

import { isInTask } from '../../analysis/processes/entry-points';
import { isPureCall } from '../../analysis/stores/backing';
import type { Code } from '../../analysis/summaries/project-code';
import { conditionsOf } from '../../analysis/values/control-dependence';
import { dependsOn, precedes } from '../../analysis/values/data-flow';
import { clockOf } from '../../analysis/values/known-functions';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import type { NoEditReason } from '../rule';
import { conflictAt, shortNameOf } from './places';
import { criticalStatementsOf, exprsOf } from './sections';

/** Finds what keeps the code from `read` to `write` from becoming one step of the store. `own` are the store's other calls in it. */
export function obstacleBetween(code: Code, file: FileFacts, read: Call, write: Call, own: readonly Expr[] = []): NoEditReason | undefined {
  if (functionClauseOf(file, read) !== functionClauseOf(file, write))
    return conflictAt(
      file,
      read,
      'The value is read in another function than it is written: bring both into one, and an edit can join them.',
    );
  if (isInTask(file, read) !== isInTask(file, write))
    return conflictAt(file, write, 'The write runs in another process than the read, so they cannot become one step.');
  const section = criticalStatementsOf(file, [read, write]);
  if (!section)
    return conflictAt(file, read, 'The code from this read to the write is too long to become one step: read next to the write.');
  const isForeign = (e: Expr): boolean =>
    e.kind === 'call' &&
    ![read, write, ...own].includes(e) &&
    precedes(file, read, e) &&
    precedes(file, e, write) &&
    !isPureCall(code, e) &&
    !clockOf(e);
  const foreign = exprsOf(section).find(isForeign);
  if (foreign)
    return conflictAt(
      file,
      foreign,
      `\`${shortNameOf(file, foreign)}\` runs between the read and the write, and may have an effect that cannot move into one step of the store.`,
    );
  const [test] = conditionsOf(file, write).find(([e]) => e !== read && dependsOn(file, e, read)) ?? [];
  return (
    test && conflictAt(file, test, "The write depends on this test of the old value, which the store's atomic operations cannot make.")
  );
}
