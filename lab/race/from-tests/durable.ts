/** The durable results of a recorded call: committed writes and external effects. */
import type { CallEvent } from './recording';

/** How many commits, writes outside a transaction and effects the call had in its test. */
export function countDurableSteps({ statements, timeline = [] }: CallEvent): number {
  let [count, depth, isPending, seen] = [0, 0, false, 0];
  const write = () => {
    if (depth > 0) isPending = true;
    else count++;
  };
  const passStatements = (end: number) => {
    for (; seen < end; seen++) if (statements[seen]?.wrote) write();
  };
  for (const { after, kind } of timeline) {
    passStatements(after);
    if (kind === 'begin') depth++;
    else if (kind === 'mail' || kind === 'provider') count++;
    else if (depth > 0) {
      // A nested transaction belongs to another Repo, so its commit counts separately.
      if (kind === 'commit' && (isPending || depth > 1)) count++;
      if (--depth === 0) isPending = false;
    }
  }
  passStatements(statements.length);
  return count;
}

/** Whether any of the call's writes were committed. */
export const hasCommittedWrites = (call: CallEvent): boolean =>
  countDurableSteps({ ...call, timeline: call.timeline?.filter((moment) => !('table' in moment)) ?? [] }) > 0;

/** Returns the pseudo-table names of the call's external effects: mail sent and changes at providers. */
export const effectsOf = ({ timeline = [] }: CallEvent): readonly string[] => [
  ...new Set(timeline.flatMap((moment) => ('table' in moment ? [moment.table] : []))),
];
