/** The timeline events of a drill's `steps` script. */
import type { Place } from './place';
import type { ResultClass } from './result';

/** The label of the VM that runs the script, which is not a member of the cluster. */
export const scriptLabel = 'script';

/** The text of the `step` event with which a script starts. */
export const scriptStartStep = 'the steps begin';

/** An `on` that takes this long is named in the report. */
export const slowCallMs = 1000;

/** An `on` step that began at `since`. Inside `wait_until`, it is recorded only if it is slow or its result changes. */
export interface ScriptCall {
  readonly type: 'script-call';
  readonly since: number;
  readonly node: string;
  /** The expression, and its line in the drill file. */
  readonly text: string;
  readonly place: Place;
  readonly outcome: 'returned' | 'raised' | 'unanswered';
  /** The value, the error, or why there is neither. */
  readonly answer: string;
  /** Set if the call returned. Absent in histories from older releases. */
  readonly class?: ResultClass;
  /** Where the expression raised in the user's code. */
  readonly origin?: Place;
}

/** Why a script has no verdict. `reason` is that of its scenario: `message`, after the place. */
export interface ScriptDoubt {
  readonly reason: string;
  readonly message: string;
  readonly place: Place;
}

export interface ScriptEnd {
  readonly type: 'script-end';
  /** `failed` is a finding. An `invalid` script has a mistake or ran out of time, which says nothing about the application. */
  readonly outcome: 'finished' | 'failed' | 'invalid';
  readonly place: Place;
  /** What failed, or why the script is invalid. */
  readonly text: string;
  /** The lines that describe a failed assertion or match: its message and values. */
  readonly details: readonly string[];
  /** How many lines have an assertion or a `wait_until` that held. */
  readonly assertions: number;
}
