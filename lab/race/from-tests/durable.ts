/** Finds the parts of a recorded call that would survive a crash: committed writes and external effects. */
import type { CallEvent } from './recording';

/** Counts the call's commits, writes outside a transaction, mails and writing calls to external services. */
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
      // Ecto sends no second BEGIN within one Repo, so a nested transaction belongs to another Repo and its commit counts separately.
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

/** Returns the names, such as `mail:sent`, under which the call's mails and writing calls to external services are recorded. */
export const effectsOf = ({ timeline = [] }: CallEvent): readonly string[] => [
  ...new Set(timeline.flatMap((moment) => ('table' in moment ? [moment.table] : []))),
];
