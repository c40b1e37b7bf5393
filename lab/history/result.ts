/**
 * The class of a call's result, and the questions that the lab asks about it. The agent's `Netsplit.Result` classifies the term, since its
 * printed form is shortened and masked.
 */

export interface ResultClass {
  /**
   * - `ok`: `true`, or the tag `:ok` or `:atomic`. A tag is an atom, alone or at the start of a tuple.
   * - `error`: the tag `:error`, `:aborted`, `:badrpc` or `:timeout`.
   * - `no` and `nothing`: `false` and `nil`.
   * - `tag`: any other tag, which may be a success (`:acquired`) or a refusal (`:busy`).
   * - `value`: data without a tag.
   * - `raised`: the call raised, threw or exited.
   * - `unanswered`: it did not return in time.
   */
  readonly kind: 'ok' | 'error' | 'no' | 'nothing' | 'tag' | 'value' | 'raised' | 'unanswered';
  /**
   * What an `error` or a `tag` gives as its reason:
   * - `undelivered`: OTP reached no node or process, as with `:nodedown`.
   * - `unavailable`: the application cannot serve now, as with `:no_quorum`.
   * - `missing`: `:not_found`.
   * - `invalid`: a changeset, or Ash's error for a duplicate.
   * - `postponed`: a job's `:snooze`.
   */
  readonly cause?: 'undelivered' | 'unavailable' | 'missing' | 'invalid' | 'postponed';
  /** Whether the class is that of the value inside `{:ok, _}` or `{:atomic, _}`. */
  readonly wrapped?: boolean;
}

type Question = (result: ResultClass | undefined) => boolean;

type Ending = { readonly value: unknown; readonly class?: ResultClass } | { readonly raised: string } | { readonly timeout: true };

/** Returns the class of a race's `Answer`. Undefined if the call did not run. */
export function classOf(answer: Ending | undefined): ResultClass | undefined {
  return answer && ('value' in answer ? answer.class : { kind: 'raised' in answer ? 'raised' : 'unanswered' });
}

export const isSuccess: Question = (result) => result?.kind === 'ok';

export const isError: Question = (result) => result?.kind === 'error';

export const isFalse: Question = (result) => result?.kind === 'no';

export const hasRaised: Question = (result) => result?.kind === 'raised';

export const didNotReturn: Question = (result) => hasRaised(result) || result?.kind === 'unanswered';

/** Whether the call failed, whatever it returns at other times. */
export const isFailure: Question = (result) => isError(result) || didNotReturn(result);

/** Whether the result is one like `:busy`, `false` or `nil`, which is a refusal only if the call returns something else when it works. */
export const mayBeRefusal: Question = (result) => result?.kind === 'tag' || result?.kind === 'nothing' || isFalse(result);

/** Whether the call failed without the application having decided to refuse it. */
export const isUnhandledFailure: Question = (result) => didNotReturn(result) || result?.cause === 'undelivered';

/** Whether the service was unavailable, as opposed to the request being invalid. */
export const isOutage: Question = (result) => isUnhandledFailure(result) || result?.cause === 'unavailable';

/** Whether a job has left its work to a later attempt. Oban takes every `{:ok, _}` for done, even with an error inside. */
export const leavesJobUndone: Question = (result) => !result?.wrapped && (isError(result) || result?.cause === 'postponed');

/**
 * Whether a call that lost a race told its caller so, which can excuse that it did nothing. `nil` and `{:ok, false}` do not: they are as
 * likely a wrong read.
 */
export const reportsRejection: Question = (result) =>
  isError(result) || hasRaised(result) || result?.kind === 'tag' || (isFalse(result) && !result?.wrapped);
