/** Lists the ways to lock a row for its update: in the query that reads it, or by a reload. `locking` builds their transactions. */

import { isRepoCall } from '../../../analysis/stores/store-calls';
import { callBehind } from '../../../analysis/values/bindings';
import { bodiesOf, dependenciesInFileOf, dependsOn, precedes } from '../../../analysis/values/data-flow';
import type { FileFacts } from '../../../elixir/facts';
import { type Call, calledModuleOf, soleStatementOf } from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import type { Attempt } from '../../../lint/edits/attempt';
import { suggestFix } from '../../../lint/edits/code';
import { conflictAt } from '../../../lint/edits/places';
import type { Conflict, NoEditReason, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { readsOneRow } from '../analysis/commits';
import { loadingCallOf } from '../analysis/row-updates';
import { contextOf, type LockAttempt, type LockContext, notEcto, type RowLock, type RowUse } from './lock-context';
import { enclose } from './lock-section';
import { transactionConflictsOf } from './locking/conflicts';
import { transactionAround } from './locking/effects';
import { addLockToQuery, forbidsRowLock } from './locking/query';
import { definitionCalled } from './locking/scope';
import { reloads } from './reload-lock';
import { relyingOnEcto } from './repo-functions';

const isRowLock = (attempt: LockAttempt): attempt is RowLock => 'suggestion' in attempt;

/** Chooses the first lock with the fewest conflicts, counting those that `conflictsOf` adds. One that the lock itself causes weighs more. */
export function bestRowLockOf(attempts: Iterable<LockAttempt>, conflictsOf: (lock: RowLock) => readonly Conflict[] = () => []): Attempt {
  let best: Suggestion | undefined;
  let whyNoEdit: NoEditReason | undefined;
  const countOf = ({ conflicts = [] }: Suggestion): number =>
    conflicts.length + conflicts.filter(({ needsReview }) => needsReview).length / 2;
  for (const attempt of attempts) {
    if (!isRowLock(attempt)) whyNoEdit = attempt;
    const [found] = isRowLock(attempt) ? withConflicts(conflictsOf(attempt), [attempt.suggestion]) : [];
    if (found && (!best || countOf(found) < countOf(best))) best = found;
    if (best && countOf(best) === 0) break;
  }
  return best ? [best] : (whyNoEdit ?? []);
}

/** Yields each way to lock the row, or what prevents it, from the plainest on. Each is built when it is asked for. */
export function* rowLocksOf(file: FileFacts, project: ProjectFacts | undefined, use: RowUse): Generator<LockAttempt> {
  const context = contextOf(file, project, use);
  if ('message' in context) return yield context;
  const { partners = [] } = use;
  let isLockedTogether = false;
  for (const attempt of partners.length > 0 ? reloads(context, project, [use, ...partners]) : []) {
    isLockedTogether ||= isRowLock(attempt);
    yield attempt;
  }
  if (isLockedTogether) return;
  const advice = 'This updates a second row. Lock both first, in the order of their ids, or opposite transfers can deadlock.';
  const unordered = partners.map(({ update }): Conflict => ({ ...conflictAt(file, update, advice), needsReview: true }));
  for (const attempt of singleLocks({ ...context, last: use.update }, project))
    yield isRowLock(attempt) ? { ...attempt, suggestion: withConflicts(unordered, [attempt.suggestion])[0] as Suggestion } : attempt;
}

function* singleLocks(context: LockContext, project: ProjectFacts | undefined): Generator<LockAttempt> {
  const { file, scene, use } = context;
  const read = use.read ?? callBehind(file, use.row);
  if (read && readsOneRow(read)) yield lockInQuery(context, read);
  // The rule runs again with such a getter inlined, and then locks its query.
  const [body, other] = bodiesOf(read && !isRepoCall(read) && !isRepoCall(use.update) ? definitionCalled(scene, read)?.def : undefined);
  const query = body && !other ? soleStatementOf(body) : undefined;
  const isBareGetter =
    query?.kind === 'call' &&
    readsOneRow(query) &&
    calledModuleOf(query) === context.module &&
    query.args[0]?.kind === 'alias' &&
    query.args.slice(1).every(({ kind }) => kind === 'variable');
  if (!use.skipsLocked && !isBareGetter) yield* reloads(context, project, [use]);
}

function lockInQuery(context: LockContext, read: Call): LockAttempt {
  const { file, use, mode } = context;
  const { update, guarded = [], skipsLocked } = use;
  const clause = dependenciesInFileOf(file, read).find(forbidsRowLock);
  if (clause) return conflictAt(file, clause, 'A query with `distinct`, `group_by`, a union or an outer join cannot lock its rows.');
  if (read.module && context.module && calledModuleOf(read) !== context.module)
    return conflictAt(file, read, 'The row is read through another Repo than it is written, which may be a replica that takes no lock.');
  const { edit, directives } = addLockToQuery(file, read, skipsLocked ? `${mode} SKIP LOCKED` : mode);
  const operations = [update, read, ...guarded.filter((e) => !precedes(file, update, e))];
  const isReadInStep = transactionAround(file, read)?.call.module === 'Ecto.Multi';
  const built = enclose(context, operations, () => ({ prelude: [], edits: [edit] }), isReadInStep);
  if ('message' in built) return built;
  const title = `Lock the row with ${skipsLocked ? 'SKIP LOCKED' : mode} in a transaction`;
  const [suggestion] = relyingOnEcto(
    context.scene,
    file,
    [read],
    suggestFix({ title, caveat: built.caveat }, ...directives, ...built.edits),
  );
  if (!suggestion) return notEcto(file, read);
  return {
    suggestion: withConflicts(transactionConflictsOf(context.scene, file, update, built), [suggestion])[0] as Suggestion,
    writes: [use],
    // A check may be a condition of the query itself, or in a later step that gets the row.
    covers: (e, field) =>
      (guarded.includes(e) && dependsOn(file, read, e)) ||
      (isReadInStep && e.kind === 'field' && loadingCallOf(context.scene.project.code, file, e.subject) === read) ||
      (built.held.includes(e) && (e === read || precedes(file, read, e)) && (field === undefined || dependsOn(file, e, read))),
  };
}
