/**
 * Records that an analysis skipped code because there was too much of it, so that the linter can say that findings may be missing. A memo
 * keeps the cap with its answer, and notes it again for each computation that uses the answer.
 */

export interface Capped<Answer> {
  readonly answer: Answer;
  /** The first cap that the work reached. */
  readonly cap?: string | undefined;
}

let reached: string | undefined;

/** `cap` is a clause for the user, such as "it checks only the first 25 upserts of a file". */
export function noteCap(cap: string | undefined): void {
  reached ??= cap;
}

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
  noteCap(cap);
  return answer;
}

/** Returns at most `most` items, and notes a cap if there are more. `what` names them, such as "upserts of a file". */
export function firstUpTo<Item>(items: readonly Item[], most: number, what: string): readonly Item[] {
  if (items.length <= most) return items;
  noteCap(`it checks only the first ${most} ${what}`);
  return items.slice(0, most);
}
