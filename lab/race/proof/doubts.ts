/** Finds reasons not to apply a candidate edit even though its races pass, and warns about slow work inside its new transaction. */
import type { ConflictProbes, NamedPlace, RejectedEdit, TransactionScope, WithheldEdit, WithholdReason } from './edit';

const describeCallSite = ({ name, path, line }: NamedPlace): string => `\`${name}\` at ${path}:${line}`;

/** Returns the first reason not to apply the candidate, if any. `covered` are the ids of the coverage probes that ran on the nodes. */
export function withholdReasonOf(
  { probes, conflicts, aborting, undoing, harm }: TransactionScope,
  covered: ReadonlySet<string>,
): WithholdReason | undefined {
  if (harm) return harm;
  const [handled] = aborting;
  // Withhold the edit even if a race ran the error branch. A failed validation takes that branch too, but only a database error aborts the
  // transaction.
  if (handled) {
    const reason = `the code goes on after a failure of ${describeCallSite(handled)}, which would now abort the whole transaction.`;
    return { because: 'handled-failure', path: handled.path, line: handled.line, reason };
  }
  const [raising] = undoing;
  if (raising) {
    const reason = `${describeCallSite(raising)} can end the call after a write, which the transaction would now roll back.`;
    return { because: 'harm', path: raising.path, line: raising.line, reason };
  }
  const missed = probes.find(({ id }) => !covered.has(id));
  if (!missed) return unexercisedConflictOf(conflicts, covered, 'race');
  const reason = `its transaction encloses ${describeCallSite(missed)}, which may write or wait, and which no race ran. Review that branch, or race a call that takes it.`;
  return { because: 'not-run', path: missed.path, line: missed.line, reason };
}

/** `covered` are the ids of the probes that fired in a race, or in a test. */
export function unexercisedConflictOf(
  conflicts: ConflictProbes['conflicts'],
  covered: ReadonlySet<string>,
  by: 'race' | 'test',
): WithholdReason | undefined {
  const missed = conflicts.find(({ id }) => !covered.has(id));
  if (!missed) return undefined;
  const { path, line } = missed;
  return {
    because: 'not-run',
    path,
    line,
    reason: `no ${by} reached its conflict at ${path}:${line}. Review that line, or add a ${by} that runs it.`,
  };
}

/**
 * Lists the withheld edit once among the tried ones, with the reason for withholding it. Candidates can share a title, and a report cannot
 * tell such a candidate's failure from a verdict on the withheld edit.
 */
export function verdictsOf(tried: readonly RejectedEdit[], withheld: WithheldEdit | undefined) {
  if (!withheld) return { tried };
  const own = { title: withheld.edit.title, reason: withheld.reason };
  return { tried: [...new Set([...tried.map((each) => (each.title === own.title ? own : each)), own])], withheld };
}

export const timeoutCaveats = ({ slow }: TransactionScope): readonly string[] =>
  slow
    .slice(0, 1)
    .map(
      (place) =>
        `${describeCallSite(place)} now runs in the transaction, which raises after the Repo's timeout (15 s by default). Pass \`timeout:\` if it can take longer.`,
    );
