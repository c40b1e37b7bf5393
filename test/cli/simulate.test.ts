/** `netsplit simulate` with stories, scenario files and presets. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { directory, netsplit, write } from './netsplit';

const [, documented = ''] = /## Scenario files[\s\S]*?```yaml\n([^`]+)```/.exec(readFileSync('docs/formats.md', 'utf8')) ?? [];

test('--story selects the fault that a component is simulated with', async (t) => {
  const cwd = directory(t, {});
  const run = async (...args: readonly string[]) => (await netsplit(['simulate', ...args], { cwd })).stdout;
  assert.match(
    await run('ra', '--story', 'one-way-cut'),
    /one-way cut: packets from n2 to n1 are dropped[\s\S]*got no answer, but was applied/,
  );
  assert.match(
    await run('wall-clock-timestamps', '--story', 'slow-clock'),
    /the clock of n5 runs 50% slow[\s\S]*\nUnsafe: The last change of the limit/,
  );
});

test('the documented scenario file runs, as text, JSON and SVG', async (t) => {
  const cwd = directory(t, { 'scenario.yaml': documented });
  const run = (...args: readonly string[]) => netsplit(['simulate', '--scenario', 'scenario.yaml', ...args], { cwd });
  assert.match((await run()).stdout, /\nUnsafe: n1 returned a stale value of x\.\n/);
  const json = JSON.parse((await run('--format', 'json', '--seed', '7')).stdout);
  assert.deepEqual([json.scenario.seed, json.verdicts.stale, json.verdict.state], [7, [3], 'broken']);
  assert.deepEqual(json.operations[2], {
    id: 3,
    request: { at: 4200, do: 'read', node: 'n1', key: 'x' },
    outcome: 'accepted',
    answeredAt: 4200,
    value: '1',
  });
  assert.deepEqual(json.frames.find(({ at }: { at: number }) => at === 1000).cut, [
    ['n2', 'n1'],
    ['n3', 'n1'],
  ]);
  assert.match((await run('--format', 'svg')).stdout, /^<svg [\s\S]*<style>[\s\S]*clock 80% slow[\s\S]*<\/svg>\n$/);
});

test('the scenario of any JSON output runs again with the same result', async (t) => {
  const cwd = directory(t, {});
  for (const args of [
    ['--preset', 'flapping-link', '--seed', '3'],
    ['postgres', '--story', 'one-way-cut'],
  ]) {
    const { stdout } = await netsplit(['simulate', ...args, '--format', 'json'], { cwd });
    write(cwd, { 'again.json': JSON.stringify(JSON.parse(stdout).scenario) });
    assert.deepEqual(
      JSON.parse((await netsplit(['simulate', '--scenario', 'again.json', '--format', 'json'], { cwd })).stdout),
      JSON.parse(stdout),
    );
  }
  assert.match((await netsplit(['simulate', '--presets'], { cwd })).stdout, /^majority-split +Majority and minority\./);
});

test('simulate rejects invalid flags, and locates errors in a scenario file', async (t) => {
  const cwd = directory(t, { 'bad.yaml': 'protocol: raft\nnodes: 3\nsteps:\n  - { at: 1, do: drift, node: n7, rate: 2 }\n' });
  for (const [args, message] of [
    ['--scenario bad.yaml', /bad\.yaml:4:\d+: steps\[0\]\.node: expected one of n1, n2, n3, found "n7"/],
    ['--scenario missing.yaml', /`missing\.yaml` cannot be read/],
    ['--preset majority-splt', /Did you mean `majority-split`\?/],
    ['--preset even-split --nodes 3', /`--nodes` does not apply/],
    ['ra --presets', /`ra` cannot be combined with `--presets`/],
    ['ra --seed 1.5', /`--seed` must be a whole number/],
    ['ra --story drift', /`--story` must be one of one-way-cut, fast-clock, slow-clock/],
  ] as const) {
    const { status, stdout, stderr } = await netsplit(['simulate', ...args.split(' ')], { cwd });
    assert.deepEqual([status, stdout], [2, ''], args);
    assert.match(stderr, message);
  }
});
