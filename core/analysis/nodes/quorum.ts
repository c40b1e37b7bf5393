/**
 * Quorum arithmetic in a file: what a comparison of two counts really asks for, however it is written. `votes >= div(n, 2)`,
 * `2 * votes >= n`, `votes / n >= 0.5` and a variable `quorum = trunc(n / 2)` that is compared later all need no more than half.
 */

import { collect, type FileFacts, functionsIn, groupBy, onceFor, parentOf, textOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { fieldWritesAround } from '../summaries/field-writes';
import { isOnlyUse, parameterBehind, usesOfPattern } from '../values/bindings';
import { calledFunction, definitionOf, localCallsOf, onlyCallOf, resultsOf, resultsOfFunction, sameValue } from '../values/data-flow';
import { numberOf } from '../values/evaluation/evaluate';
import { arithmeticOperationOf } from '../values/evaluation/functions';
import { isAboutVotes } from './counted-nodes';
import type { ComparisonParts, HalfThreshold, QuorumComparison, QuorumRequirement } from './quorum-comparison';
import { countsNodesWithoutSelf } from './visible-nodes';

/** A hypothetical edit to a comparison, for checking what it would then require. */
export interface ComparisonChange {
  readonly operator?: string;
  /** Added to the value of `bound`. */
  readonly add?: number;
}

type CompiledFormula = (values: readonly number[]) => number;

const comparisonOperators: ReadonlySet<string> = new Set(['>=', '>', '<=', '<', '==']);
const divisionOperations: ReadonlySet<string> = new Set([
  'Kernel.div',
  ':erlang.div',
  'Integer.floor_div',
  'Integer.ceil_div',
  'Bitwise.bsr',
  '/',
  '>>>',
]);

/** The most names that are followed to their definitions in one formula. */
const hopLimit = 6;

/** The cluster sizes at which a threshold is evaluated: common ones, and large ones that distinguish a half from a third. */
const sampleClusterSizes = [2, 3, 4, 5, 6, 7, 8, 9, 40, 41];

/** The state of `compile` for one arithmetic expression. */
interface CompileState {
  readonly file: FileFacts;
  /** The unknowns of the formula: operands that are not arithmetic themselves. */
  readonly leaves: Expr[];
  readonly through: Expr[];
  /** Whether a sum such as `acks + 1` is treated as a single unknown. */
  readonly sumsAreCounts: boolean;
  readonly shifted?: { readonly at: Expr; readonly by: number };
  /** The constant added to an unknown: 1 in `others + 1`, where the real total may be that sum. */
  offset: number;
  scaled: boolean;
  bound?: Expr;
  decremented?: Expr | undefined;
}

/** Every comparison of a count with a half of a total, or with a majority of it, in the order of the text. */
export const quorumComparisonsIn = onceFor((file: FileFacts): readonly QuorumComparison[] =>
  file.exprs.some(mayHalveOrDouble) ? collect(file.exprs, (e) => (comparisonPartsOf(e) && quorumComparisonOf(file, e)) ?? []) : [],
);

/** Whether the expression may halve or double something. A cheap prefilter for files with quorum comparisons. */
function mayHalveOrDouble(e: Expr): boolean {
  if (e.kind === 'float') return e.value === 0.5;
  if (e.kind === 'call') return /^(?:(?:floor_|ceil_)?div|bsr|[/*]|>>>)$/.test(e.name);
  return e.kind === 'binary' && (e.operator === '/' || e.operator === '>>>' || (e.operator === '*' && (isTwo(e.left) || isTwo(e.right))));
}

const isTwo = (e: Expr): boolean => e.kind === 'integer' && e.value === 2;

/** Whether exactly a majority would be needed after the change. */
export function isMajorityAfter(file: FileFacts, comparison: QuorumComparison, change: ComparisonChange): boolean {
  const changed = quorumComparisonOf(file, comparison.expr, change, comparison.bound);
  return changed !== undefined && alwaysRequires(changed, 'majority');
}

/** Returns the operator with the opposite strictness: swaps `>=` with `>`, and `<=` with `<`. */
export function operatorWithOppositeStrictness({ operator }: Pick<ComparisonParts, 'operator'>): string | undefined {
  return { '>=': '>', '>': '>=', '<=': '<', '<': '<=' }[operator];
}

/** Interprets `e` as a quorum comparison, optionally with `change` applied to it. Undefined if it is not one. */
export function quorumComparisonOf(file: FileFacts, e: Expr, change: ComparisonChange = {}, bound?: Expr): QuorumComparison | undefined {
  const sides = comparisonPartsOf(e);
  if (!sides) return undefined;
  const shifted = bound && change.add ? { at: bound, by: change.add } : undefined;
  for (const countIsLeft of [true, false]) {
    const [countSide, totalSide] = countIsLeft ? [sides.left, sides.right] : [sides.right, sides.left];
    const leaves: Expr[] = [];
    const counting = newCompileState(file, leaves, true, shifted);
    const count = compile(counting, countSide);
    const counted = leaves.length;
    const totalling = newCompileState(file, leaves, false, shifted);
    const total = compile(totalling, totalSide);
    if (leaves.length !== 2 || counted === 0 || (counted === 2) !== (factorOf(file, totalSide) !== undefined)) continue;
    if (!counting.scaled && !totalling.scaled) continue;
    const passes = (values: readonly number[]): boolean =>
      compare(change.operator ?? sides.operator, count(values), total(values), countIsLeft);
    const result = requirementsOf(file, leaves[1] as Expr, totalling.offset, passes);
    if (!result) continue;
    const halves = (totalling.scaled ? totalling : counting).bound ?? totalSide;
    const through = [...totalling.through, ...counting.through.filter((name) => name !== leaves[0])];
    return {
      ...sides,
      expr: e,
      count: leaves[0] as Expr,
      total: leaves[1] as Expr,
      bound: halves,
      through,
      decremented: totalling.decremented,
      ...result,
    };
  }
  return undefined;
}

export function comparisonPartsOf(e: Expr): ComparisonParts | undefined {
  if (e.kind === 'binary') {
    const { operator, operatorRange, left, right } = e;
    return comparisonOperators.has(operator) ? { operator, operatorRange, left, right } : undefined;
  }
  if (e.kind !== 'call' || !comparisonOperators.has(e.name)) return undefined;
  const [left, right] = e.args;
  return left && right && { operator: e.name, operatorRange: { start: e.callee.end - e.name.length, end: e.callee.end }, left, right };
}

/** Returns the value of a number literal or a float attribute such as `@quorum_ratio`. An integer attribute is a size, not a factor. */
function factorOf(file: FileFacts, e: Expr): number | undefined {
  const value = e.kind === 'attribute' ? definitionOf(file, e) : e;
  return isNumber(value) && (value === e || value.kind === 'float') ? value.value : undefined;
}

/** Interprets `e` as the threshold in `count >= e` or `count > e`. Undefined unless it is about half of some total. */
export function halfThresholdOf(file: FileFacts, e: Expr, operator: '>=' | '>' = '>='): HalfThreshold | undefined {
  const state = newCompileState(file, [], false);
  const value = compile(state, e);
  const total = state.leaves[0];
  if (!total || state.leaves.length !== 1 || !state.scaled) return undefined;
  const result = requirementsOf(file, total, state.offset, ([count, n]) => compare(operator, count as number, value([n as number]), true));
  const { bound = e, through, decremented } = state;
  return result && !result.refuses ? { total, needs: result.needs, bound, through, decremented } : undefined;
}

function newCompileState(file: FileFacts, leaves: Expr[], sumsAreCounts: boolean, shifted?: CompileState['shifted']): CompileState {
  return { file, leaves, through: [], sumsAreCounts, offset: 0, scaled: false, ...(shifted && { shifted }) };
}

/** Classifies a comparison by evaluating it at each sample size, or at the actual total if that is a constant. */
function requirementsOf(
  file: FileFacts,
  total: Expr,
  offset: number,
  passes: (values: readonly number[]) => boolean,
): { readonly needs: readonly QuorumRequirement[]; readonly refuses: boolean } | undefined {
  const known = numberOf(file, total);
  const tried = known === undefined ? sampleClusterSizes : [known];
  const needs: QuorumRequirement[] = [];
  let refuses = false;
  for (const added of clusterSizeOffsets(file, total, offset)) {
    const surplus = tried.map((n) => {
      const threshold = thresholdNear(Math.floor(n / 2) + 1, (count) => passes([count, n - added]));
      if (threshold?.refuses) refuses = true;
      return threshold?.surplus ?? Number.NaN;
    });
    const need = requirementForSurplus(surplus);
    if (need) needs.push(need);
  }
  return needs.length > 0 ? { needs, refuses } : undefined;
}

/** Returns the possible differences between the cluster size and `total`: 0, the offset in the source, or both if it is ambiguous. */
function clusterSizeOffsets(file: FileFacts, total: Expr, offset: number): readonly number[] {
  if (offset === 0) return [0];
  return offset === 1 && countsNodesWithoutSelf(file, total) ? [1] : [0, offset];
}

function requirementForSurplus(surplus: readonly number[]): QuorumRequirement | undefined {
  if (surplus.some(Number.isNaN)) return undefined;
  if (surplus.every((d) => d === 0)) return 'majority';
  if (surplus.every((d) => d <= 0 && d >= -2)) return 'half';
  return surplus.every((d) => d === 0 || d === 1) ? 'over' : undefined;
}

/**
 * Finds the count at which `holds` flips, as its distance from a majority (-2 to 1). Undefined outside that range, where it is no quorum.
 * The search must be bounded, since a number in the source can be arbitrarily large.
 */
function thresholdNear(
  majority: number,
  holds: (count: number) => boolean,
): { readonly surplus: number; readonly refuses: boolean } | undefined {
  const refuses = holds(-4);
  if (holds(majority - 3) !== refuses) return undefined;
  const surplus = [-2, -1, 0, 1].find((above) => holds(majority + above) !== refuses);
  return surplus === undefined ? undefined : { surplus, refuses };
}

function compare(operator: string, count: number, total: number, countIsLeft: boolean): boolean {
  const [left, right] = countIsLeft ? [count, total] : [total, count];
  if (left === right) return operator.endsWith('=');
  return operator.startsWith('>') ? left > right : operator.startsWith('<') && left < right;
}

/** Compiles arithmetic to a function of its unknowns. Anything that is not arithmetic becomes an unknown. */
function compile(state: CompileState, e: Expr): CompiledFormula {
  const evaluate = compileOperation(state, e);
  if (state.shifted?.at !== e) return evaluate;
  const { by } = state.shifted;
  return (values) => evaluate(values) + by;
}

function compileOperation(state: CompileState, e: Expr): CompiledFormula {
  const factor = factorOf(state.file, e);
  if (factor !== undefined) return () => factor;
  const parts = arithmeticPartsOf(e);
  if (parts) {
    if (isSumOneUnknown(state, parts)) return compileUnknown(state, e);
    const [first, second] = parts.operands;
    if (parts.name === '-' && second?.kind === 'integer' && second.value === 1) state.decremented ??= first;
    if (!parts.sum) {
      state.scaled = true;
      state.bound ??= outermostArithmetic(state, e);
    }
    const [a, b] = parts.operands.map((operand, i) =>
      // The dividend is the cluster size, so it is an unknown even if it is a literal.
      i === 0 && parts.halves && isNumber(operand) ? compileUnknown(state, operand) : compile(state, operand),
    );
    if (parts.sum) state.offset ||= addedConstantOf(state, parts);
    return (values) => parts.compute(a?.(values) ?? Number.NaN, b?.(values) ?? Number.NaN);
  }
  const next = nextDefinition(state.file, e);
  if (!next || state.through.length >= hopLimit || !reachesArithmetic(state, next, hopLimit)) return compileUnknown(state, e);
  if (!unwrapArithmetic(e)) state.through.push(e);
  return compile(state, next);
}

/** Whether a sum is treated as one unknown: always on the count's side, and otherwise if no operand is a literal or a division. */
function isSumOneUnknown(state: CompileState, { sum, operands }: ArithmeticParts): boolean {
  return sum && (state.sumsAreCounts || !operands.some((operand) => isNumber(operand) || arithmeticPartsOf(operand)?.halves));
}

/** Returns the outermost arithmetic around `e`: `div(n, 2) + 1` for its `div(n, 2)`. */
function outermostArithmetic(state: CompileState, e: Expr): Expr {
  const parent = parentOf(state.file, e);
  return parent && arithmeticPartsOf(parent) ? outermostArithmetic(state, parent) : e;
}

/** Returns the constant that is added to an unknown: 1 for `others + 1`, -1 for `members - 1`. Zero if the sum has another form. */
function addedConstantOf(state: CompileState, { name, operands }: ArithmeticParts): number {
  const [left, right] = operands as [Expr, Expr];
  const [number, other] = isNumber(right) ? [right, left] : [left, right];
  if (!isNumber(number) || !state.leaves.includes(other)) return 0;
  return name === '+' ? number.value : number === right ? -number.value : 0;
}

function compileUnknown(state: CompileState, e: Expr): CompiledFormula {
  let index = state.leaves.findIndex((other) => sameValue(state.file, other, e));
  if (index < 0) index = state.leaves.push(e) - 1;
  return (values) => values[index] ?? Number.NaN;
}

interface ArithmeticParts {
  readonly name: string;
  readonly operands: readonly Expr[];
  readonly sum: boolean;
  readonly halves: boolean;
  compute(a: number, b: number): number;
}

function arithmeticPartsOf(e: Expr): ArithmeticParts | undefined {
  const operation = arithmeticOperationOf(e);
  return (
    operation && { ...operation, sum: operation.name === '+' || operation.name === '-', halves: divisionOperations.has(operation.name) }
  );
}

const isNumber = (e: Expr): e is Extract<Expr, { readonly kind: 'integer' | 'float' }> => e.kind === 'integer' || e.kind === 'float';

function reachesArithmetic(state: CompileState, e: Expr, hops: number): boolean {
  const parts = arithmeticPartsOf(e);
  if (parts) return !isSumOneUnknown(state, parts);
  const next = hops > 0 ? nextDefinition(state.file, e) : undefined;
  return next !== undefined && reachesArithmetic(state, next, hops - 1);
}

/** The arithmetic in `then(n, &div(&1, 2))` and in `max(div(n, 2), 1)`. */
function unwrapArithmetic(e: Expr): Expr | undefined {
  const [first, second] = e.kind === 'call' && e.module === 'Kernel' ? e.args : [];
  if (e.kind !== 'call' || !first || !second) return undefined;
  if (e.name === 'then')
    return second.kind === 'fn' && second.clauses.length === 1 ? resultsOf(second.clauses[0]?.body ?? e)[0] : undefined;
  const isOne = (side: Expr) => isNumber(side) && side.value === 1;
  return e.name !== 'max' ? undefined : isOne(first) ? second : isOne(second) ? first : undefined;
}

/**
 * Follows a name one step, like `definitionOf`. Also follows a field that is set once, and a parameter of a private function with one
 * caller.
 */
function nextDefinition(file: FileFacts, e: Expr): Expr | undefined {
  const definition = unwrapArithmetic(e) ?? definitionOf(file, e, 1);
  if (definition !== e) return definition;
  if (e.kind === 'field') {
    const written = fieldWritesAround(file, e, e.name);
    return written.length === 1 ? written[0] : undefined;
  }
  const source = parameterBehind(file, e);
  const call = source && onlyCallOf(file, source.clause.def);
  return call && call.args.length === source.clause.def.arity ? call.args[source.index] : undefined;
}

/** Matches names such as `quorum`, `majority` and `write_quorum_size`. */
export function isQuorumName(name: string): boolean {
  return /(?:^|_)(?:quorum|majority)(?:_size)?$/.test(name);
}

/** Matches names such as `votes_needed`, `required_acks` and `threshold`, which are quorums only if they count votes or nodes. */
const isThresholdName = (name: string): boolean =>
  /(?:^|_)(?:quorum|majority|threshold|needed|required|min_(?:acks|votes))(?:_|$)/.test(name);

/** A value with a name: `name = value`, `@name value`, `name: value`, the result of `def name`, `:name -> value`. */
export interface NamedValue {
  readonly name: string;
  readonly value: Expr;
  /** Returns the known reads of the name in the file. */
  uses(): readonly Expr[];
}

/** A value of about half a total, whose name suggests a quorum. */
export interface NamedQuorum extends HalfThreshold, NamedValue {}

export const namedQuorumsIn = onceFor((file: FileFacts): readonly NamedQuorum[] =>
  namedValuesIn(file, (name) => isQuorumName(name) || isThresholdName(name)).flatMap((named) => {
    const half = arithmeticPartsOf(unwrapArithmetic(named.value) ?? named.value) && halfThresholdOf(file, named.value);
    return half && (isQuorumName(named.name) || isAboutVotes(file, named.name, half.total)) ? [{ ...half, ...named }] : [];
  }),
);

/** Returns every named value in the file whose name satisfies `isAsked`. */
export function namedValuesIn(file: FileFacts, isAsked: (name: string) => boolean): readonly NamedValue[] {
  const found: NamedValue[] = [];
  const add = (name: string, value: Expr, uses: () => readonly Expr[]): void => {
    if (isAsked(name)) found.push({ name, value, uses });
  };
  for (const e of file.exprs) {
    if (e.kind === 'match' && e.pattern.kind === 'variable') {
      const { pattern } = e;
      add(pattern.name, e.value, () => usesOfPattern(file, pattern));
    } else if (e.kind === 'attribute-write') add(e.name, e.value, () => readsOf(file, 'attribute', e.name));
    else if (e.kind === 'pair' && e.key.kind === 'atom') {
      const { value } = e.key;
      add(value, e.value, () => readsOf(file, 'field', value));
    } else if (e.kind === 'case') {
      for (const { patterns, body } of e.clauses) {
        const [named] = patterns;
        if (named?.kind === 'atom' && isAsked(named.value)) for (const result of resultsOf(body)) add(named.value, result, () => []);
      }
    }
  }
  for (const def of functionsIn(file)) {
    if (isAsked(def.name)) for (const result of resultsOfFunction(def)) add(def.name, result, () => localCallsOf(file, def));
  }
  return found;
}

const readsOf = (file: FileFacts, kind: 'attribute' | 'field', name: string): readonly Expr[] =>
  readsByKindAndName(file).get(`${kind} ${name}`) ?? [];

const readsByKindAndName = onceFor((file: FileFacts) =>
  groupBy(file.exprs, (e) => (e.kind === 'attribute' || e.kind === 'field') && `${e.kind} ${e.name}`),
);

/** Trigger: the quorum rules check only files in which an identifier contains one of these. */
export const quorumWordParts: readonly string[] = (
  'quorum majorit vote ballot elect consensus acks acked ack_ _ack confirm approv grant promise raft paxos leader cluster members member_ ' +
  'node servers server_ peers peer_ replica participant instances acceptor'
).split(' ');

/** Trigger: matches the ways to write a half, such as `div`, `/ 2`, `0.5` or `2 *`. */
export const halfPattern =
  /(?<![</])(?:\b|_)div\b|\bbsr\b|Kernel\.[/*]|\/\s*2\b(?<![&`-][\w.?!]{1,80}\/2)|>>>|(?<![-\w])0\.5\b|\b(?:2|100)\s*\*|\*\s*(?:2|100)\b/;

/** Whether every interpretation of the threshold has this requirement. */
export function alwaysRequires(half: HalfThreshold, need: QuorumRequirement): boolean {
  return half.needs.every((n) => n === need);
}

/** Whether `e` is integer arithmetic to which an edit can append ` + 1` without parentheses. */
export function canAppendPlusOne(e: Expr): boolean {
  if (e.kind === 'binary')
    return (e.operator === '+' || e.operator === '-') && [e.left, e.right].every((side) => isNumber(side) || canAppendPlusOne(side));
  return e.kind === 'call' && !e.piped && /^(?:Kernel\.(?:div|trunc|floor)|Integer\.floor_div)$/.test(`${e.module}.${e.name}`);
}

export const isOperatorExpr = (of: Expr | undefined): boolean => of?.kind === 'binary' || (of?.kind === 'call' && /^\W/.test(of.name));

/** Formats an expression for a message: its source in backticks if that is short and simple, or else "the" and `otherwise`. */
export function describeForMessage(file: FileFacts, e: Expr, otherwise: string): string {
  const text = textOf(file, e.range);
  return text.length <= 40 && !/[\n`]/.test(text) ? `\`${text}\`` : `the ${otherwise}`;
}

/** Whether only this comparison uses its threshold. */
export function boundIsUsedOnce(file: FileFacts, { bound, through }: QuorumComparison): boolean {
  if (quorumComparisonsIn(file).filter((other) => other.bound === bound).length !== 1) return false;
  return through.every((name) => {
    if (name.kind === 'variable') return isOnlyUse(file, name);
    if (name.kind === 'attribute') return readsOf(file, 'attribute', name.name).length === 1;
    const def = name.kind === 'call' ? calledFunction(file, name) : undefined;
    return def !== undefined && onlyCallOf(file, def) !== undefined;
  });
}

/** Returns the total, or the argument passed for it if it is a parameter of a helper that was followed. */
export function actualTotal(file: FileFacts, { total, through }: HalfThreshold): Expr {
  const source = parameterBehind(file, total);
  if (!source) return total;
  const { def } = source.clause;
  const call = through.find((name): name is Call => name.kind === 'call' && calledFunction(file, name) === def);
  return (call?.args.length === def.arity ? call.args[source.index] : undefined) ?? total;
}
