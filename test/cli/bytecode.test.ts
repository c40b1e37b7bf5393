/** Tests the V8 bytecode cache that the CLI writes on its first run. */
import assert from 'node:assert/strict';
import { chmodSync, cpSync, existsSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { asProcess, directory, write } from './netsplit';

const scriptThatPrints = (word: string): string => `console.log('${word}')`;

/** The real loader with a one-line bundle and an empty cache. `run` returns what was printed, and how the bundle was loaded. */
function installation(t: TestContext) {
  const cwd = directory(t, { 'cli.js': readFileSync('dist/cli.js'), 'commands.js': scriptThatPrints('old') });
  const folder = path.join(cwd, 'cache/netsplit/bytecode');
  async function run(flags: readonly string[] = [], more: Readonly<Record<string, string>> = {}): Promise<string> {
    const env = { NODE_DEBUG: 'netsplit', NETSPLIT_BYTECODE_DIR: '', XDG_CACHE_HOME: path.join(cwd, 'cache'), ...more };
    const { status, stdout, stderr } = await asProcess(['check', ...flags], { cwd, env, bundle: path.join(cwd, 'cli.js') });
    assert.equal(status, 0, stderr);
    return `${stdout.trim()}, ${/compiled|bytecode/.exec(stderr)}`;
  }
  return { cwd, folder, run, entry: () => path.join(folder, readdirSync(folder)[0]!) };
}

// No other test would notice if V8 rejected the bytecode: runs would only be slower.
test('V8 accepts the bytecode on the second run, under each set of flags', async (t) => {
  const cwd = directory(t, { 'a.ex': ':ok\n' });
  for (const command of ['check', 'rules']) {
    const run = () => asProcess([command], { cwd, env: { NODE_DEBUG: 'netsplit' } });
    await run();
    assert.match((await run()).stderr, /loaded as bytecode/);
  }
});

test('bytecode is cached separately for a changed source of equal length, and for different V8 flags', async (t) => {
  const { cwd, run } = installation(t);
  const flags = { NODE_OPTIONS: '--max-old-space-size=999' };
  assert.equal(await run(), 'old, compiled');
  await run([], flags);
  assert.deepEqual([await run(), await run([], flags)], ['old, bytecode', 'old, bytecode']);
  write(cwd, { 'commands.js': scriptThatPrints('new') });
  assert.deepEqual([await run(), await run()], ['new, compiled', 'new, bytecode']);
});

test('bytecode is not saved by a run that fails, and that of `--help` does not serve the command', async (t) => {
  const { cwd, run, folder } = installation(t);
  await run(['--help']);
  assert.deepEqual([await run(), await run()], ['old, compiled', 'old, bytecode']);
  write(cwd, { 'commands.js': 'process.exitCode = 2' });
  await assert.rejects(run());
  assert.equal(readdirSync(folder).length, 2);
});

test('--version loads no bundle', async (t) => {
  const cwd = directory(t, { 'dist/cli.js': readFileSync('dist/cli.js'), 'package.json': '{ "version": "1.2.3" }' });
  const outcome = await asProcess(['--version'], { cwd, bundle: path.join(cwd, 'dist/cli.js') });
  assert.deepEqual(outcome, { status: 0, stdout: '1.2.3\n', stderr: '' });
});

test('bytecode that is empty, cut off, altered or writable by others is replaced', async (t) => {
  const { run, entry } = installation(t);
  await run();
  const intact = readFileSync(entry(), 'latin1');
  for (const damaged of ['', intact.slice(0, -20), intact.replace('old', 'odd')]) {
    writeFileSync(entry(), damaged, 'latin1');
    assert.equal(await run(), 'old, compiled');
  }
  assert.equal(await run(), 'old, bytecode');
  if (process.platform === 'win32') return;
  chmodSync(entry(), 0o666);
  assert.deepEqual([await run(), await run()], ['old, compiled', 'old, bytecode']);
});

test('parallel first runs leave one entry that loads', async (t) => {
  const { run, folder } = installation(t);
  await Promise.all([run(), run(), run(), run()]);
  assert.deepEqual([readdirSync(folder).length, await run()], [1, 'old, bytecode']);
});

test('--no-cache writes no bytecode, and a cache that cannot be written is no error', async (t) => {
  const { cwd, run, folder } = installation(t);
  assert.deepEqual([await run(['--no-cache']), existsSync(folder)], ['old, compiled', false]);
  write(cwd, { cache: 'a file' });
  assert.equal(await run(), 'old, compiled');
});

test('the oldest entries and abandoned temporary files are removed, and other files stay', async (t) => {
  const { run, folder } = installation(t);
  const entries = Array.from({ length: 25 }, (_, at) => `${String(at).padStart(40, '0')}.bytecode`);
  const oldestFirst = ['notes.txt', `${entries[0]}.abandoned`, ...entries];
  for (const [seconds, name] of oldestFirst.entries()) {
    write(folder, { [name]: '' });
    utimesSync(path.join(folder, name), seconds, seconds);
  }
  await run();
  assert.deepEqual(
    oldestFirst.filter((name) => existsSync(path.join(folder, name))),
    ['notes.txt', ...entries.slice(2)],
  );
});

test('a bundle loads after conversion to CRLF, and a damaged installation is reported', async (t) => {
  const cwd = directory(t, {});
  cpSync('dist', cwd, { recursive: true });
  const run = () => asProcess(['check', '--no-cache', '--help'], { cwd, bundle: path.join(cwd, 'cli.js') });
  const source = readFileSync('dist/commands.js', 'utf8');
  write(cwd, { 'commands.js': source.replaceAll('\n', '\r\n') });
  assert.match((await run()).stdout, /Usage: netsplit check/);
  const cutTo = (length: number) => () => write(cwd, { 'commands.js': source.slice(0, length) });
  for (const damage of [cutTo(source.length / 2), cutTo(0), () => rmSync(path.join(cwd, 'commands.js'))]) {
    damage();
    const { status, stderr } = await run();
    assert.equal(status, 2);
    assert.match(stderr, /^netsplit: cannot load its code: .+ Install Netsplit again\.\n$/);
  }
});

test('the bundle is ASCII, which V8 keeps in half the memory', () => {
  const others = readFileSync('dist/commands.js', 'utf8').match(/\P{ASCII}.{0,30}/gu);
  assert.equal(others, null, `Write these characters of regular expressions as \\uXXXX: ${others}`);
});
