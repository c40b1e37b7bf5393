/**
 * A leader lease for Raft. A follower that acknowledges a renewal promises not to help elect another leader for a while, so a leader with
 * acknowledgements from a majority may answer reads alone. This is safe only while no clock is off by more than the margin.
 */
import { majority } from '../../../core/libraries/quorum';
import type { Host } from '../protocol';

const promiseDuration = 1000;

/** Leaves a margin of a tenth for clock drift. */
const leaseDuration = 0.9 * promiseDuration;

export const renewalInterval = 200;

/** Creates one node's lease state. The leader measures its lease with `now`; followers time their promises with the monotonic clock. */
export function leaderLease(host: Pick<Host<never>, 'self' | 'size' | 'first' | 'monotonic'>, now: () => number) {
  /** Per follower, when the last renewal that it acknowledged was sent. */
  const acknowledged = new Map<number, number>();
  // A restarted node has forgotten its last promise, so it waits out a full `promiseDuration`.
  let promisedUntil = host.first ? Number.NEGATIVE_INFINITY : host.monotonic() + promiseDuration;
  return {
    now,
    promise(): void {
      promisedUntil = host.monotonic() + promiseDuration;
    },
    isPromised: (): boolean => host.monotonic() < promisedUntil,
    acknowledge: (follower: number, sentAt: number): void => void acknowledged.set(follower, sentAt),
    reset: (): void => acknowledged.clear(),
    isHeld: (): boolean => 1 + [...acknowledged.values()].filter((sentAt) => now() < sentAt + leaseDuration).length >= majority(host.size),
  };
}
