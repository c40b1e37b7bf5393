/** Tests that generated code compiles without warnings, and works on real nodes that are partitioned and killed. */
import '../support/parser';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, describe } from 'node:test';
import { codeForOption } from '../../design/code/code';
import { fillPlaceholders, snakeCase } from '../../design/code/names';
import type { Recipe } from '../../design/code/recipe';
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import { redisMissing } from '../support/machine/redis';
import { withRa } from '../support/ra';
import { assertPasses, assertPassesOnRa, elixir } from './beam';
import { elixirFiles, readSource } from './sources';

const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-code-'));
after(() => rmSync(folder, { recursive: true, force: true }));

const supportFile = (file: string) => path.resolve('test/elixir', file);
const templates = path.resolve('design/code');

/**
 * Writes all generated code and returns its paths. Each recipe gets its own folder and is named after its option and kind, e.g.
 * `MyApp.RaInventory`. Templates that only snippets use are named after their file.
 */
function writeGeneratedCode(): readonly string[] {
  const recipeFiles = (Object.keys(recipes) as OptionId[]).flatMap((option) =>
    Object.keys(recipes[option]).flatMap((kind) =>
      codeForOption(option, kind, `${option} ${kind}`, { dependencies: [], files: new Map() }).files.map(
        ({ path: name, text }) => [path.join(folder, `${option}-${kind}`, name), text] as const,
      ),
    ),
  );
  const known = new Set(
    Object.values(recipes)
      .flatMap(Object.values<Recipe | string>)
      .flatMap((recipe) => (typeof recipe === 'string' ? [] : recipe.pieces.map(([, template]) => template))),
  );
  const others = elixirFiles(templates).flatMap((name) => {
    const { text } = readSource(templates, name);
    const folderName = /\.exs$/.test(name) ? (/test|^partition/.test(name) ? 'test' : 'config') : 'lib';
    return known.has(text)
      ? []
      : [
          [
            path.join(folder, folderName, name),
            fillPlaceholders(text, 'my_app', 'MyApp', snakeCase(name.replace(/\..*/, '')) ?? ''),
          ] as const,
        ];
  });
  const files = [...recipeFiles, ...others];
  for (const [file, text] of files) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  return files.map(([file]) => file);
}

let ebin: string | undefined;

/** Checks and compiles the code, once, and returns the folder of its modules. */
function compileOnce(): string {
  if (ebin) return ebin;
  const target = mkdtempSync(path.join(folder, 'ebin-'));
  const stubs = [
    ...readdirSync('test/elixir/code/stubs').map((name) => `code/stubs/${name}`),
    'stubs/delta_crdt.ex',
    'stubs/horde.ex',
    'stubs/partisan.ex',
    'stubs/phoenix_pubsub.ex',
    'stubs/ra.ex',
  ];
  const helpers = [...stubs.map(supportFile), path.join(templates, 'partition/cluster.exs')];
  elixir(folder, supportFile('code/compile.exs'), target, ...helpers, '--', ...writeGeneratedCode());
  ebin = target;
  return ebin;
}

const passes = (count: number, ...files: readonly string[]) => assertPasses(count, files, folder, compileOnce());
const passesOnRa = (count: number, ...files: readonly string[]) => assertPassesOnRa(count, files, folder, compileOnce());

test('the code for every option compiles without a warning', () => void compileOnce());

test('generated code is formatted under short and long names', (t) => {
  // Elixir 1.14 keeps some lines of 99 columns that later versions break, so no layout suits both.
  if (process.env.CI !== 'true' && !elixir(folder, '--short-version').startsWith('1.14.')) return t.skip('needs Elixir 1.14 on the PATH');
  const target = mkdtempSync(path.join(folder, 'names-'));
  const files = new Map<string, string>();
  for (const [app, name] of Object.entries({ ab: 'xy', shop: 'Concert seats', customer_support_hub_backend: 'Concert seat reservation' }))
    for (const option of Object.keys(recipes) as OptionId[])
      for (const kind of Object.keys(recipes[option]))
        for (const file of codeForOption(option, kind, name, { app, dependencies: [], files: new Map([['mix.exs', '']]) }, { nodes: 5 })
          .files)
          files.set(file.text, `${app}-${option}-${kind}-${path.basename(file.path)}`);
  for (const [text, name] of files) writeFileSync(path.join(target, name), text);
  elixir(folder, supportFile('code/formatted.exs'), target, templates);
});

// These run concurrently because they mostly wait for elections and timeouts.
describe('generated code at runtime', { concurrency: 2 }, () => {
  test('the code for :ra keeps its guarantees through partitions, kills and disk loss', withRa, () =>
    passesOnRa(5, supportFile('code/nodes_test.exs')),
  );

  test('the plain OTP code keeps its guarantees through partitions, kills and restarts', () =>
    passes(11, supportFile('code/otp_test.exs')));

  test('the code copes with nil, ids of any type, callbacks that raise and missing set-up', withRa, () =>
    passesOnRa(23, supportFile('code/inputs_test.exs')),
  );

  test('ids, tokens, scores, keys and sessions work without a database', () => passes(8, supportFile('code/kinds_test.exs')));

  test('processes for each id or key start on their first call, on the right node', () => passes(7, supportFile('code/keys_test.exs')));

  test('the code for Redis runs against a real server', { skip: (process.env.CI !== 'true' && redisMissing()) || false }, () =>
    passes(13, supportFile('code/redis_test.exs')),
  );
});
