/** The nodes start at the same moment, as after a deploy that replaces all of them. */

import { joinWithAnd } from '../../../core/text/words';
import type { Scenario } from './scenario';

export const bootTogether: Scenario = {
  seconds: 6,
  async form(stage, labels) {
    stage.step(`${joinWithAnd(labels)} boot at the same time`);
    await stage.cluster.start(labels);
  },
};
