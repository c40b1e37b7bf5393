/** Runs the four classic bugs on real nodes: each reproduces before its quick fix, and not after it. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, before, type TestContext } from 'node:test';
import { applyEdits, lineStarts } from '../../core/text/positions';
import { directory, netsplit } from '../cli/netsplit';
import { run } from './beam';

const supportFile = (file: string) => path.resolve('test/elixir/four-bugs', file);

const support = mkdtempSync(path.join(tmpdir(), 'netsplit-four-bugs-'));
after(() => rmSync(support, { recursive: true, force: true }));
before(() => {
  const files = [supportFile('support.ex'), supportFile('scenarios.ex'), path.resolve('design/code/partition/cluster.exs')];
  run('elixirc', ['--warnings-as-errors', ...files], support);
});

/** Copies the fixture application, and returns helpers to run one module's scenario and to apply its edits from `check --format json`. */
function application(t: TestContext, name: string) {
  const cwd = directory(t, { 'ebin/.keep': '' });
  cpSync('test/fixtures/four-bugs', cwd, { recursive: true });
  const file = `lib/depot/${name}.ex`;
  const original = readFileSync(path.join(cwd, file), 'utf8');
  const findings = async () => JSON.parse((await netsplit(['check', '--format', 'json', file], { cwd })).stdout).findings;

  return {
    /** Runs the scenario and returns its output. Fails unless the file is formatted and compiles without warnings. */
    scenario: (...args: string[]) =>
      run('elixir', ['-pa', support, '-pa', 'ebin', '-e', 'Scenarios.main(System.argv())', '--', file, name, ...args], cwd).trim(),
    /** Applies the fix or suggestion at index `entry` to the original text, and asserts that only the `remaining` rules report. */
    async fix(entry = 0, remaining: readonly string[] = []) {
      writeFileSync(path.join(cwd, file), original);
      const [{ severity, fix, suggestions = [] }] = await findings();
      assert.match(severity, /^(?:error|warning)$/);
      const starts = lineStarts(original);
      const offset = ({ line, column }: { line: number; column: number }) => starts[line - 1]! + column - 1;
      const edits = [];
      for (const { range, newText } of [...(fix ? [fix] : []), ...suggestions][entry].edits) {
        edits.push({ range: { start: offset(range.start), end: offset(range.end) }, newText });
      }
      writeFileSync(path.join(cwd, file), applyEdits(original, edits));
      assert.deepEqual(
        (await findings()).map(({ rule }: { rule: string }) => rule),
        remaining,
      );
    },
  };
}

test('after its edit, an election in a 3 | 2 split has one leader', async (t) => {
  const { scenario, fix } = application(t, 'election');
  assert.equal(scenario(), '["n1", "n4"]');
  // The role is kept in another module, so the edit cannot write the step-down.
  await fix(0, ['leader-never-steps-down']);
  assert.equal(scenario(), '["n1"]');
});

// The proof in test/proofs/ci/cut runs this module in a 3 | 2 split.
test('the edit for a takeover on :nodedown is formatted and compiles', async (t) => {
  const { scenario, fix } = application(t, 'standby');
  await fix();
  assert.equal(scenario(), 'true');
});

test('after its edit, a quorum refuses both sides of a 2 | 2 split', async (t) => {
  const { scenario, fix } = application(t, 'quorum');
  const all = '["n1", "n2", "n3", "n4"]';
  assert.equal(scenario(), `[whole: ${all}, split: ${all}]`);
  await fix();
  assert.equal(scenario(), `[whole: ${all}, split: []]`);
});

test('after its edit, a lease is unaffected by a wall clock jump', async (t) => {
  const library = execFileSync('faketime', ['-m', '-f', '+0', 'printenv', 'LD_PRELOAD'], { encoding: 'utf8' }).trim();
  const { scenario, fix } = application(t, 'lease');
  assert.equal(scenario(library), '[fresh: false, expired: true]');
  await fix();
  assert.equal(scenario(library), '[fresh: true, expired: false]');
});

test('concurrent decrements lose nothing with compare-and-set', async (t) => {
  const { scenario, fix } = application(t, 'counter');
  assert.ok(Number(scenario('3')) >= 2);
  await fix(0);
  assert.equal(scenario('3'), '0');
});
