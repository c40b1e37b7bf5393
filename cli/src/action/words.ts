/** Splits a text into arguments with the quoting of a POSIX shell. Nothing is expanded, and a line break is a space. */
import { Failure } from '../failure';

export function splitShellWords(text: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  for (const [part, single, double, escaped] of text.matchAll(/'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|./gs)) {
    if (part === '"' || part === "'") throw new Failure(`the quote ${part} is not closed.`);
    if (/^\s$/.test(part)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (escaped !== '\n') word = (word ?? '') + (single ?? double?.replace(/\\(?:\n|(["\\$`]))/g, '$1') ?? escaped ?? part);
  }
  return word === undefined ? words : [...words, word];
}
