/** Kills every node at once, and restarts them. Only what they had written to a file or a database survives. */
import type { Scenario } from './scenario';

/** How long the restarted nodes get to answer a read before the writes resume. */
const firstReadMs = 5000;

export const killAll: Scenario = {
  seconds: 9,
  async run(stage) {
    const { cluster, clients } = stage;
    // The newest writes are the most likely to be only in memory.
    await stage.hold(1000);
    const labels = cluster.up;
    stage.step('all nodes are killed at once');
    await Promise.all(labels.map((label) => cluster.kill(label)));
    // A new write would hide the loss of an old one.
    clients?.holdWrites(labels);
    const since = cluster.now();
    stage.step('all nodes restart');
    await cluster.load(labels);
    await cluster.start(labels);
    await cluster.booted();
    if (clients) await stage.until(() => stage.isDamaged || clients.hasServed('get', labels, since), firstReadMs);
    await clients?.releaseWrites();
    await stage.settleAfterJoin();
  },
};
