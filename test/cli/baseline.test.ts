import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { cleanSource, directory, elapsedSource, netsplit, read, write } from './netsplit';

const name = 'netsplit-baseline.json';

/** `elapsedSource` plus a second function with the same kind of finding. */
const sourceWithTwoFindings = `${elapsedSource.replace(/end\n$/, '')}
  def again(work) do
    start = Time.utc_now()
    work.()
    Time.diff(Time.utc_now(), start)
  end
end
`;

test('a finding in the baseline is not reported, even after its line moves', async (t) => {
  const cwd = directory(t, { 'lib/a.ex': elapsedSource, 'lib/b.ex': cleanSource });
  const written = await netsplit(['check', '--write-baseline', name], { cwd });
  assert.deepEqual([written.status, written.stdout], [0, '']);
  assert.match(written.stderr, /1 finding written to `netsplit-baseline\.json`/);

  const known = await netsplit(['check', '--baseline', name], { cwd });
  assert.deepEqual(known, { status: 0, stdout: '', stderr: 'netsplit: No findings in 2 files (1 in the baseline).\n' });

  write(cwd, { 'lib/a.ex': `# A line.\n\n${elapsedSource.replace('work.()', 'work.() |> IO.inspect()')}` });
  assert.equal((await netsplit(['check', '--baseline', name], { cwd })).status, 0);
});

test('a second occurrence of a finding in the baseline is reported', async (t) => {
  const cwd = directory(t, { 'lib/a.ex': elapsedSource });
  await netsplit(['check', '--write-baseline', name], { cwd });
  write(cwd, { 'lib/a.ex': sourceWithTwoFindings });
  const { status, stdout, stderr } = await netsplit(['check', '--baseline', name, '--format', 'json'], { cwd });
  assert.equal(status, 1);
  const report = JSON.parse(stdout);
  assert.deepEqual(
    report.findings.map((finding: { rule: string; range: { start: { line: number } } }) => [finding.rule, finding.range.start.line]),
    [['clock-wall-elapsed', 11]],
  );
  assert.deepEqual([report.summary.warning, report.summary.inBaseline], [1, 1]);
  assert.match(stderr, /1 warning in 1 file \(1 in the baseline\)/);
});

test('a baseline also applies from a subdirectory and to SARIF output', async (t) => {
  const cwd = directory(t, { 'lib/a.ex': elapsedSource });
  await netsplit(['check', '--write-baseline', name], { cwd });
  const inside = await netsplit(['check', '--baseline', `../${name}`], { cwd: path.join(cwd, 'lib') });
  assert.equal(inside.status, 0);
  const sarif = await netsplit(['check', '--baseline', name, '--format', 'sarif'], { cwd });
  assert.deepEqual(JSON.parse(sarif.stdout).runs[0].results, []);
});

test('stale baseline entries are counted only for files that were linted', async (t) => {
  const cwd = directory(t, { 'a.ex': elapsedSource, 'b.ex': elapsedSource });
  await netsplit(['check', '--write-baseline', name], { cwd });
  write(cwd, { 'a.ex': cleanSource });
  const { status, stderr } = await netsplit(['check', '--baseline', name, 'a.ex'], { cwd });
  assert.equal(status, 0);
  assert.match(stderr, /1 finding in the baseline no longer found/);
});

test('--write-baseline omits suppressed findings', async (t) => {
  const suppressed = elapsedSource.replace(
    '    Time.diff(Time.utc_now(), start)',
    '    # netsplit:disable-for-next-line clock-wall-elapsed -- why\n$&',
  );
  const cwd = directory(t, { 'a.ex': suppressed });
  await netsplit(['check', '--write-baseline', name], { cwd });
  assert.deepEqual(JSON.parse(read(cwd, name)), { version: 1, findings: [] });
});

