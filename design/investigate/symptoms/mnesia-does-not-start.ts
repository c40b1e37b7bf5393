/** The log lines of a symptom: Mnesia does not start, or does not join the other nodes. */
import { certain, likely, possible } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './mnesia-does-not-start.md';

export const mnesiaDoesNotStart: Symptom = symptomOf(page, [
  {
    forms: ['Bad cookie in table definition', 'Incompatible schema cookies', 'Bad cookies. Cannot merge definitions'],
    suggests: () => [certain('mnesia-created-separately')],
  },
  { forms: ['merge_schema_failed', 'Failed to merge schema'], isVague: true, suggests: () => [possible('mnesia-created-separately')] },
  { forms: ['badarg, :schema, :unknown}'], suggests: () => [likely('mnesia-directory-of-other-node')] },
  {
    forms: [
      'bad_type, <module>, :disc_copies, <peer>}',
      'bad_type, <module>, :disc_only_copies, <peer>}',
      'Incompatible schema storage types',
    ],
    suggests: () => [likely('mnesia-schema-in-memory')],
  },
  {
    forms: ['wait_for_tables(…) {:timeout, [', 'timeout_waiting_for_tables'],
    isVague: true,
    suggests: () => [possible('mnesia-directory-of-other-node'), possible('mnesia-waits-for-replica')],
  },
]);
