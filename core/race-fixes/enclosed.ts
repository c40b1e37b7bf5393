/**
 * Finds the writes and blocking calls that an edit puts into a transaction or under a lock. It compares the source before and after, so it
 * works for any candidate.
 */
import { lockOf } from '../analysis/stores/lock-operations';
import { exprsIn, type FileFacts, type FunctionClause, textOf } from '../elixir/facts';
import { descendants, type Expr } from '../elixir/ir';
import { isTransactionHelper, transactionAround } from '../rules/race/edits/locking/effects';
import { type EnclosedRisks, risksOf } from '../rules/race/edits/locking/hazards';
import { reloadFunctionOf } from '../rules/race/edits/locking/reload';
import { fileAt } from '../rules/race/edits/locking/scope';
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
