/** Finds Ecto updates that change a row's state without checking in the database that it still has the state that was read. */

import { isRepoCall } from '../../../analysis/stores/store-calls';
import { type Callee, calleeOf, lookUpDefinitionData, perFunction } from '../../../analysis/summaries/descriptions';
import { bindingOf, parameterIndexOf } from '../../../analysis/values/bindings';
import { alwaysAborts, stepsMatchedAt } from '../../../analysis/values/control-dependence';
import { branchesAround, dependenciesOf, precedes, resultsOf, sameValue } from '../../../analysis/values/data-flow';
import { traceBack, type Visit } from '../../../analysis/values/flow/backward';
import { resultsOfStep } from '../../../analysis/values/flow/containers';
import { withPath } from '../../../analysis/values/flow/parts';
import { ancestorPairsOf, ancestorsOf, collect, type FileFacts, functionClauseOf, onceFor, parentOf } from '../../../elixir/facts';
import { type Block, type Call, type Clause, calledName, descendants, type Expr, type If, tagOf } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import type { ProjectFacts } from '../../../project/project';
import { readsOneRow } from './commits';
import { literalTextOf, resolveUpToLoad, updatesBy } from './row-updates';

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
      const trace = changes.length > 0 && file.calls.has('Ecto.Multi.run') ? traceBack(file, {}, [[row, []]]).visits : [];
      const stepTests = testsOfEarlierSteps(file, update, trace);
      const isRowOfSteps = ({ id = -1 }: Reference): boolean => sharesOrigin(file, file.byId[id], trace);
      for (const { field, text } of changes) {
        const isRow = ({ id }: Reference): boolean => id !== undefined && sameValue(file, file.byId[id] as Expr, row);
        // In a query condition, treat any variable as the row.
        const isQueried = ({ id = -1 }: Reference): boolean => file.byId[id]?.kind === 'variable';
        const ends = falsificationTestFor(file, project, field, text);
        const test =
          tests.find(({ demand, read }) => (read ? ends(demand, isQueried, 0) : ends(demand, isRow))) ??
          stepTests.find(({ demand }) => ends(demand, isRowOfSteps));
        if (test) return [{ row, update, field, value: text, ...test }];
      }
    }
    return [];
  });
}

/** Identifies a value by its parameter index, or by its expression id in the file being checked. */
type Reference = Partial<ReturnType<typeof referenceTo>>;

const referenceTo = (file: FileFacts, e: Expr) => ({
  id: resolveUpToLoad(file, e).id,
  parameter: parameterIndexOf(file, resolveUpToLoad(file, e)),
});

/**
 * A condition on rows: a field has or does not have a value, a function returns a given result, or all or any of several conditions hold.
 */
type RowCondition =
  | { readonly of: Reference; readonly field: string; readonly value: string | undefined; readonly has: boolean }
  | { readonly callee: Callee; readonly args: readonly Reference[]; readonly answer: 'true' | 'false' | 'ok' }
  | { readonly needsAll: boolean; readonly parts: readonly RowCondition[] };

const allConditions = (parts: readonly RowCondition[]): RowCondition => ({ needsAll: true, parts });
const noCondition = allConditions([]);

/**
 * Returns a predicate for whether a condition becomes false once `field` is set to `set`. An undefined `set` means a computed value,
 * assumed to be truthy.
 */
function falsificationTestFor(file: FileFacts, project: ProjectFacts | undefined, field: string, set: string | undefined) {
  return function ends(demand: RowCondition, isRow: (of: Reference) => boolean, hops = 3): boolean {
    countSteps();
    if ('parts' in demand) {
      const isEnded = (part: RowCondition): boolean => ends(part, isRow, hops);
      return demand.needsAll ? demand.parts.some(isEnded) : demand.parts.length > 0 && demand.parts.every(isEnded);
    }
    if ('callee' in demand) {
      const rows = demand.args.map(isRow);
      const inner =
        hops > 0 && rows.includes(true)
          ? lookUpDefinitionData(file, project?.code, demand.callee, resultConditionsIn)?.[demand.answer]
          : undefined;
      return inner !== undefined && ends(inner, ({ parameter = -1 }) => rows[parameter] === true, hops - 1);
    }
    const { of, value, has } = demand;
    if (demand.field !== field || value === undefined || !isRow(of)) return false;
    return has ? value !== set && (set !== undefined || value === 'nil' || value === 'false') : value === set;
  };
}

/** Whether a query condition becomes false for a row once `field` has the value `set`. */
export const isFalsifiedBy = (file: FileFacts, condition: Expr, field: string, set: string | undefined): boolean =>
  falsificationTestFor(file, undefined, field, set)(rowConditionOf(file, condition, true), () => true, 0);

