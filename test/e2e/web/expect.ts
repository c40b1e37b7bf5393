/** Assertions for the web worker, which has no `node:assert`. */

const timeoutMs = 50_000;

declare function setTimeout(callback: () => void, milliseconds: number): unknown;

/** Throws unless both values serialize to the same JSON. */
export function assertJsonEqual(actual: unknown, expected: unknown): void {
  const [found, wanted] = [JSON.stringify(actual), JSON.stringify(expected)];
  if (found !== wanted) throw new Error(`Expected ${wanted}, not ${found}`);
}

/** Polls `read` until it returns `expected`. On timeout, throws an error that includes the last value. */
export async function until(what: string, read: () => unknown, expected: unknown): Promise<void> {
  const end = Date.now() + timeoutMs;
  while (JSON.stringify(read()) !== JSON.stringify(expected)) {
    if (Date.now() > end)
      throw new Error(`Waited ${timeoutMs} ms for ${what} to be ${JSON.stringify(expected)}; last: ${JSON.stringify(read())}`);
    await new Promise<void>((resolve) => setTimeout(resolve, 20));
  }
}
