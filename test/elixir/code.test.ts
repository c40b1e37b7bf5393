/** Generated code: compiled without a warning, and on real Erlang nodes, which are connected, cut and killed. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after } from 'node:test';
import { codeOf } from '../../design/code/code';
import { named, snakeCase } from '../../design/code/names';
import type { Recipe } from '../../design/code/recipe';
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import { elixirFiles, readSource } from './sources';

/** Filled by `npm run pretest:all`. */
const ra = path.resolve('node_modules/.cache/netsplit/ra');
const raMissing = existsSync(ra) ? undefined : `:ra is not in ${ra}: npm run pretest:all fetches it on Debian`;

const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-code-'));
after(() => rmSync(folder, { recursive: true, force: true }));
const ebin = path.join(folder, 'ebin');

function elixir(...args: readonly string[]): string {
  const env = { ...process.env, ...(raMissing === undefined && { ERL_LIBS: ra }) };
  const { status, stdout, stderr } = spawnSync('elixir', args, { cwd: folder, env, encoding: 'utf8' });
  assert.equal(status, 0, `${stdout}${stderr}`);
  return stdout;
}

const templates = path.resolve('design/code');

/** Each recipe in a folder of its own, named after its option and kind: `MyApp.RaInventory`. What only snippets offer is named after its file. */
function written(): readonly string[] {
  const recipeFiles = (Object.keys(recipes) as OptionId[]).flatMap((option) =>
    Object.keys(recipes[option]).flatMap((kind) =>
      codeOf(option, kind, `${option} ${kind}`, { dependencies: [], files: new Map() }).files.map(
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
    const folderName = /\.exs$/.test(name) ? (/test/.test(name) ? 'test' : 'config') : 'lib';
    return known.has(text)
      ? []
      : [[path.join(folder, folderName, name), named(text, 'my_app', 'MyApp', snakeCase(name.replace(/\..*/, '')) ?? '')] as const];
  });
  const files = [...recipeFiles, ...others];
  for (const [file, text] of files) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  return files.map(([file]) => file);
}

test('the code for every option is formatted, and compiles without a warning', () => {
  mkdirSync(ebin);
  const own = readdirSync('test/elixir/code/stubs').map((name) => `code/stubs/${name}`);
  const stubs = [
    ...own,
    'stubs/delta_crdt.ex',
    'stubs/horde.ex',
    'stubs/partisan.ex',
    'stubs/phoenix_pubsub.ex',
    ...(raMissing === undefined ? [] : ['stubs/ra.ex']),
  ];
  elixir(
    path.resolve('test/elixir/code/compile.exs'),
    templates,
    ebin,
    ...stubs.map((name) => path.resolve('test/elixir', name)),
    '--',
    ...written(),
  );
});

test('the code that needs no library keeps its promises when nodes are cut, killed and started again', () => {
  const files = ['design/code/partition/cluster.exs', 'test/elixir/code/otp_test.exs'].map((file) => path.resolve(file));
  assert.match(elixir('-pa', ebin, path.resolve('test/elixir/generated/run.exs'), ...files), /\b12 (?:tests?,|passed)/);
});

/** Runs one file of test/elixir/code on the compiled code, and returns what ExUnit prints. */
function exUnit(name: string): string {
  const files = ['test/elixir/generated/run.exs', 'design/code/partition/cluster.exs', `test/elixir/code/${name}`];
  return elixir('-pa', ebin, ...files.map((file) => path.resolve(file)));
}

test('the code copes with nil, ids of any type, callbacks that raise and missing set-up', () => {
  assert.match(exUnit('inputs_test.exs'), /\b15 (?:tests?,|passed)/);
});

test('processes for each id or key start on their first call, on the right node', () => {
  assert.match(exUnit('keys_test.exs'), /\b7 (?:tests?,|passed)/);
});

const skipRedis = process.env.CI !== 'true' && spawnSync('redis-server', ['--version']).error && 'there is no `redis-server` on the PATH';
test('the code for Redis runs against a real server', { skip: skipRedis ?? false }, () => {
  assert.match(exUnit('redis_test.exs'), /\b10 (?:tests?,|passed)/);
});

if (raMissing && process.env.CI === 'true') {
  test('generated code on :ra', () => assert.fail(raMissing));
} else {
  test(
    'the code for :ra keeps its promises when nodes are cut, killed, and lose their disk',
    raMissing === undefined ? {} : { skip: raMissing },
    () => {
      const generated = path.join(folder, 'ra-inventory/test/my_app/ra_inventory_partition_test.exs');
      const tests = [generated, path.resolve('test/elixir/code/nodes_test.exs')];
      assert.match(elixir('-pa', ebin, path.resolve('test/elixir/generated/run.exs'), ...tests), /\b5 (?:tests?,|passed)/);
    },
  );
}