type RowTest = Pick<Transition, 'test' | 'guarded' | 'read'> & { readonly demand: RowCondition };

/** Returns the checks of the `Ecto.Multi.run` steps that a row comes through. A step that succeeds in several ways guarantees none. */
function testsOfEarlierSteps(file: FileFacts, update: Call, trace: readonly Visit[]): readonly RowTest[] {
  const steps = new Set(trace.flatMap(({ e }) => (e.kind === 'call' && calledName(e) === 'Ecto.Multi.run' ? e : [])));
  const guarded = functionClauseOf(file, update)?.clause ?? update;
  return [...steps].flatMap((step) => {
    const [success, other] = (resultsOfStep(file, step) ?? []).filter((result) => tagOf(result) !== 'error');
    const value = success?.kind === 'tuple' && tagOf(success) === 'ok' && !other ? success.items[1] : undefined;
    const tests = success && value ? [...testsBefore(file, success, value)] : [];
    return tests.flatMap(({ test, demand, read }) => (read ? [] : { test, demand, guarded }));
  });
}

/** Whether the value of `e` comes from the same place as the traced one. */
const sharesOrigin = (file: FileFacts, e: Expr | undefined, trace: readonly Visit[]): boolean =>
  traceBack(file, {}, withPath([e], [])).visits.some((own) =>
    trace.some((other) => other.e === own.e && other.path.join() === own.path.join()),
  );

/** Yields the checks that the row passes before `update` runs, innermost first. */
function* testsBefore(file: FileFacts, update: Expr, row: Expr): Iterable<RowTest> {
  for (const { branch, within } of branchesAround(file, update)) {
    for (const [test, demand] of rowTestsOfBranch(file, branch, within, update))
      yield { test, demand, guarded: branch.kind === 'with' ? branch : within };
  }
  // The update may itself be a step of a `with`.
  for (const [guarded, below] of ancestorPairsOf(file, update)) {
    if (guarded.kind !== 'with' || below === guarded.body) continue;
    for (const test of stepsMatchedAt(guarded, below)) yield { test, guarded, demand: matchCondition(file, test.pattern, test.value) };
  }
  // Early exits, such as `if order.paid_at, do: Repo.rollback(:paid)`.
  for (const guarded of ancestorsOf(file, update)) {
    for (const test of guarded.kind === 'block' ? earlyExitsOf(guarded) : []) {
      if (precedes(file, test, update))
        yield { test, guarded, demand: rowConditionOf(file, test.condition, !(test.consequent && alwaysAborts(test.consequent))) };
    }
  }
  // Checks where the row is bound or loaded: `%Order{paid_at: nil} = order`, `where: is_nil(o.paid_at)`.
  const binding = bindingOf(file, row);
  const clause = functionClauseOf(file, update)?.clause;
  if (!binding || !clause) return;
  const guarded = binding.clause?.body ?? clause.body;
  const holder = parentOf(file, binding.at);
  if (holder?.kind === 'match') yield { test: holder, guarded, demand: patternCondition(holder, { id: row.id }) };
  if (clause.guard) yield { test: clause.guard, guarded, demand: rowConditionOf(file, clause.guard, true) };
  if (binding.source.from !== 'value' && binding.source.from !== 'element') return;
  const read = [...dependenciesOf(file, binding.source.expr)].find(
    (e): e is Call => e.kind === 'call' && isRepoCall(e) && (readsOneRow(e) || e.name === 'all'),
  );
  if (!read) return;
  for (const test of dependenciesOf(file, read))
    if (test.kind !== 'field') yield { test, guarded, read, demand: rowConditionOf(file, test, true) };
}

function* rowTestsOfBranch(file: FileFacts, branch: Expr, within: Expr, update: Expr): Iterable<readonly [Expr, RowCondition]> {
  if (branch.kind === 'if') yield [branch.condition, rowConditionOf(file, branch.condition, within === branch.consequent)];
  for (const e of branch.kind === 'with' ? branch.steps : []) {
    if (e.kind === 'arrow' && e.range.end <= update.range.start) yield [e, matchCondition(file, e.pattern, e.value)];
  }
  if (branch.kind !== 'cond' && branch.kind !== 'case') return;
  for (const clause of branch.clauses) {
    const [test] = clause.patterns;
    if (!test || clause.range.start > within.range.start) return;
    if (branch.kind === 'cond') yield [test, rowConditionOf(file, test, clause === within)];
    else if (clause === within) yield [test, matchCondition(file, test, branch.subject)];
    else if (!clause.guard) yield [test, fieldValueCondition(file, branch.subject, [literalTextOf(test)], false)];
  }
}

