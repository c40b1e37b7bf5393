/** Control dependence: the values and statements that decide whether an expression runs, within its function. */

import { ancestorPairsOf, type FileFacts, type FunctionClause } from '../../elixir/facts';
import { type Arrow, atomOrTagOf, type Binary, type Clause, children, type Expr, isAtom } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { isOneOf } from '../../text/one-of';
import { resultsOf } from './data-flow';
import { patternAround, type ValuePart, withPath } from './flow/parts';

/** The values that branches, guards and function heads test on the way to `e`. */
export const conditionsOf = (file: FileFacts, e: Expr): readonly ValuePart[] =>
  [...ancestorPairsOf(file, e)].flatMap(([above, below]) => {
    const owner = file.owners.get(above.id);
    return owner ? clauseHeadTestsOf(file, owner) : withPath(conditionsAt(above, below), []);
  });

const clausesUpTo = (clauses: readonly Clause[], own: Expr) => clauses.slice(0, clauses.indexOf(own as Clause) + 1);

/** The values that `above` tests before it runs its part `below`. */
export function conditionsAt(above: Expr, below: Expr): readonly Expr[] {
  switch (above.kind) {
    case 'if':
      return below === above.condition ? [] : [above.condition];
    case 'binary':
      return below === above.right && /^(?:and|or|&&|\|\|)$/.test(above.operator) ? [above.left] : [];
    case 'case':
      return below === above.subject ? [] : [above.subject, ...clausesUpTo(above.clauses, below).flatMap(({ guard }) => guard ?? [])];
    case 'cond':
      return clausesUpTo(above.clauses, below).flatMap(({ patterns }) => patterns);
    case 'with':
    case 'for':
      return stepsBefore(above.steps, below).flatMap((step) => {
        if (step.kind !== 'arrow') return above.kind === 'for' && step.kind !== 'match' ? step : [];
        return [...(testedValuesIn(step.pattern).length > 0 ? [step.value] : []), ...(step.guard ? [step.guard] : [])];
      });
    default:
      return [];
  }
}

/** Returns the guards and parameter parts that this clause and earlier ones test. For a callback, skips clauses for other message tags. */
function clauseHeadTestsOf(file: FileFacts, { def, clause: own }: FunctionClause): readonly ValuePart[] {
  const tag = atomOrTagOf(own.patterns[0]);
  const clauses = def.clauses.map(({ clause }) => clause);
  return clausesUpTo(clauses, own)
    .filter(({ patterns }) => def.callback === undefined || (atomOrTagOf(patterns[0]) ?? tag) === tag)
    .flatMap(({ patterns, guard }) => [
      ...withPath([guard], []),
      ...patterns.flatMap(testedValuesIn).map((value) => patternAround(file, value)),
    ]);
}

/** Returns the literals and pins that a pattern tests for. A nested `nil`, as in `{_count, nil}`, only describes a shape and is skipped. */
export const testedValuesIn = (pattern: Expr): readonly Expr[] => {
  if (pattern.kind === 'pair') return testedValuesIn(pattern.value);
  if (isOneOf(pattern.kind, 'atom', 'integer', 'string', 'unary')) return [pattern];
  return children(pattern).flatMap((part) => (isAtom(part, 'nil') ? [] : testedValuesIn(part)));
};

/** Returns the statements that must complete before `e` runs. In a long block, only the first and last `statementLimit` of them. */
export const statementsBefore = (file: FileFacts, e: Expr): readonly Expr[] =>
  [...ancestorPairsOf(file, e)].flatMap(([above, below]) => {
    const all = stepsBefore(above.kind === 'block' ? above.body : above.kind === 'with' ? above.steps : [], below);
    return all.length > 2 * statementLimit ? [...all.slice(0, statementLimit), ...all.slice(-statementLimit)] : all;
  });

const statementLimit = 12;

const stepsBefore = (steps: readonly Expr[], own: Expr): readonly Expr[] =>
  steps.includes(own) ? steps.slice(0, steps.indexOf(own)) : steps;

/** Returns the `<-` steps of a `with` that have matched when its part `below` runs. Empty for an `else` clause. */
export const stepsMatchedAt = (above: Expr, below: Expr): readonly Arrow[] =>
  above.kind === 'with' && below.kind !== 'clause' ? stepsBefore(above.steps, below).filter((step) => step.kind === 'arrow') : [];

