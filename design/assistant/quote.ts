/** Code and logs as data in a prompt. */
import { fenced, languageOf } from '../../core/text/markdown';
import { mask } from '../../core/text/mask';
import { maskCode } from '../../core/text/mask-code';

const contextLines = 3;
const maxLineLength = 300;

/** A message or a log, which may contain Elixir. */
export function quoted(text: string): string {
  return block('text', mask(maskCode(text.split(/\r\n?|\n/), true).join('\n')));
}

/** The numbered lines around `line`, which counts from 1. */
export function quotedCode(path: string, source: string, line: number): string {
  const language = languageOf(path);
  const first = Math.max(0, line - 1 - contextLines);
  // The name of a secret can be above the excerpt, so masking starts at the top.
  const lines = maskCode(source.split(/\r\n?|\n/, line + contextLines), language === 'elixir').slice(first);
  const numbered = lines.map(
    (text, index) => `${first + index + 1} | ${text.slice(0, maxLineLength)}${text.length > maxLineLength ? '…' : ''}`,
  );
  return block(language, [`# ${path}`, ...numbered].join('\n'));
}

/** Chats resolve `#tool` and `@name` after white space even inside a fence, so those get a backslash. */
function block(language: string, text: string): string {
  return fenced(language, text.replace(/(?<!\S)[#@](?=[^\s#{])/g, '\\$&'))
    .join('\n')
    .trimEnd();
}
