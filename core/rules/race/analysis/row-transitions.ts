/** Ecto: updates that move a row on from the state in which it was read, and do not ask whether it is still in it. */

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
  /** What it is set to, where that is written in the code. */
  readonly value: string | undefined;
  /** What lets only rows in the old state pass: after the update it would not. */
  readonly test: Expr;
  /** The code that only runs where the test lets the row pass. */
  readonly guarded: Expr;
  /** The query that asks for the old state. */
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
        // In a query each row has the field.
        const isQueried = ({ id = -1 }: Reference): boolean => file.byId[id]?.kind === 'variable';
        const ends = endedBy(file, project, field, text);
        const test = tests.find(({ demand, read }) => (read ? ends(demand, isQueried, 0) : ends(demand, isRow)));
        if (test) return [{ row, update, field, value: text, ...test }];
      }
    }
    return [];
  });
}

/** Which value is meant: a parameter of its function, or by its id an expression of the file that is looked at. */
type Reference = Partial<ReturnType<typeof referenceTo>>;

const referenceTo = (file: FileFacts, e: Expr) => ({ id: resolve(file, e).id, parameter: parameterOf(file, resolve(file, e)) });

/** What must hold of rows for code to run: that a field has a value or has not, that a function answers so, or several such things. */
type Demand =
  | { readonly of: Reference; readonly field: string; readonly value: string | undefined; readonly has: boolean }
  | { readonly callee: Callee; readonly args: readonly Reference[]; readonly answer: 'true' | 'false' | 'ok' }
  | { readonly needsAll: boolean; readonly parts: readonly Demand[] };

const all = (parts: readonly Demand[]): Demand => ({ needsAll: true, parts });
const nothing = all([]);

/** Whether a demand is no longer met once a field of the row is set; to what is computed where `set` is undefined, and so not to `nil`. */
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

/** What a row has passed on its way to an update, the nearest first. */
function* testsBefore(
  file: FileFacts,
  update: Call,
  row: Expr,
): Iterable<Pick<Transition, 'test' | 'guarded' | 'read'> & { demand: Demand }> {
  for (const { branch, within } of branchesAround(file, update)) {
    for (const [test, demand] of testsOf(file, branch, within, update))
      yield { test, demand, guarded: branch.kind === 'with' ? branch : within };
  }
  // `if order.paid_at, do: Repo.rollback(:paid)`
  for (const guarded of ancestorsOf(file, update)) {
    for (const test of guarded.kind === 'block' ? exitsOf(guarded) : []) {
      if (precedes(file, test, update))
        yield { test, guarded, demand: demandOf(file, test.condition, !(test.consequent && leaves(test.consequent))) };
    }
  }
  // Where the row comes from: `%Order{paid_at: nil} = order`, `where: is_nil(o.paid_at)`.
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

/** That `e` is a field with one of the values, or with none of them. */
function among(file: FileFacts, e: Expr | undefined, values: readonly (string | undefined)[], has: boolean): Demand {
  if (e?.kind !== 'field') return nothing;
  return { needsAll: !has, parts: values.map((value) => ({ of: referenceTo(file, e.subject), field: e.name, value, has })) };
}

/** What a pattern of a row asks of its fields. */
function fieldsOf(pattern: Expr, of: Reference): Demand {
  const pairs = [...descendants(pattern)].flatMap((e) => (e.kind === 'map' ? e.pairs : []));
  return all(pairs.map(({ key, value }) => ({ of, field: textOf(key) ?? '', value: textOf(value), has: true })));
}

/** `:pending <- order.status`, `%{status: :pending} <- order`, `:ok <- check(order)`. */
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

/** That a condition is true, or false. */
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

/** What each function asks of its parameters before it gives an answer. */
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

/** The conditions in a block on which it is left. */
const exitsOf = onceFor((block: Block) =>
  block.body.filter((e): e is If => e.kind === 'if' && [e.consequent, e.alternative].some((code) => code !== undefined && leaves(code))),
);
