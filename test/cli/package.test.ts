/** Tests the tarball that `npm pack` produces. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after } from 'node:test';
import { asProcess, directory, elapsedSource } from './netsplit';
import { run } from './npm';

const packs = mkdtempSync(path.join(tmpdir(), 'netsplit-pack-'));
after(() => rmSync(packs, { recursive: true, force: true }));

let packing: ReturnType<typeof run> | undefined;

/** Packs once for all tests. `--ignore-scripts` avoids rebuilding the bundles while other tests use them. */
async function pack() {
  packing ??= run('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', packs], path.resolve('.'));
  const packed = await packing;
  assert.equal(packed.status, 0, packed.stderr);
  // npm 12 prints an object by package name, and earlier versions an array.
  const [{ filename, files }] = Object.values(JSON.parse(packed.stdout)) as [
    { filename: string; files: readonly { readonly path: string }[] },
  ];
  return { tarball: path.join(packs, filename), paths: files.map((file) => file.path) };
}

test('the npm tarball installs offline, and lints through npx', async (t) => {
  const root = directory(t, { 'lib/elapsed.ex': elapsedSource });
  const { tarball, paths } = await pack();
  for (const file of [
    'dist/cli.js',
    'dist/commands.js',
    'dist/commit.txt',
    'dist/lab.js',
    'dist/licenses.txt',
    'dist/parser-thread.js',
    'dist/server.js',
    'docs/editors.md',
    'docs/lab/race.md',
    'docs/rules/clock-wall-elapsed.md',
    'docs/upgrading.md',
    'LICENSE',
    'README.md',
  ])
    assert.ok(paths.includes(file), file);
  const foreign = paths.filter(
    (file) =>
      !/^(?:dist\/(?:(?:check|cli|commands|lab|parser-thread|server|client)\.js|(?:commit|licenses)\.txt)|docs\/.+\.md|LICENSE|README\.md|package\.json)$/.test(
        file,
      ),
  );
  assert.deepEqual(foreign, []);

  const installed = await run('npm', ['install', '--offline', '--no-audit', '--no-fund', tarball], root);
  assert.equal(installed.status, 0, installed.stderr);
  const netsplit = (...args: readonly string[]) => run('npx', ['--no-install', 'netsplit', ...args], root);

  const checked = await netsplit('check', '--format', 'json', 'lib');
  assert.equal(checked.status, 1, checked.stderr);
  const [finding, ...others] = JSON.parse(checked.stdout).findings;
  assert.equal(others.length, 0);
  assert.deepEqual([finding.rule, finding.path], ['clock-wall-elapsed', 'lib/elapsed.ex']);
  assert.ok(readFileSync(new URL(finding.help), 'utf8').startsWith('# clock-wall-elapsed\n'));
  // Standard input is closed at once, so the server exits without output.
  const served = await netsplit('lsp', '--stdio');
  assert.deepEqual([served.stdout, served.stderr], ['', '']);
});

test('--jobs works from the unpacked npm tarball', async (t) => {
  const cwd = directory(t, { 'a.ex': elapsedSource, 'b.ex': elapsedSource });
  execFileSync('tar', ['-xzf', (await pack()).tarball], { cwd });
  const outcome = await asProcess(['check', '--format', 'concise', '--jobs', '2', 'a.ex', 'b.ex'], {
    cwd,
    bundle: path.join(cwd, 'package/dist/cli.js'),
  });
  assert.deepEqual(
    outcome.stdout.split('\n').map((line) => line.slice(0, 'a.ex:5:5: warning'.length)),
    ['a.ex:5:5: warning', 'b.ex:5:5: warning', ''],
  );
  assert.equal(outcome.stderr, 'netsplit: 2 warnings in 2 files.\n');
});
