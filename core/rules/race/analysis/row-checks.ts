/** Finds checks in Elixir code that guard a change to a numeric Ecto field, and the increments that rely on them. */

import { isRepoCall } from '../../../analysis/stores/store-calls';
import { calleeOf, lookUpDefinitionData, perFunction } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf, pathInPatternOf, usesVariableBoundIn } from '../../../analysis/values/bindings';
import { alwaysAborts, conditionsOf, conjunctsOf, statementsBefore, testedValuesIn } from '../../../analysis/values/control-dependence';
import {
  branchesAround,
  branchesOf,
  clausesOf,
  dependenciesInFileOf,
  dependenciesOf,
  inputsOf,
  reachedFrom,
} from '../../../analysis/values/data-flow';
import { collect, exprsIn, type FileFacts, functionClauseOf, textOf } from '../../../elixir/facts';
import {
  type Call,
  type Clause,
  calledName,
  children,
  descendants,
  type Expr,
  type If,
  isAtom,
  pairsOf,
  stringValue,
  valueOfPair,
} from '../../../elixir/ir';

/** Returns the conditions before a write that compare the field, directly or in a project function. */
export function fieldChecksBefore(code: Code, file: FileFacts, write: Call, field: string): readonly Expr[] {
  const exits = statementsBefore(file, write).flatMap((e) =>
    e.kind === 'if' && branchesOf(e).some(alwaysAborts) ? e.condition : e.kind === 'match' && testedValuesIn(e.pattern)[0] ? e.value : [],
  );
  const compares = (e: Expr): boolean =>
    fieldsComparedBy(file, e).includes(field) ||
    (e.kind === 'call' && !isRepoCall(e) && lookUpDefinitionData(file, code, calleeOf(e), comparedFieldsIn)?.includes(field) === true);
  return [...conditionsOf(file, write).map(([test]) => test), ...exits].filter((test) =>
    [...inputsAndDescendantsOf(file, test)].some(compares),
  );
}

const inputsAndDescendantsOf = (file: FileFacts, e: Expr): ReadonlySet<Expr> =>
  reachedFrom([e], (at) => [...inputsOf(file, at), ...children(at)]);

/** Returns the field that `e` reads: `balance` for `account.balance`, or for a variable bound by `%{balance: b}`. */
export function fieldOf(file: FileFacts, e: Expr): string | undefined {
  const last = pathInPatternOf(file, e).at(-1);
  return e.kind === 'field' ? e.name : last?.step === 'key' ? last.key : undefined;
}

function fieldsComparedBy(file: FileFacts, e: Expr): readonly string[] {
  const isZeroTest = e.kind === 'binary' && /^[=!]==?$/.test(e.operator) && e.right.kind === 'integer';
  const isComparison = e.kind === 'binary' ? /^[<>]=?$/.test(e.operator) : /\.(?:compare|cmp|[gl]te?\?|negative\?)$/.test(calledName(e));
  return isComparison || isZeroTest ? dependenciesInFileOf(file, e).flatMap((part) => fieldOf(file, part) ?? []) : [];
}

const comparedFieldsIn = (file: FileFacts) =>
  perFunction(file, ({ clauses }) => [
    ...new Set(clauses.flatMap((clause) => exprsIn(file, clause).flatMap((e) => fieldsComparedBy(file, e)))),
  ]);

/** A comparison that is true whenever the write runs, normalized to have the field on the left. */
export interface FieldBound {
  readonly left: Expr;
  readonly operator: string;
  readonly right: Expr;
}

/** A check that can be moved into a query's `where`. */
export interface Guard {
  readonly bounds: readonly FieldBound[];
  /** The code that runs if the check fails. Undefined for an `if` without `else`. */
  readonly refusal: Expr | undefined;
  /** The enclosing `if`, provided that it tests only these bounds. */
  readonly choice: If | undefined;
  /** The code that runs if the check passes. */
  readonly body: Expr;
}

/**
 * Parses `test` as a guard on the field. Undefined unless it belongs to the innermost `if`, `cond`, `case` or function head around the
 * write.
 */
export function guardOf(file: FileFacts, write: Call, test: Expr, field: string): Guard | undefined {
  const [around] = branchesAround(file, write);
  const own = functionClauseOf(file, write);
  const { branch, within = own?.clause } = around ?? {};
  const made = (holds: boolean, refusal: Expr | undefined, body: Expr): Guard | undefined => {
    const parts = conjunctsOf(test, holds);
    const bounds = parts.flatMap(([e, isTrue]) => (readsField(file, e, field) ? [fieldBoundOf(file, e, isTrue, field)] : []));
    const choice = branch?.kind === 'if' && bounds.length === parts.length ? branch : undefined;
    return bounds[0] && bounds.every((bound) => bound !== undefined) ? { bounds, refusal, choice, body } : undefined;
  };
  if (branch?.kind === 'if' && within) {
    const holds = within === branch.consequent;
    return branch.condition === test ? made(holds, holds ? branch.alternative : branch.consequent, within) : undefined;
  }
  const clauses = branch ? (branch.kind === 'case' || branch.kind === 'cond' ? branch.clauses : []) : clausesOf(own?.def);
  const tested = clauses.find(({ guard, patterns }) => (branch?.kind === 'cond' ? patterns[0] : guard) === test);
  const other = tested === within && tested ? clauses[clauses.indexOf(tested) + 1] : tested;
  if (!other || within?.kind !== 'clause') return undefined;
  // The fallback clause must match everything this one does, and the pattern variables it uses must be bound here too.
  const textsIn = (all: readonly Expr[]) => all.map(({ range }) => textOf(file, range));
  const asked = (clause: Clause) => (branch?.kind === 'cond' ? [] : textsIn(clause.patterns.flatMap(testedValuesIn)));
  const isFallback = other === tested || (branch?.kind === 'cond' ? isAtom(other.patterns[0], 'true') : !other.guard);
  const known = textsIn(within.patterns.flatMap((pattern) => [...descendants(pattern)]));
  const isOwn = (e: Expr) => other.patterns.some(({ range }) => usesVariableBoundIn(file, e, range));
  const needed = [...descendants(other.body), ...[...descendants(test)].filter((e) => fieldOf(file, e) !== field)];
  const isKnown = (e: Expr) => e.kind !== 'variable' || !isOwn(e) || known.includes(e.name);
  return isFallback && asked(other).every((value) => asked(within).includes(value)) && needed.every(isKnown)
    ? made(tested === within, other.body, within.body)
    : undefined;
}

