/** Jumps one node's wall clock, as NTP can. A lease breaks if a contender's clock is ahead or the holder's is behind. */
import type { Label } from '../../history/drill';
import type { Stage } from '../stage/stage';
import type { Scenario } from './scenario';

/** The size of the jump, chosen to exceed most lease durations. */
const offsetMs = 90_000;

async function jumpAndRestoreClock(stage: Stage, label: Label, offset: number): Promise<void> {
  stage.step(`the clock of ${label} jumps ${offsetMs / 1000} s ${offset > 0 ? 'ahead' : 'back'}`);
  await stage.cluster.shiftClock(label, offset);
  // Wait longer if there is an invariant: it may depend on a lease that is renewed only every few seconds.
  await stage.hold(stage.history.drill.invariants.length > 0 ? 6000 : 2500);
  stage.step(`the clock of ${label} is corrected`);
  await stage.cluster.shiftClock(label, 0);
}

export const clock: Scenario = {
  seconds: 8,
  async run(stage) {
    const rival = stage.byImportance().at(-1);
    if (rival !== undefined) await jumpAndRestoreClock(stage, rival, offsetMs);
    const [holder] = stage.byImportance();
    if (holder !== undefined && !stage.isDamaged) await jumpAndRestoreClock(stage, holder, -offsetMs);
    await stage.settle();
  },
};
