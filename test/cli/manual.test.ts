/** Runs the `console` blocks of the manual, and compares their output. docs/contributing/testing.md says how to write one. */
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { applicationModule } from '../../design/code/supervision';
import { type Step, shows, stepsOf } from '../support/console-blocks';
import { withNeeds, withSnippet } from '../support/snippet-needs';
import { expand, snippet } from '../support/snippets';
import { commandsNeedingProcess, directory, git, netsplit, read, write } from './netsplit';

const mixProject = `defmodule Shop.MixProject do
  use Mix.Project

  def project, do: [app: :shop, version: "0.1.0", elixir: "~> 1.14", deps: []]
end
`;

const needsNodes = ({ words: [program, name = ''] }: Step): boolean => program === 'netsplit' && commandsNeedingProcess.includes(name);

/** Returns what a terminal shows for a command. */
async function outputOf([program, ...args]: readonly string[], cwd: string): Promise<string> {
  if (program === 'cat') return read(cwd, args.join(' '));
  let printed = '';
  assert.equal(program, 'netsplit', `\`${program}\` cannot run here. Put it in a block of the language sh.`);
  await netsplit(args, { cwd, env: { NO_COLOR: '1' }, terminal: (text) => (printed += text) });
  return printed;
}

/** Returns a new repository whose branch `main` has a copy of `folder`, or else the empty project. */
function projectOf(t: TestContext, folder?: string): string {
  const cwd = path.join(directory(t, {}), path.basename(folder ?? 'shop'));
  if (folder) cpSync(folder, cwd, { recursive: true });
  else write(cwd, { 'mix.exs': mixProject });
  git(cwd, 'init', '-q', '-b', 'main');
  git(cwd, 'add', '.');
  git(cwd, 'commit', '-q', '-m', 'Begin');
  return cwd;
}

/** Follows a page from top to bottom, and returns the commands whose output differs, with what they print. */
async function staleExamples(t: TestContext, page: string): Promise<readonly string[]> {
  const stale: string[] = [];
  let project: string | undefined;
  const cwd = () => (project ??= projectOf(t));
  for (const [match, language, block = ''] of page.replaceAll('\r\n', '\n').matchAll(/^## |^```(\w+)\n([\s\S]*?)^```$/gm)) {
    if (match === '## ') project = undefined;
    const [, file] = /^(?:#|\/\/) ([\w/.-]*\.\w+)\n/.exec(block) ?? [];
    if (file) write(cwd(), { [file]: block });
    const steps = language === 'console' ? stepsOf(block) : [];
    if (steps.some(needsNodes)) continue;
    for (const { command, words, shown } of steps) {
      if (words[0] === 'cd') project = projectOf(t, words[1]);
      else {
        const printed = await outputOf(words, cwd());
        if (!shows(shown, printed)) stale.push(`$ ${command}\n${printed}`);
      }
    }
  }
  return stale;
}

for (const name of ['README.md', ...readdirSync('docs').flatMap((name) => (name.endsWith('.md') ? `docs/${name}` : []))]) {
  const page = readFileSync(name, 'utf8');
  if (!page.includes('```console')) continue;
  test(`the commands of ${name} print what it shows`, async (t) => {
    const stale = await staleExamples(t, page);
    assert.ok(stale.length === 0, `These print something else:\n\n${stale.join('\n')}`);
  });
}

const snippetsPage = readFileSync('docs/snippets.md', 'utf8').replaceAll('\r\n', '\n');

test('the snippets insert what docs/snippets.md shows', () => {
  const excerpts = [...snippetsPage.matchAll(/^```elixir\n# ([\w-]+), in (\S+)\n([\s\S]*?)^```$/gm)];
  assert.ok(excerpts.length > 0);
  for (const [, prefix = '', file = '', shown = ''] of excerpts) {
    const inserted = expand(snippet(prefix), file, {}, '/src/shop/');
    assert.ok(shows(shown, inserted), inserted);
  }
});

test('a snippet needs the lines that docs/snippets.md shows', async () => {
  const [, prefix = '', diff = ''] = /`(\S+)` needs these lines:\n\n```diff\n--- ([^`]+)```/.exec(snippetsPage) ?? assert.fail();
  const project = {
    'mix.exs': mixProject.replace(/^end/m, '  def application, do: [mod: {Shop.Application, []}]\nend'),
    'lib/shop/application.ex': applicationModule('Shop'),
  };
  const files = await withNeeds(await withSnippet(project, prefix, 'config/runtime.exs'), 'config/runtime.exs');
  for (const [file = '', ...added] of diff.split('--- ').map((part) => part.split('\n+')))
    assert.ok(added.length > 0 && shows(`…${added.join('…')}…`, files[file] ?? ''), files[file]);
});

test('an example is stale if it changes the output, or leaves some out without saying so', async (t) => {
  const isStale = async (shown: string) =>
    (await staleExamples(t, `\`\`\`text\n# a.txt\n(one) two\n\`\`\`\n\`\`\`console\n$ cat a.txt\n${shown}\n\`\`\``)).length > 0;
  for (const shown of ['# a.txt (one)\ntwo', '…\n(one) …']) assert.equal(await isStale(shown), false, shown);
  for (const shown of ['# a.txt one two', '# a.txt (one)', '(one) two', '… two … (one) …', ''])
    assert.equal(await isStale(shown), true, shown);
});
