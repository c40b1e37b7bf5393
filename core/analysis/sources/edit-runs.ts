/**
 * Keeps memoized results across keystrokes. Consecutive edits to one file (an edit run) share the results that did not read that file, as
 * long as it defines the same modules, has no `__using__` macro, and matches no search that it did not match before.
 */

import { type Memo, noteRead, type Read } from '../../incremental/reads';

export interface MemoTable<Key, Answer> {
  get(key: Key): Memo<Answer> | undefined;
  set(key: Key, memo: Memo<Answer>): unknown;
}

/** One project state's access to the memo tables that survive consecutive edits to one file. */
export interface EditCache {
  /** The file that is edited; undefined after any other change. */
  readonly path: string | undefined;
  /**
   * Returns a table for `memoIn`. Tables of the same `kind` share results across edits, so a result may depend only on its key and the
   * project.
   */
  table<Key, Answer>(kind: object | string): MemoTable<Key, Answer>;
}

const editedFileRead: Read = [];

/** Marks the results being computed as dependent on the edited file, so they are not reused after the next edit. */
export const noteEditedFileRead = (): void => noteRead(editedFileRead);

/** A sequence of project states that differ only in one file's text. `failed` holds the searches that this file does not match. */
export interface EditRun<Search> {
  readonly path: string | undefined;
  /** The version numbers of the first and last state. Only the last uses the shared tables: earlier ones may match other searches. */
  readonly first: number;
  last: number;
  readonly failed: Map<string, Search>;
  readonly tables: Map<object | string, Map<unknown, Memo<unknown>>>;
}

export function newEditRun<Search>(path: string | undefined, now: number): EditRun<Search> {
  return { path, first: now, last: now, failed: new Map(), tables: new Map() };
}

export function editCacheFor(run: EditRun<unknown>, now: number): EditCache {
  return {
    path: run.path,
    table<Key, Answer>(kind: object | string): MemoTable<Key, Answer> {
      const own = new Map<Key, Memo<Answer>>();
      if (run.path === undefined) return own;
      const shared = (run.tables.get(kind) ?? new Map()) as Map<Key, Memo<Answer>>;
      run.tables.set(kind, shared);
      return {
        get: (key) => (run.last === now ? shared.get(key) : undefined) ?? own.get(key),
        set: (key, memo) => (memo.read === undefined && run.last === now ? shared : own).set(key, memo),
      };
    },
  };
}
