/** The log lines of a symptom: the notifier of Oban does not reach the other nodes. */
import { notifierRecovered, stagerRecovered } from '../log/context';
import { findLater, type KnownLine, likely, possible, withRemainingCauses } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './oban-notifier-degraded.md';

const notifierIsolatedLine: KnownLine = {
  origin: 'Oban: telemetry.ex',
  causes: ['oban-behind-pooler', 'oban-notifier-flaps', 'database-unreachable'],
  forms: ["notifier can't receive messages from any nodes", 'Notifier.status() :isolated'],
  suggests(seen, log) {
    const recovered = findLater(seen, notifierRecovered, log) ?? findLater(seen, notifierSolitaryLine, log);
    return recovered
      ? [{ ...likely('oban-notifier-flaps', recovered), isResolved: true }]
      : withRemainingCauses(notifierIsolatedLine.causes);
  },
};

/** `:solitary` is normal until a node has connected to another. */
const notifierSolitaryLine: KnownLine = {
  origin: 'Oban: telemetry.ex',
  causes: ['oban-notifier-without-cluster'],
  forms: ['notifier only receiving messages from its own node', 'Notifier.status() :solitary'],
  suggests(seen, log) {
    if (findLater(seen, notifierRecovered, log)) return [];
    const other = log.all(notifierSolitaryLine).find(({ source }) => source !== seen.source);
    return [(other ? likely : possible)('oban-notifier-without-cluster', other)];
  },
  leavesOpen: 'A notifier that only hears its own node is normal if only one node runs Oban.',
};

export const obanNotifierDegraded: Symptom = symptomOf(page, [
  notifierIsolatedLine,
  notifierSolitaryLine,
  {
    origin: 'Oban: telemetry.ex',
    causes: ['oban-behind-pooler', 'oban-notifier-without-cluster'],
    forms: ['job staging switched to local mode'],
    isVague: true,
    suggests: (seen, log) =>
      findLater(seen, stagerRecovered, log) ? [] : [possible('oban-behind-pooler'), possible('oban-notifier-without-cluster')],
  },
  {
    origin: 'Oban: peers/global.ex, peers/database.ex',
    causes: ['oban-peers-differ'],
    forms: ['unexpected message: {:notification, :leader, %{"lock"'],
    suggests: () => [likely('oban-peers-differ')],
  },
  {
    origin: 'Oban: peer.ex',
    causes: ['connections-held-too-long', 'pool-too-small', 'database-unreachable'],
    forms: ['Oban.Peer.leader?/2 check failed', 'Oban.Peer.get_leader/2 check failed', ':leader?, <amount>)…(EXIT) time out…Oban.'],
    isVague: true,
  },
]);
