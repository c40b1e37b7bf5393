/** DurableServer: servers whose state and lock are kept in object storage or EKV, and that restart on another node. */
import { hoverOf } from './hover';
import type { Library, LibraryFunctionTable, Packages } from './library';
import type { PartKind } from './part';

const supervisor = 'DurableServer.Supervisor';

const durableServer: Library = {
  name: 'DurableServer',
  partition: {
    majority: 'A server keeps its lock while its node writes heartbeats to the storage. Calls from the other side do not reach it.',
    minority:
      'The same, if it reaches the storage. Otherwise its servers stop, and other nodes may take their locks once the heartbeat is stale, after 30 s by default.',
    heal: 'Calls reach every server again. One that was taken over continues from its last sync.',
  },
  needs: [
    'A `:sync` before each reply that must survive a takeover. By default, the state is stored every 30 s.',
    'With EKV as the storage, a `cluster_size`, and a majority of its members.',
  ],
  references: ['https://hexdocs.pm/durable_server'],
};

export const functions: LibraryFunctionTable = [[supervisor, 'finds processes', 'lookup', { absent: 'nil' }]];

export const packages: Packages = { durable_server: { cluster: true, version: '0.1.9' } };

export const hovers = [hoverOf(durableServer, supervisor, 'child_spec start_child ensure_started_child lookup')];

const keepsLock = 'Keeps its servers if the storage is reachable';

export const parts: readonly PartKind[] = [
  {
    ...durableServer,
    id: 'durable-server',
    heading: 'DurableServer processes',
    purpose: 'one holder',
    consistency: 'lease',
    glance: [keepsLock, keepsLock, 'A moved server continues from its last sync'],
    found: [{ use: 'DurableServer' }, { child: supervisor, isFallback: true }],
  },
];
