/** Writes the advice on how to fix a race. */

import type { Evidence } from '../lab/race-evidence';
import { lockModeOf } from '../rules/race/analysis/repos';
import { joinWithAnd, lowercaseFirst } from '../text/words';
import type { CandidateKind } from './candidate';
import {
  advisoryLockTarget,
  allStaleReads,
  deletesFrom,
  duplicateInsertsOf,
  insertsChildBeforeRead,
  isWrite,
  keyConditionsOf,
  lockTargetsOf,
} from './conflicts';
import { decidingCallerOf } from './deciding-caller';
import { functionLabelOf } from './row-lock';
import type { RaceProject } from './scene';

const quotedList = (names: readonly string[]): string => joinWithAnd([...new Set(names)].map((name) => `\`${name}\``));

/** Whether `ruledOut` has the kind of edit that the advice falls back on, which leaves none to recommend. */
export const rulesOutUsualEdit = (evidence: Evidence | undefined, ruledOut: readonly CandidateKind[]): boolean =>
  ruledOut.includes(evidence?.isCrash ? 'transaction' : 'row-lock');

/** Returns advice on fixing a race, avoiding the kinds of edit in `ruledOut`. Without evidence, the advice is generic. */
export function raceAdviceOf(evidence: Evidence | undefined, ruledOut: readonly CandidateKind[] = []): string {
  if (rulesOutUsualEdit(evidence, ruledOut)) return 'The usual edit did not pass here. Start from the reason given for it.';
  if (evidence?.isCrash) return crashAdviceOf(evidence);
  const [stale] = evidence ? allStaleReads(evidence) : [];
  if (!evidence || !stale) return 'Make the read and the write one atomic operation, or run both under one lock that all nodes share.';
  const duplicate = duplicateInsertsOf(evidence).find(({ read }) => read === stale.read);
  if (duplicate && !ruledOut.includes('unique-index')) {
    const columns = keyConditionsOf(duplicate.read).map(({ column }) => column);
    const partial = duplicate.read.conditions?.some(({ test }) => test === 'constant') ? 'partial ' : '';
    // The SQL does not show whether the Elixir code counts the returned rows, so duplicates may be allowed.
    const otherwise = `If several such rows are allowed, ${lowercaseFirst(raceAdviceOf(evidence, ['unique-index']))}`;
    return `Add a ${partial}unique index on ${quotedList(columns)} of \`${duplicate.table}\`, and handle its conflict. ${otherwise}`;
  }
  const [target] = lockTargetsOf(evidence);
  const [table] = stale.read.tables;
  const where = new Set(evidence.calls.map(({ name }) => name)).size > 1 ? ', in both functions' : '';
  if (evidence.isSqlite) return `Read \`${table}\` and write in one transaction with \`mode: :immediate\`${where}.`;
  if (target === undefined || target === advisoryLockTarget) {
    const { references = {}, twins } = evidence.tables[table ?? ''] ?? {};
    const parent = Object.entries(references).find(([column]) => twins?.columns.includes(column))?.[1];
    const advisory = 'an advisory lock on the values that it compares';
    const lock = parent ? `a lock on the \`${parent}\` row if the check stays within one, or else ${advisory}` : advisory;
    return `Run the check of \`${table}\` and the write in one transaction${where}, under ${lock}.`;
  }
  const mode = lockModeOf(
    'Postgres',
    evidence.calls.some((call) => deletesFrom(call, target) && !insertsChildBeforeRead(call, target, evidence)),
  );
  if (target !== table)
    return `Lock the \`${target}\` row with \`${mode}\` before reading \`${table}\`, in one transaction with the write${where}.`;
  return `Read the \`${table}\` row with \`${mode}\` in one transaction with the write, and decide on what that returns${where}.`;
}

function crashAdviceOf({ calls }: Evidence): string {
  const together = calls.flatMap(({ steps }) => steps.filter(({ isBlamed }) => isBlamed));
  if (together.length < 2 || !together.every(isWrite))
    return 'Record the work in the transaction that does it, and run what no rollback undoes from a job with an idempotency key.';
  return `Make the writes to ${quotedList(together.flatMap(({ tables }) => tables.slice(0, 1)))} one transaction.`;
}

/** Returns advice if the fix belongs in a caller rather than in the raced functions. Otherwise undefined. */
export function adviceForCaller(scene: RaceProject, failures: readonly Evidence[]): string | undefined {
  const caller = decidingCallerOf(scene, failures);
  return (
    caller &&
    `${functionLabelOf(caller)} checks this row and commits a write before the call, so a lock here would refuse it halfway. Run its steps in one transaction, and lock the row before the check.`
  );
}
