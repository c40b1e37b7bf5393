/** The log lines of a symptom: :global kills a process because two nodes registered its name. */
import { disconnected, nodeDown } from '../log/context';
import { overlappingPartitions, tickTimeout } from '../log/known/lost-connection';
import { certain, likely, mayPrecede, possible } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './global-name-conflict.md';

export const globalNameConflict: Symptom = symptomOf(page, [
  {
    forms: ['Name conflict terminating {<module>,', 'Name conflict terminating'],
    suggests(seen, log) {
      if (seen.values.module?.includes('Swoosh.')) return [certain('swoosh-local-storage')];
      const lost = [tickTimeout, overlappingPartitions, disconnected, nodeDown]
        .flatMap((line) => log.all(line))
        .find((other) => mayPrecede(other, seen));
      return lost
        ? [likely('conflict-after-partition', lost), possible('registered-before-connecting')]
        : [likely('registered-before-connecting'), possible('conflict-after-partition')];
    },
  },
]);
