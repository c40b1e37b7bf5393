/** The cases of a rule: the examples on its page, and those in test/rules. */
import { existsSync, readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { Example, RuleTestCase } from '../../core/lint/pages/page';
import { caseSentences, defaultExamplePath, readCases, readPage } from '../../core/lint/pages/read';
import { fencedCodeLines } from '../../core/text/markdown';
import { withLineFeeds } from '../../core/text/markdown-blocks';
import { applyEdits } from '../../core/text/positions';

export function casesOf({ id }: { readonly id: string }): readonly RuleTestCase[] {
  const [page, more] = [`docs/rules/${id}.md`, `test/rules/${id}.md`];
  return [...readPage(page, readFileSync(page, 'utf8')).cases, ...(existsSync(more) ? readCases(more, readFileSync(more, 'utf8')) : [])];
}

/** Formats a case's location and title for failure messages. */
export const nameOf = ({ file, line, title }: RuleTestCase): string => `${file}:${line}: ${title}`;

export const isElixir = ({ path }: Pick<Example, 'path'>): boolean => /\.exs?$/.test(path);

/** Updates the expected edits in a Markdown file of cases to the results of `editsOf`. Blocks that already match keep their formatting. */
export function withEdits(
  source: string,
  cases: readonly RuleTestCase[],
  editsOf: (one: RuleTestCase) => Pick<Example, 'good' | 'suggested'>,
): string {
  const edits = cases.flatMap((one) => {
    const { good = one.good, suggested = one.suggested } = editsOf(one);
    const { ranges, path } = one;
    return [
      ...(ranges.good && good !== undefined && good !== one.good ? [{ range: ranges.good, newText: block('Fixed', good, path) }] : []),
      ...(ranges.suggested && suggested && !isDeepStrictEqual(suggested, one.suggested)
        ? [{ range: ranges.suggested, newText: suggestedBlocks(suggested, path) }]
        : []),
    ];
  });
  return edits.length === 0 ? source : applyEdits(withLineFeeds(source), edits);
}

/** Formats a label and a fenced code block, in the syntax of case files. */
function block(label: string, text: string, path = defaultExamplePath): string {
  const extension = /\.(\w+)$/.exec(path)?.[1] ?? '';
  const language = /^(?:exs?|lock)$/.test(extension) ? 'elixir' : (/^(?:yaml|toml|sh)$/.exec(extension.replace('yml', 'yaml'))?.[0] ?? '');
  return `${label}:\n\n${fencedCodeLines(language, text).join('\n').trimEnd()}`;
}

/** Formats the results of suggestions as "Suggested", "Or" and "And" blocks. */
function suggestedBlocks(suggested: NonNullable<Example['suggested']>, own: string): string {
  if (suggested.length === 0) return caseSentences.noSuggestion;
  return suggested
    .flatMap((files, index) =>
      Object.entries(files).map(([path, text], at, all) => {
        const label = at > 0 ? 'And' : index > 0 ? 'Or' : 'Suggested';
        return block(path === own && all.length === 1 ? label : `${label}, in \`${path}\``, text, path);
      }),
    )
    .join('\n\n');
}
