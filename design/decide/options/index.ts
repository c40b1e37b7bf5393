/** All options by id. The id is also the file name, and identifies the option in answers, documents and code. */

import type { OptionId } from '../ids';
import type { Option } from '../option';
import { batches } from './batches';
import { claim } from './claim';
import { countersPerNode } from './counters-per-node';
import { deltaCrdt } from './delta-crdt';
import { etcd } from './etcd';
import { everyNode } from './every-node';
import { followers } from './followers';
import { funWithFlags } from './fun-with-flags';
import { global } from './global';
import { gossip } from './gossip';
import { hashRing } from './hash-ring';
import { horde } from './horde';
import { ids } from './ids';
import { keyValue } from './key-value';
import { khepri } from './khepri';
import { libcluster } from './libcluster';
import { localCache } from './local-cache';
import { localProcess } from './local-process';
import { log } from './log';
import { mnesia } from './mnesia';
import { mria } from './mria';
import { noCluster } from './no-cluster';
import { oban } from './oban';
import { oneInstance } from './one-instance';
import { partisan } from './partisan';
import { polling } from './polling';
import { postgres } from './postgres';
import { postgresLock } from './postgres-lock';
import { presence } from './presence';
import { pubsub } from './pubsub';
import { pubsubCache } from './pubsub-cache';
import { ra } from './ra';
import { raftGroups } from './raft-groups';
import { readReplicas } from './read-replicas';
import { redis } from './redis';
import { relay } from './relay';
import { ringCopies } from './ring-copies';
import { separateClusters } from './separate-clusters';
import { sessionRows } from './session-rows';
import { shards } from './shards';
import { sharePerNode } from './share-per-node';
import { signedCookie } from './signed-cookie';
import { storedMessages } from './stored-messages';
import { syn } from './syn';
import { yjs } from './yjs';

export const options = {
  batches,
  claim,
  'counters-per-node': countersPerNode,
  'delta-crdt': deltaCrdt,
  etcd,
  'every-node': everyNode,
  followers,
  'fun-with-flags': funWithFlags,
  global,
  gossip,
  'hash-ring': hashRing,
  horde,
  ids,
  'key-value': keyValue,
  khepri,
  libcluster,
  'local-cache': localCache,
  'local-process': localProcess,
  log,
  mnesia,
  mria,
  'no-cluster': noCluster,
  oban,
  'one-instance': oneInstance,
  partisan,
  polling,
  'postgres-lock': postgresLock,
  postgres,
  presence,
  'pubsub-cache': pubsubCache,
  pubsub,
  ra,
  'raft-groups': raftGroups,
  'read-replicas': readReplicas,
  redis,
  relay,
  'ring-copies': ringCopies,
  'separate-clusters': separateClusters,
  'session-rows': sessionRows,
  shards,
  'share-per-node': sharePerNode,
  'signed-cookie': signedCookie,
  'stored-messages': storedMessages,
  syn,
  yjs,
} as const satisfies Readonly<Record<OptionId, Option>>;