export const readsField = (file: FileFacts, e: Expr, field: string): boolean =>
  [...dependenciesOf(file, e)].some((part) => fieldOf(file, part) === field);

export const negatedOperators: Readonly<Record<string, string>> = { '<': '>=', '<=': '>', '>': '<=', '>=': '<', '==': '!=', '!=': '==' };
export const mirroredOperators: Readonly<Record<string, string>> = { '<': '>', '<=': '>=', '>': '<', '>=': '<=', '==': '==', '!=': '!=' };

/** Maps a test on the result of `Decimal.compare/2`, or the name of a `Decimal` predicate, to the equivalent operator. */
const operatorByDecimalTest: Readonly<Record<string, string>> = {
  ...{ '== :lt': '<', '!= :lt': '>=', '== :gt': '>', '!= :gt': '<=', 'in :eq :gt': '>=', 'in :eq :lt': '<=' },
  ...{ 'lt?': '<', 'lte?': '<=', 'gt?': '>', 'gte?': '>=' },
};

function fieldBoundOf(file: FileFacts, e: Expr, holds: boolean, field: string): FieldBound | undefined {
  const call = e.kind === 'binary' ? e.left : e;
  const isDecimal = call.kind === 'call' && /^(?:compare|cmp)$|\?$/.test(call.name);
  const outcomes = isDecimal && e.kind === 'binary' ? testedValuesIn(e.right).map(({ range }) => textOf(file, range)) : [];
  const written = e.kind === 'binary' ? [e.operator, ...outcomes.sort()].join(' ') : '';
  const given = isDecimal ? operatorByDecimalTest[written || call.name] : written;
  const [left, right] = children(isDecimal ? call : e);
  const operator = negatedOperators[holds ? (negatedOperators[given ?? ''] ?? '') : (given ?? '')];
  if (!operator || !left || !right) return undefined;
  return readsField(file, left, field)
    ? { left, operator, right }
    : { left: right, operator: mirroredOperators[operator] as string, right: left };
}

/** An `update_all` with `inc:` that is guarded by a check in Elixir, but not by the same check in its query. */
export interface UnguardedIncrement {
  readonly update: Call;
  readonly field: string;
  readonly test: Expr;
  readonly guard: Guard | undefined;
}

export const unguardedIncrements = (code: Code, file: FileFacts): readonly UnguardedIncrement[] =>
  collect(file.text.includes('inc:') ? file.exprs : [], (update) => {
    if (update.kind !== 'call' || update.name !== 'update_all' || !(isRepoCall(update) || update.module === 'Ecto.Multi')) return [];
    const made = update.args.slice(isRepoCall(update) ? 0 : 2).flatMap((arg) => dependenciesInFileOf(file, arg, isPin));
    const pinned = new Set(made.filter(isPin).flatMap((pin) => variableSourcesOf(file, pin)));
    const found = made
      .flatMap((e) => pairsOf(valueOfPair(e, 'inc')))
      .flatMap(({ key, value }) => {
        const field = key.kind === 'atom' ? key.value : '';
        const isInQuery = made.some(
          (e) =>
            (e.kind === 'binary' && children(e).some((side) => isColumn(file, side, field))) ||
            (e.kind === 'string' && stringValue(e)?.includes('?')),
        );
        const takes = dependenciesInFileOf(file, value).some(
          (e) =>
            (e.kind === 'unary' && e.operator === '-') ||
            (e.kind === 'integer' && e.value < 0) ||
            /\.(?:negate|minus|neg)$/.test(calledName(e)),
        );
        return (isInQuery ? [] : fieldChecksBefore(code, file, update, field)).flatMap((test) => {
          const guard = guardOf(file, update, test, field);
          const old = [...inputsAndDescendantsOf(file, test)].find((e) => fieldOf(file, e) === field) ?? test;
          // Report only changes towards the bound: adding to a balance cannot make it negative.
          const nears =
            guard?.bounds.some(({ left, operator }) => left !== old || operator === '!=' || operator.startsWith('>') === takes) ?? takes;
          return nears && variableSourcesOf(file, old).some((root) => pinned.has(root)) ? { update, field, test, guard } : [];
        });
      });
    return found.slice(0, 1);
  });

const isPin = (e: Expr): boolean => e.kind === 'unary' && e.operator === '^';

/** Whether `e` is the column `field` of a query binding, such as `a.balance`. */
const isColumn = (file: FileFacts, e: Expr, field: string): boolean =>
  e.kind === 'field' && e.name === field && !bindingOf(file, e.subject);

/** Returns the sources of the variables that `e` depends on: parameter indexes and bound expressions. */
const variableSourcesOf = (file: FileFacts, e: Expr): readonly (Expr | number)[] =>
  [...dependenciesOf(file, e)].flatMap((part) => {
    const source = bindingOf(file, part)?.source;
    return source?.from === 'parameter' || source?.from === 'argument' ? source.index : source && 'expr' in source ? source.expr : [];
  });