test('a missing or invalid baseline exits with 2, an empty stdout and an explanation', async (t) => {
  const cwd = directory(t, {
    'a.ex': elapsedSource,
    'broken.json': '{ "version": 1,',
    'list.json': '[]',
    'old.json': '{ "version": 7, "findings": [] }',
    'shape.json': '{ "version": 1, "findings": [{ "rule": "a", "path": "b" }] }',
    'object.json': '{ "version": 1, "findings": {} }',
  });
  const wrong: readonly (readonly [readonly string[], RegExp])[] = [
    [['--baseline', 'none.json'], /the baseline `none\.json` cannot be read: does not exist\. `--write-baseline none\.json` creates it/],
    [['--baseline', 'broken.json'], /`broken\.json` is not valid: it is not JSON/],
    [['--baseline', 'list.json'], /expected an object with `version` and `findings`/],
    [['--baseline', 'old.json'], /`version` must be 1, not 7/],
    [['--baseline', 'shape.json'], /`findings\[0\]` needs `rule`, `path` and `fingerprint`/],
    [['--baseline', 'object.json'], /`findings` must be an array/],
    [['--write-baseline', 'no/such/folder.json'], /the baseline cannot be written to `no\/such\/folder\.json`: does not exist/],
    [['--baseline', 'old.json', '--write-baseline', 'old.json'], /cannot be combined/],
    [['--write-baseline', 'x.json', '--changed-since', 'HEAD'], /Remove `--changed-since`/],
  ];
  for (const [args, message] of wrong) {
    const { status, stdout, stderr } = await netsplit(['check', ...args], { cwd });
    assert.deepEqual([status, stdout], [2, ''], args.join(' '));
    assert.match(stderr, message);
  }
});

const configWithBaseline = (baseline: string): string => JSON.stringify({ baseline });

test('the baseline of .netsplit.json applies unless a flag overrides it', async (t) => {
  const cwd = directory(t, {
    'lib/a.ex': elapsedSource,
    '.netsplit.json': configWithBaseline(`./${name}`),
    'empty.json': '{"version":1,"findings":[]}',
  });
  const check = (...flags: string[]) => netsplit(['check', ...flags], { cwd });
  const missing = await check();
  assert.equal(missing.status, 2);
  assert.match(missing.stderr, /`netsplit-baseline\.json` of `\.netsplit\.json` cannot be read: does not exist.*--write-baseline/);
  // The second run must record the finding that the first one's baseline hides.
  for (const _ of [1, 2]) assert.match((await check('--write-baseline', name)).stderr, /1 finding written/);
  assert.deepEqual(await check(), { status: 0, stdout: '', stderr: 'netsplit: No findings in 1 file (1 in the baseline).\n' });
  assert.equal((await check('--no-baseline')).status, 1);
  assert.equal((await check('--baseline', 'empty.json')).status, 1);
  write(cwd, { [name]: read(cwd, 'empty.json') });
  assert.equal((await check()).status, 1);
  write(cwd, { [name]: '<<<<<<< HEAD' });
  assert.match((await check()).stderr, /is not valid: it is not JSON/);
  write(cwd, { '.netsplit.json': configWithBaseline('/baseline.json') });
  assert.match((await check()).stderr, /\.netsplit\.json:1:13: `baseline` must be/);
});

test('--write-baseline keeps the entries of files that the run did not check, unless they are deleted', async (t) => {
  const cwd = directory(t, { 'a/lib/a.ex': elapsedSource, 'b/lib/b.ex': elapsedSource, 'c/lib/c.ex': elapsedSource });
  const pathsAfter = async (folder: string, ...paths: string[]) => {
    await netsplit(['check', ...paths, '--write-baseline', path.join(cwd, name)], { cwd: path.join(cwd, folder) });
    return JSON.parse(read(cwd, name)).findings.map((entry: { path: string }) => entry.path);
  };
  await pathsAfter('.');
  assert.deepEqual(await pathsAfter('.', 'c'), ['a/lib/a.ex', 'b/lib/b.ex', 'c/lib/c.ex']);
  write(cwd, { 'a/lib/a.ex': cleanSource });
  assert.deepEqual(await pathsAfter('a'), ['b/lib/b.ex', 'c/lib/c.ex']);
  rmSync(path.join(cwd, 'b'), { recursive: true });
  assert.deepEqual(await pathsAfter('a'), ['c/lib/c.ex']);
});

