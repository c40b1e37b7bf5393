/** The log lines of a symptom: nodes disagree after a partition. */
import { certain } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './nodes-disagree.md';

export const nodesDisagree: Symptom = symptomOf(page, [
  {
    forms: [
      'inconsistent_database, <reason>, <peer>}',
      'inconsistent_database, :running_partitioned',
      'inconsistent_database, :starting_partitioned',
    ],
    suggests: () => [certain('mnesia-diverged')],
  },
]);