/** Like `stepsMatchedAt`, for every `with` around `e`. */
export const stepsMatchedBefore = (file: FileFacts, e: Expr): readonly Arrow[] =>
  [...ancestorPairsOf(file, e)].flatMap(([above, below]) => stepsMatchedAt(above, below));

const isConjunction = (e: Expr): e is Binary => e.kind === 'binary' && (e.operator === 'and' || e.operator === '&&');

const andOperandsOf = (e: Expr): readonly Expr[] => (isConjunction(e) ? [e.left, e.right].flatMap(andOperandsOf) : [e]);

/** The conditions that must hold for the value of `e` to matter. */
export function enclosingConjunctsOf(file: FileFacts, e: Expr): readonly Expr[] {
  return [...ancestorPairsOf(file, e)].flatMap(([above, below]) => {
    if (above.kind === 'if') return above.consequent === below ? andOperandsOf(above.condition) : [];
    if (above.kind === 'with')
      return stepsMatchedAt(above, below).flatMap(({ pattern, value }) => (isAtom(pattern, 'true') ? andOperandsOf(value) : []));
    if (above.kind === 'clause') return above.guard ? andOperandsOf(above.guard) : [];
    return isConjunction(above) ? andOperandsOf(above) : [];
  });
}

/** Whether every path through the code ends in `raise`, `throw`, `exit` or `rollback`. */
export const alwaysAborts = (code: Expr): boolean =>
  resultsOf(code).every((e) => e.kind === 'call' && /^(?:raise|throw|rollback|exit)$/.test(e.name));

type TestOutcome = readonly [condition: Expr, holds: boolean];

/** Splits a condition into parts, each with the truth value it must have for the whole to equal `holds`. */
export function conjunctsOf(e: Expr, holds: boolean): readonly TestOutcome[] {
  countSteps();
  if (e.kind === 'unary' && /^(?:not|!)$/.test(e.operator)) return conjunctsOf(e.operand, !holds);
  const isSplit = e.kind === 'binary' && (holds ? /^(?:and|&&)$/ : /^(?:or|\|\|)$/).test(e.operator);
  return isSplit ? [e.left, e.right].flatMap((part) => conjunctsOf(part, holds)) : [[e, holds]];
}

/** Returns the conditions whose outcome is certain when `e` runs, from the branches around it and the assertions before it. */
export const testOutcomesAt = (file: FileFacts, e: Expr): readonly TestOutcome[] => [
  ...[...ancestorPairsOf(file, e)].flatMap(([above, below]) => outcomesToReach(above, below)),
  ...statementsBefore(file, e)
    .filter(({ kind }) => kind !== 'arrow')
    .flatMap(outcomesToPass),
];

function outcomesToReach(above: Expr, below: Expr): readonly TestOutcome[] {
  const pattern = below.kind === 'clause' ? below.patterns[0] : undefined;
  if (above.kind === 'case') return outcomesToMatch(pattern, above.subject);
  if (above.kind === 'with') return pattern ? [] : stepsBefore(above.steps, below).flatMap(outcomesToPass);
  const holds = above.kind === 'if' ? below === above.consequent : above.kind === 'for' || isConjunction(above);
  return conditionsAt(above, below).flatMap((condition) => conjunctsOf(condition, holds || condition === pattern));
}

function outcomesToPass(e: Expr): readonly TestOutcome[] {
  if (e.kind === 'match' || e.kind === 'arrow') return outcomesToMatch(e.pattern, e.value);
  const exit = e.kind === 'if' || e.kind === 'binary' ? children(e).find(alwaysAborts) : undefined;
  const holds = e.kind === 'if' ? exit !== e.consequent : !isConjunction(e);
  return exit ? conditionsAt(e, exit).flatMap((condition) => conjunctsOf(condition, holds)) : [];
}

const outcomesToMatch = (pattern: Expr | undefined, value: Expr): readonly TestOutcome[] =>
  [true, false].flatMap((holds) => (isAtom(pattern, String(holds)) ? conjunctsOf(value, holds) : []));
