/**
 * Records what a computation reads of a project. Files note each question that they are asked, and a memo notes what it read once more for everybody
 * who is given its answer. So nothing declares its dependencies, as long as every memo over other files is made here.
 */

/** A question to one file. */
export interface FileRead {
  readonly question: string;
  readonly argument: string;
  readonly path: string;
}

/** A question to all files, and the paths of those that said yes. */
export interface SearchRead {
  readonly search: string;
  readonly argument: string;
  readonly paths: readonly string[];
}

/** A list stands for a memo, and is shared by all who used it. */
export type Read = FileRead | SearchRead | readonly Read[];

export interface Memo<Answer> {
  readonly answer: Answer;
  /** Undefined: it read nothing. */
  readonly read: Read | undefined;
}

/** The reads of all computations that are running, the innermost last. */
const pending: Read[] = [];
let running = 0;

export function noteRead(read: Read | undefined): void {
  if (read !== undefined && running > 0) pending.push(read);
}

/** Does the work, which must not wait for anything. If it throws, what it has read so far counts for its caller. */
export function memoOf<Answer>(work: () => Answer): Memo<Answer> {
  const start = pending.length;
  running++;
  try {
    const answer = work();
    if (pending.length === start) return { answer, read: undefined };
    const reads = [...new Set(pending.splice(start))];
    return { answer, read: reads.length === 1 ? reads[0] : reads };
  } finally {
    if (--running === 0) pending.length = 0;
  }
}

export function answerOf<Answer>({ answer, read }: Memo<Answer>): Answer {
  noteRead(read);
  return answer;
}

/** Does the work without noting its reads: the caller notes a more precise one. */
export const unrecorded = <Answer>(work: () => Answer): Answer => memoOf(work).answer;

/** The answer that a table has for the key; `work` runs if there is none yet. */
export function memoIn<Key, Answer>(
  table: { get(key: Key): Memo<Answer> | undefined; set(key: Key, memo: Memo<Answer>): unknown },
  key: Key,
  work: () => Answer,
): Answer {
  let memo = table.get(key);
  if (!memo) table.set(key, (memo = memoOf(work)));
  return answerOf(memo);
}

/** The work is done when its answer is first needed. */
export function once<Answer>(work: () => Answer): () => Answer {
  let memo: Memo<Answer> | undefined;
  return () => answerOf((memo ??= memoOf(work)));
}

/** Gives an object properties that are computed when they are first read. */
export function withLazy<Lazy extends Record<string, () => unknown>, Plain extends object>(
  lazy: Lazy,
  plain: Plain,
): Plain & { readonly [Key in keyof Lazy]: ReturnType<Lazy[Key]> } {
  for (const [key, work] of Object.entries(lazy)) Object.defineProperty(plain, key, { get: once(work), enumerable: true });
  return plain as ReturnType<typeof withLazy<Lazy, Plain>>;
}
