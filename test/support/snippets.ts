/** The shipped snippets, expanded by the snippet parser of VS Code. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { SnippetParser } from 'vscode-snippet-parser';

export interface Snippet {
  readonly title: string;
  readonly prefix: string;
  readonly body: readonly string[];
  readonly description: string;
  readonly include?: readonly string[];
  readonly exclude?: readonly string[];
}

export const snippets: readonly Snippet[] = Object.entries<Omit<Snippet, 'title'>>(
  JSON.parse(readFileSync('snippets/elixir.code-snippets', 'utf8')),
).map(([title, snippet]) => ({ title, ...snippet }));

export function snippet(prefix: string): Snippet {
  const found = snippets.find((one) => one.prefix === prefix);
  assert.ok(found, `there is no snippet ${prefix}`);
  return found;
}

/** What VS Code inserts into a file. `typed` maps the default of a tab stop to what the user types over it. */
export function expand({ body }: Snippet, file: string, typed: Readonly<Record<string, string>> = {}): string {
  const source = body
    .join('\n')
    .replace(/\$\{(\d+):([^$}]+)\}/g, (stop, index, value) => (value in typed ? `\${${index}:${typed[value]}}` : stop));
  const resolve = ({ name }: { name: string }) => (name === 'RELATIVE_FILEPATH' ? file : undefined);
  return new SnippetParser().parse(source).resolveVariables({ resolve }).toString();
}

export function indent(text: string, spaces: number): string {
  return text.replace(/^(?=.)/gm, ' '.repeat(spaces));
}

/** A snippet as the only content of a file where it is offered, once for each option of its choices. No two files share a module. */
export function filesOf(one: Snippet): readonly { readonly path: string; readonly text: string }[] {
  const choice = /\$\{(\d+)\|([^|]*)\|\}/g;
  const source = one.body.join('\n');
  const count = Math.max(1, ...[...source.matchAll(choice)].map(([, , options = '']) => options.split(',').length));
  return Array.from({ length: count }, (_, option) => {
    const body = [source.replace(choice, (_all, index, options) => `\${${index}:${options.split(',')[option] ?? options.split(',')[0]}}`)];
    // As long as `Thing`, the name that the templates are formatted for.
    const name = `s${String(snippets.indexOf(one)).padStart(3, '0')}${option}`;
    const place = (path: string, around = (code: string) => code) => ({ path, text: `${around(expand({ ...one, body }, path))}\n` });
    const inModule = (code: string) => `defmodule MyApp.${name.toUpperCase()} do\n${indent(code, 2)}\nend`;

    const [scope = ''] = one.include ?? [];
    if (scope.includes('config')) return place('config/runtime.exs', (code) => `import Config\n\n${code}`);
    if (scope.includes('migrations')) return place(`priv/repo/migrations/20300101120000_create_${name}.exs`);
    if (scope.includes('test')) return place(`test/my_app/${name}_test.exs`);
    const path = `lib/my_app/${name}.ex`;
    if (source.startsWith('defmodule')) return place(path);
    return place(path, source.startsWith('{') ? (code) => inModule(`def children do\n  [\n${indent(code, 4)}\n  ]\nend`) : inModule);
  });
}
