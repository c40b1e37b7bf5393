/** NTP steps the wall clock of one node. A lease fails if a rival's clock is ahead, or the holder's is behind. */
import type { Label } from '../../history/drill';
import type { Stage } from '../stage';
import type { Scenario } from './scenario';

/** Longer than most leases. */
const offsetMs = 90_000;

async function step(stage: Stage, label: Label, offset: number): Promise<void> {
  stage.step(`the clock of ${label} jumps ${offsetMs / 1000} s ${offset > 0 ? 'ahead' : 'back'}`);
  await stage.cluster.shiftClock(label, offset);
  // With an invariant there may be a lease, which is renewed only every few seconds.
  await stage.hold(stage.history.drill.invariants.length > 0 ? 6000 : 2500);
  stage.step(`the clock of ${label} is corrected`);
  await stage.cluster.shiftClock(label, 0);
}

export const clock: Scenario = {
  seconds: 8,
  async run(stage) {
    const rival = stage.byWeight().at(-1);
    if (rival !== undefined) await step(stage, rival, offsetMs);
    const [holder] = stage.byWeight();
    if (holder !== undefined && !stage.isDamaged) await step(stage, holder, -offsetMs);
    await stage.settle();
  },
};
