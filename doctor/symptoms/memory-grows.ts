/** The log lines of a symptom: memory grows after a deploy. */
import { likely } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './memory-grows.md';

export const memoryGrows: Symptom = symptomOf(page, [
  {
    origin: 'OTP: mnesia_event.erl',
    causes: ['mnesia-overloaded'],
    forms: ['Mnesia is overloaded: {<reason>,'],
    suggests: () => [likely('mnesia-overloaded')],
  },
]);
