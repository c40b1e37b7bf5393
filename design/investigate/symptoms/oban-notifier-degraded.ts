/** The log lines of a symptom: the notifier of Oban does not reach the other nodes. */
import { notifierRecovered, stagerRecovered } from '../log/context';
import { after, type LogLine, likely, possible } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './oban-notifier-degraded.md';

const isolated: LogLine = {
  forms: ["notifier can't receive messages from any nodes", 'Notifier.status() :isolated'],
  suggests(seen, log) {
    const recovered = after(seen, notifierRecovered, log) ?? after(seen, solitary, log);
    return recovered
      ? [{ ...likely('oban-notifier-flaps', recovered), isResolved: true }]
      : [likely('oban-behind-pooler'), possible('oban-notifier-flaps')];
  },
};

/** Every node is solitary until it has met another. */
const solitary: LogLine = {
  forms: ['notifier only receiving messages from its own node', 'Notifier.status() :solitary'],
  suggests(seen, log) {
    if (after(seen, notifierRecovered, log)) return [];
    const other = log.all(solitary).find(({ source }) => source !== seen.source);
    return [(other ? likely : possible)('oban-notifier-without-cluster', other)];
  },
  leavesOpen: 'A notifier that only hears its own node is normal if only one node runs Oban.',
};

export const obanNotifierDegraded: Symptom = symptomOf(page, [
  isolated,
  solitary,
  {
    forms: ['job staging switched to local mode'],
    isVague: true,
    suggests: (seen, log) =>
      after(seen, stagerRecovered, log) ? [] : [possible('oban-behind-pooler'), possible('oban-notifier-without-cluster')],
  },
]);
