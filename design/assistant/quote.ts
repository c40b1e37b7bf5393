/** Quotes code and logs for a prompt, so that the assistant reads them as data. */
import { fencedCodeLines, languageOf } from '../../core/text/markdown';
import { maskCode } from '../../core/text/mask-code';
import { maskProse } from '../../core/text/mask-prose';

const contextLines = 3;
const maxLineLength = 300;

/** Masks secrets in a message or log, which may contain Elixir, and wraps it in a code block. */
export function quoteForPrompt(text: string): string {
  return escapedCodeBlock('text', maskProse(text));
}

/** A path is not masked, because the assistant must open it. */
export const quotedPath = (path: string): string => escapedCodeBlock('text', path);

/** The numbered lines around `line`, which counts from 1. */
export function quotedCode(path: string, source: string, line: number): string {
  const language = languageOf(path);
  const first = Math.max(0, line - 1 - contextLines);
  // The name of a secret can be above the excerpt, so masking starts at the top.
  const lines = maskCode(source.split(/\r\n?|\n/, line + contextLines), language === 'elixir').slice(first);
  const numbered = lines.map(
    (text, index) => `${first + index + 1} | ${text.slice(0, maxLineLength)}${text.length > maxLineLength ? '…' : ''}`,
  );
  return escapedCodeBlock(language, [`# ${path}`, ...numbered].join('\n'));
}

/** Wraps text in a Markdown code block. Escapes `#tool` and `@name` after white space, which chats resolve even inside a code block. */
function escapedCodeBlock(language: string, text: string): string {
  return fencedCodeLines(language, text.replace(/(?<!\S)[#@](?=[^\s#{])/g, '\\$&'))
    .join('\n')
    .trimEnd();
}
