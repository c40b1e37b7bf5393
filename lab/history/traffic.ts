/** The calls with which a drill creates state that could be lost, and the process states that it samples. Types only. */
import type { Place } from './place';
import type { ResultClass } from './result';
import type { Version } from './versions';

export interface CallOutline {
  /**
   * When the call is made: `start` at first, for each key; `change` at first and after each fault; `read` throughout; `remove` on a fresh
   * key, after the last fault and during a deploy.
   */
  readonly role: 'start' | 'change' | 'read' | 'remove';
  /** Elixir source, which may use `key`, `i` and `started`. */
  readonly text: string;
  /** If set, only nodes of this version make the call. */
  readonly only?: Version;
  /** The definition of the first of the user's functions that the expression calls directly. */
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
  /** Set together with `error`. */
  readonly class?: ResultClass;
  readonly place?: Place;
  /**
   * Whether the result looks like a claim of leadership: `true`, the node's own name, `:leader`, `:primary` or `:master`, also inside
   * `{:ok, _}`.
   */
  readonly isTrue?: boolean;
}

/**
 * The fields of a server's state, and the sizes of its ETS tables. `text` is shortened, and starts with the field name so that secrets can
 * be recognised. `digest` ignores pids, times, node names and list order.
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
  /** The selected functions that were dropped during the trial calls, e.g. because they failed, added nothing, or time ran out. */
  readonly dropped: readonly SkippedFunction[];
  /**
   * Whether a kept `start` or `change` call had an observed effect, or is assumed to have one (in a deploy, or judging by its code). Absent
   * in histories from older releases.
   */
  readonly wrote?: boolean;
}
