/** Simulates a paused VM or a suspended machine: the node resumes with stale state. */
import { untilHoldersStable } from '../stage/partition';
import { type Scenario, silenceMs } from './scenario';

export const freeze: Scenario = {
  seconds: 12,
  async run(stage) {
    const { cluster, watch } = stage;
    // Let the current look finish, so that none is left waiting on the frozen node.
    await watch.now();
    await stage.untilRolesAreHeld();
    const [victim, ...others] = stage.byImportance();
    if (victim === undefined) return;
    const held = stage.heldBy(victim);
    stage.step(`${victim} is frozen`);
    cluster.setFrozen(victim, true);
    await stage.hold(silenceMs);
    stage.step(`the other nodes drop ${victim}`);
    cluster.setLinks('closed', [[victim], others.sort()]);
    await stage.untilTakenOver(held, others, stage.history.settle.ms);
    await stage.hold(500);
    stage.step(`${victim} wakes up`);
    cluster.setFrozen(victim, false);
    // Look immediately: the stale state may last only until the node's timers fire.
    await watch.now();
    // With invariants, stay disconnected long enough for the oracle to confirm two simultaneous holders, which takes `overlapMs`.
    await Promise.all([stage.hold(stage.history.drill.invariants.length > 0 ? 1500 : 500), untilHoldersStable(stage)]);
    stage.step(`${victim} reconnects`);
    cluster.setLinks('open');
    await stage.settle();
  },
};
