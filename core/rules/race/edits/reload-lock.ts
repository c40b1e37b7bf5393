/** Locks rows by reloading their structs, as `row-reload.ts` plans it. */

import { conditionsOf } from '../../../analysis/values/control-dependence';
import { dependenciesOf, precedes } from '../../../analysis/values/data-flow';
import { isLogged } from '../../../analysis/values/logging';
import { statementsAfter } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, textOf } from '../../../elixir/facts';
import { type Call, callsBelow, descendants, type Expr, statementsOf } from '../../../elixir/ir';
import { isMulti } from '../../../libraries/ecto';
import { withConflicts } from '../../../lint/conflicts';
import { replace } from '../../../lint/edits/basic';
import { codeOf, fnCode, replaceCode, spanOf, suggestFix } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { conflictAt, shortNameOf } from '../../../lint/edits/places';
import type { Conflict, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { contains, type TextEdit } from '../../../text/positions';
import { changesOf, fieldReadAt, mayBeNilAt } from '../analysis/row-names';
import { isStepDefinedElsewhere } from '../analysis/row-updates';
import { type LockAttempt, type LockContext, notEcto } from './lock-context';
import { enclose } from './lock-section';
import { hasUnseenEffect, transactionConflictsOf } from './locking/conflicts';
import { type LockPlacement, placeLock } from './locking/placement';
import { fieldListCode, reloadAllFunction, reloadCaveat, reloadFunction } from './locking/reload';
import { statementsAround, type TransactionEdits } from './locking/transaction';
import { originOfFunction, relyingOnEcto, usesEctoRepo } from './repo-functions';
import { type Reload, type RowWrite, reloadOf } from './row-reload';

/** Yields a reload before every use of the rows, one before the first read of a reloaded field, and one in the step of a Multi. */
export function* reloads(context: LockContext, project: ProjectFacts | undefined, writes: readonly RowWrite[]): Generator<LockAttempt> {
  const { file, scene, module, last, use } = context;
  if (module === undefined)
    return yield conflictAt(
      file,
      use.update,
      'The files do not tell which Repo runs this update, and the lock must be taken through the same one.',
    );
  if (usesEctoRepo(scene, module) && [2, 3].some((arity) => originOfFunction(scene, module, 'get!', arity) === 'other'))
    return yield conflictAt(file, use.update, 'The Repo overrides `get!`, so a reload through it may take no lock.');
  if (writes.some(({ update, row }) => isStepDefinedElsewhere(file, update, row)))
    return yield conflictAt(file, use.update, 'Another function builds this step, so the lock belongs in the step that reads the row.');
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
  const statements = isStep ? operations : (statementsAround(file, operations) ?? []);
  const section = spanOf(statements);
  // If the section itself binds a row, the lock follows that binding.
  const bindings = rows.flatMap(({ binding: { at, source } }) =>
    contains(section, at.range) ? [at, ...(source.from === 'value' ? [source.expr] : [])] : [],
  );
  const lockedFrom = Math.max(section.start, ...bindings.map(({ range }) => range.end));
  const tooEarly = rows.flatMap(({ inputs }) => inputs).find(({ range }) => range.start < lockedFrom);
  if (tooEarly) return conflictAt(file, tooEarly, 'This row is used before the other one is read, so the two cannot be locked together.');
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
  const isInside = ({ range }: Expr): boolean => lockedFrom <= range.start && range.end <= Math.min(section.end, last.range.end);
  const renamed = rows.flatMap(({ uses }, at) =>
    uses.filter((e) => e.kind === 'field' && isInside(e)).map((e) => replace(e.range, names[at] as string)),
  );
  const place = (enclosed: readonly Expr[]): LockPlacement | undefined => {
    const placed = placeLock(
      file,
      enclosed,
      rows.map(({ binding }) => binding),
      [statement],
      [statement],
    );
    return placed && { ...placed, edits: [...placed.edits, ...renamed] };
  };
  const built = isStep ? lazyStep(file, operations[0] as Expr, statement, renamed) : enclose(context, operations, place, false);
  if ('message' in built) return built;

  // In a transaction that was already open, the reloaded variable lasts to the end of its block.
  const rest = built.value || isStep ? [] : statementsAfter(file, statements.at(-1) as Expr);
  const isRebound = (e: Expr): boolean => built.held.includes(e) || rest.some(({ range }) => contains(range, e.range));
  const fresh = rows.flatMap(({ uses }) =>
    uses.filter((e) => e.range.start >= lockedFrom && (e.kind === 'field' ? isInside(e) : isRebound(e))),
  );
  const title = second ? 'Lock both rows in the order of their ids' : `Reload the row with ${mode} in a transaction`;
  const caveat = [reloadCaveat, built.caveat ?? []].flat().join(' ');
  const [suggestion] = relyingOnEcto(scene, file, context.trusted, suggestFix({ title, caveat }, ...built.edits, ...helper.edits));
  if (!suggestion) return notEcto(file, last);
  const conflicts = [
    ...rows.flatMap((row) => row.conflicts),
    ...transactionConflictsOf(scene, file, last, built),
    ...(isStep ? effectsBeforeValidation(context) : []),
    ...staleReadsOf(context, rows, writes, fresh),
  ];
  return {
    suggestion: withConflicts(conflicts, [suggestion])[0] as Suggestion,
    writes,
    covers: (e, field) =>
      field === undefined
        ? built.held.includes(e) && e.range.start >= lockedFrom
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

/** A Multi refuses an invalid changeset before its first step, but calls a step's function only after the earlier steps have run. */
function effectsBeforeValidation({ scene, file, last }: LockContext): readonly Conflict[] {
  const steps = [...dependenciesOf(file, last.args[0] ?? last)].filter((e): e is Call => e.kind === 'call' && isMulti(e));
  const calls = steps.flatMap(({ args }) => args.slice(1).filter(({ kind }) => kind === 'fn')).flatMap(callsBelow);
  const call = calls.find((each) => hasUnseenEffect(scene, file, each));
  const advice = 'would now run before the changeset is validated. If it acts outside the database, move it after this update.';
  return call ? [{ ...conflictAt(file, call, `\`${shortNameOf(file, call)}\` ${advice}`), needsReview: true }] : [];
}

function lazyStep(file: FileFacts, changeset: Expr, reload: string, renamed: readonly TextEdit[]): TransactionEdits {
  const code = fnCode('_changes', `${reload}\n${codeOf(file, changeset.range, renamed)}`);
  return { edits: [replaceCode(file, changeset.range, code)], movesEffect: false, held: [...descendants(changeset)] };
}
