/** Finds code that runs only after a claim: a conditional Ecto update that succeeds for just one of two concurrent requests. */

import { queryClausesOf } from '../../../analysis/stores/queries';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { boundTo, parameterIndexOf } from '../../../analysis/values/bindings';
import { alwaysAborts, conjunctsOf } from '../../../analysis/values/control-dependence';
import { clausesCalledBy, reachedFrom, resultsOf, sameValue } from '../../../analysis/values/data-flow';
import { ancestorPairsOf, type FileFacts } from '../../../elixir/facts';
import {
  atomOrTagOf,
  bothOrders,
  type Call,
  calledName,
  descendants,
  type Expr,
  keywordValue,
  onlyClauseOf,
  tupleItems,
} from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { isFalsifiedBy, type Transition } from './row-transitions';
import { literalTextOf } from './row-updates';

interface ClaimSearch extends Pick<Transition, 'field' | 'value'> {
  readonly file: FileFacts;
  readonly isRow: (e: Expr) => boolean;
  /** The remaining depth for following calls to functions in this file. */
  readonly hops: number;
}

/** Finds a claim before `e`: a step that succeeds only if an `update_all` has moved the row out of its old state. */
export const claimBefore = (file: FileFacts, { row, field, value }: Transition, e: Expr): Expr | undefined =>
  file.text.includes('update_all')
    ? findPrecedingClaim({ file, field, value, isRow: (other) => sameValue(file, other, row), hops: 2 }, e)
    : undefined;

function findPrecedingClaim(search: ClaimSearch, e: Expr, within?: Expr): Expr | undefined {
  for (const [above, below] of ancestorPairsOf(search.file, e)) {
    if (below === within) break;
    if (above.kind === 'case' && below.kind === 'clause' && matchesClaim(search, below.patterns[0], above.subject)) return above.subject;
    const sequence = above.kind === 'block' ? above.body : above.kind === 'with' ? [...above.steps, above.body] : [];
    const earlier = sequence.slice(0, Math.max(0, sequence.indexOf(below)));
    countSteps(earlier.length);
    const claim = earlier.find(
      (each) => (each.kind === 'match' || each.kind === 'arrow') && matchesClaim(search, each.pattern, each.value),
    );
    if (claim) return claim;
    if (above.kind === 'call' && calledName(above) === 'Ecto.Multi.run' && below.kind === 'fn' && multiRequiresClaim(search, above.args[0]))
      return above.args[0];
  }
  return undefined;
}

/**
 * Whether the match requires a successful claim: `{1, _}` against the update's result, or `:ok` against code that fails without the claim.
 */
function matchesClaim(search: ClaimSearch, pattern: Expr | undefined, value: Expr): boolean {
  if (matchesRowCountOfOne(pattern)) return succeedsOnlyAfterClaim(search, value, true);
  return atomOrTagOf(pattern) === 'ok' && succeedsOnlyAfterClaim(search, value);
}

/** Whether the code succeeds only after a claim. With `isCount`, whether it returns the claim's own result. */
function succeedsOnlyAfterClaim(search: ClaimSearch, code: Expr, isCount = false): boolean {
  const { file, hops, isRow } = search;
  const successes = resultsOf(code).filter((e) => atomOrTagOf(e) !== 'error' && !alwaysAborts(e));
  const isAfterClaim = (result: Expr): boolean => {
    if (!isCount && findPrecedingClaim(search, result, code)) return true;
    const e = boundTo(file, result) ?? result;
    if (e.kind !== 'call') return false;
    if (isRepoCall(e))
      return isCount ? isClaimingUpdateAll(search, e) : /^transact(?:ion)?$/.test(e.name) && multiRequiresClaim(search, e.args[0]);
    const rows = e.args.map(isRow);
    const inside = { ...search, hops: hops - 1, isRow: (other: Expr) => rows[parameterIndexOf(file, other) ?? -1] === true };
    const clauses = hops > 0 && rows.includes(true) ? clausesCalledBy(file, e) : [];
    return clauses.length > 0 && clauses.every(({ body }) => succeedsOnlyAfterClaim(inside, body, isCount));
  };
  return successes.length > 0 && successes.every(isAfterClaim) && ![...descendants(code)].some(maySucceedEarly);
}

/** Whether `e` is a `with` that may return an unmatched value that is not an error, such as `with nil <- cached(), do: …`. */
const maySucceedEarly = (e: Expr): boolean =>
  e.kind === 'with' &&
  e.otherwise.length === 0 &&
  e.steps.some((each) => each.kind === 'arrow' && !matchesAnyOkTuple(each.pattern) && !matchesRowCountOfOne(each.pattern));

const matchesAnyOkTuple = (pattern: Expr): boolean => atomOrTagOf(pattern) === 'ok' && tupleItems(pattern, 2)[1]?.kind === 'variable';

const matchesRowCountOfOne = (pattern: Expr | undefined): boolean => tupleItems(pattern, 2).map(literalTextOf)[0] === '1';

/** Whether an `Ecto.Multi` has a step that fails without a claim. */
function multiRequiresClaim(search: ClaimSearch, multi: Expr | undefined): boolean {
  return pipelineOf(search.file, multi).some((call) => {
    const body = calledName(call) === 'Ecto.Multi.run' ? onlyClauseOf(call.args[2])?.body : undefined;
    return body !== undefined && succeedsOnlyAfterClaim(search, body);
  });
}

/**
 * Whether the call is an `update_all` that selects the row by id, under a condition that is false both for the value it sets and for the
 * value that the transition sets later.
 */
function isClaimingUpdateAll({ file, field, value: last, isRow }: ClaimSearch, { name, args: [query, updates] }: Call): boolean {
  const set = name === 'update_all' ? keywordValue(keywordValue(updates, 'set'), field) : undefined;
  if (!set) return false;
  const parts = pipelineOf(file, query).flatMap(queryClausesOf);
  if (parts.some(({ name }) => name !== 'where' && name !== 'select')) return false;
  const conditions = parts.flatMap(({ name, value }) => (name === 'where' ? conjunctsOf(value, true) : []));
  const isOwnId = ([column, pinned]: readonly [Expr, Expr]): boolean => {
    const id = pinned.kind === 'unary' && pinned.operator === '^' ? (boundTo(file, pinned.operand) ?? pinned.operand) : undefined;
    return column.kind === 'field' && column.name === 'id' && id?.kind === 'field' && id.name === 'id' && isRow(id.subject);
  };
  return (
    conditions.some(([e, holds]) => holds && e.kind === 'binary' && e.operator === '==' && bothOrders(e).some(isOwnId)) &&
    [literalTextOf(set), last].every((state) =>
      parts.some(({ name, value }) => name === 'where' && isFalsifiedBy(file, value, field, state)),
    )
  );
}

/** Returns the calls of the pipeline that produces the value, in reverse order. Follows first arguments and variables. */
const pipelineOf = (file: FileFacts, value: Expr | undefined): readonly Call[] =>
  [...reachedFrom([value], (e) => [e?.kind === 'call' ? e.args[0] : boundTo(file, e)])].filter((e) => e?.kind === 'call');
