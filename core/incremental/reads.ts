/**
 * Automatic dependency tracking. Each query on a project file is recorded as a read, and a memo replays its reads to every computation that
 * uses its value. This works only if all caching across files goes through this module.
 */

import { answerNotingCap, type Capped, withCap } from './caps';

/** A recorded query on one file. */
export interface FileRead {
  readonly question: string;
  readonly argument: string;
  readonly path: string;
}

/** A recorded search across all files, with the paths that matched. */
export interface SearchRead {
  readonly search: string;
  readonly argument: string;
  readonly paths: readonly string[];
}

/** A nested array holds the reads of one memo, and is shared by all computations that used it. */
export type Read = FileRead | SearchRead | readonly Read[];

export interface Memo<Answer> extends Capped<Answer> {
  /** The reads that the answer depends on, or undefined if there were none. */
  readonly read: Read | undefined;
}

/** The reads of all computations that are running, the innermost last. */
const pendingReads: Read[] = [];
let runningCount = 0;

export function noteRead(read: Read | undefined): void {
  if (read !== undefined && runningCount > 0) pendingReads.push(read);
}

/** Runs synchronous `work` and records its reads. If it throws, the reads so far are attributed to the enclosing computation. */
export function memoOf<Answer>(work: () => Answer): Memo<Answer> {
  const start = pendingReads.length;
  runningCount++;
  try {
    const { answer, cap } = withCap(work);
    if (pendingReads.length === start) return { answer, cap, read: undefined };
    if (pendingReads.length === start + 1) return { answer, cap, read: pendingReads.pop() };
    const reads = [...new Set(pendingReads.splice(start))];
    return { answer, cap, read: reads.length === 1 ? reads[0] : reads };
  } finally {
    if (--runningCount === 0) pendingReads.length = 0;
  }
}

export function answerOf<Answer>(memo: Memo<Answer>): Answer {
  noteRead(memo.read);
  return answerNotingCap(memo);
}

/** Runs `work` without recording its reads. The caller must record a more precise read instead. */
export function withoutRecording<Answer>(work: () => Answer): Answer {
  const start = pendingReads.length;
  const { answer } = withCap(work);
  pendingReads.length = start;
  return answer;
}

/** Returns the cached answer for `key`, computing it with `work` on a miss. */
export function memoIn<Key, Answer>(
  table: { get(key: Key): Memo<Answer> | undefined; set(key: Key, memo: Memo<Answer>): unknown },
  key: Key,
  work: () => Answer,
): Answer {
  let memo = table.get(key);
  if (!memo) table.set(key, (memo = memoOf(work)));
  return answerOf(memo);
}

/** Returns a function that runs `work` on its first call and caches the result. */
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
