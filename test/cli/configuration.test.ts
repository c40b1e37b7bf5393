import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { directory, elapsedSource, mix, netsplit } from './netsplit';

async function levels(cwd: string, ...args: readonly string[]): Promise<Readonly<Record<string, string>>> {
  const { stdout } = await netsplit(['check', '--format', 'jsonl', ...args], { cwd });
  const findings = stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
  return Object.fromEntries(findings.map(({ path, severity }) => [path, severity]));
}

test('each file uses the nearest configuration above it, up to the repository root', async (t) => {
  const level = (value: string) => JSON.stringify({ rules: { 'clock-wall-elapsed': value } });
  const cwd = directory(t, {
    '.netsplit.json': level('error'),
    'repository/.git/HEAD': '',
    'repository/a.ex': elapsedSource,
    'repository/umbrella/.netsplit.json': level('hint'),
    'repository/umbrella/apps/one/lib/a.ex': elapsedSource,
    'repository/umbrella/apps/two/.netsplit.json': level('info'),
    'repository/umbrella/apps/two/lib/a.ex': elapsedSource,
    'other/a.ex': elapsedSource,
  });
  assert.deepEqual(await levels(cwd), {
    'other/a.ex': 'error',
    'repository/a.ex': 'warning',
    'repository/umbrella/apps/one/lib/a.ex': 'hint',
    'repository/umbrella/apps/two/lib/a.ex': 'info',
  });
  assert.deepEqual(await levels(path.join(cwd, 'repository/umbrella/apps/two'), 'lib'), { 'lib/a.ex': 'info' });
  assert.deepEqual(await levels(cwd, '--config', '.netsplit.json', 'repository/umbrella'), {
    'repository/umbrella/apps/one/lib/a.ex': 'error',
    'repository/umbrella/apps/two/lib/a.ex': 'error',
  });
});

test('globs are relative to the configuration', async (t) => {
  const cwd = directory(t, {
    'app/.netsplit.json': `{
      // Comments and trailing commas are fine.
      "exclude": ["lib/generated"],
      "overrides": [{ "files": ["lib/old/**"], "rules": { "clock-wall-elapsed": "info" } },],
    }`,
    'app/lib/generated/a.ex': elapsedSource,
    'app/lib/old/deep/a.ex': elapsedSource,
    'app/lib/a.ex': elapsedSource,
  });
  const expected = { 'lib/a.ex': 'warning', 'lib/old/deep/a.ex': 'info' };
  assert.deepEqual(await levels(path.join(cwd, 'app')), expected);
  assert.deepEqual(await levels(cwd), Object.fromEntries(Object.entries(expected).map(([file, level]) => [`app/${file}`, level])));
});

test('the strict profile is enabled by the configuration or by --strict', async (t) => {
  const unexplained = `# netsplit:disable-for-this-file clock-wall-elapsed\n${elapsedSource}`;
  const cwd = directory(t, { 'app/a.ex': unexplained, 'strict/.netsplit.json': '{ "profile": "strict" }', 'strict/a.ex': unexplained });
  assert.deepEqual(Object.keys(await levels(cwd)), ['strict/a.ex']);
  assert.deepEqual(Object.keys(await levels(cwd, '--strict')), ['app/a.ex', 'strict/a.ex']);
});

test('an invalid configuration exits with 2, and lists each error with its position', async (t) => {
  const cwd = directory(t, {
    'lib/a.ex': elapsedSource,
    'lib/.netsplit.json': '{\n  "rules": {\n    "clock-wall-elapse": "off",\n    "clock-wall-elapsed": "loud"\n  },\n  "ecxlude": []\n}\n',
    'broken/a.ex': elapsedSource,
    'broken/.netsplit.json': '{ "rules": { "clock-wall-elapsed" "off" } }',
  });
  const outcome = await netsplit(['check', 'lib'], { cwd });
  assert.equal(outcome.status, 2);
  assert.equal(outcome.stdout, '');
  assert.match(outcome.stderr, /^lib\/\.netsplit\.json:4:27: .*warning/m);
  assert.match(outcome.stderr, /^lib\/\.netsplit\.json:6:3: .*exclude/m);
  const broken = await netsplit(['check', 'broken/a.ex'], { cwd });
  assert.equal(broken.status, 2);
  assert.match(broken.stderr, /^broken\/\.netsplit\.json:1:\d+: /m);
});

test('--config bypasses an invalid .netsplit.json, and must name a file', async (t) => {
  const cwd = directory(t, { 'a.ex': elapsedSource, '.netsplit.json': '{ "rules": 1 }', 'good.json': '{}' });
  assert.equal((await netsplit(['check'], { cwd })).status, 2);
  assert.equal((await netsplit(['check', '--config', 'good.json'], { cwd })).status, 1);
  assert.equal((await netsplit(['check', '--config', '.'], { cwd })).status, 2);
});

test("warnings are omitted in a project's test files, but not in a project that lives under a `test` folder", async (t) => {
  const cwd = directory(t, { 'test/app/mix.exs': mix, 'test/app/lib/a.ex': elapsedSource, 'test/app/test/a_test.exs': elapsedSource });
  assert.deepEqual(await levels(cwd), { 'test/app/lib/a.ex': 'warning' });
});
