/**
 * Finds the writes and blocking calls that an edit puts into a transaction or under a lock. It compares the source before and after, so it
 * works for any candidate.
 */
import { lockOf } from '../analysis/stores/lock-operations';
import { ancestorPairsOf, exprsIn, type FileFacts, type FunctionClause, parentOf, textOf } from '../elixir/facts';
import { descendants, type Expr, statementsOf } from '../elixir/ir';
import { isTransactionHelper, transactionAround } from '../rules/race/edits/locking/effects';
import { type EnclosedRisks, type ExprSite, risksOf } from '../rules/race/edits/locking/hazards';
import { reloadFunctionOf } from '../rules/race/edits/locking/reload';
import { fileAt } from '../rules/race/edits/locking/scope';
import { lineStarts } from '../text/positions';
import type { CandidateFile } from './candidate';
import type { RaceProject } from './scene';

const codeWithoutWhitespace = (file: FileFacts, e: Expr): string => textOf(file, e.range).replace(/\s/g, '');
const clausesIn = (file: FileFacts | undefined): readonly FunctionClause[] => [...new Set(file?.owners.values())];

/**
 * Classifies the code that a candidate newly puts into a transaction or under a lock. `former` is the project before the edit, and `scene`
 * after it. The returned sites refer to `scene`, and may be in called functions in other files.
 */
export function enclosedRisksOf(former: RaceProject, files: readonly CandidateFile[], scene: RaceProject): EnclosedRisks {
  const changed = files.flatMap(({ path }) => changedClausesIn(fileAt(former, path), fileAt(scene, path)));
  return risksOf(scene, changed);
}

/**
 * Returns the function clauses that an edit changes. `held` lists a clause's expressions inside a transaction, or all of them if it only
 * takes a lock. `moved` lists those that are newly inside a transaction.
 */
function changedClausesIn(before: FileFacts | undefined, file: FileFacts | undefined) {
  if (!before || !file) return [];
  const missingIn = (other: FileFacts, own: FileFacts) => {
    const kept = new Set(clausesIn(other).map(({ clause }) => codeWithoutWhitespace(other, clause)));
    return clausesIn(own).filter(({ clause, def }) => !kept.has(codeWithoutWhitespace(own, clause)) && !isTransactionHelper(def.name));
  };
  const enclosedIn = (own: FileFacts, clause: FunctionClause) => [...descendants(clause.clause)].filter((e) => transactionAround(own, e));
  const replaced = missingIn(file, before);
  return missingIn(before, file).map((own) => {
    const earlier = replaced.filter(({ def }) => def.name === own.def.name).flatMap((clause) => enclosedIn(before, clause));
    const known = new Set(earlier.map((e) => codeWithoutWhitespace(before, e)));
    const enclosed = enclosedIn(file, own);
    const locks =
      enclosed.length === 0 && exprsIn(file, own).some((e) => lockOf(file, e) || (e.kind === 'call' && e.name === reloadFunctionOf({})));
    const moved = enclosed.filter((e) => !known.has(codeWithoutWhitespace(file, e)));
    return { file, clause: own.clause, held: locks ? [...descendants(own.clause)] : enclosed, moved };
  });
}

/** Finds an expression that runs whenever the code on a 1-based line does, and that a probe can precede. Undefined outside of functions. */
export function codeAtLine(scene: RaceProject, path: string, line: number): ExprSite | undefined {
  const file = path.endsWith('.ex') ? fileAt(scene, path) : undefined;
  const starts = lineStarts(file?.text ?? '');
  const [start = 0, end = Number.POSITIVE_INFINITY] = starts.slice(line - 1, line + 1);
  const own = clausesIn(file).find(({ clause, def }) => /^defp?$/.test(def.kind) && clause.range.start < end && start < clause.range.end);
  if (!file || !own) return undefined;
  const positionOf = (e: Expr): number => (e.kind === 'call' ? e.callee : e.range).start;
  const later = [...descendants(own.clause)].filter((e) => e.kind !== 'block' && e !== own.clause && positionOf(e) >= start);
  const [first = own.clause.body] = later.toSorted((a, b) => positionOf(a) - positionOf(b) || a.range.end - b.range.end);
  for (const [above, below] of ancestorPairsOf(file, first)) {
    const isCondition = above.kind === 'clause' && parentOf(file, above)?.kind === 'cond';
    const isValue =
      above.kind === 'if' || (above.kind === 'arrow' && above.value === below) || (above.kind === 'case' && above.subject === below);
    const isRun = above.kind === 'block' || isCondition || isValue || ('body' in above && above.body === below);
    // A pattern or a guard has been passed when its body starts.
    const e = isRun ? below : above.kind === 'clause' ? above.body : undefined;
    if (e) return { file, e: statementsOf(e)[0] ?? e };
  }
  return undefined;
}
