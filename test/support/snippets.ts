/** The shipped snippets, expanded by the snippet parser of VS Code. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { SnippetParser } from 'vscode-snippet-parser';
import { camelCase } from '../../design/code/names';
import { builtSnippetsFile, committedSnippetsFile } from '../../design/code/snippet-files';
import { withNamesFromPath } from '../../design/code/snippet-names';
import { parseSnippets, type Snippet } from '../../design/code/snippets';

export const snippetTexts = [committedSnippetsFile, builtSnippetsFile].map((file) => readFileSync(file, 'utf8'));

export const snippets = parseSnippets(...snippetTexts);

export function snippet(prefix: string): Snippet {
  const found = snippets.find((one) => one.prefix === prefix);
  assert.ok(found, `there is no snippet ${prefix}`);
  return found;
}

/**
 * Returns the text that VS Code inserts for the snippet in `file` under `root`. `typed` maps a tab stop's default text (written with the
 * sample names) to the text that the user types over it.
 */
export function expand({ body }: Snippet, file: string, typed: Readonly<Record<string, string>> = {}, root = '/src/my_app/'): string {
  const source = Object.entries(typed).reduce(
    (text, [sample, value]) => text.replaceAll(`:${withNamesFromPath(sample)}}`, `:${value}}`),
    body.join('\n'),
  );
  const resolve = ({ name }: { name: string }) => ({ RELATIVE_FILEPATH: file, TM_FILEPATH: `${root}${file}` })[name];
  return new SnippetParser().parse(source).resolveVariables({ resolve }).toString();
}

export function indent(text: string, spaces: number): string {
  return text.replace(/^(?=.)/gm, ' '.repeat(spaces));
}

/** Expands a snippet into complete files at paths where it is offered, one for each option of its choices. Module names are unique. */
export function filesOf(one: Snippet, app = 'my_app'): readonly { readonly path: string; readonly text: string }[] {
  const choice = /\$\{(\d+)\|([^|]*)\|\}/g;
  const source = one.body.join('\n');
  const count = Math.max(1, ...[...source.matchAll(choice)].map(([, , options = '']) => options.split(',').length));
  return Array.from({ length: count }, (_, option) => {
    const body = [source.replace(choice, (_all, index, options) => `\${${index}:${options.split(',')[option] ?? options.split(',')[0]}}`)];
    // The name has the same length as `Thing`, which the templates are formatted for.
    const name = `s${String(snippets.indexOf(one)).padStart(3, '0')}${option}`;
    const place = (path: string, around = (code: string) => code) => ({
      path,
      text: `${around(expand({ ...one, body }, path, {}, `/src/${app}/`))}\n`,
    });
    const inModule = (code: string) => `defmodule ${camelCase(app)}.${name.toUpperCase()} do\n${indent(code, 2)}\nend`;

    const [scope = ''] = one.include ?? [];
    if (scope.includes('config')) return place('config/runtime.exs', (code) => `import Config\n\n${code}`);
    if (scope.includes('migrations')) return place(`priv/repo/migrations/20300101120000_create_${name}.exs`);
    if (scope.includes('test')) return place(`test/${app}/${name}_test.exs`);
    const path = `lib/${app}/${name}.ex`;
    if (source.startsWith('defmodule')) return place(path);
    return place(path, source.startsWith('{') ? (code) => inModule(`def children do\n  [\n${indent(code, 4)}\n  ]\nend`) : inModule);
  });
}
