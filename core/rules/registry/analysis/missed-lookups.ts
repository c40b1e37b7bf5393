/** Finds process lookups, including wrapped ones, and the calls that run when no process is found. */

import { type Outcome, outcomesOf } from '../../../analysis/solver/outcomes';
import { calleeOf, lookUpDefinitionData, perFunction } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { exprsRunBy, resultsOf } from '../../../analysis/values/data-flow';
import { notFoundBranches } from '../../../analysis/values/not-found-branches';
import { emptyList, type Shape, shapeOfPattern } from '../../../analysis/values/pattern-matching';
import { isErrorPattern, isMatchedOrOperand } from '../../../analysis/values/result-branches';
import { callsTo, type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { type Call, calledName, callsBelow, type Expr } from '../../../elixir/ir';
import { lookupFunctions, lookupOf } from '../../../project/usage/cluster-names';

export const allLookups = [...lookupFunctions, 'Registry.lookup/2'];

export const isLookup = (e: Expr): boolean => allLookups.some((name) => name.split('/')[0] === calledName(e));

/** Returns the lookup's registry (undefined if node-local), and the shape of its result when no process is found. */
function notFoundResultOf(file: FileFacts, call: Call): { readonly registry: string | undefined; readonly shape: Shape } {
  const { registry, absent = 'empty' } = lookupOf(file, call) ?? {};
  return { registry, shape: absent === 'empty' ? emptyList : absent };
}

/**
 * Returns the branches that run when the lookup finds no process, and how that result is handled. If a branch returns a literal such as
 * `:error`, also follows that literal.
 */
function notFoundHandlingOf(file: FileFacts, call: Call, shape: Shape) {
  const absent = (['undefined', 'nil', 'false'] as const).find((atom) => atom === shape) ?? 'empty';
  const bodyOf = ({ branch, by, shape }: Outcome) =>
    branch?.body ?? ((by.kind === 'if' && (shape === 'false' || shape === 'nil') && by.alternative) || []);
  const first = outcomesOf(file, call, { shape });
  const branches = [...notFoundBranches(file, { call, absent }), ...first.flatMap(bodyOf)];
  const literals = branches.flatMap(resultsOf).filter((e) => e.kind === 'atom' || isErrorPattern(e));
  const next = literals.flatMap((e) => outcomesOf(file, e, { shape: shapeOfPattern(e) }));
  return { branches: [...branches, ...next.flatMap(bodyOf)], outcomes: [...first, ...next] };
}

/** For each function with a lookup, gives the shape that it returns on a miss. */
const notFoundResultsByFunction = (file: FileFacts) =>
  perFunction(file, ({ clauses }) => {
    const [call] = clauses.flatMap((clause) => callsTo(file, allLookups, clause));
    if (!call) return undefined;
    const { registry, shape } = notFoundResultOf(file, call);
    const returned = notFoundHandlingOf(file, call, shape).outcomes.find(({ kind }) => kind === 'returned')?.shape;
    return returned === undefined ? undefined : { registry, shape: returned };
  });

/** Returns each lookup with the code that runs on a miss. `calls` lists the branches' direct calls first, then those in local callees. */
export const missedLookupsIn = (file: FileFacts, code: Code) =>
  [...file.calls.values()].flat().flatMap((call) => {
    const isHelper = isMatchedOrOperand(file, call) && code.mayReach(calledName(call), /lookup|whereis/, 0);
    const miss = isLookup(call)
      ? notFoundResultOf(file, call)
      : isHelper && lookUpDefinitionData(file, code, calleeOf(call), notFoundResultsByFunction);
    if (!miss) return [];
    const { branches } = notFoundHandlingOf(file, call, miss.shape);
    // A retry repeats the lookup, so the rest of its clause does not follow from this miss.
    const own = functionClauseOf(file, call)?.clause;
    const calls = new Set([
      ...branches.flatMap(callsBelow),
      ...exprsRunBy(file, branches, (e) => e === own).filter((e) => e.kind === 'call'),
    ]);
    return { call, registry: miss.registry, branches, calls };
  });
