/** Phoenix.PubSub and Phoenix.Tracker: broadcasts and presence across connected nodes. */
import { type Hover, hoverOf, hoversForKindAndVariants } from './hover';
import type { Library, LibraryFunctionTable, Packages } from './library';
import { deliversPerSidePreset, mergesOnHealPreset, type PartKind } from './part';

export const tracker: Library = {
  name: 'Phoenix.Tracker or Phoenix.Presence',
  partition: {
    majority: 'Lists only its own side. Entries from the other side disappear after `down_period`.',
    minority: 'The same.',
    heal: 'A node’s entries reappear after its next heartbeat: by default within 1.5 s if it has changes, and about 17 s if it is idle. Missed changes then sync.',
  },
  needs: [
    'Phoenix.PubSub with the same `pool_size` on every node.',
    'A `handle_diff/2` that only does local work, because it runs on every node.',
  ],
  references: ['https://hexdocs.pm/phoenix_pubsub/Phoenix.Tracker.html', 'https://hexdocs.pm/phoenix/Phoenix.Presence.html'],
};

export const pubsub: Library = {
  name: 'Phoenix.PubSub alone',
  partition: {
    majority: 'Delivers on its own side.',
    minority: 'Delivers on its own side.',
    heal: 'Messages sent during the partition do not reach the other side.',
  },
  needs: ['The same `pool_size` on every node.', 'Readers that load the current state on connect and after a reconnect.'],
  references: ['https://hexdocs.pm/phoenix_pubsub/Phoenix.PubSub.html'],
};

export const functions: LibraryFunctionTable = [
  ['Phoenix.PubSub', 'tells all nodes', 'broadcast', { topic: 1, value: 2 }],
  ['Phoenix.PubSub', 'tells all nodes', 'broadcast_from', { topic: 2, value: 3 }],
  ['Phoenix.PubSub', 'tells one node', 'direct_broadcast', { value: 3, leaves: 'is broadcast to other nodes' }],
  ['Phoenix.PubSub', 'listens', 'subscribe', { topic: 1 }],
  ['Phoenix.PubSub', 'stops listening', 'unsubscribe'],
  ['Phoenix.Tracker', 'finds processes', 'list get_by_key'],
  ['Phoenix.Tracker.State', 'finds processes', 'get_by_topic'],
  ['Phoenix.Tracker', 'writes store', 'track update', { value: 4, leaves: 'is replicated to other nodes' }],
];

const customAdapterKind: PartKind = {
  id: 'pubsub-adapter',
  heading: '`Phoenix.PubSub` with a custom adapter',
  purpose: 'messages',
  partition: {
    majority: 'Depends on the adapter. With a service such as Redis behind it, nodes that reach the service deliver to each other.',
    minority: 'The same. An adapter that connects the nodes directly delivers only on its own side.',
    heal: 'Missed messages are lost unless the adapter stores them.',
  },
  glance: ['Depends on the adapter', 'Depends on the adapter', 'Depends on the adapter'],
  needs: [],
  cases: [
    { when: { given: 'adapter' }, note: 'Uses the adapter {adapter}.' },
    { when: { given: 0, is: 'adapter:' }, note: 'The adapter is chosen at run time.' },
  ],
};

export const pubsubServerKind: PartKind = {
  ...pubsub,
  ...deliversPerSidePreset,
  id: 'pubsub',
  heading: '`Phoenix.PubSub`',
  rules: /^pubsub-/,
  found: [{ child: 'Phoenix.PubSub', name: ['{name}', '`Phoenix.PubSub`'] }],
  variants: [
    {
      ...customAdapterKind,
      when: [
        { given: 'adapter', isNot: 'Phoenix.PubSub.PG2' },
        { given: 0, is: 'adapter:' },
      ],
    },
  ],
};

const pubsubFunctionNames = 'broadcast broadcast! broadcast_from broadcast_from! subscribe';
const trackerFunctionNames = 'track untrack update list get_by_key';

export const hovers: readonly Hover[] = [
  ...hoversForKindAndVariants(
    pubsubServerKind,
    'Phoenix.PubSub',
    `child_spec direct_broadcast direct_broadcast! ${pubsubFunctionNames}`,
    'pubsub-pool-size-varies',
  ),
  ...hoversForKindAndVariants(pubsubServerKind, 'Phoenix.Endpoint', pubsubFunctionNames, 'pubsub-pool-size-varies'),
  hoverOf(tracker, 'Phoenix.Tracker', trackerFunctionNames, 'tracker-diff-cluster-broadcast', 'pubsub-pool-size-varies'),
  hoverOf(tracker, 'Phoenix.Presence', trackerFunctionNames, 'tracker-diff-cluster-broadcast', 'pubsub-pool-size-varies'),
];

export const parts: readonly PartKind[] = [
  {
    ...tracker,
    ...mergesOnHealPreset,
    id: 'tracker',
    heading: 'Phoenix Presence and trackers',
    glance: ['Lists its own side', 'Lists its own side', 'Merges both sides'],
    rules: /^tracker-/,
    found: [
      { use: 'Phoenix.Presence', isSetup: true },
      { use: 'Phoenix.Tracker', isSetup: true },
    ],
  },
  pubsubServerKind,
];

/** `recoversInMs` allows for the 30 s after which a tracker drops a silent replica. */
export const packages: Packages = {
  phoenix_pubsub: {
    version: '2.2.0',
    exportsSince: '2.0.0',
    requirement: '~> 2.1',
    recoversInMs: 40_000,
    waitsOnlyWith: /Phoenix\.(?:Tracker|Presence)/,
  },
};

/** The option of `subscribe` that names a module which delivers the messages, and may change them. Older versions ignore it. */
export const senderOption = { name: 'sender', package: 'phoenix_pubsub', since: '2.4' } as const;

/**
 * The Redis adapter. From `filtersByNameSince` on, it drops broadcasts that carry its own `node_name`. Older versions compare a random
 * reference.
 */
export const redisAdapter = { module: 'Phoenix.PubSub.Redis', package: 'phoenix_pubsub_redis', filtersByNameSince: '3' } as const;
