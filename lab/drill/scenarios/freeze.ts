/** A paused VM or a suspended machine: the node wakes up and still believes what it did before. */
import { untilSteady } from '../partition';
import { type Scenario, silenceMs } from './scenario';

export const freeze: Scenario = {
  seconds: 12,
  async run(stage) {
    const { cluster, watch } = stage;
    // No look is then waiting for the node.
    await watch.now();
    await stage.untilRolesAreHeld();
    const [victim, ...others] = stage.byWeight();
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
    // What it believes first may last only until its timers have fired.
    await watch.now();
    // Two holders break an invariant only if they last for a second.
    await Promise.all([stage.hold(stage.history.drill.invariants.length > 0 ? 1500 : 500), untilSteady(stage)]);
    stage.step(`${victim} reconnects`);
    cluster.setLinks('open');
    await stage.settle();
  },
};
