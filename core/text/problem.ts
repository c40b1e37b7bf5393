/** The reason why a file could not be fully parsed. Such a file is reported to the user, and does not count as checked. */

export interface ReadProblem {
  /** A `template` is not meant to be valid code, so it is neither counted nor reported. */
  readonly kind: 'syntax' | 'limit' | 'template';
  /** The offset of the problem in the text. */
  readonly at: number;
  /** Begins in lower case and has no full stop: "syntax error: `(` is never closed". */
  readonly cause: string;
}

export const syntaxError = (at: number, what: string): ReadProblem => ({
  kind: 'syntax',
  at,
  cause: `syntax error: ${what.replace(/^[A-Z](?=[a-z ])/, (letter) => letter.toLowerCase()).replace(/\.$/, '')}`,
});

export const nestedTooDeeply: ReadProblem = { kind: 'limit', at: 0, cause: 'nested too deeply to be parsed' };
