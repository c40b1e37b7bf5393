/** Models branch conditions on the Mix environment and on application settings as plain data. */

import { parameterBehind } from '../analysis/values/bindings';
import { argumentPassedBy, clausesOf, definitionOf, onlyCallOf } from '../analysis/values/data-flow';
import { evaluate } from '../analysis/values/evaluation/evaluate';
import { alternativesOf, envVariableReadBy, lookUp, textOf, type Value } from '../analysis/values/evaluation/value';
import { type FileFacts, type FunctionDef, onceFor } from '../elixir/facts';
import { type Case, type Clause, type Cond, calledName, type Expr } from '../elixir/ir';

export interface Setting {
  readonly app: string;
  readonly keys: readonly string[];
  /** The default used if the setting is absent. Undefined if the default is computed. */
  readonly fallback: string | undefined;
}

type TestSubject = 'environment' | Setting;

export interface Comparison {
  readonly subject: TestSubject;
  readonly among: readonly string[];
}

interface Conjunction {
  readonly all: readonly BranchTest[];
  readonly isNegated?: boolean;
}

/** A branch condition. Undefined if it cannot be modelled, for example because it depends on more than the environment and settings. */
export type BranchTest = Comparison | Conjunction | undefined;

/** Evaluates a test with three-valued logic. Returns undefined if the outcome is unknown. */
export function evaluateBranchTest(test: BranchTest, compare: (comparison: Comparison) => boolean | undefined): boolean | undefined {
  if (!test || 'subject' in test) return test && compare(test);
  const results = test.all.map((part) => evaluateBranchTest(part, compare));
  const all = results.includes(false) ? false : results.includes(undefined) ? undefined : true;
  return test.isNegated && all !== undefined ? !all : all;
}

const alwaysTrue: BranchTest = { all: [] };
const not = (test: BranchTest): BranchTest => test && { all: [test], isNegated: true };
const allOf = (tests: readonly BranchTest[]): BranchTest => (tests.some(Boolean) ? { all: tests } : undefined);

/** Returns the test that must pass for `parent` to evaluate its subexpression `child`. */
export function testToReachChild(file: FileFacts, parent: Expr, child: Expr): BranchTest {
  if (parent.kind === 'case' || parent.kind === 'cond')
    return child.kind === 'clause' ? testsOfCaseOrCond(parent, file).get(child) : undefined;
  if (parent.kind === 'if' && child !== parent.condition)
    return child === parent.consequent ? testOfCondition(file, parent.condition) : not(testOfCondition(file, parent.condition));
  if (parent.kind !== 'binary' || child !== parent.right) return undefined;
  if (/^(?:&&|and)$/.test(parent.operator)) return testOfCondition(file, parent.left);
  return /^(?:\|\||or)$/.test(parent.operator) ? not(testOfCondition(file, parent.left)) : undefined;
}

const testsOfCaseOrCond = onceFor((branch: Case | Cond, file: FileFacts) =>
  branch.kind === 'case'
    ? testsOfClauses(file, branch.clauses, [subjectOf(file, branch.subject)])
    : firstMatchTests(branch.clauses, ({ patterns: [condition] }) => condition && testOfCondition(file, condition)),
);

/** Returns the test for each clause of a function, based on the arguments of its only call, as in `children(Mix.env())`. */
export function testsOfFunction(file: FileFacts, def: FunctionDef): ReadonlyMap<Clause, BranchTest> {
  const clauses = clausesOf(def);
  const subjects =
    clauses.length > 1 ? clauses[0]?.patterns.map((_, at) => subjectOf(file, argumentPassedBy(onlyCallOf(file, def), def, at))) : [];
  return testsOfClauses(file, clauses, subjects ?? []);
}

/** Returns, for each clause, the test under which matching `subjects` selects it. Empty if no subject is known. */
export function testsOfClauses(file: FileFacts, clauses: readonly Clause[], subjects: readonly (TestSubject | undefined)[]) {
  return firstMatchTests(subjects.some(Boolean) ? clauses : [], ({ patterns, guard }) => {
    const bound = new Map(patterns.flatMap((pattern, at) => (pattern.kind === 'variable' ? [[pattern.name, subjects[at]] as const] : [])));
    const tests = patterns.map((pattern, at) =>
      pattern.kind === 'variable' ? alwaysTrue : comparisonOf(subjects[at], [evaluate(file, pattern)]),
    );
    return allOf(guard ? [...tests, testOfCondition(file, guard, bound)] : tests);
  });
}

