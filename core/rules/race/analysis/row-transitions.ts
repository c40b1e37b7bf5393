/** Finds Ecto updates that change a row's state without checking in the database that it still has the state that was read. */

import { type Callee, calleeOf, described, perFunction } from '../../../analysis/summaries/descriptions';
import { bindingOf, parameterOf } from '../../../analysis/values/bindings';
import { branchesAround, dependenciesOf, precedes, resultsOf, sameValue } from '../../../analysis/values/data-flow';
import { ancestorsOf, collect, type FileFacts, functionClauseOf, onceFor, parentOf } from '../../../elixir/facts';
import { type Block, type Call, type Clause, descendants, type Expr, type If } from '../../../elixir/ir';
import { step } from '../../../elixir/step-budget';
import type { ProjectFacts } from '../../../project/project';
import { isRepo, readsOneRow } from './commits';
import { leaves } from './row-checks';
import { resolve, textOf, updatesBy } from './row-updates';

export interface Transition {
  readonly row: Expr;
  /** The call in this file that updates the row, itself or through functions of the project. */
  readonly update: Call;
  readonly field: string;
  /** The field's new value, if it is a literal. */
  readonly value: string | undefined;
  /** The check that the row passes in its old state, and would fail after the update. */
  readonly test: Expr;
  /** The code that runs only if `test` passes. */
  readonly guarded: Expr;
  /** The query that filters by the old state, if `test` is part of one. */
  readonly read?: Call;
}

export function transitionsIn(file: FileFacts, project: ProjectFacts | undefined): readonly Transition[] {
  return collect(file.exprs, (update): readonly Transition[] => {
    if (update.kind !== 'call' || !functionClauseOf(file, update)) return [];
    for (const { row, changes } of updatesBy(file, update, project)) {
      if (!row) continue;
      const tests = changes.length > 0 ? [...testsBefore(file, update, row)] : [];
      for (const { field, text } of changes) {
        const isRow = ({ id }: Reference): boolean => id !== undefined && sameValue(file, file.byId[id] as Expr, row);
        // In a query condition, treat any variable as the row.
        const isQueried = ({ id = -1 }: Reference): boolean => file.byId[id]?.kind === 'variable';
        const ends = endedBy(file, project, field, text);
        const test = tests.find(({ demand, read }) => (read ? ends(demand, isQueried, 0) : ends(demand, isRow)));
        if (test) return [{ row, update, field, value: text, ...test }];
      }
    }
    return [];
  });
}

/** Identifies a value by its parameter index, or by its expression id in the file being checked. */
type Reference = Partial<ReturnType<typeof referenceTo>>;

const referenceTo = (file: FileFacts, e: Expr) => ({ id: resolve(file, e).id, parameter: parameterOf(file, resolve(file, e)) });

/**
 * A condition on rows: a field has or does not have a value, a function returns a given result, or all or any of several conditions hold.
 */
type Demand =
  | { readonly of: Reference; readonly field: string; readonly value: string | undefined; readonly has: boolean }
  | { readonly callee: Callee; readonly args: readonly Reference[]; readonly answer: 'true' | 'false' | 'ok' }
  | { readonly needsAll: boolean; readonly parts: readonly Demand[] };

const all = (parts: readonly Demand[]): Demand => ({ needsAll: true, parts });
const nothing = all([]);

/**
 * Returns a predicate for whether a condition becomes false once `field` is set to `set`. An undefined `set` means a computed value,
 * assumed to be truthy.
 */
function endedBy(file: FileFacts, project: ProjectFacts | undefined, field: string, set: string | undefined) {
  return function ends(demand: Demand, isRow: (of: Reference) => boolean, hops = 3): boolean {
    step();
    if ('parts' in demand) {
      const isEnded = (part: Demand): boolean => ends(part, isRow, hops);
      return demand.needsAll ? demand.parts.some(isEnded) : demand.parts.length > 0 && demand.parts.every(isEnded);
    }
    if ('callee' in demand) {
      const rows = demand.args.map(isRow);
      const inner = hops > 0 && rows.includes(true) ? described(file, project?.code, demand.callee, demandsIn)?.[demand.answer] : undefined;
      return inner !== undefined && ends(inner, ({ parameter = -1 }) => rows[parameter] === true, hops - 1);
    }
    const { of, value, has } = demand;
    if (demand.field !== field || value === undefined || !isRow(of)) return false;
    return has ? value !== set && (set !== undefined || value === 'nil' || value === 'false') : value === set;
  };
}

