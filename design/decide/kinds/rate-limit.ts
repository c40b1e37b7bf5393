import type { Option } from '../option';
import { kindFrom } from '../option-page';
import type { Answers } from '../questions';
import page from './rate-limit.md';

const approximateCountPenalty = ({ twice }: Answers): Partial<Option> =>
  twice === 'damage' ? { against: [5, 'A burst or a restart lets too many pass.'] } : {};

const writePerRequestReason = 'Each request is a write, for a count that may be approximate.';

export const rateLimit = kindFrom(page, {
  detail: 'A maximum number of requests per client and minute.',
  keywords: ['throttle', 'throttling', 'quota', 'Hammer', '429'],
  requires: ['Eventual', 'The limit holds approximately across nodes.'],
  subject: 'requests',
  normal: { runs: ['postgres'], late: 'seconds', survives: false, nodes: 3, writesPerSecond: 100 },
  neverAsks: ['writesPerSecond'],
  fits: {
    redis: [
      10,
      'One count for all nodes, with an expiry, but each request waits for a round trip.',
      ({ twice }) => ({
        // The generated limiter fails open.
        cutOff: 'continue',
        ...(twice === 'harmless' && { against: [2, 'Each request waits for Redis, although an approximate count would do.'] }),
        ...(twice === 'damage' && { against: [3, 'A failover or an outage lets too many pass.'] }),
      }),
    ],
    'counters-per-node': [
      9,
      'No request waits, but the limit is approximate: in a burst, each node may allow all of it.',
      (answers) => ({
        ...approximateCountPenalty(answers),
        name: 'A counter on each node, broadcast to the others',
        propagationDelay: ['seconds', 'A client can pass the limit for a second.'],
        most: {
          nodes: [20, 'every node is told of every client'],
          writesPerSecond: [10_000, 'every node is told of every client'],
        },
      }),
    ],
    'share-per-node': [9, 'The limit roughly holds if load is spread evenly, and no request waits.', approximateCountPenalty],
    'hash-ring': [6, 'One owner counts each client, and each request asks it.'],
    'delta-crdt': [4, 'The sum arrives after the requests that it should have stopped.'],
    postgres: [
      10,
      'The count stays exact, across nodes and deploys.',
      ({ twice, survives, late, partition }) => ({
        most: { writesPerSecond: [5_000, 'each request is a write to one primary'] },
        ...(twice !== 'damage' &&
          late !== 'now' &&
          (twice === 'harmless' || late === 'minutes') && { against: [2, writePerRequestReason] }),
        ...(twice !== 'damage' && !survives && partition !== 'refuse' && { against: [5, writePerRequestReason] }),
        // Refusing needs one shared count, so storing it is no excess.
        ...(partition === 'refuse' && { keeps: 'shared' }),
      }),
    ],
    batches: [
      9,
      'No request waits and the count survives a deploy, but a client can exceed the quota between two flushes.',
      ({ twice, survives }) => ({
        on: ['postgres'],
        without: {},
        ...(!survives && { against: [3, 'It needs a table, where counting in memory is enough.'] }),
        ...(twice === 'damage' && { lacks: 'A burst or a crash lets too many pass, and here that does damage.' }),
      }),
    ],
    ra: [1, 'Each request would wait for a quorum.'],
  },
});
