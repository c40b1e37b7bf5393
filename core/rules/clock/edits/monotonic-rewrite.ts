/** Rewrites readings, date arithmetic and comparisons of the wall clock as integer arithmetic on monotonic time. */

import { type FileFacts, functionClauseOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, containsKind, type Expr, isUnderscored } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { replace } from '../../../lint/edits/basic';
import { isOneOf } from '../../../text/one-of';
import { contains, type TextEdit } from '../../../text/positions';
import type { TimeOperation } from '../analysis/clocks';
import { singleValueOf, unitOfReading } from '../analysis/reading-units';
import { shiftedTime, wallReadingIn } from '../analysis/time-flow';

const microsecondsPerUnit: Readonly<Record<string, number>> = {
  nanosecond: 1e-3,
  microsecond: 1,
  millisecond: 1e3,
  second: 1e6,
  minute: 6e7,
  hour: 3.6e9,
  day: 8.64e10,
};

/**
 * Returns the unit of an integer clock reading as Elixir code, such as `:millisecond`. Empty for the native unit, undefined if the reading
 * is a date. With `place`, the code is valid there, as for `unitCodeAt`.
 */
export const integerUnitOf = (file: FileFacts, reading: Call, place?: Expr): string | undefined =>
  unitOfReading(file, reading, (unit) => unitCodeAt(file, unit, place ?? unit));

/**
 * Returns code for `unit` that is valid at `place`. A variable from another function is replaced by its value; undefined if that is not a
 * single constant.
 */
export function unitCodeAt(file: FileFacts, unit: Expr, place: Expr): string | undefined {
  if (!containsKind(unit, 'variable') || functionClauseOf(file, unit) === functionClauseOf(file, place)) return textOf(file, unit.range);
  return singleValueOf(file, unit);
}

/** Returns the time unit of a call such as `DateTime.add/3`, `DateTime.diff/3` or `:timer.now_diff/2`, or undefined if it is unknown. */
function unitOfCall(call: Call): string | undefined {
  const { module, name, args } = call;
  const unit = args[name === 'to_unix' ? 1 : 2];
  if (module === ':timer') return 'microsecond';
  if (name !== 'diff' && (!/^(?:Naive)?(?:Date)?Time$/.test(module ?? '') || name === 'shift')) return undefined;
  const written = unit ? (unit.kind === 'atom' ? unit.value.replace(/s$/, '') : '') : (libraryFunctionOf(call)?.unit ?? 'second');
  return written in microsecondsPerUnit ? written : undefined;
}

const operatorByCompareTest: Readonly<Record<string, string>> = {
  '== lt': '<',
  '== gt': '>',
  '!= lt': '>=',
  '!= gt': '<=',
  'in eq,lt': '<=',
  'in eq,gt': '>=',
};

const operatorByPredicate: Readonly<Record<string, string>> = { 'before?': '<', 'after?': '>' };

/** Collects possibly nested replacements. `isComplete` becomes false if an expression has no monotonic equivalent. */
export class MonotonicRewrite {
  isComplete = true;
  /** The unit of the integers that replace date structs, such as `millisecond`. */
  readonly unit: string;
  private readonly file: FileFacts;
  private readonly replacements = new Map<Expr, () => string>();
  /** Calls of `compare/2` that are replaced together with the test of their result. */
  private readonly comparisons = new Set<Expr>();

  constructor(file: FileFacts, operations: readonly TimeOperation[], shifts: Iterable<Expr>) {
    this.file = file;
    const moved = [...shifts].filter((e) => e.kind === 'call');
    const calls = [...moved, ...operations.flatMap(({ expr, isDifference }) => (isDifference && expr.kind === 'call' ? expr : []))];
    const units = new Set(calls.map(unitOfCall));
    const onlySeconds = units.size === 1 && units.has('second') && moved.length === 0;
    const [unix, otherUnix] = new Set(moved.filter(({ name }) => name === 'to_unix').map(unitOfCall));
    this.unit = unix ?? ['nanosecond', 'microsecond'].find((fine) => units.has(fine)) ?? (onlySeconds ? 'second' : 'millisecond');
    this.isComplete = !units.has(undefined) && !otherUnix && calls.every((call) => this.factor(call) >= 1);
    for (const call of moved) this.shift(call);
    for (const operation of operations) this.operation(operation);
  }

  /** The monotonic reading that takes the place of a wall-clock one. */
  clock(reading: Call): string {
    return `System.monotonic_time(${integerUnitOf(this.file, reading) ?? `:${this.unit}`})`;
  }

  set(e: Expr, code: string | (() => string)): void {
    this.replacements.set(e, typeof code === 'string' ? () => code : code);
  }

  edits(): readonly TextEdit[] {
    return this.outermost([...this.replacements.keys()]).map((e) => replace(e.range, this.code(e)));
  }

  /** Returns the source of `e` with all replacements applied. */
  code(e: Expr): string {
    const own = this.replacements.get(e);
    if (own) return own();
    let [text, at] = ['', e.range.start];
    for (const inner of this.outermost([...this.replacements.keys()].filter(({ range }) => contains(e.range, range)))) {
      text += this.file.text.slice(at, inner.range.start) + this.code(inner);
      at = inner.range.end;
    }
    return text + this.file.text.slice(at, e.range.end);
  }

  private outermost(exprs: Expr[]): readonly Expr[] {
    let end = -1;
    return exprs
      .sort((a, b) => a.range.start - b.range.start || b.range.end - a.range.end)
      .filter(({ range }) => range.start >= end && (end = range.end) >= 0);
  }

