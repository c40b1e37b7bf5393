/** Classifies return values by Elixir's conventions. An answer is a call's return value, as `inspect` prints it. */

export const isSuccess = (answer: string): boolean => /^(?:\{?:ok\b|true$)/.test(answer) && !isRefusal(answer) && !isFalse(answer);

export const isFalse = (answer: string): boolean => answer === 'false' || answer === '{:ok, false}';

/** Whether the answer is an error (also inside a transaction's `{:ok, _}`), an exception (`** …`), or missing. */
export const isRefusal = (answer: string): boolean => /^(?:(?:\{:ok, )?\{?:(?:error|badrpc|aborted)\b|\*\* |no answer$)/.test(answer);

/**
 * Whether the answer is an atom or tagged tuple other than a success, such as `:busy` or `false`. Callers decide from context whether it is
 * a refusal.
 */
export const isNonSuccessTag = (answer: string): boolean => /^(?:\{?:\w|false$|nil$)/.test(answer) && !isSuccess(answer);
