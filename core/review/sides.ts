/** Computes `parts[].sides` of the JSON review: each side's behaviour in a partition, from a fixed vocabulary that scripts can rely on. */
import type { Consistency, PartKind } from '../libraries/part';

export type Side =
  | 'goes on'
  | 'one of its own'
  | 'only within itself'
  | 'refuses'
  | 'if it reaches the service'
  | 'up to the adapter'
  | 'not concerned';

export type Sides = readonly [majority: Side, minority: Side];

const both = (side: Side): Sides => [side, side];

const byConsistency: Readonly<Record<Consistency, Sides>> = {
  majority: ['goes on', 'refuses'],
  outside: both('if it reaches the service'),
  lease: both('if it reaches the service'),
  merged: both('goes on'),
  'one-per-side': both('one of its own'),
  unmerged: both('goes on'),
};

const byKind: Readonly<Record<string, Sides>> = {
  decision: both('one of its own'),
  'distributed-cache': both('goes on'),
  ets: both('not concerned'),
  'horde-quorum': byConsistency.majority,
  'local-cache': both('not concerned'),
  'mnesia-local': both('not concerned'),
  'pubsub-adapter': both('up to the adapter'),
  'raft-tracked-members': byConsistency.majority,
  'raft-unawaited': both('goes on'),
  quantum: both('goes on'),
  tracker: both('only within itself'),
};

/** By default, a kind without a consistency model is assumed to only send messages, which stay on their own side. */
export function sidesOf({ id, consistency }: Pick<PartKind, 'id' | 'consistency'>): Sides {
  return byKind[id] ?? (consistency ? byConsistency[consistency] : both('only within itself'));
}
