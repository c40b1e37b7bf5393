/** The recipes of every option, each defined next to its templates. An option without templates has an explanation here instead. */

import type { OptionId } from '../decide/ids';
import { recipes as batches } from './batches/recipes';
import { recipes as claim } from './claim/recipes';
import { recipes as countersPerNode } from './counters-per-node/recipes';
import { recipes as deltaCrdt } from './delta-crdt/recipes';
import { recipes as etcd } from './etcd/recipes';
import { recipes as everyNode } from './every-node/recipes';
import { recipes as followers } from './followers/recipes';
import { recipes as funWithFlags } from './fun-with-flags/recipes';
import { recipes as globalNames } from './global/recipes';
import { recipes as gossip } from './gossip/recipes';
import { recipes as hashRing } from './hash-ring/recipes';
import { recipes as horde } from './horde/recipes';
import { recipes as ids } from './ids/recipes';
import { recipes as keyValue } from './key-value/recipes';
import { recipes as khepri } from './khepri/recipes';
import { recipes as libcluster } from './libcluster/recipes';
import { recipes as localCache } from './local-cache/recipes';
import { recipes as localProcess } from './local-process/recipes';
import { recipes as log } from './log/recipes';
import { recipes as mnesia } from './mnesia/recipes';
import { recipes as oban } from './oban/recipes';
import { recipes as oneInstance } from './one-instance/recipes';
import { recipes as partisan } from './partisan/recipes';
import { recipes as polling } from './polling/recipes';
import { recipes as postgres, storedMessages } from './postgres/recipes';
import { recipes as postgresLock } from './postgres-lock/recipes';
import { recipes as presence } from './presence/recipes';
import { recipes as pubsub } from './pubsub/recipes';
import { recipes as pubsubCache } from './pubsub-cache/recipes';
import { recipes as ra } from './ra/recipes';
import { recipes as raftGroups } from './raft-groups/recipes';
import { recipes as readReplicas } from './read-replicas/recipes';
import type { Recipes } from './recipe';
import { recipes as redis } from './redis/recipes';
import { recipes as relay } from './relay/recipes';
import { recipes as ringCopies } from './ring-copies/recipes';
import { recipes as shards } from './shards/recipes';
import { recipes as sharePerNode } from './share-per-node/recipes';
import { recipes as syn } from './syn/recipes';
import { recipes as yjs } from './yjs/recipes';

export const recipes: Readonly<Record<OptionId, Recipes>> = {
  batches,
  claim,
  'counters-per-node': countersPerNode,
  'delta-crdt': deltaCrdt,
  etcd,
  'every-node': everyNode,
  followers,
  'fun-with-flags': funWithFlags,
  global: globalNames,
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
  mria: { other: 'Mria provides this: its README shows how to create a table and write to it.' },
  'no-cluster': { other: 'There is nothing to write: leave libcluster and the cookie out.' },
  oban,
  'one-instance': oneInstance,
  partisan,
  polling,
  postgres,
  'postgres-lock': postgresLock,
  presence,
  pubsub,
  'pubsub-cache': pubsubCache,
  ra,
  'raft-groups': raftGroups,
  'read-replicas': readReplicas,
  redis,
  relay,
  'ring-copies': ringCopies,
  'separate-clusters': { other: 'The code stays as it is: give each cluster its own cookie and its own topology.' },
  'session-rows': { other: '`mix phx.gen.auth` writes it.' },
  shards,
  'share-per-node': sharePerNode,
  'signed-cookie': { other: 'Phoenix provides this: `put_session/3` writes into a signed cookie, unless you changed `@session_options`.' },
  'stored-messages': storedMessages,
  syn,
  yjs,
};
