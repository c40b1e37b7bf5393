/** Detects that a fix belongs in a caller of the raced function, which the race itself did not run. */
import { findInExpr } from '../analysis/calls/call-graph';
import { bindingOf, usesOf } from '../analysis/values/bindings';
import { ancestorPairsOf, type FileFacts, functionClauseOf, parentOf } from '../elixir/facts';
import type { Call } from '../elixir/ir';
import type { Evidence, ObservedCall } from '../lab/race-evidence';
import { rowWriteSearch } from '../rules/race/analysis/commits';
import { transactionAround } from '../rules/race/edits/locking/effects';
import { contains } from '../text/positions';
import { callSitesOfFunction, mayRunInTransaction } from './callers';
import { allStaleReads } from './conflicts';
import { type CallPathLink, callPathToStep, entryFunctionOf } from './paths';
import type { RaceProject } from './scene';

/**
 * Finds a caller that checks a row, commits a write, and then passes the row to the raced function. A lock in the raced function would
 * leave that check stale, and reject the losing call with its work half done.
 */
export function decidingCallerOf(scene: RaceProject, failures: readonly Evidence[]): CallPathLink | undefined {
  const isRaced = ({ clause }: CallPathLink) =>
    failures.some(({ calls }) =>
      calls.some((call) => call.steps.some((step) => callPathToStep(scene, call, step).some((link) => link.clause === clause))),
    );
  return failures
    .filter(({ isCrash }) => !isCrash)
    .flatMap(allStaleReads)
    .flatMap(({ call, read: { argument, isBlamed } }) =>
      argument && isBlamed
        ? callersOf(scene, call).filter((link) => checksAndWritesFirst(scene, link.file, link.call, argument.index))
        : [],
    )
    .find((link) => !isRaced(link));
}

function callersOf(scene: RaceProject, seen: ObservedCall): readonly (CallPathLink & { readonly call: Call })[] {
  const entry = entryFunctionOf(scene, seen);
  return (entry ? callSitesOfFunction(scene, entry.file, entry.def) : []).flatMap(([call, file]) => {
    const clause = functionClauseOf(file, call);
    return clause && call.kind === 'call' ? { file, clause, call } : [];
  });
}

/**
 * Whether earlier steps of the enclosing `with` use the row at argument `index` and write to the database, outside any transaction. Only
 * `with` is considered, because there an error is known to skip the remaining steps.
 */
function checksAndWritesFirst(scene: RaceProject, file: FileFacts, call: Call, index: number): boolean {
  const row = bindingOf(file, call.args[index]);
  const [around, own] = [...ancestorPairsOf(file, call)].find(([above]) => above.kind === 'with') ?? [];
  if (!row || around?.kind !== 'with' || own?.kind !== 'arrow') return false;
  const earlier = around.steps.slice(0, around.steps.indexOf(own));
  const write = earlier.filter((step) => findInExpr(rowWriteSearch, scene.project.code, file, step)).at(-1);
  const isChecked = usesOf(file, row).some((use) => {
    const taker = parentOf(file, use);
    // The primary key does not change, and a field that is only copied decides nothing.
    const isUntested = taker?.kind === 'field' && (taker.name === 'id' || parentOf(file, taker)?.kind === 'pair');
    return !isUntested && earlier.some((step) => write && step.range.end <= write.range.start && contains(step.range, use.range));
  });
  return isChecked && !transactionAround(file, call) && !mayRunInTransaction(scene, file, call);
}
