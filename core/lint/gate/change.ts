/** What the checks of the gate are given, and what they return. */
import type { FileFacts } from '../../elixir/facts';
import type { ProjectFacts } from '../../project/project';

/** An Elixir file before and after an edit. */
export interface Change {
  readonly before: FileFacts;
  readonly after: FileFacts;
  /** With the whole edit applied. Absent for a lone file. */
  readonly project: ProjectFacts | undefined;
}

export interface Fault {
  /** Continues "The edit …". It names no place, so that code which only moves has the same faults. */
  readonly reason: string;
  /** A caveat that has this name in backticks leaves the fault to the user. */
  readonly name?: string;
  /** Only a template may leave this fault to the user. */
  readonly needsTemplate?: boolean;
}

/** An edit that is not offered: a bug of the code that built it. */
export interface Refusal {
  readonly title: string;
  /** Continues "The edit …". */
  readonly reason: string;
}

/** The faults that the file did not have before, or had less often. */
export function added({ before, after }: Change, faultsOf: (file: FileFacts) => readonly Fault[]): readonly Fault[] {
  const now = faultsOf(after);
  const known = now.length > 0 ? faultsOf(before).map(({ reason }) => reason) : [];
  return now.filter(({ reason }) => {
    const at = known.indexOf(reason);
    if (at >= 0) known.splice(at, 1);
    return at < 0;
  });
}

/** Each fault once: a name that was missing before may be used more often. */
export const distinct = (faults: readonly Fault[]): readonly Fault[] => [...new Map(faults.map((one) => [one.reason, one])).values()];
