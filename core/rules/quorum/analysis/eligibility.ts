/** Finds the conditions of a takeover that only some nodes may meet, such as `state.standby?`. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { conditionsOf, testOutcomesAt } from '../../../analysis/values/control-dependence';
import { dependenciesInFileOf, directDefinitionsOf, reachedFrom, resultsOf } from '../../../analysis/values/data-flow';
import type { ValuePart } from '../../../analysis/values/flow/parts';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { bothOrders, calledName, children, type Expr } from '../../../elixir/ir';
import { contains } from '../../../text/positions';
import { isLeaderName, isThisNode } from './claims';
import { comparesWithSelf, impliesLeaderGone, type Takeover, takeoverPathsIn } from './takeovers';

/**
 * Finds a test of anything but the loss of the leader, the node's role in the election, its rank, or the `quorum` check. An edit
 * that also demands the lowest node may then leave no node that meets both.
 */
export function otherConditionOf(file: FileFacts, { claim, site, reason }: Takeover, quorum?: Expr): Expr | undefined {
  const paths = takeoverPathsIn(file).filter((each) => each.claim === claim && each.reason === reason);
  const steps = [site, claim, ...paths.flatMap(({ path }) => path)];
  const tests = steps.flatMap((step): ValuePart[] => [
    ...conditionsOf(file, step),
    ...testOutcomesAt(file, step).map(([e]): ValuePart => [e, []]),
  ]);
  const isKnown = (e: Expr): boolean =>
    e === (reason.kind === 'arrow' ? reason.value : reason) ||
    (quorum !== undefined && contains(e.range, quorum.range)) ||
    impliesLeaderGone(file, e, true) ||
    impliesLeaderGone(file, e, false) ||
    comparesWithSelf(file, e) ||
    picksAmongAllNodes(file, e) ||
    testsRole(e);
  return tests.find(([test, path]) => {
    if (!patternIds(file).has(test.id)) return !partsOf(file, test).every(isKnown);
    const isMessage = functionClauseOf(file, test)?.clause.patterns.at(-1) !== test;
    return !isMessage && !path.every((selector) => !selector.startsWith('.') || isRoleField(selector.slice(1)));
  })?.[0];
}

const operandsOf = (e: Expr): readonly Expr[] =>
  (e.kind === 'binary' || e.kind === 'unary') && /^(?:and|or|not|&&|\|\||!)$/.test(e.operator) ? children(e) : [];

/** Splits a condition at its boolean operators, also where a variable or a function of the file stands for such a condition. */
function partsOf(file: FileFacts, test: Expr): readonly Expr[] {
  const split = (e: Expr): readonly Expr[] => {
    const definitions = directDefinitionsOf(file, e).flatMap(resultsOf);
    return definitions.some((each) => operandsOf(each).length > 0) ? definitions : operandsOf(e);
  };
  return [...reachedFrom([test], split)].filter((e) => split(e).length === 0 && e.kind !== 'atom');
}

/** Matches `node() == Enum.min([node() | Node.list()])`. */
const picksAmongAllNodes = (file: FileFacts, e: Expr): boolean =>
  e.kind === 'binary' &&
  e.operator.endsWith('==') &&
  bothOrders(e).some(
    ([own, picked]) => isThisNode(file, own) && dependenciesInFileOf(file, picked).some((part) => calledName(part) === 'Node.list'),
  );

const isRoleField = (name: string): boolean => /^(?:role|(?:is_)?(?:leader|master|primary|coordinator)\??)$/.test(name);

/** Matches `state.leader?` and `state.role != :leader`, in which all nodes but the leader agree. */
function testsRole(e: Expr): boolean {
  if (e.kind === 'field' || e.kind === 'variable') return isRoleField(e.name);
  if (e.kind !== 'binary' || !/^[!=]==?$/.test(e.operator)) return false;
  return bothOrders(e).some(
    ([a, b]) =>
      (a.kind === 'atom' && (a.value === 'follower' || isLeaderName(a.value))) || (b.kind === 'field' && b.name !== 'role' && testsRole(b)),
  );
}
