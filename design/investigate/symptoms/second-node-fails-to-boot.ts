/** The log lines of a symptom: the second node does not boot. */
import { likely } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './second-node-fails-to-boot.md';

export const secondNodeFailsToBoot: Symptom = symptomOf(page, [
  {
    // The first number of a pid is 0 on its own node.
    forms: ['(EXIT) already started: #PID<<number>.'],
    suggests: ({ values }) => (values.number === '0' ? [] : [likely('global-name-taken')]),
  },
]);
