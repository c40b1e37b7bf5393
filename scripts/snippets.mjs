// The snippets of VS Code, made of the Elixir in design/code: one for each file. They are written by npm run generate.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { importTypeScript, root } from './bundles.mjs';

const { packageOf } = await importTypeScript('core/libraries/functions.ts');
const { recipes } = await importTypeScript('design/code/recipes.ts');
const folder = path.join(root, 'design/code');

/** `MyApp.Inventory.Machine`, from the path of the file that the snippet is inserted into. */
const moduleName = `\${RELATIVE_FILEPATH/^(?:.*?[\\/\\\\])?(?:lib|test[\\/\\\\]support|test)[\\/\\\\]|([^_.\\-\\/\\\\]+)(?:[_\\-]|\\.exs?$|$)?([\\/\\\\])?/\${1:/capitalize}\${2:+.}/g}`;

/** The prefix of each is its path: `postgres/stock.ex` is `postgres-stock`. */
export const snippets = readdirSync(folder, { recursive: true })
  .map((file) => file.split(path.sep).join('/'))
  .filter((file) => /\.exs?$/.test(file))
  .sort()
  .map((file) => {
    const text = readFileSync(path.join(folder, file), 'utf8');
    return {
      prefix: prefixOf(file),
      body: bodyOf(text),
      description: `${aboutOf(file, text)}${neededBy(file, text)}`,
      ...scopeOf(file, text),
    };
  });

/** `postgres-lock/lock.ex` is `postgres-lock`. */
function prefixOf(file) {
  return file
    .replace(/\.exs?$/, '')
    .replace(/[/_]/g, '-')
    .replace(/(^|-)(\w+)-\2$/, '$1$2');
}

/** The names that a template has become placeholders, each in the order of its first use. */
function bodyOf(text) {
  const [, own] = /^defmodule (\S+) do$/m.exec(text) ?? [];
  const names = [];
  const body = text
    .replace(/^import Config\n\n/, '')
    .trimEnd()
    .replace(/[\\$]/g, '\\$&')
    .replace(
      /MyApp(?:\.(?:Thing|Repo|PubSub|Redix)\b)?(?:\.\w+)*|my_app|(?<![A-Za-z])thing(?![a-z])|(?<![A-Za-z.])Thing(?![a-z])/g,
      (found) => {
        const [name, rest] = own && `${found}.`.startsWith(`${own}.`) ? [own, found.slice(own.length)] : [found, ''];
        if (names.includes(name)) return `$${names.indexOf(name) + 1}${rest}`;
        names.push(name);
        return `\${${names.length}:${name === own ? moduleName : name}}${rest}`;
      },
    );
  return `${body}$0`.split('\n');
}

/** The first sentence of a module's documentation, or of the comment above a setting. */
function aboutOf(file, text) {
  if (/migration\.exs$/.test(file)) return `The tables for ${prefixOf(file).replace(/-migration$/, '')}.`;
  const [, test] = /^ {2}test "(.*)"/m.exec(text) ?? [];
  if (test) return `A test: ${test}.`;
  const [, comment] = /^import Config\n\n((?:#.*\n)+)/.exec(text) ?? [];
  if (comment) return `For config/*.exs: ${firstSentence(comment.replaceAll('# ', ''))}`;
  const [, documentation = ''] = /@moduledoc """\n([\s\S]*?)"""/.exec(text) ?? [];
  return firstSentence(documentation);
}

function firstSentence(text) {
  return /^.*?\.(?= |$)/.exec(text.replace(/\s+/g, ' ').trim())?.[0] ?? '';
}

/** The packages that the code calls, with the versions that it is for. The folder is called after its option. */
function neededBy(file, text) {
  const own = Object.values(recipes[path.dirname(file)] ?? {});
  const needed = own.find(({ pieces = [] }) => pieces.some(([, template]) => template === text))?.needs ?? [];
  return needed.length === 0 ? '' : ` Needs ${needed.map((name) => `${name} ${packageOf(name).requirement}`).join(', ')}.`;
}

function scopeOf(file, text) {
  if (text.startsWith('import Config')) return { include: ['**/config/*.exs'] };
  if (/migration\.exs$/.test(file)) return { include: ['**/migrations/*.exs'] };
  return file.endsWith('.exs') ? { include: ['**/test/**/*.exs'] } : { exclude: ['**/config/*.exs', 'mix.exs'] };
}
