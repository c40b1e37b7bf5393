import type { UseCase } from '../assessment';
import type { Option } from '../option';
import { kindFrom } from '../option-page';
import { pubsubCache } from '../options/pubsub-cache';
import type { Answers } from '../questions';
import { reuseFromKind } from '../variants';
import { counter } from './counter';
import page from './leaderboard.md';

const postgresRankLimits = ({ count = 0 }: Answers): Partial<Option> => ({
  most: { writesPerSecond: [5_000, 'each point updates a row and its index'] },
  ...(count > 1_000_000 && { against: [5, 'A rank counts every row above it, and here those are millions.'] }),
});

/** Scores change too often to broadcast, so the copies only expire, as they do without a cluster. */
const withoutBroadcast = <One extends UseCase>(use: One): One => ({ ...use, answers: { ...use.answers, network: 'none' } });

export const leaderboard = kindFrom(page, {
  detail: 'Scores in order: the top ten, and the rank of each player.',
  keywords: ['ranking', 'rank', 'high score', 'scoreboard', 'top', 'sorted set', 'trending', 'standings'],
  requires: ['Eventual', 'Every point counts, and all nodes end up with the same order.'],
  subject: 'the scores',
  normal: { runs: ['postgres'], count: 10_000, writesPerSecond: 100, late: 'seconds', reads: 'seldom', survives: true },
  fits: {
    redis: [10, 'A sorted set returns any rank in logarithmic time, but each read is a round trip.'],
    postgres: [9, 'An index returns the top, and points commit with what earned them.', postgresRankLimits],
    'pubsub-cache': [
      10,
      'Points commit in Postgres, and repeated reads are served from memory.',
      (answers) => ({
        on: ['postgres'],
        recipe: 'scores',
        without: {},
        sends: undefined,
        guarantee: (use) => pubsubCache.guarantee(withoutBroadcast(use)),
        assessment: (use) => pubsubCache.assessment(withoutBroadcast(use)),
        ...(answers.reads !== 'often' && { against: [3, 'Few requests read it, so a copy saves little.'] }),
        ...postgresRankLimits(answers),
      }),
    ],
    batches: [
      7,
      'Points are summed in memory, so a burst is one write for each player.',
      reuseFromKind('counter', counter, 'batches', { local: undefined }),
    ],
    'delta-crdt': [7, 'Every node sorts its own copy, without a database. Each player needs a single writer.', { readEverywhere: true }],
  },
});
