/** Recognizes a leader by how the code uses a picked node, whatever its name. */

import { namedValuesIn } from '../../../analysis/nodes/quorum';
import { inlinedCopiesOf } from '../../../analysis/solver/inline';
import { pathInPatternOf } from '../../../analysis/values/bindings';
import { conditionsAt } from '../../../analysis/values/control-dependence';
import { calledFunction, dependenciesInFileOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { traceBack } from '../../../analysis/values/flow/backward';
import { withPath } from '../../../analysis/values/flow/parts';
import { isLogged } from '../../../analysis/values/logging';
import { addToGroup, collect, type FileFacts, groupBy, onceFor } from '../../../elixir/facts';
import { bothOrders, children, conditionOf, type Expr } from '../../../elixir/ir';
import { firstUpTo, noteDepth } from '../../../incremental/caps';
import { hasAnyEffect } from '../../../libraries/functions';
import { isOneOf } from '../../../text/one-of';
import { callsKnownLibrary, isThisNode } from './claims';
import { matchNodePick, type NodePick } from './election';
import type { GuardScope } from './guards';

/** Returns each pick by name that is stored and then compared with this node, as in `state.owner == node()`. */
export const storedPicksIn = (scope: GuardScope): readonly { readonly pick: NodePick; readonly test: Expr }[] =>
  collect(scope.file.exprs, (test) => {
    const { file } = scope;
    if (test.kind !== 'binary' || !/^[!=]==?$/.test(test.operator)) return [];
    const [read] =
      bothOrders(test).find(([one, other]) => isOneOf(one.kind, 'field', 'access', 'variable', 'call') && isThisNode(file, other)) ?? [];
    const picks = read && !isLogged(file, test) ? picksStoredIn(scope, read) : [];
    return picks.filter((pick) => picksByName(file, pick)).map((pick) => ({ pick, test }));
  });

function picksStoredIn({ file, code }: GuardScope, read: Expr): readonly NodePick[] {
  const last = pathInPatternOf(file, read).at(-1);
  const key = read.kind === 'field' ? read.name : last?.step === 'key' ? last.key : undefined;
  // The flow follows only the state of known behaviours, so the values with the field's name are traced too.
  const named = key === undefined ? [] : valuesNamed(file, key);
  const { sources } = traceBack<NodePick>(
    file,
    { from: (_file, e, path) => path.length === 0 && matchNodePick(file, e, code) },
    withPath([read, ...named], []),
  );
  return sources.map(({ found }) => found);
}

/** Caps the values of one name, because each comparison traces all of them. */
const maxValuesPerName = 20;

const valuesNamed = (file: FileFacts, name: string): readonly Expr[] =>
  firstUpTo(valuesByName(file).get(name) ?? [], maxValuesPerName, 'values of a field', noteDepth).flatMap(({ value }) =>
    inlinedCopiesOf(file, value),
  );

const valuesByName = onceFor((file: FileFacts) =>
  groupBy(
    namedValuesIn(file, () => true),
    ({ name }) => name,
  ),
);

/** False for a pick by load, by hash or at random, which may only place work. */
export const picksByName = (file: FileFacts, { at }: NodePick): boolean =>
  !dependenciesInFileOf(file, at).some((e) => e.kind === 'call' && /_by$|^(?:shuffle|take_random)$/.test(e.name));

/** Whether the test decides if this node starts a process or a job, writes rows, or calls another module, other than to log. */
export const gatesWork = (file: FileFacts, test: Expr): boolean =>
  exprsRunBy(file, codeDecidedBy(file, test)).some((e) => {
    if (e.kind !== 'call' || calledFunction(file, e) || isLogged(file, e)) return false;
    if (hasAnyEffect(e, 'starts child', 'inserts job', 'inserts rows', 'changes rows')) return true;
    return /^(?:restart_child|start_link)$/.test(e.name) || (!callsKnownLibrary(e) && !e.module?.startsWith(':'));
  });

export function gatesOnlyLogging(file: FileFacts, test: Expr): boolean {
  const decided = codeDecidedBy(file, test).flatMap((e) => (e.kind === 'block' ? e.body : e));
  return decided.length > 0 && decided.every((e) => isLogged(file, e));
}

const codeDecidedBy = (file: FileFacts, test: Expr): readonly Expr[] => codeByConditionPart(file).get(conditionOf(test) ?? test) ?? [];

/** Maps each expression that a condition depends on to the code that the condition controls. */
const codeByConditionPart = onceFor((file: FileFacts): ReadonlyMap<Expr, readonly Expr[]> => {
  const decided = new Map<Expr, Expr[]>();
  const partsOf = onceFor((condition: Expr) => dependenciesInFileOf(file, condition));
  for (const above of file.exprs)
    for (const below of children(above))
      for (const part of conditionsAt(above, below).flatMap((e) => partsOf(e))) addToGroup(decided, part, below);
  return decided;
});
