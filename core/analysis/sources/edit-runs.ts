/**
 * What is kept from one keystroke to the next. A run of edits to one file shares the answers that did not read that file, for as long as it defines
 * the same modules, has no macro, and fails each search that it failed before.
 */

import { type Memo, noteRead, type Read } from '../../incremental/reads';

export interface Table<Key, Answer> {
  get(key: Key): Memo<Answer> | undefined;
  set(key: Key, memo: Memo<Answer>): unknown;
}

/** The part of one state of a project in a run of edits. */
export interface Typing {
  /** The file that is edited; undefined after any other change. */
  readonly path: string | undefined;
  /** A table for `memoIn`. Tables of one kind share the answers that outlive an edit, so these must follow from their key and the project. */
  table<Key, Answer>(kind: object | string): Table<Key, Answer>;
}

const fleeting: Read = [];

/** Notes that the answers which are being computed hold for this state only. */
export const noteFleeting = (): void => noteRead(fleeting);

/** The states of a project that differ only in the text of one file. `Search` is what is kept of a search that the file fails. */
export interface EditRun<Search> {
  readonly path: string | undefined;
  /** The clock of its first state, and of its last. Only the last one uses what is shared: the others may fail other searches. */
  readonly first: number;
  last: number;
  readonly failed: Map<string, Search>;
  readonly tables: Map<object | string, Map<unknown, Memo<unknown>>>;
}

export function editRun<Search>(path: string | undefined, now: number): EditRun<Search> {
  return { path, first: now, last: now, failed: new Map(), tables: new Map() };
}

export function typingIn(run: EditRun<unknown>, now: number): Typing {
  return {
    path: run.path,
    table<Key, Answer>(kind: object | string): Table<Key, Answer> {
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
