/** Whether `value` is one of `choices`. The type checker rejects a choice that is not in the type of `value`, such as a misspelled kind. */
export function isOneOf<T extends string>(value: T | undefined, ...choices: readonly NoInfer<T>[]): boolean {
  return value !== undefined && choices.includes(value);
}
