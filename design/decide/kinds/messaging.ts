import { kindFrom } from '../option-page';
import page from './messaging.md';

export const messaging = kindFrom(page, {
  detail: 'Messages to users, delivered live or read later.',
  keywords: ['PubSub', 'broadcast', 'chat', 'notifications', 'LiveView', 'channels', 'websocket'],
  requires: ['Eventual', 'Messages reach those who are connected.'],
  subject: 'messages',
  normal: { runs: ['postgres'], survives: true, writesPerSecond: 100, nodes: 3, regions: false, days: 365 },
  // A node that is cut off cannot reach the stored history, so going on means live delivery only.
  implied: ({ partition }) => (partition === 'continue' ? { survives: false } : {}),
  obvious: ['pubsub'],
  fits: {
    relay: [
      9,
      'Each message crosses to a region once, however many nodes it has.',
      ({ regions, writesPerSecond = 0 }) =>
        regions && writesPerSecond >= 1_000 && { least: { nodes: [6, 'with so few in each region, a relay saves nothing'] } },
    ],
    'stored-messages': [
      9,
      'Readers who were offline load what they missed.',
      ({ survives }) => !survives && { against: [3, 'It needs a table and a new API, where a broadcast is enough.'] },
    ],
    pubsub: [
      10,
      'Fast and simple for those who are connected; the others miss the message.',
      ({ partition }) =>
        partition === 'continue' && {
          why: 'Each side keeps delivering its own messages. You give up the history, and delivery to the other side.',
        },
    ],
    'key-value': [8, 'A partition for each conversation, sorted by time: it grows with its nodes.'],
    shards: [7, 'Each room lives in one database: only worth it when one primary cannot keep up.'],
    redis: [
      8,
      'It carries broadcasts between nodes that cannot connect to each other, but adds a hop and keeps nothing.',
      {
        name: 'Phoenix.PubSub with the Redis adapter',
        keeps: 'memory',
      },
    ],
    log: [5, 'It keeps the order, but not who has read what.'],
    ra: [3, 'It orders messages; history and search are yours to build.'],
    'delta-crdt': [1, 'Messages as keys grow without end, in the memory of every node.'],
  },
});
