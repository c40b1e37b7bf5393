/** The log lines of a symptom: nodes disagree after a partition. */
import { certain, likely } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './nodes-disagree.md';

export const nodesDisagree: Symptom = symptomOf(page, [
  {
    origin: 'OTP: mnesia_event.erl',
    causes: ['mnesia-diverged'],
    forms: [
      'inconsistent_database, <reason>, <peer>}',
      'inconsistent_database, :running_partitioned',
      'inconsistent_database, :starting_partitioned',
    ],
    suggests: ({ values }) => [(values.reason === 'bad_decision' ? likely : certain)('mnesia-diverged')],
  },
]);