/** Whether a condition of a query no longer holds of a row once its field is set. */
export const isEndedBy = (file: FileFacts, condition: Expr, field: string, set: string | undefined): boolean =>
  endedBy(file, undefined, field, set)(demandOf(file, condition, true), () => true, 0);

/** Yields the checks that the row passes before the update, innermost first. */
function* testsBefore(
  file: FileFacts,
  update: Call,
  row: Expr,
): Iterable<Pick<Transition, 'test' | 'guarded' | 'read'> & { demand: Demand }> {
  for (const { branch, within } of branchesAround(file, update)) {
    for (const [test, demand] of testsOf(file, branch, within, update))
      yield { test, demand, guarded: branch.kind === 'with' ? branch : within };
  }
  // Early exits, such as `if order.paid_at, do: Repo.rollback(:paid)`.
  for (const guarded of ancestorsOf(file, update)) {
    for (const test of guarded.kind === 'block' ? exitsOf(guarded) : []) {
      if (precedes(file, test, update))
        yield { test, guarded, demand: demandOf(file, test.condition, !(test.consequent && leaves(test.consequent))) };
    }
  }
  // Checks where the row is bound or loaded: `%Order{paid_at: nil} = order`, `where: is_nil(o.paid_at)`.
  const binding = bindingOf(file, row);
  const clause = functionClauseOf(file, update)?.clause;
  if (!binding || !clause) return;
  const guarded = binding.clause?.body ?? clause.body;
  const holder = parentOf(file, binding.at);
  if (holder?.kind === 'match') yield { test: holder, guarded, demand: fieldsOf(holder, { id: row.id }) };
  if (clause.guard) yield { test: clause.guard, guarded, demand: demandOf(file, clause.guard, true) };
  if (binding.source.from !== 'value' && binding.source.from !== 'element') return;
  const read = [...dependenciesOf(file, binding.source.expr)].find(
    (e): e is Call => e.kind === 'call' && isRepo(e) && (readsOneRow(e) || e.name === 'all'),
  );
  if (!read) return;
  for (const test of dependenciesOf(file, read))
    if (test.kind !== 'field') yield { test, guarded, read, demand: demandOf(file, test, true) };
}

function* testsOf(file: FileFacts, branch: Expr, within: Expr, update: Call): Iterable<readonly [Expr, Demand]> {
  if (branch.kind === 'if') yield [branch.condition, demandOf(file, branch.condition, within === branch.consequent)];
  for (const e of branch.kind === 'with' ? branch.steps : []) {
    if (e.kind === 'arrow' && e.range.end <= update.range.start) yield [e, matchOf(file, e.pattern, e.value)];
  }
  if (branch.kind !== 'cond' && branch.kind !== 'case') return;
  for (const clause of branch.clauses) {
    const [test] = clause.patterns;
    if (!test || clause.range.start > within.range.start) return;
    if (branch.kind === 'cond') yield [test, demandOf(file, test, clause === within)];
    else if (clause === within) yield [test, matchOf(file, test, branch.subject)];
    else if (!clause.guard) yield [test, among(file, branch.subject, [textOf(test)], false)];
  }
}

/** Returns the condition that the field `e` has one of the values or, if `has` is false, none of them. */
function among(file: FileFacts, e: Expr | undefined, values: readonly (string | undefined)[], has: boolean): Demand {
  if (e?.kind !== 'field') return nothing;
  return { needsAll: !has, parts: values.map((value) => ({ of: referenceTo(file, e.subject), field: e.name, value, has })) };
}

