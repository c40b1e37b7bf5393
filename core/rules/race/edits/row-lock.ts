/** Lists the ways to lock a row for its update: in the query that reads it, or by a reload. `locking` builds their transactions. */

import { runOf } from '../../../analysis/requests/call-effects';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { callBehind } from '../../../analysis/values/bindings';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { bodiesOf, dependenciesInFileOf, dependenciesOf, dependsOn, precedes, sameValue } from '../../../analysis/values/data-flow';
import { isLogged } from '../../../analysis/values/logging';
import { isDiscarded, statementsAfter } from '../../../analysis/values/result-branches';
import { ancestorsOf, callsIn, type FileFacts, functionClauseOf, parentOf, textOf } from '../../../elixir/facts';
import {
  type Call,
  calledModuleOf,
  callsBelow,
  descendants,
  type Expr,
  isEnumeration,
  soleStatementOf,
  statementsOf,
} from '../../../elixir/ir';
import { isMulti } from '../../../libraries/ecto';
import { withConflicts } from '../../../lint/conflicts';
import type { Attempt } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import { codeOf, fnCode, replaceCode, spanOf, suggestFix } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { conflictAt, shortNameOf } from '../../../lint/edits/places';
import { criticalStatementsOf } from '../../../lint/edits/sections';
import type { Conflict, NoEditReason, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { contains, type TextEdit } from '../../../text/positions';
import { readsOneRow } from '../analysis/commits';
import { databaseOf, type LockMode, lockModeOf, reposOf } from '../analysis/repos';
import { changesOf, fieldReadAt, mayBeNilAt } from '../analysis/row-names';
import { mustFollowCommit, transactionConflictsOf } from './locking/conflicts';
import { isTransaction, transactionAround } from './locking/effects';
import { type LockPlacement, placeLock } from './locking/placement';
import { addLockToQuery, forbidsRowLock } from './locking/query';
import { fieldListCode, reloadAllFunction, reloadCaveat, reloadFunction } from './locking/reload';
import { definitionCalled, scopeAround } from './locking/scope';
import { repoAccessOf, statementsAround, type TransactionContext, type TransactionEdits, wrapInTransaction } from './locking/transaction';
import { mayBeOnRepo, opensTransaction, originOfFunction, relyingOnEcto, usesEctoRepo } from './repo-functions';
import { type Reload, type RowWrite, reloadOf } from './row-reload';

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

/** A longer section probably includes unrelated work, which should not run under a new lock. */
const maxLines = 80;

type LockAttempt = RowLock | NoEditReason;

const isRowLock = (attempt: LockAttempt): attempt is RowLock => 'suggestion' in attempt;

/** Chooses the first lock with the fewest conflicts, counting those that `conflictsOf` adds. */
export function bestRowLockOf(attempts: Iterable<LockAttempt>, conflictsOf: (lock: RowLock) => readonly Conflict[]): Attempt {
  let best: Suggestion | undefined;
  let whyNoEdit: NoEditReason | undefined;
  const countOf = ({ conflicts = [] }: Suggestion): number => conflicts.length;
  for (const attempt of attempts) {
    if (!isRowLock(attempt)) whyNoEdit = attempt;
    const [found] = isRowLock(attempt) ? withConflicts(conflictsOf(attempt), [attempt.suggestion]) : [];
    if (found && (!best || countOf(found) < countOf(best))) best = found;
    if (best && countOf(best) === 0) break;
  }
  return best ? [best] : (whyNoEdit ?? []);
}

interface LockContext extends TransactionContext {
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

function contextOf(file: FileFacts, project: ProjectFacts | undefined, use: RowUse): LockContext | NoEditReason {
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

const notEcto = (file: FileFacts, call: Call): NoEditReason =>
  conflictAt(file, call, `\`${shortNameOf(file, call)}\` is not Ecto's own function, so a lock on the row may not cover it.`);

function lockInQuery(context: LockContext, read: Call): LockAttempt {
  const { file, use, mode } = context;
  const { update, guarded = [], skipsLocked } = use;
  const clause = dependenciesInFileOf(file, read).find(forbidsRowLock);
  if (clause) return conflictAt(file, clause, 'A query with `distinct`, `group_by`, a union or an outer join cannot lock its rows.');
  if (read.module && context.module && calledModuleOf(read) !== context.module)
    return conflictAt(file, read, 'The row is read through another Repo than it is written, which may be a replica that takes no lock.');
  const { edit, directives } = addLockToQuery(file, read, skipsLocked ? `${mode} SKIP LOCKED` : mode);
  const operations = [update, read, ...guarded.filter((e) => !precedes(file, update, e))];
  const built = enclose(
    context,
    operations,
    () => ({ prelude: [], edits: [edit] }),
    transactionAround(file, read)?.call.module === 'Ecto.Multi',
  );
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
    // A check may be a condition of the query itself.
    covers: (e, field) =>
      (guarded.includes(e) && dependsOn(file, read, e)) ||
      (built.held.includes(e) && (e === read || precedes(file, read, e)) && (field === undefined || dependsOn(file, e, read))),
  };
}

/** Yields a reload before every use of the rows, one before the first read of a reloaded field, and one in the step of a Multi. */
function* reloads(context: LockContext, project: ProjectFacts | undefined, writes: readonly RowWrite[]): Generator<LockAttempt> {
  const { file, scene, module, last, use } = context;
  if (module === undefined)
    return yield conflictAt(
      file,
      use.update,
      'The files do not tell which Repo runs this update, and the lock must be taken through the same one.',
    );
  if (usesEctoRepo(scene, module) && [2, 3].some((arity) => originOfFunction(scene, module, 'get!', arity) === 'other'))
    return yield conflictAt(file, use.update, 'The Repo overrides `get!`, so a reload through it may take no lock.');
  const rows: Reload[] = [];
  for (const write of writes) {
    const reload = reloadOf(file, project, write);
    if ('message' in reload) return yield reload;
    rows.push(reload);
  }
  const isEarly = ({ range }: Expr): boolean => range.end <= last.range.end;
  const earlier = rows.flatMap(({ uses, fields }) => uses.filter(isEarly).map((e) => ({ e, fields })));
  const clause = functionClauseOf(file, last)?.clause;
  const checks = (use.guarded ?? []).filter((e) => !precedes(file, last, e) && clause && contains(clause.body.range, e.range));
  const needed = [...rows.flatMap(({ inputs }) => inputs), ...writes.map(({ update }) => writeIn(update))];
  const reads = earlier.filter(
    ({ e, fields }) => fields.includes(fieldReadAt(file, e) ?? '') && precedes(file, e, last) && !isLogged(file, e),
  );
  const wide = [...needed, ...checks, ...earlier.map(({ e }) => e)];
  const choices = [wide, [...needed, ...checks, ...reads.map(({ e }) => e)], needed];
  const isEagerStep = writes.length === 1 && isMulti(last) && changesOf(last).kind !== 'fn';
  const inStep = isEagerStep && rows[0]?.inputs.every(({ range }) => contains(changesOf(last).range, range));
  if (inStep) yield reloadAttempt(context, rows, writes, [changesOf(last)], true);
  const tried = new Set<string>();
  for (const operations of choices) {
    const { start, end } = spanOf(statementsAround(file, operations) ?? []);
    if (tried.has(`${start} ${end}`)) continue;
    tried.add(`${start} ${end}`);
    yield reloadAttempt(context, rows, writes, operations, false);
  }
}

/** The expression that must run under the lock for an update. A Multi calls the function of a step in its transaction. */
function writeIn(update: Call): Expr {
  const changes = changesOf(update);
  const body = changes.kind === 'fn' && !changes.capture && changes.clauses.length === 1 ? changes.clauses[0]?.body : undefined;
  return (body && statementsOf(body).at(-1)) ?? update;
}

/** With `isStep`, the only operation is the changeset of `Ecto.Multi.update`, which becomes a function. */
function reloadAttempt(
  context: LockContext,
  rows: readonly Reload[],
  writes: readonly RowWrite[],
  operations: readonly Expr[],
  isStep: boolean,
): LockAttempt {
  const { file, scene, mode, last } = context;
  const [first, second] = rows as [Reload, Reload?];
  const fields = [...new Set(rows.flatMap((row) => row.fields))];
  const section = spanOf(isStep ? operations : (statementsAround(file, operations) ?? []));
  const nilable = rows.find((row) => mayBeNilAt(file, row, section.start, last));
  if (nilable && second) return conflictAt(file, nilable.uses[0], 'This row may be `nil` where both rows would have to be locked.');
  const names = rows.map(({ binding, uses: [e] }) => (e.kind === 'field' ? freshName(file, e, e.name) : binding.name));
  if (new Set(names).size < names.length) return conflictAt(file, last, 'The two rows have one name, so they cannot be locked together.');
  const given = rows.map(({ uses: [e] }) => textOf(file, e.range));
  const key = rows.every((row) => row.key === first.key) ? first.key : undefined;
  const helper = (second ? reloadAllFunction : reloadFunction)(context, last, key, mode);
  const listed = (items: readonly string[]): string => (second ? `[${items.join(', ')}]` : items.join());
  const statement = `${listed(names)} = ${nilable ? `${given} && ` : ''}${helper.name}(${listed(given)}, ${fieldListCode(fields)})`;
  // A row that is a field gets a variable, which replaces it up to the update.
  const isInside = ({ range }: Expr): boolean => contains(section, range) && range.end <= last.range.end;
  const renamed = rows.flatMap(({ uses }, at) =>
    uses.filter((e) => e.kind === 'field' && isInside(e)).map((e) => replace(e.range, names[at] as string)),
  );
  const place = (statements: readonly Expr[]): LockPlacement | undefined => {
    const placed = placeLock(
      file,
      statements,
      rows.map(({ binding }) => binding),
      [statement],
      [statement],
    );
    return placed && { ...placed, edits: [...placed.edits, ...renamed] };
  };
  const built = isStep ? lazyStep(file, operations[0] as Expr, statement, renamed) : enclose(context, operations, place, false);
  if ('message' in built) return built;

  const isRebound = (e: Expr): boolean => {
    const block = built.value || isStep ? undefined : parentOf(file, built.held.at(-1) as Expr);
    return (
      e.kind === 'variable' &&
      e.range.start >= section.start &&
      [...ancestorsOf(file, e)].some(
        (above) => above.kind === 'block' && (above === block || above.body.some(({ range }) => range.start === section.start && block)),
      )
    );
  };
  const fresh = rows.flatMap(({ uses }) => uses.filter((e) => (e.kind === 'field' ? isInside(e) : built.held.includes(e) || isRebound(e))));
  const title = second ? 'Lock both rows in the order of their ids' : `Reload the row with ${mode} in a transaction`;
  const caveat = [reloadCaveat, built.caveat ?? []].flat().join(' ');
  const [suggestion] = relyingOnEcto(scene, file, context.trusted, suggestFix({ title, caveat }, ...built.edits, ...helper.edits));
  if (!suggestion) return notEcto(file, last);
  const conflicts = [
    ...rows.flatMap((row) => row.conflicts),
    ...transactionConflictsOf(scene, file, last, built),
    ...staleReadsOf(context, rows, writes, fresh),
  ];
  return {
    suggestion: withConflicts(conflicts, [suggestion])[0] as Suggestion,
    writes,
    covers: (e, field) =>
      field === undefined
        ? built.held.includes(e) &&
          rows.every(
            ({ binding }) =>
              binding.at.range.start < e.range.start && !(binding.source.from === 'value' && contains(binding.source.expr.range, e.range)),
          )
        : fields.includes(field) && fresh.some((use) => dependenciesOf(file, e).has(use)),
  };
}

/** Code that stores or shows the old value agreed with the update before. It no longer does once the update uses the reloaded one. */
function staleReadsOf(
  { file, use, last }: LockContext,
  rows: readonly Reload[],
  writes: readonly RowWrite[],
  fresh: readonly Expr[],
): readonly Conflict[] {
  const isChecked = (e: Expr): boolean =>
    [...(use.guarded ?? []), ...conditionsOf(file, last).map(([test]) => test)].some((test) => dependenciesOf(file, test).has(e));
  const stale = rows.flatMap(({ uses }, at) =>
    uses.filter(
      (e) =>
        fieldReadAt(file, e) === writes[at]?.field &&
        !fresh.includes(e) &&
        !isLogged(file, e) &&
        !isChecked(e) &&
        (precedes(file, e, last) || precedes(file, last, e)),
    ),
  );
  return stale.map((e) => ({
    ...conflictAt(
      file,
      e,
      `This reads \`${fieldReadAt(file, e)}\` from the struct that is not reloaded. Use the reloaded or the updated row.`,
    ),
    needsReview: true,
  }));
}

function lazyStep(file: FileFacts, changeset: Expr, reload: string, renamed: readonly TextEdit[]): TransactionEdits {
  const code = fnCode('_changes', `${reload}\n${codeOf(file, changeset.range, renamed)}`);
  return { edits: [replaceCode(file, changeset.range, code)], movesEffect: false, held: [...descendants(changeset)] };
}

/** Whether `e` is a function that a step of an `Ecto.Multi` calls. */
function isStepFunction(file: FileFacts, e: Expr): boolean {
  const step = e.kind === 'fn' ? parentOf(file, e) : undefined;
  return step?.kind === 'call' && isMulti(step);
}

/** Runs the operations in a transaction, with the lock where `place` puts it. */
function enclose(
  context: LockContext,
  given: readonly Expr[],
  place: (statements: readonly Expr[]) => LockPlacement | undefined,
  isReadInStep: boolean,
): TransactionEdits | NoEditReason {
  const { file, use, last } = context;
  const [start] = statementsAround(file, given) ?? [];
  const clause = functionClauseOf(file, last);
  if (!start || !clause || !contains(clause.clause.body.range, start.range))
    return conflictAt(
      file,
      last,
      'The update does not run in the same function body and process as the read or its check, so one transaction cannot hold both.',
    );
  const around = [...ancestorsOf(file, start)];
  const capture = around.find((e) => e.kind === 'fn');
  if (capture?.capture)
    return conflictAt(file, capture, 'A lock needs a statement of its own, which a `&` capture cannot hold: write it as `fn`.');
  const isInStep = around.some((e) => isStepFunction(file, e));
  const isOpen = isInStep || isReadInStep || transactionAround(file, start) !== undefined;
  const step = [...ancestorsOf(file, use.update)].find((e) => isStepFunction(file, e) && !around.includes(e));
  const multi = (step && parentOf(file, step)) ?? (context.isDeferred ? last : undefined);
  const runner = multi && callsIn(file, clause).find((call) => isTransaction(call) && dependsOn(file, call, multi));
  if (multi && !runner && !isOpen)
    return conflictAt(
      file,
      multi,
      'This only builds an `Ecto.Multi`, which other code runs, so a lock taken here would end before the update.',
    );
  const operations = runner && !isOpen ? [...given, runner] : given;
  const callback = [...ancestorsOf(file, use.update)].find((e) => e.kind === 'fn' && !around.includes(e) && !runsAtOnce(file, e));
  if (callback)
    return conflictAt(file, callback, 'The update is in a function that may run later or elsewhere, when a lock on the read has ended.');
  const statements = statementsAround(file, operations) ?? [];
  if (!isOpen && !criticalStatementsOf(file, operations, maxLines))
    return conflictAt(
      file,
      start,
      'The code from here to the update is too long to hold a lock: compute the new value next to the update.',
    );
  const placed = place(statements);
  if (!placed)
    return conflictAt(
      file,
      start,
      'The row is bound in a branch of this expression, and a lock has no place between that and its first use.',
    );
  const built = wrapInTransaction({ ...context, ...placed, operations, isInTransaction: isInStep || isReadInStep });
  if (!built) return obstacleIn(context, statements);
  if (built.value && isRepoCall(use.update) && !use.update.module && !(use.read?.module && isRepoCall(use.read)))
    return conflictAt(file, use.update, 'The Repo is a variable here, so the files do not tell in which one the transaction must run.');
  return built;
}

function runsAtOnce(file: FileFacts, fn: Expr): boolean {
  const call = parentOf(file, fn);
  if (call?.kind !== 'call') return false;
  return (
    isMulti(call) ||
    isTransaction(call) ||
    (isEnumeration(call) && call.module !== 'Stream') ||
    /^(?:then|tap)$/.test(call.name) ||
    transactionAround(file, fn.kind === 'fn' ? (fn.clauses[0]?.body ?? fn) : fn)?.call === call
  );
}

/** Says why `wrapInTransaction` built nothing. */
function obstacleIn({ scene, file, use }: LockContext, statements: readonly Expr[]): NoEditReason {
  const own = transactionAround(file, use.update)?.call;
  if (own && isRepoCall(own) && !opensTransaction(scene, file, own))
    return conflictAt(
      file,
      own,
      `\`${shortNameOf(file, own)}\` is not known to open a transaction, and without one a row lock ends with its query.`,
    );
  const writes = (call: Call): boolean =>
    !contains(call.range, use.update.range) &&
    runOf(scene.project.code, [[call, file]], () => false).effects.some(({ kind }) => kind === 'inserts' || kind === 'changes');
  const calls = [...statements, ...statementsAfter(file, statements.at(-1) as Expr)].flatMap(callsBelow).filter(writes);
  const call = calls.find((each) => isDiscarded(file, each)) ?? calls.find((each) => precedes(file, use.update, each)) ?? use.update;
  return conflictAt(
    file,
    call,
    `If \`${shortNameOf(file, call)}\` failed in a new transaction, it would undo other writes that are kept today.`,
  );
}
