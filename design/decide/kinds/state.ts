import type { Kind } from '../option';
import { multiRaftPenalty } from '../variants';

export const state: Kind = {
  text: 'Replicated state: Raft or a CRDT?',
  detail: 'Any state that several nodes hold and change: compares consensus with merging.',
  keywords: ['Raft', 'CRDT', 'consensus', 'Paxos', 'Multi-Raft', 'CAP', 'CP', 'AP', 'linearizable', 'eventual consistency', 'replication'],
  requires: ['Strong', 'Two nodes never accept conflicting changes.'],
  subject: 'the state',
  normal: { runs: [], twice: 'damage', offline: false, nodes: 3, regions: false, writesPerSecond: 100, gigabytes: 1 },
  implied: ({ offline }) => (offline ? { twice: 'merges' } : {}),
  notRedis: 'A failover can lose acknowledged writes, and a node that is cut off cannot write.',
  fits: {
    postgres: [10, 'The database orders all writes, so the nodes need no consensus of their own.'],
    ra: [9, 'One replicated log orders all changes, and a minority cannot accept any.'],
    'delta-crdt': [9, 'Every node accepts writes, also in a partition, and the replicas merge afterwards.'],
    etcd: [8, 'Compare-and-swap on a Raft cluster outside of your nodes, for small state.'],
    'key-value': [8, 'The store orders the writes to each key, and rejects one that is based on a stale version.'],
    khepri: [8, 'Raft with a ready-made key-value tree, in place of your own state machine.'],
    'raft-groups': [7, 'Each group orders its own keys: for more data or writes than one group handles.', multiRaftPenalty],
    'ring-copies': [6, 'Three replicas per key scale further than a CRDT, but one of two concurrent writes is dropped.'],
    mnesia: [3, 'After each partition, the minority must restart Mnesia and reload its tables.'],
  },
};
