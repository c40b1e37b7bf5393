/** What the edits that lock a row share: the update, its Repo, and the form of their result. */

import { runOf } from '../../../analysis/requests/call-effects';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { callBehind } from '../../../analysis/values/bindings';
import { sameValue } from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { type Call, calledModuleOf, callsBelow, descendants, type Expr } from '../../../elixir/ir';
import { isMulti } from '../../../libraries/ecto';
import { conflictAt, shortNameOf } from '../../../lint/edits/places';
import type { NoEditReason, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { databaseOf, type LockMode, lockModeOf, reposOf } from '../analysis/repos';
import { mustFollowCommit } from './locking/conflicts';
import { isTransaction } from './locking/effects';
import { scopeAround } from './locking/scope';
import { repoAccessOf, type TransactionContext } from './locking/transaction';
import { mayBeOnRepo, usesEctoRepo } from './repo-functions';
import type { RowWrite } from './row-reload';

export interface RowUse extends RowWrite {
  /** Other expressions that should run under the lock. */
  readonly guarded?: readonly Expr[];
  /** The updates of other rows that must be locked with this one, as in a transfer. */
  readonly partners?: readonly RowWrite[];
  /** Whether a second caller should get the next row instead of waiting. */
  readonly skipsLocked?: boolean;
}

export interface RowLock {
  readonly suggestion: Suggestion;
  /** The writes whose rows it locks. */
  readonly writes: readonly RowWrite[];
  /** Whether `e` runs under the lock and, with a `field`, gets the current value of that field of a locked row. */
  covers(e: Expr, field?: string): boolean;
}

export type LockAttempt = RowLock | NoEditReason;

export interface LockContext extends TransactionContext {
  readonly use: RowUse;
  /** The last of the updates. */
  readonly last: Call;
  readonly mode: LockMode;
  /** The Repo, if the code names it. */
  readonly module: string | undefined;
  /** Whether the update only adds a step to an `Ecto.Multi`, which runs later. */
  readonly isDeferred: boolean;
  /** The call that must be Ecto's for the lock to work. */
  readonly trusted: readonly Call[];
}

export function contextOf(file: FileFacts, project: ProjectFacts | undefined, use: RowUse): LockContext | NoEditReason {
  const { row, update, partners = [] } = use;
  const scene = scopeAround(file, project);
  const { code } = scene.project;
  const run = runOf(code, [[update, file]], () => false);
  const written = run.effects.flatMap(({ kind, at: [e] }) => (kind === 'changes' && e.kind === 'call' ? e : []));
  const runsItself = run.exprs.some(([e]) => isTransaction(e));
  const inHelper = [...written, ...run.exprs.map(([e]) => e).filter(isTransaction)].find(
    (e): e is Call => e.kind === 'call' && isRepoCall(e),
  );
  const repo = [update, inHelper, use.read ?? callBehind(file, row)].find((call) => call && isRepoCall(call));
  const database = databaseOf(file, project, repo ?? update);
  if (database === 'SQLite3')
    return { message: 'SQLite has no row locks: the read and the update need one transaction with `mode: :immediate`, in each writer.' };
  if (database === 'Tds') return { message: 'The edit locks rows with `FOR UPDATE`, which SQL Server lacks: use `UPDLOCK`.' };
  // The update may be the Repo's own, but not that of other code, which may write through another connection.
  if (isRepoCall(update) && !mayBeOnRepo(scene, file, update)) return notEcto(file, update);
  const inFile = file.exprs.flatMap((e) => (e.kind === 'call' && mayBeOnRepo(scene, file, e) && calledModuleOf(e)) || []);
  const [only, other] = reposOf(code).filter(({ isReadOnly }) => !isReadOnly);
  const module = (repo && calledModuleOf(repo)) ?? inFile[0] ?? (other ? undefined : only?.name);
  const last = [use, ...partners].map((each) => each.update).reduce((a, b) => (b.range.end > a.range.end ? b : a));
  const clause = functionClauseOf(file, update)?.clause;
  const isDeleted = callsBelow(clause ?? update).some(
    (e) => isRepoCall(e) && /^delete!?$/.test(e.name) && e.args[0] && sameValue(file, e.args[0], row),
  );
  return {
    scene,
    file,
    use,
    last,
    module,
    mode: lockModeOf(database, isDeleted),
    isDeferred: !runsItself && (isMulti(update) || written.some(isMulti)),
    trusted: repo === update && !usesEctoRepo(scene, module) ? [update] : [],
    ...repoAccessOf(scene, file, update, module ?? 'repo'),
    acts: (e) => [...descendants(e)].some((part) => part.kind === 'call' && mustFollowCommit(scene, file, last, part)),
    keepsFailedWrites: false,
    mayBeNested: true,
  };
}

export const notEcto = (file: FileFacts, call: Call): NoEditReason =>
  conflictAt(file, call, `\`${shortNameOf(file, call)}\` is not Ecto's own function, so a lock on the row may not cover it.`);