/** Limits how many preceding clauses are negated in a clause's test. */
const maxPrecedingClauses = 20;

/** Builds each clause's full test: its own test passes, and those of the preceding clauses fail. */
function firstMatchTests(clauses: readonly Clause[], own: (clause: Clause) => BranchTest): ReadonlyMap<Clause, BranchTest> {
  const tests = clauses.map(own);
  return new Map(clauses.map((clause, at) => [clause, allOf([tests[at], ...tests.slice(0, Math.min(at, maxPrecedingClauses)).map(not)])]));
}

/** Converts a condition to a test for its truthiness. For a guard, `bound` maps the clause head's variables to their subjects. */
export function testOfCondition(
  file: FileFacts,
  written: Expr,
  bound?: ReadonlyMap<string, TestSubject | undefined>,
  budget = { left: 100 },
): BranchTest {
  if (budget.left-- <= 0) return undefined;
  const inside = (part: Expr): BranchTest => testOfCondition(file, part, bound, budget);
  const subject = (part: Expr) => (part.kind === 'variable' && bound?.get(part.name)) || subjectOf(file, part);
  const e = resolveDefinition(file, written);
  if (e.kind === 'atom') return e.value === 'nil' || e.value === 'false' ? undefined : alwaysTrue;
  if (e.kind === 'unary') return e.operator === '!' || e.operator === 'not' ? not(inside(e.operand)) : undefined;
  const setting = subject(e);
  if (setting && setting !== 'environment') return not({ subject: setting, among: ['nil', 'false'] });
  if (e.kind !== 'binary') return undefined;
  const { operator, left, right } = e;
  if (/^(?:&&|and)$/.test(operator)) return allOf([inside(left), inside(right)]);
  if (/^(?:\|\||or)$/.test(operator)) return not(allOf([not(inside(left)), not(inside(right))]));
  if (!/^(?:[=!]==?|in|not in)$/.test(operator)) return undefined;
  const list = operator.endsWith('in') ? evaluate(file, right) : undefined;
  if (list && (list.kind !== 'list' || list.open)) return undefined;
  const test = list
    ? comparisonOf(subject(left), list.items)
    : (comparisonOf(subject(left), [evaluate(file, right)]) ?? comparisonOf(subject(right), [evaluate(file, left)]));
  return /^(?:!|not)/.test(operator) ? not(test) : test;
}

function comparisonOf(subject: TestSubject | undefined, values: readonly Value[]): BranchTest {
  const among = subject ? values.flatMap((value) => textOf(value) ?? []) : [];
  return subject && among.length === values.length ? { subject, among } : undefined;
}

function resolveDefinition(file: FileFacts, e: Expr): Expr {
  const made = definitionOf(file, e);
  const parameter = parameterBehind(file, made);
  const given = parameter && argumentPassedBy(onlyCallOf(file, parameter.clause.def), parameter.clause.def, parameter.index);
  return given ? definitionOf(file, given) : made;
}

/**
 * Returns what an expression reads: the environment (`Mix.env()`, `config_env()`, `MIX_ENV`), or a setting with at most one nested key
 * (`Application.get_env(:shop, Mailer)[:enabled]`).
 */
function subjectOf(file: FileFacts, written: Expr | undefined): TestSubject | undefined {
  if (!written) return undefined;
  const e = resolveDefinition(file, written);
  const isLookup = e.kind === 'call' && /^(?:Keyword|Map)\.(?:get|fetch!)$/.test(calledName(e));
  const [whole = e, key, otherwise] = e.kind === 'access' ? [e.subject, e.key] : isLookup ? e.args : [];
  const value = evaluate(file, whole);
  if (alternativesOf(evaluate(file, e)).some(isEnvironment)) return 'environment';
  if (value.kind !== 'unknown' || value.source?.kind !== 'configuration') return undefined;
  const { app, key: first } = value.source;
  if (!key) return { app, keys: [first], fallback: value.fallback ? textOf(value.fallback) : 'nil' };
  const second = textOf(evaluate(file, key));
  const fallback = lookUp(value.fallback, second ?? '') ?? (otherwise && evaluate(file, otherwise));
  return second === undefined ? undefined : { app, keys: [first, second], fallback: fallback ? textOf(fallback) : 'nil' };
}

export const isEnvironment = (value: Value): boolean =>
  (value.kind === 'unknown' && value.source?.kind === 'environment') || envVariableReadBy(value) === 'MIX_ENV';