  /** Returns the code of an operand, in parentheses if it has an operator that does not match `tight`. */
  private operand(e: Expr, tight: RegExp): string {
    const code = this.code(e);
    const isShift = e.kind === 'call' && /^(?:add|to_unix)$/.test(e.name) && !wallReadingIn(this.file, e) && this.replacements.has(e);
    const isPiped = e.kind === 'call' && e.piped && !this.replacements.has(e);
    const operator = isShift ? '+' : e.kind === 'binary' ? e.operator : isPiped ? '|>' : '';
    return operator === '' || tight.test(operator) ? code : `(${code})`;
  }

  private factor(call: Call): number {
    return (microsecondsPerUnit[unitOfCall(call) ?? ''] ?? 1) / (microsecondsPerUnit[this.unit] ?? 1);
  }

  /** Returns code that applies the addition or subtraction in `shift` to `time`. */
  shifted(time: string, shift: Expr | undefined): string {
    if (shift?.kind === 'binary') {
      const amount = shiftedTime(this.file, shift) === shift.left ? shift.right : shift.left;
      return `${time} ${shift.operator} ${this.operand(amount, /^\*$/)}`;
    }
    const amount = shift?.kind === 'call' ? shift.args[1] : undefined;
    if (shift?.kind !== 'call' || !amount) return time;
    const [unit, factor] = [unitOfCall(shift), this.factor(shift)];
    if (!unit || factor < 1) this.isComplete = false;
    const isBack = amount.kind === 'unary' ? amount.operator === '-' : amount.kind === 'integer' && amount.value < 0;
    const size = amount.kind === 'unary' && isBack ? amount.operand : amount;
    const hasHelper = this.unit === 'millisecond' && /^(?:second|minute|hour)$/.test(unit ?? '');
    const written = hasHelper ? this.code(size) : this.operand(size, /^\*$/);
    const count = isBack && size === amount ? written.slice(1) : written;
    const scaled = hasHelper ? `:timer.${unit}s(${count})` : factor === 1 ? count : `${count} * ${formatInteger(factor)}`;
    return `${time} ${isBack ? '-' : '+'} ${scaled}`;
  }

  private binaryCode(left: Expr, operator: string, right: Expr): string {
    return `${this.operand(left, /^[-+*]$/)} ${operator} ${this.operand(right, operator === '-' ? /^\*$/ : /^[-+*]$/)}`;
  }

  private shift(call: Call): void {
    const [time] = call.args;
    if (!time) return;
    this.set(call, () => {
      const sum = call.name === 'to_unix' ? this.code(time) : this.shifted(this.operand(time, /^[-+*]$/), call);
      const parent = parentOf(this.file, call);
      return parent && (this.replacements.has(parent) || this.comparisons.has(parent)) ? sum : parenthesiseIfNeeded(this.file, call, sum);
    });
  }

  private operation({ expr, left, right, isDifference }: TimeOperation): void {
    if (expr.kind !== 'call') return;
    const joined = (operator: string) => this.binaryCode(left, operator, right);
    if (isDifference) {
      const factor = this.factor(expr);
      this.set(expr, () =>
        factor === 1 ? parenthesiseIfNeeded(this.file, expr, joined('-')) : `div(${joined('-')}, ${formatInteger(factor)})`,
      );
      return;
    }
    const test = expr.name === 'compare' ? parentOf(this.file, expr) : expr;
    const operator = expr.name === 'compare' ? operatorOf(test) : operatorByPredicate[expr.name];
    this.comparisons.add(expr);
    if (test && operator)
      this.set(test, () => (test === expr ? parenthesiseIfNeeded(this.file, expr, joined(operator)) : joined(operator)));
    else if (test?.kind === 'case') this.rewriteCompareCase(test, joined);
    else this.isComplete = false;
  }

  /** Rewrites `case DateTime.compare(a, b) do :lt -> …; _ -> … end` as a `case` on `a < b`. */
  private rewriteCompareCase({ subject, clauses }: Expr & { kind: 'case' }, joined: (operator: string) => string): void {
    const [first, second] = clauses.map(({ patterns }) => patterns[0]);
    const operator = first?.kind === 'atom' ? operatorByCompareTest[`== ${first.value}`] : undefined;
    if (!first || !operator || clauses.length !== 2 || !second || !isUnderscored(second)) {
      this.isComplete = false;
      return;
    }
    this.set(subject, () => joined(operator));
    this.set(first, 'true');
    this.set(second, 'false');
  }
}

function operatorOf(test: Expr | undefined): string | undefined {
  if (test?.kind !== 'binary') return undefined;
  const atoms = (test.right.kind === 'list' ? test.right.items : [test.right]).map((e) => (e.kind === 'atom' ? e.value : ''));
  return operatorByCompareTest[`${test.operator.slice(0, 2)} ${atoms.sort().join()}`];
}

/** Formats an integer as `mix format` does, with underscores from six digits on. */
const formatInteger = (value: number): string => (value < 1e5 ? `${value}` : value.toLocaleString('en-US').replaceAll(',', '_'));

/** Wraps `text`, the arithmetic that replaces `e`, in parentheses if a surrounding operator or pipe needs them. */
export function parenthesiseIfNeeded(file: FileFacts, e: Expr, text: string): string {
  const parent = parentOf(file, e);
  const tight =
    parent?.kind === 'binary'
      ? !/^(?:[<>]=?|[=!]==?|=~|and|or|&&|\|\||in|not in)$/.test(parent.operator)
      : isOneOf(parent?.kind, 'unary', 'field', 'access');
  const piped = parent?.kind === 'call' && parent.piped && parent.args[0] === e;
  return tight || piped ? `(${text})` : text;
}
