/** Discovery finds the other nodes only after the application has started. */

import { joinWithAnd } from '../../../core/text/words';
import type { Scenario } from './scenario';

export const meet: Scenario = {
  seconds: 8,
  async form(stage, labels) {
    const { cluster } = stage;
    stage.step(`${joinWithAnd(labels)} boot without reaching each other`);
    cluster.setLinks(
      'closed',
      labels.map((label) => [label]),
    );
    await cluster.start(labels);
    await stage.hold(stage.traits.warmUpMs + 1500);
    stage.step('the nodes connect');
    cluster.setLinks('open');
  },
};
