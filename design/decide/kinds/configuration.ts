import type { Kind, Option } from '../option';
import type { Answers } from '../questions';

const rareReadPenalty = ({ reads }: Answers): Partial<Option> =>
  reads === 'seldom' ? { against: [2, 'It caches what is seldom read.'] } : {};

const mergedSettings = ({ partition }: Answers): Partial<Option> => ({
  sentence: (subject) => `Keep ${subject} in a \`DeltaCrdt.AWLWWMap\` on every node, with safe defaults in your code.`,
  steps: [
    'Change a setting with {the generated|your} `put/3`, passing a group such as `:flags`, the name and the value.',
    'Read the group with `items/1`, and merge it over your defaults.',
    'Put `ready?/0` into the readiness probe, and deploy one node at a time.',
  ],
  watch: [
    'If all nodes stop at once, every setting returns to its default: move lasting changes into the code.',
    'A kill switch reaches only its own side of a partition: set it on both.',
    'If only reads must go on, a stored value with a copy on each node is safer.',
  ],
  ...(partition !== 'continue' && { against: [3, 'Of two concurrent changes, one is silently dropped.'] }),
});

export const configuration: Kind = {
  text: 'Settings and feature flags',
  detail: 'The same for all users, and changed by hand. A user’s own settings are ordinary data.',
  keywords: ['config', 'configuration', 'flags', 'toggles', 'settings', 'Khepri', 'etcd'],
  requires: ['Eventual', 'Every node ends up with the latest value.'],
  subject: 'the settings',
  normal: { runs: ['postgres'], nodes: 3, late: 'seconds', reads: 'often' },
  notRedis: 'Each read would be a round trip. For flags, FunWithFlags puts a cache in front of it.',
  fits: {
    'pubsub-cache': [10, 'Each node reads its own copy; a broadcast invalidates it, and the TTL covers a lost broadcast.', rareReadPenalty],
    polling: [9, 'No coordination: each node has a copy, and keeps it while the source is down.', rareReadPenalty],
    'fun-with-flags': [
      9,
      'A library made for on/off flags, with a cache on each node.',
      (answers) => ({
        ...rareReadPenalty(answers),
        propagationDelay: ['seconds', 'A node can return its cached flag until the invalidation arrives.'],
      }),
    ],
    etcd: [9, 'Made for configuration: nodes watch the keys for changes.'],
    khepri: [8, 'Small, read from memory, and changed in one order on every member, without a database.'],
    followers: [7, 'Hundreds of nodes read from memory, and only three have to agree.'],
    postgres: [
      10,
      'Every read is current, and there is no cache to invalidate.',
      ({ reads }) => reads === 'often' && { against: [3, 'Nearly every request would query it, and fail while the database is down.'] },
    ],
    ra: [6, 'Khepri does the same with less code.'],
    'delta-crdt': [7, 'Either side can change a setting. You give up durable storage, and one of two concurrent changes.', mergedSettings],
    mnesia: [4, 'A minority cannot read its settings, and must restart Mnesia.'],
  },
};
