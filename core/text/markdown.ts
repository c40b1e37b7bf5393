/** Helpers for generating Markdown. */

/** Escapes Markdown syntax and replaces line breaks with spaces, for user-supplied names. */
export function escapeMarkdown(text: string): string {
  return text.replace(/[\\`*[\]<>#|~&]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/gu, '\\$&').replace(/[\r\n]+/g, ' ');
}

/** Removes backslash escapes outside code spans, to show Markdown as plain text. */
export function unescapeMarkdown(markdown: string): string {
  return markdown.replace(/\\([\\`*[\]<>#|~&_])|`[^`]*`/g, (found: string, escaped: string | undefined) => escaped ?? found);
}

/** Escapes Markdown syntax, but keeps backtick spans as code. */
export function proseMarkdown(text: string): string {
  return text
    .split('`')
    .map((part, index) => (index % 2 === 1 ? codeSpan(part) : escapeMarkdown(part)))
    .join('');
}

/** Wraps text in an inline code span, delimited by more backticks than any run in the text. */
export function codeSpan(text: string): string {
  const longest = [...text.matchAll(/`+/g)].reduce((most, [run]) => Math.max(most, run.length), 0);
  const fence = '`'.repeat(longest + 1);
  const space = /^`|`$/.test(text) ? ' ' : '';
  return text === '' ? '' : `${fence}${space}${text.replace(/[\r\n]+/g, ' ')}${space}${fence}`;
}

/** Returns the lines of a table, or none if there are no rows. In cells, pipes are escaped and line breaks become spaces. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): readonly string[] {
  if (rows.length === 0) return [];
  const line = (cells: readonly string[]) => `| ${cells.map(escapeTableCell).join(' | ')} |`;
  return [line(head), `|${head.map(() => ' --- |').join('')}`, ...rows.map(line), ''];
}

export function bullets(items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [...items.map((item) => `- ${item}`), ''];
}

export function numberedList(items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [...items.map((item, index) => `${index + 1}. ${item}`), ''];
}

/** Fenced code, with a fence that is longer than any in the code. */
export function fencedCodeLines(language: string, code: string): readonly string[] {
  const longest = [...code.matchAll(/`{3,}/g)].reduce((most, [run]) => Math.max(most, run.length), 2);
  const fence = '`'.repeat(longest + 1);
  return [`${fence}${language}`, code.trimEnd(), fence, ''];
}

/** Returns a bullet list of the distinct URLs, as autolinks. */
export function links(urls: readonly string[]): readonly string[] {
  return bullets([...new Set(urls)].map((url) => `<${url}>`));
}

/** Joins lines into a document. Collapses repeated blank lines, trims them at both ends, and ends with one newline. */
export function joinLines(lines: readonly string[]): string {
  return `${lines
    .join('\n')
    .replace(/\n{3,}/g, '\n\n')
    .replace(/^\n+/, '')
    .trimEnd()}\n`;
}

function escapeTableCell(text: string): string {
  return text.replace(/[\r\n]+/g, ' ').replace(/(?<!\\)\|/g, '\\|');
}

/** Wraps a name in backticks. Backticks inside it become `'`, since they would end the span. */
export function backtickedName(name: string): string {
  return `\`${name.replaceAll('`', "'").replace(/\s+/g, ' ')}\``;
}

/** Returns the code fence language for a file: `elixir` if there is no path, and `''` for an unknown type. */
export function languageOf(path: string | undefined): string {
  if (path === undefined || /\.exs?$/.test(path)) return 'elixir';
  if (/\.ya?ml$/.test(path)) return 'yaml';
  return /(?:^|[./])Dockerfile/i.test(path) ? 'dockerfile' : '';
}