/** Returns the condition that a map or struct pattern puts on the row's fields. */
function fieldsOf(pattern: Expr, of: Reference): Demand {
  const pairs = [...descendants(pattern)].flatMap((e) => (e.kind === 'map' ? e.pairs : []));
  return all(pairs.map(({ key, value }) => ({ of, field: textOf(key) ?? '', value: textOf(value), has: true })));
}

/** Returns the condition implied by a match: `:pending <- order.status`, `%{status: :pending} <- order` or `:ok <- check(order)`. */
function matchOf(file: FileFacts, pattern: Expr, value: Expr): Demand {
  if (pattern.kind === 'tuple' && value.kind === 'tuple')
    return all(pattern.items.map((item, i) => (value.items[i] ? matchOf(file, item, value.items[i]) : nothing)));
  const answer = textOf(pattern);
  if (answer === undefined) return fieldsOf(pattern, referenceTo(file, value));
  if (value.kind === 'field') return among(file, value, [answer], true);
  if (answer === 'true' || answer === 'false') return demandOf(file, value, answer === 'true');
  return answer === 'ok' ? answering(file, value, answer) : nothing;
}

const answering = (file: FileFacts, e: Expr, answer: 'true' | 'false' | 'ok'): Demand =>
  e.kind === 'call' && !isRepo(e) ? { callee: calleeOf(e), args: e.args.map((arg) => referenceTo(file, arg)), answer } : nothing;

/** Returns the condition on rows that is implied when `e` evaluates to `isTrue`. */
function demandOf(file: FileFacts, e: Expr, isTrue: boolean): Demand {
  step();
  if (e.kind === 'field') return among(file, e, ['nil', 'false'], !isTrue);
  if (e.kind === 'unary' && /^(?:not|!)$/.test(e.operator)) return demandOf(file, e.operand, !isTrue);
  if (e.kind === 'call' && e.name === 'is_nil') return among(file, e.args[0], ['nil'], isTrue);
  if (e.kind !== 'binary') return answering(file, e, `${isTrue}`);
  const { operator, left, right } = e;
  if (/^(?:and|&&|or|\|\|)$/.test(operator))
    return { needsAll: /^(?:and|&&)$/.test(operator) === isTrue, parts: [left, right].map((part) => demandOf(file, part, isTrue)) };
  if (operator === 'in' && right.kind === 'list') return among(file, left, right.items.map(textOf), isTrue);
  const [field, other] = left.kind === 'field' ? [left, right] : [right, left];
  return /^[=!]==?$/.test(operator) ? among(file, field, [textOf(other)], operator.startsWith('=') === isTrue) : nothing;
}

/** Returns, per function, the conditions its parameters must meet for it to return `:ok`, `true` or `false`. */
const demandsIn = (file: FileFacts) =>
  perFunction(file, ({ clauses }) => {
    const before = (isYes: (result: Expr) => boolean): Demand => ({
      needsAll: false,
      parts: clauses.flatMap(({ clause }) => (resultsOf(clause.body).some(isYes) ? demandOfClause(file, clause, isYes) : [])),
    });
    const body = clauses.length === 1 ? clauses[0]?.clause.body : undefined;
    return {
      ok: before((result) => textOf(result) === 'ok'),
      true: body ? demandOf(file, body, true) : before((result) => textOf(result) !== 'false'),
      false: body && demandOf(file, body, false),
    };
  });

const demandOfClause = (file: FileFacts, { patterns, guard, body }: Clause, isYes: (result: Expr) => boolean): Demand =>
  all([
    ...patterns.map((pattern, parameter) => fieldsOf(pattern, { parameter })),
    guard ? demandOf(file, guard, true) : nothing,
    body.kind === 'if' ? demandOf(file, body.condition, body.consequent !== undefined && resultsOf(body.consequent).some(isYes)) : nothing,
  ]);

/** Returns the block's `if` statements that have a branch which raises, throws, exits or rolls back. */
const exitsOf = onceFor((block: Block) =>
  block.body.filter((e): e is If => e.kind === 'if' && [e.consequent, e.alternative].some((code) => code !== undefined && leaves(code))),
);
