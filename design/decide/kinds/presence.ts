import { kindFrom } from '../option-page';
import { syn } from '../options/syn';
import page from './presence.md';

export const presence = kindFrom(page, {
  detail: 'A list of people or devices, each with where and since when.',
  keywords: ['presence', 'online', 'Tracker', 'connected', 'heartbeat', 'CRDT'],
  requires: ['Eventual', 'The list converges on those who are connected.'],
  subject: 'who is online',
  normal: { runs: ['postgres'], writesPerSecond: 100, count: 10_000, nodes: 3 },
  obvious: ['presence'],
  fits: {
    presence: [10, 'Entries end with their process, and crashed nodes are noticed.'],
    redis: [8, 'Expiring entries scale to many users and need no cluster, but a crash is noticed late.'],
    batches: [
      7,
      'Only joins and leaves are written, so it scales to many users and needs no cluster.',
      {
        // Each lookup is a query.
        local: undefined,
        least: {},
        keeps: 'shared',
        without: {},
      },
    ],
    'counters-per-node': [4, 'Enough if only the number is shown.'],
    syn: [
      5,
      'Groups work, but grouping by user and the diffs are yours to build.',
      {
        steps: [syn.steps[0], 'Call `track/3` in the process of each connection.', 'List the users of a topic with `online/1`.'],
      },
    ],
    'delta-crdt': [4, 'It keeps the map, but does not remove the entries of a crashed node.'],
    postgres: [3, 'A write for each heartbeat, and stale entries after each crash.'],
  },
});
