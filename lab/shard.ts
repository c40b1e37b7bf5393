/** Splits a run's work into shards, one for each job of a CI matrix. */
import { createHash } from 'node:crypto';

/** `index` counts from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/**
 * Assigns by a hash of the id, so that shards agree even if their scenario lists differ. Consecutive `part`s of one id go to consecutive
 * shards.
 */
export function isInShard(id: string, shard: Shard | undefined, part = 0): boolean {
  return !shard || (createHash('sha256').update(id).digest().readUInt32BE() + part) % shard.count === shard.index - 1;
}
