/** Jumps one node's wall clock, as NTP can. A lease breaks if a contender's clock is ahead or the holder's is behind. */
import type { Label } from '../../history/drill';
import { isolateBriefly } from '../stage/partition';
import type { Stage } from '../stage/stage';
import { heal } from './cut';
import type { Scenario } from './scenario';

/** The size of the jump, chosen to exceed most lease durations. */
const offsetMs = 90_000;

async function jumpClock(stage: Stage, label: Label, offset: number): Promise<void> {
  stage.step(`the clock of ${label} jumps ${offsetMs / 1000} s ${offset > 0 ? 'ahead' : 'back'}`);
  await stage.cluster.shiftClock(label, offset);
}

async function restoreClock(stage: Stage, label: Label): Promise<void> {
  stage.step(`the clock of ${label} is corrected`);
  await stage.cluster.shiftClock(label, 0);
}

async function jumpAndRestoreClock(stage: Stage, label: Label, offset: number): Promise<void> {
  await jumpClock(stage, label, offset);
  // Wait longer if there is an invariant: it may depend on a lease that is renewed only every few seconds.
  await stage.hold(stage.history.drill.invariants.length > 0 ? 6000 : 2500);
  await restoreClock(stage, label);
}

/**
 * The jump follows the cut, or a renewal would move the lease to the new time. Unlike in `cut`, the node keeps writing: a leader may
 * acknowledge writes alone just until it steps down.
 */
async function jumpBackInCuts(stage: Stage): Promise<void> {
  for (const label of stage.byImportance()) {
    if (stage.isDamaged) break;
    await isolateBriefly(stage, label, () => jumpClock(stage, label, -offsetMs));
    await restoreClock(stage, label);
  }
  await heal(stage);
}

export const clock: Scenario = {
  seconds: 8,
  briefCuts: (nodes) => nodes,
  async run(stage) {
    const rival = stage.byImportance().at(-1);
    if (rival !== undefined) await jumpAndRestoreClock(stage, rival, offsetMs);
    const [holder] = stage.byImportance();
    if (holder !== undefined && !stage.isDamaged) await jumpAndRestoreClock(stage, holder, -offsetMs);
    if (stage.clients && !stage.isDamaged) await jumpBackInCuts(stage);
    else await stage.settle();
  },
};
