/** Compares what a generated drill measured on each side of a cut with what the wizard states about the option. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Measurement } from '../../core/picture/types';
import { decide, selectedOptionOf } from '../../design/decide/decide';
import type { Case } from './cases';

/** An entry of `drills` in the JSON report. */
export interface DrillReport {
  readonly path: string;
  readonly nodes: number;
  readonly consistency?: Measurement;
}

export function checkClaims(t: TestContext, { recipes = {}, generatedDrills }: Case, drills: readonly DrillReport[]): void {
  for (const { path, nodes, consistency } of drills) {
    if (!generatedDrills || !consistency) continue;
    const [, id] = Object.entries(recipes).find(([name]) => path === `test/netsplit/${name}.drill.exs`) ?? assert.fail(path);
    const [option = '', kind = ''] = id.split(' ');
    const selected = selectedOptionOf(decide({ kind: kind === 'other' ? 'state' : kind, option, nodes }));
    assert.equal(selected?.option, option);
    const { sides, cap, consistency: level } = selected.guarantee;
    assert.ok(sides, `${id} states no sides.`);
    const measured = Object.fromEntries(consistency.sides.map(({ role, reads, writes }) => [role, { reads, writes }]));
    t.diagnostic(`${id}: ${consistency.headline} ${JSON.stringify(measured)} ${consistency.conclusion}`);

    // If only the majority writes, its reads are stale only while a member lags, which a run need not catch.
    const missedLag = sides.majority.reads === 'stale' && sides.minority.writes === 'fail' && measured.majority?.reads === 'current';
    assert.deepEqual(measured, missedLag ? { ...sides, majority: { ...sides.majority, reads: 'current' } } : sides);
    assert.equal(consistency.level, level === 'linearizable' ? level : 'eventual');
    assert.equal(consistency.agreed, true);
    if (level === 'linearizable' || cap === 'AP') assert.equal(consistency.behaved, cap);
  }
}
