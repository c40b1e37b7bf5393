/** The calls with which a drill creates state that could be lost, and the process states that it samples. Types only. */
import type { Place } from './place';
import type { Version } from './versions';

export interface CallOutline {
  /** A `start` is made once for each key, a `change` again after each fault, a `read` throughout, and a `remove` last, for a key of its own. */
  readonly role: 'start' | 'change' | 'read' | 'remove';
  /** Elixir source, which may use `key`, `i` and `started`. */
  readonly text: string;
  /** If set, only nodes of this version make the call. */
  readonly only?: Version;
  /** The user's function that the expression calls. */
  readonly target?: Place;
  /** Whether the call has no `target` but reaches the user's code indirectly. */
  readonly own?: boolean;
}

export interface CallOutcome {
  /** An index into the drill's `calls`. */
  readonly call: number;
  readonly key: number;
  /** Set if the call raised or exited, locally or on another node, or timed out (`no answer`). */
  readonly error?: string;
  readonly place?: Place;
  /** Whether a read returned `true`, the name of its own node, or a role such as `:leader`. */
  readonly isTrue?: boolean;
}

/**
 * The fields of a server's state. `text` is shortened, and starts with the field name so that secrets can be recognised. `digest` ignores
 * pids, times and list order.
 */
export type ProcessState = readonly { readonly field: string; readonly text: string; readonly digest: string }[];

/** A function, as `Shop.add/2`, and why it is not called. */
export interface SkippedFunction {
  readonly name: string;
  readonly reason: string;
}

/** The functions that `--explore` selects or excludes by reading the code, before calling any. */
export interface FunctionSurvey {
  readonly functions: readonly string[];
  readonly leftOut: readonly SkippedFunction[];
}

export interface Exploration extends FunctionSurvey {
  readonly seed: number;
  /** The functions that were dropped because their trial calls failed. */
  readonly dropped: readonly SkippedFunction[];
  /** Whether any trial call started a process or changed state. Absent in histories from older releases. */
  readonly wrote?: boolean;
}
