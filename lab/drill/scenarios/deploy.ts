/** A rolling deploy of another version, and its rollback. The migrations run first, and are not rolled back. */
import type { Version } from '../../history/versions';
import type { Stage } from '../stage/stage';
import { bootOneByOne } from './boot';
import type { Scenario } from './scenario';

/**
 * Restarts each node with `version`. The node with the most important roles and names goes last, so that its processes get calls from nodes
 * that have already changed version.
 */
async function rollOutVersion(stage: Stage, version: Version, verb: string): Promise<void> {
  const { cluster, traffic } = stage;
  const order = [...stage.byImportance()].reverse();
  for (const label of order) {
    if (stage.isDamaged || !stage.roll?.goesOn()) return;
    traffic?.pause();
    stage.step(`${label} stops, and ${verb} the ${version} version`);
    await cluster.stop(label);
    cluster.version = version;
    await cluster.boot(label);
    await stage.settleAfterJoin();
    await traffic?.exchange(order);
  }
}

export const deploy: Scenario = {
  seconds: 36,
  form: bootOneByOne,
  async run(stage) {
    const { cluster, history } = stage;
    const { from = 'old', to = 'new' } = stage.roll ?? {};
    await stage.traffic?.exchange(cluster.up.slice(0, 1));
    if (cluster.hasDatabase) {
      if (history.deploy?.migrations.length) stage.step('the new migrations run, while the old version serves');
      if (from !== to && !(await cluster.migrate())) return stage.abandon();
      await stage.traffic?.exchange(cluster.up);
      await stage.settle();
    }
    await rollOutVersion(stage, to, 'boots with');
    await rollOutVersion(stage, from, 'rolls back to');
    stage.abandon();
  },
};
