/** The log lines of a symptom: :global kills a process because two nodes registered its name. */
import { disconnectedLine, nodeDownMessageLine } from '../log/context';
import { overlappingPartitions, tickTimeout } from '../log/known/lost-connection';
import { certain, likely, mayPrecede, possible, withDistinguishingValue } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './global-name-conflict.md';

export const globalNameConflict: Symptom = symptomOf(page, [
  {
    origin: 'OTP: global.erl',
    causes: ['registered-before-connecting', 'conflict-after-partition'],
    forms: ['Name conflict terminating {<module>,', 'Name conflict terminating'],
    suggests(seen, log) {
      if (seen.values.module?.includes('Swoosh.')) return [withDistinguishingValue(seen.values.module, certain('swoosh-local-storage'))];
      const lost = [tickTimeout, overlappingPartitions, disconnectedLine, nodeDownMessageLine]
        .flatMap((line) => log.all(line))
        .find((other) => mayPrecede(other, seen));
      return lost
        ? [likely('conflict-after-partition', lost), possible('registered-before-connecting')]
        : [possible('registered-before-connecting'), possible('conflict-after-partition')];
    },
  },
  {
    origin: 'Horde: registry_impl.ex; syn: syn_registry.erl',
    causes: ['registry-name-conflict'],
    forms: ['name_conflict, {…}, <module>, #PID', 'Registry CONFLICT for name', 'syn_resolve_kill,'],
  },
]);
