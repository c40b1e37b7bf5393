/** Someone connects `iex` or a tool to the cluster as a visible node. */
import { consoleLabel } from '../../history/drill';
import type { Scenario } from './scenario';

export const consoleJoins: Scenario = {
  seconds: 6,
  async run(stage) {
    stage.step(`a node without the application joins, as ${stage.cluster.nameOf(consoleLabel)}`);
    const label = await stage.cluster.openConsole();
    await stage.hold(1500);
    await stage.settle();
    if (stage.isDamaged) return;
    stage.step('the node without the application leaves');
    await stage.cluster.stop(label);
    await stage.settle();
  },
};
