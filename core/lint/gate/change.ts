/** The input and result types of the gate's checks. */
import type { FileFacts } from '../../elixir/facts';
import type { ProjectFacts } from '../../project/project';
import { distinctBy } from '../../text/collections';

/** An Elixir file before and after an edit. */
export interface Change {
  readonly before: FileFacts;
  readonly after: FileFacts;
  /** The project with the whole edit applied. Undefined for a file outside any project. */
  readonly project: ProjectFacts | undefined;
}

export interface EditFault {
  /** Completes the sentence "The edit …". Has no location, so that faults compare equal when code only moves. */
  readonly reason: string;
  /** The fault is accepted if the edit's caveat mentions this name in backticks. */
  readonly name?: string;
  /** If true, a caveat excuses the fault only in an edit of class `template`. */
  readonly needsTemplate?: boolean;
}

/** An edit that the gate has rejected. This indicates a bug in the code that built it. */
export interface Refusal {
  readonly title: string;
  /** Completes the sentence "The edit …". */
  readonly reason: string;
}

export const describeRefusal = ({ title, reason }: Refusal): string => `The edit "${title}" is not offered: it ${reason}.`;

/** The faults that the file did not have before, or had less often. */
export function newFaults({ before, after }: Change, faultsOf: (file: FileFacts) => readonly EditFault[]): readonly EditFault[] {
  const now = faultsOf(after);
  const known = now.length > 0 ? faultsOf(before).map(({ reason }) => reason) : [];
  return now.filter(({ reason }) => {
    const at = known.indexOf(reason);
    if (at >= 0) known.splice(at, 1);
    return at < 0;
  });
}

/** Deduplicates faults by reason, so that one more use of an already undefined name is not a new fault. */
export const distinctFaults = (faults: readonly EditFault[]): readonly EditFault[] => distinctBy(faults, ({ reason }) => reason);
