/** The nodes start at the same moment, as after a deploy that replaces all of them. */
import { listOf, type Scenario } from './scenario';

export const bootTogether: Scenario = {
  seconds: 6,
  async form(stage, labels) {
    stage.step(`${listOf(labels)} boot at the same time`);
    await stage.cluster.start(labels);
  },
};
