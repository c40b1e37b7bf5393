import type { Option } from '../option';
import { kindFrom } from '../option-page';
import { pubsubCache } from '../options/pubsub-cache';
import page from './cache.md';

const repeatedMissReason = 'Every node pays for the same miss.';
const lacksPurge = { lacks: 'The copies on other nodes stay until they expire, and here they must be purged on demand.' };
const lacksOutageReads = { lacks: 'An expired entry needs the source, and here reads must work while that is down.' };

const staleReadOverrides: Partial<Option> = {
  why: 'Each node serves its last copy of a key while the source is down.',
  watch: [
    'A key that a node has not loaded within `@stale`, or since its start, still fails: read the keys that must work at boot and on a timer.',
    'When the source is down, the loader must raise one of `@outages`: any other exception drops the copy, and an error that it returns is cached as the value.',
  ],
};

const staleWithoutCluster: Partial<Option> = {
  ...pubsubCache.without?.['no-cluster'],
  ...staleReadOverrides,
  recipe: 'stale',
  sentence: (subject) => `Keep ${subject} in the memory of each node, and serve the last copy while the source is down.`,
  partition: {
    majority: 'Reads and writes succeed.',
    minority: 'Serves each copy for up to an hour (`@stale`).',
    heal: 'Expired copies are reloaded when they are read.',
  },
  steps: [
    'Read with {the generated|your} `get/2`, passing the key and a loader function.',
    'Set `@expiry` (one minute) to the staleness you accept: `invalidate/1` reaches only its own node.',
    'Set `@stale` (one hour) above the longest outage that reads must survive.',
  ],
};

export const cache = kindFrom(page, {
  detail: 'Cached copies of data whose source is elsewhere.',
  keywords: ['Cachex', 'Nebulex', 'ETS', 'memoize', 'invalidation', 'TTL', 'purge', 'evict', 'bust'],
  requires: ['Eventual', 'A stale copy expires, and the source stays authoritative.'],
  subject: 'the copies',
  normal: { runs: ['postgres'], late: 'minutes', survives: false, costly: false, purge: false, outage: false },
  onlyCopies: true,
  neverAsks: ['writesPerSecond'],
  wording: {
    late: {
      text: 'After a change, how long may a node show the old value?',
      help: 'A new price, for example.',
      choices: [
        { id: 'now', text: 'Not even a millisecond', detail: 'All nodes read one shared copy.' },
        { id: 'seconds', text: 'A moment', detail: 'A broadcast clears the copies. A node that misses it stays stale.' },
        { id: 'minutes', text: 'A minute or more', detail: 'Until its copy expires.' },
      ],
    },
  },
  obvious: ['local-cache'],
  fits: {
    'local-cache': [
      10,
      'A miss reads the source, so nothing is replicated or agreed on.',
      ({ costly, purge, outage }) => ({
        ...(outage && lacksOutageReads),
        ...(costly && { against: [3, repeatedMissReason] }),
        ...(purge && lacksPurge),
      }),
    ],
    'pubsub-cache': [
      8,
      'Invalidation keeps the nodes from returning different values for long.',
      ({ costly, purge, network, outage }) => ({
        ...(outage && { ...staleReadOverrides, without: { 'no-cluster': staleWithoutCluster } }),
        ...(purge && network === 'none' && lacksPurge),
        // The source can be anything, so this needs no database.
        on: undefined,
        keeps: 'memory',
        ...(costly && { against: [1, repeatedMissReason] }),
      }),
    ],
    redis: [
      8,
      'One copy for all nodes, which survives a deploy, but each read is a round trip.',
      ({ outage }) => outage && lacksOutageReads,
    ],
    pubsub: [
      8,
      'One node pays for a miss, and all read from memory.',
      ({ costly, purge, outage }) => ({
        ...(outage && lacksOutageReads),
        ...(purge && lacksPurge),
        name: 'Memory of each node, filled by broadcast',
        decides: 'nobody',
        propagationDelay: ['minutes', 'Each node returns its copy until it expires.'],
        most: { nodes: [50, 'every value goes to every node'], gigabytes: [4, 'each node holds all of it'] },
        ...(!costly && { against: [4, 'Every node stores what only one has asked for.'] }),
      }),
    ],
    postgres: [
      7,
      'A query for each read, but expensive results survive a deploy.',
      ({ costly, purge, outage }) => ({
        ...(outage && lacksOutageReads),
        ...(purge && { unwritten: 'To purge an entry, delete its row: the code only deletes what has expired.' }),
        ...(!costly && { against: [4, 'Reading the copy from a table costs as much as a cheap miss.'] }),
      }),
    ],
    'hash-ring': [6, 'One copy of each key in the cluster, but most reads are remote calls.', ({ outage }) => outage && lacksOutageReads],
    'delta-crdt': [2, 'Every node stores and synchronises every entry.'],
    ra: [0, 'Consensus is wasted on data that can be recomputed.'],
  },
});