test('--write-baseline keeps the entries of files that it could not lint in full, and drops those of fixed ones', async (t) => {
  const kept = ['broken.ex', 'excluded.ex', 'latin.ex'];
  const cwd = directory(t, Object.fromEntries([...kept, 'fixed.ex'].map((file) => [file, elapsedSource])));
  await netsplit(['check', '--write-baseline', name], { cwd });
  write(cwd, { 'broken.ex': 'defmodule A do\n  Time.diff((', 'fixed.ex': cleanSource, '.netsplit.json': '{ "exclude": ["excluded.ex"] }' });
  writeFileSync(path.join(cwd, 'latin.ex'), `${elapsedSource}# caf\xe9\n`, 'latin1');
  assert.doesNotMatch((await netsplit(['check', '--baseline', name, 'latin.ex', 'broken.ex'], { cwd })).stderr, /no longer found/);
  assert.match((await netsplit(['check', '--write-baseline', name], { cwd })).stderr, /Kept 3 findings/);
  assert.deepEqual(
    JSON.parse(read(cwd, name)).findings.map((entry: { path: string }) => entry.path),
    kept,
  );
});

test('--write-baseline refuses a baseline that it cannot read', async (t) => {
  for (const text of ['<<<<<<< HEAD\n{ "version": 1, "findings": [] }\n', '{ "version": 1,', '{ "version": 2, "findings": [] }']) {
    const cwd = directory(t, { 'a.ex': elapsedSource, [name]: text });
    const { status, stderr } = await netsplit(['check', '--write-baseline', name], { cwd });
    assert.deepEqual([status, read(cwd, name)], [2, text]);
    assert.match(stderr, /Repair or delete it/);
  }
});

test('each file has the baseline of its nearest configuration', async (t) => {
  const cwd = directory(t, {
    'a/lib/a.ex': elapsedSource,
    'a/.netsplit.json': configWithBaseline(name),
    'b/lib/b.ex': elapsedSource,
    'b/.netsplit.json': configWithBaseline('../c/shared.json'),
    'c/lib/c.ex': elapsedSource,
  });
  await netsplit(['check', 'a', '--write-baseline', `a/${name}`], { cwd });
  await netsplit(['check', '--write-baseline', 'c/shared.json'], { cwd });
  assert.match((await netsplit(['check'], { cwd })).stdout, /^c\/lib\/c\.ex:[^\n]*\n$/);
  write(cwd, { 'a/lib/a.ex': cleanSource });
  assert.match(
    (await netsplit(['check'], { cwd })).stderr,
    /1 finding in the baseline no longer found.*--write-baseline a\/netsplit-baseline/,
  );
});

test('with one more identical line, the finding says that one of them is new, and names them all', async (t) => {
  const call = (node: string) => `    :rpc.call(${node}, Shop, :sync, [])\n`;
  const moduleOf = (...calls: string[]) => `defmodule A do\n  def run(a, b) do\n${calls.join('')}    :ok\n  end\nend\n`;
  const cwd = directory(t, { 'lib/a.ex': moduleOf(call('a')) });
  await netsplit(['check', '--write-baseline', name], { cwd });
  async function messagesWith(...calls: string[]): Promise<string[]> {
    write(cwd, { 'lib/a.ex': moduleOf(...calls) });
    const { stdout } = await netsplit(['check', '--baseline', name, '--format', 'json'], { cwd });
    return JSON.parse(stdout).findings.map(({ message }: { message: string }) => /\w+ of the identical.*/.exec(message)?.[0] ?? 'plain');
  }
  assert.deepEqual(await messagesWith(call('a'), call('a')), [
    'One of the identical lines 3 and 4 is new: the baseline cannot tell which.',
  ]);
  assert.match((await messagesWith(call('a'), call('a'), call('a'))).join(), /^2 of the identical lines 3, 4 and 5 are new.*,2 of/);
  assert.deepEqual(await messagesWith(call('b'), call('a')), ['plain']);
});
