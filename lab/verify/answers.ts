/** What an answer says by Elixir's conventions. Answers are texts, as `inspect` prints them. */

export const isSuccess = (answer: string): boolean => /^(?:\{?:ok\b|true$)/.test(answer) && !isRefusal(answer) && !isFalse(answer);

export const isFalse = (answer: string): boolean => answer === 'false' || answer === '{:ok, false}';

/** A transaction wraps an error in `{:ok, _}`, and `**` starts an exception. */
export const isRefusal = (answer: string): boolean => /^(?:(?:\{:ok, )?\{?:(?:error|badrpc|aborted)\b|\*\* |no answer$)/.test(answer);

/** An atom or a tagged tuple, such as `:busy` or `false`. It is a refusal where the answer used to be a success. */
export const isOtherTag = (answer: string): boolean => /^(?:\{?:\w|false$|nil$)/.test(answer) && !isSuccess(answer);
