/** Returns undefined if `action` throws. For reads and clean-ups whose reason for failing does not matter. */
export function tryOrUndefined<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
