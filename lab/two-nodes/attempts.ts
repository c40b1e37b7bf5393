/**
 * Plans trials, which are reruns of a test with two nodes, from its single-node run. A trial's `Placement` separates a write from a read of
 * the same store, by node or by a restart.
 */
import type { Placement, Step, TestRun } from '../history/steps';
import { type Crossing, isSubscription, mayAccessSameEntry, mustSeeRemoteWrites } from '../oracles/steps/crossings';
import type { Failed } from '../oracles/steps/symptom';
import { changesRows, isGet, isRequestSocketOrJob, type StoreUsage, siteOf } from '../oracles/steps/usage';

export interface Attempt {
  readonly placement: Placement;
  /** The write/read pairs that the placement is expected to separate. */
  readonly crossings: readonly Crossing[];
  /** Whether the test itself is on trial, so that the placement runs even if all its crossings have findings. */
  readonly isSpread?: boolean;
  /** Differences between the nodes' answers that are known to be harmless: see `noiseIn`. */
  readonly noise?: readonly string[];
  /** The failures of this placement on another version. A read that differed there must be compared again. */
  readonly failures?: readonly Failed[];
}

type PartialPlacement = Pick<Placement, 'onB' | 'restartAt' | 'repeats'>;

export const maxStepIndex = 2 ** 30;
const maxRepeatedSteps = 4;

/** Returns the step's text with ids elided, since they differ between runs. */
export const routeOf = ({ kind, text }: Step): string =>
  kind === 'call' || kind === 'job' ? text : text.replace(/(?<=[/:#])(?!v\d\b)(?:[\w.-]*\d[\w.-]*|[\w.-]{22,})/g, '…');

/** Counts how many of the crossing's two steps are requests, mounts, events or jobs rather than direct calls. */
export const servedStepCount = ({ write, read }: Crossing): number =>
  Number(isRequestSocketOrJob(write.step)) + Number(isRequestSocketOrJob(read.step));

/** A socket's events must run on the node that mounted it, so they are placed by the index of the mount step. */
const visitOf = ({ step, index }: Crossing['read']): number => step.socket ?? index;

/** Whether a socket reads back its own change to the store. No placement can separate these steps. */
export function isReadOnSameSocket(store: string, run: TestRun, usage: StoreUsage): boolean {
  const accesses = usage.accessesIn(run).filter((access) => access.store === store);
  const reads = accesses.filter(({ does }) => does !== 'write');
  return accesses
    .filter((access) => usage.isChange(access))
    .some((write) => reads.some((read) => read.index > write.index && visitOf(read) === visitOf(write) && mayAccessSameEntry(write, read)));
}

/** Returns the steps in which the test itself writes to a store. */
export const setupStepsOf = ({ steps }: TestRun): readonly number[] =>
  steps.flatMap((step, index) =>
    step.kind === 'look' && !changesRows(step) && step.touches.some(({ does }) => does === 'write') ? index : [],
  );

export function attemptsFor(run: TestRun, usage: StoreUsage, rolling: boolean): readonly Attempt[] {
  const accesses = usage.accessesIn(run);
  const readers = accesses.filter(mustSeeRemoteWrites);
  const changes = accesses.filter((access) => usage.isChange(access));
  const everywhere = setupStepsOf(run);
  const attempts = new Map<string, { placement: Placement; crossings: Crossing[] }>();
  const seen = new Set<string>();
  const add = (way: string, layout: PartialPlacement, crossing: Crossing) => {
    // Deduplicate, since a loop produces the same pair many times.
    const pair = [way, siteOf(crossing.write), routeOf(crossing.write.step), routeOf(crossing.read.step)].join();
    if (seen.has(pair)) return;
    seen.add(pair);
    const key = JSON.stringify(layout);
    const attempt = attempts.get(key) ?? { placement: { ...layout, everywhere, shared: [], pauseMs: 0 }, crossings: [] };
    attempts.set(key, attempt);
    attempt.crossings.push(crossing);
  };
  const isOpenAt = (at: number) => run.steps.some(({ socket }, index) => index >= at && (socket ?? at) < at);
  const isLocal = ({ store }: Crossing['write']) => usage.stores.get(store)?.kind !== 'cluster';

  const changing = new Set(changes.map(({ index }) => index));
  const reads = readers.filter(
    (read) =>
      !changesRows(read.step) &&
      !isSubscription(read, usage) &&
      (isGet(read.step) || (read.step.kind === 'call' && !changing.has(read.index))) &&
      changes.some(
        (write) =>
          mayAccessSameEntry(write, read) && (isGet(read.step) ? write.index !== read.index : write.index > read.index) && isLocal(write),
      ),
  );
  const repeats = {
    reads: [...new Set(reads.map(({ index }) => index))].slice(0, maxRepeatedSteps),
    writes: [...changing].slice(-maxRepeatedSteps),
  };

  for (const write of changes) {
    const others = readers.filter((read) => mayAccessSameEntry(write, read) && read.index !== write.index);
    const isMessage = usage.stores.get(write.store)?.kind === 'broadcast';
    const later = isMessage ? [] : others.filter(({ index }) => index > write.index);
    const next = later.find((read) => visitOf(read) > visitOf(write));
    const earlier = others.find((read) => visitOf(read) < visitOf(write) && (!isMessage || isSubscription(read, usage)));
    const witness = isMessage ? earlier : later.find((read) => visitOf(read) !== visitOf(write));
    const repeated = reads.find((read) => mayAccessSameEntry(write, read) && repeats.reads.includes(read.index));
    if (isLocal(write)) {
      if (next) add('cut', { onB: [[visitOf(next), maxStepIndex]] }, { write, read: next });
      if (earlier && witness) add('aside', { onB: [[visitOf(write), visitOf(write)]] }, { write, read: witness });
      if (repeated) add('repeat', { repeats }, { write, read: repeated });
    }
    const afterwards = later.find(({ index }) => !isOpenAt(index));
    if (rolling && afterwards && usage.stores.get(write.store)?.kind !== 'files')
      add('restart', { restartAt: afterwards.index }, { write, read: afterwards });
  }
  // Put attempts that move steps to node b first, since the test's own assertion is the clearest evidence.
  return [...attempts.values()].sort((one, other) => Number(!one.placement.onB) - Number(!other.placement.onB));
}
