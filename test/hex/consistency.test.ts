/** `put` and `get` on the real `:ra`: of its three queries, only `consistent_query` is linearizable. */
import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import type { Measurement } from '../../core/picture/types';
import { temporaryDirectory } from '../support/lab';
import { startDrill } from '../support/lab-cli';
import { copyLayers, hexEnv, prepareLibraries } from './project';

const ERL_LIBS = process.env.NETSPLIT_HEX_LIBS ?? path.join(prepareLibraries(), '_build/test/lib');
const root = temporaryDirectory();
copyLayers(['ra-reads'], root);

async function drill(query: string, expectedStatus: number, scenarios = 'cut') {
  const workload = ['--setup', 'Prices.form()', '--put', 'Prices.put(key, i)', '--get', `Prices.${query}(key)`];
  const args = [...workload, '--consistency', 'linearizable', '--scenario', scenarios, '--format', 'json', '--no-progress'];
  const { status, stdout, stderr } = await startDrill(root, args, { ...hexEnv, ERL_LIBS }).ended;
  assert.equal(status, expectedStatus, stdout + stderr);
  const { findings, drills }: { findings: { rule: string; path: string }[]; drills: [{ consistency: Measurement }] } = JSON.parse(stdout);
  const [{ consistency }] = drills;
  return {
    ...consistency,
    findings: findings.map(({ rule, path }) => `${rule} ${path}`),
    rows: consistency.sides.map(({ role, reads, writes }) => `${role} ${reads} ${writes}`),
  };
}

test('consistent_query behaves as CP through cuts, kills and clock jumps', async () => {
  const { rows, violations, behaved } = await drill('consistent_query', 0, 'cut,kill,kill-all,clock');
  assert.deepEqual([rows, violations, behaved], [['majority current accepted', 'minority fail fail'], 0, 'CP']);
});

for (const query of ['leader_query', 'local_query'])
  test(`${query} serves stale reads on a leader that is cut off`, async () => {
    const { headline, findings, rows, agreed, behaved } = await drill(query, 1);
    assert.match(headline, /^Not linearizable: a stale read\./);
    assert.deepEqual(new Set(findings), new Set(['drill-not-linearizable lib/prices.ex']));
    assert.deepEqual([rows[1], agreed, behaved], ['minority stale fail', true, undefined]);
  });
