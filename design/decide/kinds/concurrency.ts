import type { Option } from '../option';
import { kindFrom } from '../option-page';
import { postgres } from '../options/postgres';
import { reuseFromKind } from '../variants';
import page from './concurrency.md';

const renewStep = 'Renew the slot every 20 seconds during the work, and stop if the renewal fails.';
const releaseStep = 'Release it when the work ends.';
const releaseAndCleanStep = `${releaseStep} Call \`clean/0\` daily, for the slots that nobody released.`;
const crashWarning = 'The slots of a crashed node stay taken until they expire: a minute.';
const noWaitingQueueReason = 'It refuses work over the limit, and here that must wait in order.';
const lacksIndefiniteHold = { lacks: 'A slot expires unless it is renewed, and here it must last until it is released.' };
const obanLimitWarning = 'The `limit` of an Oban queue holds for each node. Only Oban Pro has one for the cluster.';

const queueOverrides: Partial<Option> = {
  name: 'Queue for slots in Postgres',
  recipe: 'queue',
  sentence: (subject) => `Limit ${subject} with a queue in Postgres: the first in line hold the slots, and the rest wait in order.`,
  steps: [
    'Call `take/3` before the work, and again every second on `{:error, :waiting}`. The same call renews the slot.',
    renewStep,
    releaseAndCleanStep,
  ],
  watch: [
    'The queue stores places, not the work: keep work that must survive a deploy in a job or a row.',
    'A waiter that does not call for a minute loses its place. Each call is a transaction: with hundreds of waiters, poll less often.',
    obanLimitWarning,
  ],
};

export const concurrency = kindFrom(page, {
  detail: 'Open connections, streams or exports for each client.',
  keywords: ['semaphore', 'slots', 'pool', 'parallel', 'limit'],
  requires: ['Eventual', 'The limit holds approximately, and a crash frees its slots.'],
  subject: 'what runs at once',
  normal: { runs: ['postgres'], late: 'seconds', writesPerSecond: 10, ordered: false },
  fits: {
    'share-per-node': [
      7,
      'No request waits, and a slot ends with its process, but the limit is approximate.',
      ({ nodes, twice }) => ({
        unordered: noWaitingQueueReason,
        ...(nodes !== 1 && twice === 'damage' && { lacks: 'Each node that joins adds a share.' }),
        propagationDelay: ['seconds', 'A client can be refused on one node while others have room.'],
      }),
    ],
    redis: [
      9,
      'One count for all nodes, and slots that nobody releases expire, but each is a round trip.',
      ({ twice, held }) => ({
        ...(held === 'indefinitely' && lacksIndefiniteHold),
        unordered: noWaitingQueueReason,
        ...(twice === 'damage' && { against: [2, 'A failover can give out a slot twice.'] }),
        steps: ['Call {the generated|your} `take/3` before the work. The same call renews the slot.', renewStep, releaseStep],
        watch: [crashWarning, 'Without Redis, `take/3` raises: decide whether the work then runs or is refused.'],
      }),
    ],
    claim: [
      8,
      'One exact count for all nodes, and slots that nobody releases expire.',
      ({ ordered, held }) => ({
        ...(held === 'indefinitely' && lacksIndefiniteHold),
        name: 'Slots in Postgres',
        keeps: 'shared',
        held: { moment: 'Each request costs two writes.' },
        most: { writesPerSecond: [500, 'each slot is a transaction under a lock'] },
        partition: postgres.partition,
        steps: [
          'Call `take/3` before the work, and refuse it on `{:error, :full}`. The same call renews the slot.',
          renewStep,
          releaseAndCleanStep,
        ],
        watch: [obanLimitWarning],
        ...(ordered && queueOverrides),
      }),
    ],
    postgres: [
      8,
      'A slot is a row: it lasts through crashes and deploys, with nothing to renew.',
      reuseFromKind('place', { fits: {} }, 'postgres', ({ held }) => ({
        name: 'A row for each holder in Postgres',
        unordered: noWaitingQueueReason,
        ...(held !== 'indefinitely' && { lacks: 'Nothing frees the slot of a holder that has crashed.' }),
      })),
    ],
  },
});
