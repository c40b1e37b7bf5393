/**
 * Computes SARIF's `primaryLocationLineHash`, by which GitHub tracks an alert. The value equals that of GitHub's upload action, so existing
 * alerts keep their identity.
 */

/** The number of characters hashed from the start of each line, not counting spaces and tabs. */
const hashWindowSize = 100;

/** Returns a function from a 1-based line number to that line's hash. */
export function createLineHashes(text: string): (line: number) => string {
  const lines = `${text}\uffff`.replace(/\r\n?/g, '\n').replace(/[ \t]/g, '');
  const seen = new Map<string, number>();
  let start = 0;
  const windows = lines.split('\n').map((line) => {
    const window = lines.slice(start, start + hashWindowSize);
    const occurrence = (seen.get(window) ?? 0) + 1;
    seen.set(window, occurrence);
    start += line.length + 1;
    return { window, occurrence };
  });
  return (line) => {
    const { window = '', occurrence = 1 } = windows[line - 1] ?? {};
    let hash = 0n;
    for (let at = 0; at < hashWindowSize; at++) hash = BigInt.asUintN(64, hash * 37n + BigInt(window.charCodeAt(at) || 0));
    return `${hash.toString(16)}:${occurrence}`;
  };
}
