/** Computes `parts[].sides` of the JSON review: each side's behaviour in a partition, from a fixed vocabulary that scripts can rely on. */
import type { Consistency, PartKind } from '../libraries/part';

export type Side =
  'goes on' | 'one of its own' | 'only within itself' | 'refuses' | 'if it reaches the service' | 'up to the adapter' | 'not concerned';

export type Sides = readonly [majority: Side, minority: Side];

const onBothSides = (side: Side): Sides => [side, side];

const sidesByConsistency: Readonly<Record<Consistency, Sides>> = {
  majority: ['goes on', 'refuses'],
  outside: onBothSides('if it reaches the service'),
  lease: onBothSides('if it reaches the service'),
  merged: onBothSides('goes on'),
  'one-per-side': onBothSides('one of its own'),
  unmerged: onBothSides('goes on'),
};

const sidesByKind: Readonly<Record<string, Sides>> = {
  decision: onBothSides('one of its own'),
  'distributed-cache': onBothSides('goes on'),
  ets: onBothSides('not concerned'),
  'horde-quorum': sidesByConsistency.majority,
  'local-cache': onBothSides('not concerned'),
  'mnesia-local': onBothSides('not concerned'),
  'pubsub-adapter': onBothSides('up to the adapter'),
  'raft-tracked-members': sidesByConsistency.majority,
  'raft-unawaited': onBothSides('goes on'),
  quantum: onBothSides('goes on'),
  sqlite: onBothSides('not concerned'),
  tracker: onBothSides('only within itself'),
};

/**
 * Returns each side's behaviour. A kind with no entry and no consistency model is assumed to only send messages, which stay on their own
 * side.
 */
export function sidesOf({ id, consistency }: Pick<PartKind, 'id' | 'consistency'>): Sides {
  return sidesByKind[id] ?? (consistency ? sidesByConsistency[consistency] : onBothSides('only within itself'));
}
