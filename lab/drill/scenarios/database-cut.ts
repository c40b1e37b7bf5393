/** One node loses its database, as in a failover: the server releases the node's locks while the node still believes that it holds them. */
import { type Scenario, silenceMs } from './scenario';

export const databaseCut: Scenario = {
  seconds: 15,
  obstacle: ({ hasDatabase }) => (hasDatabase ? undefined : 'The project configures no Ecto Repo, so a node has no database to lose.'),
  async run(stage) {
    const { cluster, watch } = stage;
    await watch.now();
    const ranked = stage.byImportance();
    const holding = (wanted: string) => ranked.filter((label) => stage.heldBy(label).some(({ registry }) => registry === wanted));
    const locking = stage.byImportance(await cluster.lockHolders());
    const [victim] = [...holding('role'), ...locking, ...holding('oban'), ...ranked];
    if (victim === undefined) return;
    // Expect only roles and Oban leadership to move: the nodes stay connected, so registered names are unaffected.
    const held = stage.heldBy(victim).filter(({ registry }) => registry === 'role' || registry === 'oban');
    const others = ranked.filter((label) => label !== victim);

    stage.step(`${victim} is cut off from the database: its connections go silent`);
    cluster.setDatabase(victim, 'silent');
    await stage.hold(silenceMs);
    stage.step(`the database closes the sessions of ${victim}, which does not hear of it`);
    cluster.setDatabase(victim, 'closed');
    await stage.hold(1000);
    await stage.untilTakenOver(held, others, stage.history.settle.ms);
    const lockMovesUntil = locking.includes(victim) ? cluster.now() + stage.takeoverMs : 0;
    while (cluster.now() < lockMovesUntil && (await cluster.lockHolders()).length === 0) await watch.next();
    // Keep the fault long enough for the oracle to confirm two simultaneous holders, which takes `overlapMs`.
    await stage.hold(1500);
    stage.step(`${victim} reaches the database again`);
    cluster.setDatabase(victim, 'open');
    await stage.settle();
  },
};
