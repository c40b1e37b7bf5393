/** The log lines of a symptom: the second node does not boot. */
import { likely } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './second-node-fails-to-boot.md';

export const secondNodeFailsToBoot: Symptom = symptomOf(page, [
  {
    origin: 'Elixir: Exception.format_exit/1; OTP: gen.erl',
    causes: ['global-name-taken'],
    forms: [
      '(EXIT) already started: <remote>',
      'failed_to_start_child, <module>, {:already_started, <remote>',
      'value: {:error, {:already_started, <remote>',
      'badmatch, {:error, {:already_started, <remote>',
    ],
    suggests: () => [likely('global-name-taken')],
  },
  {
    origin: 'PostgreSQL: slot.c',
    causes: ['replication-slot-in-use'],
    forms: ['replication slot <word> is active for PID <amount>'],
    suggests: () => [likely('replication-slot-in-use')],
  },
]);
