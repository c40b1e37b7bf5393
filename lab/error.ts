/** The lab cannot run or cannot reach a verdict: exit status 2. The message gives the cause and what to do. */
export class LabError extends Error {
  override readonly name: string = 'LabError';
  /** Whether the message says what the fence blocked, and how to allow it. */
  hasFenceAdvice = false;
}

const outputTailLines = 30;
const maxExcerptLines = 100;

/**
 * Returns the last lines of a program's output, indented to follow a message. A long exception is shown from its first line, because its
 * location is near the top.
 */
export function excerpt(output: string): string {
  const lines = output.trim().split('\n');
  const tail = Math.max(0, lines.length - outputTailLines);
  const exception = lines.map((line) => line.trimStart().startsWith('** (')).lastIndexOf(true);
  const start = exception >= 0 ? Math.min(exception, tail) : tail;
  const kept = lines.slice(start, start + maxExcerptLines);
  return output.trim() === '' ? '' : `\n\n${kept.map((line) => `    ${line}`.trimEnd()).join('\n')}`;
}
