/** The lab cannot run, or cannot tell: exit status 2. The message gives the cause and what to do. */
export class LabError extends Error {
  override readonly name: string = 'LabError';
}

const excerptLines = 30;

/** The last lines of a program's output, indented to follow a message. */
export function excerpt(output: string): string {
  const kept = output.trim().split('\n').slice(-excerptLines);
  return output.trim() === '' ? '' : `\n\n${kept.map((line) => `    ${line}`.trimEnd()).join('\n')}`;
}
