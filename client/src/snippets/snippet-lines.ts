/** Tells the lines of an inserted snippet from what the user has typed around it. */
import { type SnippetMatch, sampleOf } from '../../../design/code/snippet-match';

const escapeRegExp = (text: string): string => text.replace(/\W/g, '\\$&');

/** Returns a pattern for each trimmed line of the snippet. A tab stop, and the project's name, may be any name. */
export function linePatternsOf({ snippet, names }: SnippetMatch): readonly RegExp[] {
  const samples = [...names.keys()].filter(Boolean).sort((a, b) => b.length - a.length);
  const variable = new RegExp(`(${[String.raw`MyApp[\w.]*`, ...samples.map(escapeRegExp), 'my[_-]app'].join('|')})`);
  return sampleOf(snippet)
    .split('\n')
    .map((line) => line.trim().split(variable))
    .map((parts) => parts.map((part, index) => (index % 2 ? String.raw`(?:${escapeRegExp(part)}|[\w.:@-]+)` : escapeRegExp(part))))
    .map((parts) => new RegExp(`^${parts.join('')},?$`));
}
