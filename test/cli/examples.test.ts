import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { rules } from '../../core/rules/index';
import { fixture, netsplit } from './netsplit';

/** Example applications with realistic bugs. Their expected findings are in test/fixtures/NAME.expected.tsv. */
const applications = ['inventory', 'presence', 'ledger', 'tickets', 'board', 'kiosk'];

/** `path⇥line⇥rule` of each finding that is expected, sorted. */
function expectedOf(application: string): readonly string[] {
  const [, ...lines] = readFileSync(`test/fixtures/${application}.expected.tsv`, 'utf8').trim().split('\n');
  return lines.sort();
}

for (const application of applications) {
  test(`examples/${application}: check reports exactly the planted bugs, at their lines`, async () => {
    const cwd = path.resolve('examples', application);
    const { stdout } = await netsplit(['check', '--format', 'json', '--fail-on', 'never'], { cwd });
    const { findings } = JSON.parse(stdout) as { findings: { path: string; rule: string; range: { start: { line: number } } }[] };
    assert.deepEqual(findings.map((f) => `${f.path}\t${f.range.start.line}\t${f.rule}`).sort(), expectedOf(application));
  });
}

// `room-assumes-one-node` needs the module that an edit adds. test/cli/state-on-one-node.test.ts shows it.
test('the examples show a finding of every rule that is on by default', () => {
  const shown = new Set(applications.flatMap(expectedOf).map((line) => line.split('\t')[2]));
  const missing = rules.filter((rule) => !rule.strict && !shown.has(rule.id)).map((rule) => rule.id);
  assert.deepEqual(missing, ['room-assumes-one-node']);
});

test('examples/inventory-fixed: check reports nothing', async () => {
  const { status, stdout, stderr } = await netsplit(['check', '--fail-on', 'info'], { cwd: path.resolve('examples/inventory-fixed') });
  assert.equal(status, 0, stderr);
  assert.match(stdout + stderr, /No findings in 35 files/);
});

test('code that only looks like a mistake is not reported', async (t) => {
  const cwd = fixture(t, '../lookalikes');
  // The fixture has one true positive, since Horde does not enforce a quorum, so turn that rule off.
  const { stdout, stderr } = await netsplit(['check', '--rule', 'horde-quorum-not-enforced=off'], { cwd });
  assert.equal(stdout + stderr, 'netsplit: No findings in 16 files.\n');
});
