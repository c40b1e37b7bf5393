/** The risk that each kind of component has in a partition, with advice for when no finding covers it. */

import { leaderPerSide } from '../libraries/oban';
import { isOneOf } from '../text/one-of';
import type { ReviewedPart } from './facts';

export interface Concern {
  /** A clause that completes the sentence "In a partition, …". */
  readonly effect: string;
  /** Phrased as an instruction, not as a defect, since the project may handle the risk in a way that the review missed. */
  readonly title: string;
  readonly fix: string;
}

const duplicateProcesses: Concern = {
  effect: 'the same process can run on both sides',
  title: 'Test what happens when two nodes run the same process',
  fix: 'If that loses state or repeats work, keep the state in a database, or take a lock there. Test it with `netsplit drill` and `steps` that use the process on both sides of a cut.',
};

export const staleCopies: Concern = {
  effect: 'copies of the same data can drift apart',
  title: 'Check how long a copy can stay stale',
  fix: 'If waiting for an expiry or the next write is too long, reload it after a reconnect.',
};

const lostLock: Concern = {
  effect: 'a node cut off from its lock’s server can lose the lock unnoticed',
  title: 'Check what a process does after losing its lock',
  fix: 'The work must be safe to run twice, or each write must check a fencing token.',
};

const twoLeaders: Concern = {
  effect: 'each side elects its own leader for jobs',
  title: 'Check that periodic jobs are safe to run twice',
  fix: 'If not, use the default peer, which elects the leader in the database.',
};

const ownElection: Concern = {
  effect: 'the project’s own election decides whether two nodes lead',
  title: 'Test the election with the leader cut off',
  fix: 'A leader must act only with a majority of the configured nodes. Test that with `netsplit drill` and its `at_most_one` check.',
};

const concernsByKind: Readonly<Record<string, Concern>> = {
  'own-consensus': {
    effect: 'the project’s own consensus code decides whether writes are safe',
    title: 'Test the consensus code with the leader cut off',
    fix: 'Votes and commits need a majority of the configured nodes, and must survive a restart. Test that with `netsplit drill`, or use a Raft library.',
  },
  'own-election': ownElection,
  'guarded-election': ownElection,
  'visible-election': {
    effect: 'each side can pick a different node for the same role',
    title: 'Check that two chosen nodes can safely act at once',
    fix: 'If not, let a node act only while it sees a majority of the configured nodes.',
  },
  'visible-placement': {
    effect: 'each side can give the same key to a different node',
    title: 'Check that two nodes can safely own the same key',
    fix: 'If a key needs a single owner, let it take a lease in a database before it acts.',
  },
  'global-lock': {
    effect: 'both sides can take the same lock',
    title: 'Check that the locked work is safe to run twice',
    fix: 'If not, take the lock in a database.',
  },
  'group-owner': {
    effect: 'each side can find a different owner in the same group',
    title: 'Check what happens to duplicate group members',
    fix: 'If the first member owns state, stop the others when the nodes reconnect.',
  },
  'raft-reformed': {
    effect: 'each side can form its own Raft cluster',
    title: 'Check that the Raft cluster is formed only once',
    fix: 'Form it from a configured list of members.',
  },
  'raft-unawaited': {
    effect: 'a caller can continue although its Raft command is lost',
    title: 'Check that you can afford to lose these commands',
    fix: 'If not, wait for the commit before you acknowledge the write.',
  },
  mnesia: {
    effect: 'both sides can write to a replicated Mnesia table',
    title: 'Check that you can afford to lose one side’s writes',
    fix: 'If not, set `majority: true` and write in transactions, or move the data to a database.',
  },
  'redis-claim': {
    effect: 'only nodes that reach Redis can claim a key',
    title: 'Check whether a key may be claimed twice',
    fix: 'A failover of Redis can lose a claim. If that matters, use a unique index in a database.',
  },
};

export function concernOf({ kind, consistency, items, isPerNode, findings }: ReviewedPart): Concern | undefined {
  if (kind === 'decision' && findings.some(({ rule }) => rule.startsWith('election-'))) return ownElection;
  if (items.length === 0 || isPerNode) return undefined;
  if (items.some(({ note }) => note === leaderPerSide)) return twoLeaders;
  if (kind in concernsByKind) return concernsByKind[kind];
  if (consistency === 'one-per-side') return duplicateProcesses;
  return consistency === 'unmerged' ? staleCopies : consistency === 'lease' ? lostLock : undefined;
}

export const isOwnProtocol = ({ kind }: ReviewedPart): boolean =>
  isOneOf(kind, 'own-consensus', 'own-election', 'guarded-election', 'decision');

/** Returns the parts that have a concern, most severe first. */
export function partsWithConcerns(parts: readonly ReviewedPart[]): readonly ReviewedPart[] {
  const rank = (part: ReviewedPart): number =>
    isOwnProtocol(part) ? 3 : ['lease', 'unmerged', 'one-per-side'].indexOf(part.consistency ?? '');
  return parts.filter(concernOf).sort((a, b) => rank(b) - rank(a));
}
