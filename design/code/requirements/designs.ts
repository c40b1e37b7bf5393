/** What each design requires of any deployment. A design that is not listed needs no connected nodes, and requires nothing. */
import type { OptionId } from '../../decide/ids';
import type { RequirementId } from './types';

const connected: readonly RequirementId[] = ['nodes-connect', 'shared-cookie'];
/** If old and new nodes form two clusters, each has its own owner of a name. */
const oneOwner: readonly RequirementId[] = [...connected, 'old-meets-new'];
const inMemory: readonly RequirementId[] = [...oneOwner, 'one-at-a-time', 'time-to-sync', 'never-all-stopped'];
const onDisk: readonly RequirementId[] = [
  'stable-name',
  'own-disk',
  'member-list',
  ...connected,
  'members-keep-running',
  'one-at-a-time',
  'rollout-waits',
];

export const requirementsByOption: Readonly<Partial<Record<OptionId, readonly RequirementId[]>>> = {
  libcluster: connected,
  'counters-per-node': connected,
  presence: connected,
  pubsub: connected,
  'pubsub-cache': connected,
  'stored-messages': connected,
  'fun-with-flags': connected,
  relay: connected,
  yjs: connected,
  global: oneOwner,
  'hash-ring': oneOwner,
  horde: oneOwner,
  syn: oneOwner,
  'delta-crdt': inMemory,
  gossip: inMemory,
  'ring-copies': inMemory,
  followers: onDisk,
  mnesia: onDisk,
  ra: onDisk,
  'raft-groups': onDisk,
  // A member joins the store, so no setting lists the members.
  khepri: onDisk.filter((id) => id !== 'member-list'),
};
