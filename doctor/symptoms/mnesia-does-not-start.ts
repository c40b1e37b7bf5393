/** The log lines of a symptom: Mnesia does not start, or does not join the other nodes. */
import { likely, possible } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './mnesia-does-not-start.md';

export const mnesiaDoesNotStart: Symptom = symptomOf(page, [
  {
    origin: 'OTP: mnesia_schema.erl',
    causes: ['mnesia-created-separately'],
    forms: ['Bad cookie in table definition', 'Incompatible schema cookies', 'Bad cookies. Cannot merge definitions'],
  },
  {
    origin: 'OTP: mnesia_controller.erl',
    causes: ['mnesia-created-separately'],
    forms: ['merge_schema_failed', 'Failed to merge schema'],
    isVague: true,
    suggests: () => [possible('mnesia-created-separately')],
  },
  {
    origin: 'OTP: mnesia_schema.erl',
    causes: ['mnesia-directory-of-other-node'],
    forms: ['badarg, :schema, :unknown}'],
    suggests: () => [likely('mnesia-directory-of-other-node')],
  },
  {
    origin: 'OTP: mnesia_schema.erl',
    causes: ['mnesia-schema-in-memory', 'mnesia-directory-of-other-node'],
    forms: [
      'bad_type, <module>, :disc_copies, <peer>}',
      'bad_type, <module>, :disc_only_copies, <peer>}',
      'Incompatible schema storage types',
    ],
    suggests: () => [likely('mnesia-schema-in-memory')],
  },
  {
    origin: 'OTP: mnesia_controller.erl; RabbitMQ',
    causes: ['mnesia-directory-of-other-node', 'mnesia-waits-for-replica'],
    forms: ['wait_for_tables(…) {:timeout, [', 'timeout_waiting_for_tables'],
    isVague: true,
  },
  {
    origin: 'OTP: mnesia_loader.erl, mnesia_schema.erl',
    causes: ['mnesia-replica-not-active'],
    forms: [
      'system_limit, <module>, {<name>, :none_active}',
      'none_active}',
      'aborted, {:not_active,',
      'All replicas on diskfull nodes are not active yet',
    ],
  },
  {
    origin: 'OTP: mnesia_tm.erl',
    causes: ['mnesia-stopped'],
    forms: ['node_not_running, <name>}'],
    suggests: () => [likely('mnesia-stopped')],
  },
  {
    origin: 'OTP: mnesia.erl',
    causes: ['mnesia-table-missing', 'mnesia-waits-for-replica', 'mnesia-directory-of-other-node'],
    forms: ['aborted, {:no_exists,'],
    isVague: true,
  },
  {
    origin: 'OTP: mnesia_tm.erl',
    causes: ['mnesia-no-majority'],
    forms: ['aborted, {:no_majority,'],
  },
]);
