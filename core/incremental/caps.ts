/**
 * Records that an analysis skipped code because there was too much of it, so that the linter can say that findings may be missing. A memo
 * keeps the cap with its answer, and notes it again for each computation that uses the answer.
 */

export interface Cap {
  /** A clause for the user, such as "it checks only the first 25 upserts of a file". */
  readonly clause: string;
  /** Set if a search only ended at its fixed depth or width. The user can do nothing about that, so only `--why` says it. */
  readonly isDepth?: true;
}

export interface Capped<Answer> {
  readonly answer: Answer;
  /** The first cap that the work reached. A depth gives way to any other cap. */
  readonly cap?: Cap | undefined;
}

let reached: Cap | undefined;

function note(cap: Cap | undefined): void {
  if (cap && (!reached || (reached.isDepth && !cap.isDepth))) reached = cap;
}

/** Notes that a budget is spent, or that code which the rule would report on was left out. */
export const noteCap = (clause: string): void => note({ clause });

/** Notes that a search for evidence ended at its fixed depth or width. */
export const noteDepth = (clause: string): void => note({ clause, isDepth: true });

/** Runs synchronous `work`, and returns its cap instead of noting it for the caller. */
export function withCap<Answer>(work: () => Answer): Capped<Answer> {
  const outer = reached;
  reached = undefined;
  try {
    return { answer: work(), cap: reached };
  } finally {
    reached = outer;
  }
}

export function answerNotingCap<Answer>({ answer, cap }: Capped<Answer>): Answer {
  note(cap);
  return answer;
}

/** Returns at most `most` items, and notes a cap if there are more. `what` names them, such as "upserts of a file". */
export function firstUpTo<Item>(items: readonly Item[], most: number, what: string, noteLimit = noteCap): readonly Item[] {
  if (items.length <= most) return items;
  noteLimit(`it checks only the first ${most} ${what}`);
  return items.slice(0, most);
}
