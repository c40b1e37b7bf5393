/** The recorded runs of one race scenario: plain data, and the input of the oracles and the reports. Types only. */
import type { ResultClass } from './result';

export type Side = 'a' | 'b';

/** An Elixir term. Numbers are integers, strings are UTF-8 binaries, arrays are lists; `atom` and `text` are as `inspect` prints them. */
export type Term =
  | number
  | string
  | readonly Term[]
  | { readonly atom: string }
  | { readonly text: string }
  /** A value that differs from run to run: a pid, a time, a node name. `iso` is a `DateTime` or `NaiveDateTime` in ISO 8601. */
  | { readonly opaque: string; readonly iso?: string }
  | { readonly tuple: readonly Term[] }
  | { readonly set: readonly Term[] }
  | { readonly map: readonly (readonly [Term, Term])[]; readonly struct?: string };

/** A stack frame. `path` is relative to the project's root. */
export interface Frame {
  readonly path: string;
  readonly line: number;
  readonly function: string;
  /** Whether the frame is in one of the user's applications, rather than in a dependency or a race file. */
  readonly own: boolean;
}

export type Answer =
  /** Only the lab's own reading of in-memory state has no `class`. */
  | { readonly value: Term; readonly class?: ResultClass }
  /** `raised` is the exception's module, `exit` or `throw`. `fakes` are the hand-written fakes that the call had used by then. */
  | { readonly raised: string; readonly message: string; readonly stack: readonly Frame[]; readonly fakes?: readonly string[] }
  | { readonly timeout: true };

/** `none` is the start of a call, and `time` a sleep. `mail` and `provider` are effects outside the system, which no rollback undoes. */
export type Store =
  | 'sql'
  | 'redis'
  | 'mnesia'
  | 'ets'
  | 'dets'
  | 'atomics'
  | 'persistent_term'
  | 'environment'
  | 'cache'
  | 'process'
  | 'lock'
  | 'remote'
  | 'pubsub'
  | 'mail'
  | 'provider'
  | 'time'
  | 'none';

/** One operation on shared state, plus the code that the process ran before its next such operation. */
export interface Step {
  /** For a write to the application environment: the agent's ids of the reads that see it. */
  readonly settings?: readonly number[];
  /** A name for the process that is stable across runs. The processes that make the two racing calls are `a` and `b`. */
  readonly actor: string;
  /** The processes that could have run instead. */
  readonly alternatives: readonly string[];
  readonly side: Side;
  /** The index of the node on which the step ran. */
  readonly node: number;
  /** The process's module, if the step ran in another process on behalf of the call. */
  readonly process: string | null;
  readonly store: Store;
  /** `message` is for operations that may either read or write, such as a message to a process or an unclassified SQL statement. */
  readonly effect: 'read' | 'write' | 'message' | 'lock';
  /** A short description, e.g. `SELECT items` or `:ets.insert :cache`. */
  readonly label: string;
  /** The name of the table or cache, if any. An SQL statement has `tables` instead. */
  readonly target: string | null;
  /** The tables that an SQL statement names or changes. */
  readonly tables?: readonly string[];
  /** Set if an SQL statement changed rows. Lists the affected tables, as far as the server reports them. */
  readonly changed?: readonly string[];
  /**
   * The transaction that an SQL statement is in or ends, as an index into its process's open transactions (there may be several, in
   * different Repos).
   */
  readonly transaction?: number;
  /** Set if an SQL statement releases a session advisory lock. */
  readonly unlocks?: true;
  /** Innermost first. */
  readonly stack: readonly Frame[];
  /**
   * Set if the step reads a record that is then passed to the raced function: where that function first uses each of the record's fields,
   * in order.
   */
  readonly uses?: readonly ArgumentUse[];
  /** Set together with `uses`: the position of that record among the function's arguments. */
  readonly argument?: number;
  /**
   * The text of an SQL read or lock from `FROM` on, or all of it if the select list may call a function. Absent if it is very long. Never
   * shown in reports, since it may contain values.
   */
  readonly source?: string;
}

export interface ArgumentUse {
  /** `null` for the argument as a whole. */
  readonly field: string | null;
  /** Innermost first, up to the called function. */
  readonly stack: readonly Frame[];
}

export type Rows = Readonly<Record<string, readonly Readonly<Record<string, string | null>>[]>>;

export type NodeCount = 1 | 2;

/** A session advisory lock that a connection still holds although it is back in its pool. */
export interface LeakedLock {
  readonly side: Side;
  /** The stack at which the call acquired the lock. */
  readonly stack: readonly Frame[];
}

/** One execution, from a fresh state. */
export interface Run {
  readonly nodes: NodeCount;
  /** The order of the calls in a serial run: `ab`, `ba`, one alone, or none. Absent for an interleaving. */
  readonly order?: '' | 'a' | 'b' | 'ab' | 'ba';
  readonly steps: readonly Step[];
  /** Set if call `a` was killed, after this many steps. Call `b` is then its retry. */
  readonly diedAfter?: number;
  /** For a serial run, marks the calls that are a worker's `perform/1`, and whether the job has another attempt left. */
  readonly jobs?: Readonly<Partial<Record<Side, 'retried' | 'last'>>>;
  readonly leftLocks?: readonly LeakedLock[];
  /** Whether the run followed the requested schedule prefix. */
  readonly followed: boolean;
  readonly answers: Readonly<Partial<Record<Side, Answer>>>;
  /**
   * The result of `observe` on each node, or of the lab's own reading of in-memory state. Empty if neither was requested, or the calls did
   * not finish.
   */
  readonly observed: readonly Answer[];
  /** When the last state was read, in milliseconds since the epoch. The oracles treat later times as the future. */
  readonly endedAt?: number;
  /** The rows after the setup. `rows` has those after the calls. */
  readonly before: Rows;
  readonly rows: Rows;
}

export interface History {
  readonly version: 1;
  /** When the scenario began, in milliseconds since the epoch. The oracles treat numbers near it as timestamps. */
  readonly startedAt: number;
  readonly nodeNames: readonly string[];
  /** The primary key column of each table that has a single-column key. */
  readonly keys: Readonly<Record<string, string>>;
  /** Tables and `table.column`s that are not compared. */
  readonly ignore: readonly string[];
  /** The runs without interleaving, with which the others are compared. */
  readonly runs: readonly Run[];
}