/** Returns the condition that the field `e` has one of the values or, if `has` is false, none of them. */
function fieldValueCondition(file: FileFacts, e: Expr | undefined, values: readonly (string | undefined)[], has: boolean): RowCondition {
  if (e?.kind !== 'field') return noCondition;
  return { needsAll: !has, parts: values.map((value) => ({ of: referenceTo(file, e.subject), field: e.name, value, has })) };
}

/** Returns the condition that a map or struct pattern puts on the row's fields. */
function patternCondition(pattern: Expr, of: Reference): RowCondition {
  const pairs = [...descendants(pattern)].flatMap((e) => (e.kind === 'map' ? e.pairs : []));
  return allConditions(pairs.map(({ key, value }) => ({ of, field: literalTextOf(key) ?? '', value: literalTextOf(value), has: true })));
}

/** Returns the condition implied by a match: `:pending <- order.status`, `%{status: :pending} <- order` or `:ok <- check(order)`. */
function matchCondition(file: FileFacts, pattern: Expr, value: Expr): RowCondition {
  if (pattern.kind === 'tuple' && value.kind === 'tuple')
    return allConditions(pattern.items.map((item, i) => (value.items[i] ? matchCondition(file, item, value.items[i]) : noCondition)));
  const answer = literalTextOf(pattern);
  if (answer === undefined) return patternCondition(pattern, referenceTo(file, value));
  if (value.kind === 'field') return fieldValueCondition(file, value, [answer], true);
  if (answer === 'true' || answer === 'false') return rowConditionOf(file, value, answer === 'true');
  return answer === 'ok' ? callResultCondition(file, value, answer) : noCondition;
}

const callResultCondition = (file: FileFacts, e: Expr, answer: 'true' | 'false' | 'ok'): RowCondition =>
  e.kind === 'call' && !isRepoCall(e) ? { callee: calleeOf(e), args: e.args.map((arg) => referenceTo(file, arg)), answer } : noCondition;

/** Returns the condition on rows that is implied when `e` evaluates to `isTrue`. */
function rowConditionOf(file: FileFacts, e: Expr, isTrue: boolean): RowCondition {
  countSteps();
  if (e.kind === 'field') return fieldValueCondition(file, e, ['nil', 'false'], !isTrue);
  if (e.kind === 'unary' && /^(?:not|!)$/.test(e.operator)) return rowConditionOf(file, e.operand, !isTrue);
  if (e.kind === 'call' && e.name === 'is_nil') return fieldValueCondition(file, e.args[0], ['nil'], isTrue);
  if (e.kind !== 'binary') return callResultCondition(file, e, `${isTrue}`);
  const { operator, left, right } = e;
  if (/^(?:and|&&|or|\|\|)$/.test(operator))
    return { needsAll: /^(?:and|&&)$/.test(operator) === isTrue, parts: [left, right].map((part) => rowConditionOf(file, part, isTrue)) };
  if (operator === 'in' && right.kind === 'list') return fieldValueCondition(file, left, right.items.map(literalTextOf), isTrue);
  const [field, other] = left.kind === 'field' ? [left, right] : [right, left];
  return /^[=!]==?$/.test(operator)
    ? fieldValueCondition(file, field, [literalTextOf(other)], operator.startsWith('=') === isTrue)
    : noCondition;
}

/** Returns, per function, the conditions its parameters must meet for it to return `:ok`, `true` or `false`. */
const resultConditionsIn = (file: FileFacts) =>
  perFunction(file, ({ clauses }) => {
    const before = (isYes: (result: Expr) => boolean): RowCondition => ({
      needsAll: false,
      parts: clauses.flatMap(({ clause }) => (resultsOf(clause.body).some(isYes) ? clauseCondition(file, clause, isYes) : [])),
    });
    const body = clauses.length === 1 ? clauses[0]?.clause.body : undefined;
    return {
      ok: before((result) => literalTextOf(result) === 'ok'),
      true: body ? rowConditionOf(file, body, true) : before((result) => literalTextOf(result) !== 'false'),
      false: body && rowConditionOf(file, body, false),
    };
  });

const clauseCondition = (file: FileFacts, { patterns, guard, body }: Clause, isYes: (result: Expr) => boolean): RowCondition =>
  allConditions([
    ...patterns.map((pattern, parameter) => patternCondition(pattern, { parameter })),
    guard ? rowConditionOf(file, guard, true) : noCondition,
    body.kind === 'if'
      ? rowConditionOf(file, body.condition, body.consequent !== undefined && resultsOf(body.consequent).some(isYes))
      : noCondition,
  ]);

/** Returns the block's `if` statements that have a branch which raises, throws, exits or rolls back. */
const earlyExitsOf = onceFor((block: Block) =>
  block.body.filter(
    (e): e is If => e.kind === 'if' && [e.consequent, e.alternative].some((code) => code !== undefined && alwaysAborts(code)),
  ),
);
