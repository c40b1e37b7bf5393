/** `Phoenix.Endpoint` stands for each endpoint of the project. A token may come back to any node, with the pid that it holds. */
import type { Functions } from './library';

export const functions: Functions = [
  ['Phoenix.Channel.Server', 'tells all nodes', 'broadcast', { topic: 1, value: 2, isEvent: true, locally: 'local_broadcast' }],
  ['Phoenix.Channel.Server', 'tells all nodes', 'broadcast_from', { topic: 2, value: 3, isEvent: true, locally: 'local_broadcast_from' }],
  ['Phoenix.Endpoint', 'tells all nodes', 'broadcast', { topic: 0, value: 1, isEvent: true, locally: 'local_broadcast' }],
  ['Phoenix.Endpoint', 'tells all nodes', 'broadcast_from', { topic: 1, value: 2, isEvent: true, locally: 'local_broadcast_from' }],
  ['Phoenix.Endpoint', 'listens', 'subscribe', { topic: 0 }],
  ['Phoenix.Token', 'finds processes', 'verify decrypt'],
  ['Phoenix.Presence', 'writes store', 'track update', { value: 2, leaves: 'is replicated to other nodes' }],
];

export const usualNames = { 'Phoenix.Endpoint': /\bEndpoint$|^endpoint$/, 'Phoenix.Presence': /\bPresence$/ };

export const processPer = {
  Plug: 'request',
  'Phoenix.LiveView': 'LiveView',
  'Phoenix.LiveComponent': 'LiveView',
  'Phoenix.Channel': 'connection',
  'Phoenix.Socket.Transport': 'connection',
};
