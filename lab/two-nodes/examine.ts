/**
 * Runs a test with its steps spread over two nodes. If it misbehaves, finds the responsible stores by rerunning it with some of them shared
 * between the nodes.
 */
import type { Placement, Trial } from '../history/steps';
import { failedAssertion } from '../oracles/steps/assertions';
import { type Crossing, crossingsIn, isSubscription } from '../oracles/steps/crossings';
import { differentAnswers } from '../oracles/steps/same-answers';
import type { Symptom } from '../oracles/steps/symptom';
import type { StoreUsage } from '../oracles/steps/usage';

/**
 * A write/read pair confirmed as a cause: the symptom disappears once the lab shares its store between the nodes, or keeps it over the
 * restart.
 */
export interface Cause extends Crossing {
  readonly trial: Trial;
  readonly symptom: Symptom;
}

export type Outcome =
  /**
   * `crossed` lists the stores whose write and read were separated, by node or restart, without a symptom. `unnoticed` lists the pairs
   * where the read missed the write, yet the test passed.
   */
  | { readonly causes: readonly Cause[]; readonly crossed: readonly string[]; readonly unnoticed?: readonly Crossing[] }
  | { readonly inconclusive: string };

export const replicationMs = 1200;

class InconclusiveError extends Error {}

/**
 * Runs the trials for one placement. `isKnown` selects write/read pairs that need no finding, because they have one or belong to another
 * shard. `isDoubted` also selects those whose store is already inconclusive.
 */
export async function examine(
  run: (placement: Placement) => Promise<Trial>,
  placement: Placement,
  usage: StoreUsage,
  { isKnown, isDoubted }: Readonly<Record<'isKnown' | 'isDoubted', (crossing: Crossing) => boolean>>,
): Promise<Outcome> {
  const observe = async (wanted: Placement) => {
    const trial = await run(wanted);
    if (trial.spoiled) throw new InconclusiveError(trial.spoiled);
    // When reads are repeated, compare only the nodes' results: the extra calls may break the test's own assertions.
    return { trial, symptom: wanted.repeats ? differentAnswers(trial) : failedAssertion(trial) };
  };
  const sharing = (shared: readonly string[], pauseMs = 0) => observe({ ...placement, shared, pauseMs });
  const crossedIn = (trial: Trial) => [...crossingsIn(trial, usage).keys()].filter((store) => !trial.placement.shared.includes(store));

  const alone = () => observe({ everywhere: placement.everywhere, shared: [], pauseMs: 0 });

  // Find reads that miss a write without failing the test. For example, a per-node rate limit counter is a problem even if no test reaches
  // the limit.
  const unnoticedIn = async (trial: Trial) => {
    let crossings = [...crossingsIn(trial, usage).values()].filter(
      (each) => !usage.isCache(each.write.store) && !isSubscription(each.read, usage) && !isDoubted(each),
    );
    if (placement.repeats || crossings.length === 0) return [];
    const control = (await alone()).trial;
    const checks = [
      [async () => ({ trial }), false],
      [alone, true],
      [() => sharing([], replicationMs), false],
    ] as const;
    for (const [next, isAlike] of checks) {
      const other = crossings.length > 0 ? (await next()).trial : control;
      crossings = crossings.filter(({ read }) => (readSignature(read, other) === readSignature(read, control)) === isAlike);
    }
    return crossings;
  };

  try {
    const first = await observe(placement);
    if (!first.symptom) return { causes: [], crossed: crossedIn(first.trial), unnoticed: await unnoticedIn(first.trial) };

    // Keep sharing stores until the symptom disappears. Sharing one may let the test proceed and fail on another.
    let [shared, sharedRun] = [[] as readonly string[], first];
    while (sharedRun.symptom) {
      const more = suspectStoresIn(sharedRun.trial, usage).filter((store) => !shared.includes(store));
      if (more.length === 0) break;
      shared = [...shared, ...more];
      sharedRun = await sharing(shared);
    }
    if ((await alone()).symptom) throw new InconclusiveError('it passes only as part of the suite, or only without a second node');
    if (sharedRun.symptom) sharedRun = await sharing(shared, replicationMs);
    if (sharedRun.symptom) throw new InconclusiveError(`no store explains it. ${sharedRun.symptom.text}`);

    const causes: Cause[] = [];
    const { pauseMs } = sharedRun.trial.placement;
    for (const store of shared) {
      const others = shared.filter((each) => each !== store);
      let without = others.length === 0 ? first : await sharing(others, pauseMs);
      const crossingOf = () => without.symptom && crossingsIn(without.trial, usage, without.symptom).get(store);
      const suspected = crossingOf();
      if (without.symptom && (!suspected || isKnown(suspected))) continue;
      if (without.symptom && without.trial.placement.pauseMs === 0) without = await sharing(others, replicationMs);
      const crossing = crossingOf();
      if (!without.symptom) [shared, sharedRun] = [others, without];
      else if (crossing) causes.push({ ...crossing, trial: without.trial, symptom: without.symptom });
    }
    if (causes.length > 0 && (await observe(sharedRun.trial.placement)).symptom)
      throw new InconclusiveError('it passes and fails at random');
    // Sharing a broadcast means that the lab delivers it to both nodes. That alone may have kept the other stores in sync, so do not count
    // them as passed.
    const isRelayed = shared.some((store) => usage.stores.get(store)?.kind === 'broadcast');
    return { causes, crossed: isRelayed ? [] : crossedIn(sharedRun.trial) };
  } catch (error) {
    if (error instanceof InconclusiveError) return { inconclusive: error.message };
    throw error;
  }
}

const readSignature = ({ index, store }: Crossing['read'], { steps }: Trial): string | undefined =>
  steps[index]?.touches
    .flatMap((touch) => (touch.store === store && touch.node === steps[index]?.node ? [touch.saw ?? touch.does] : []))
    .join();

/**
 * Returns the written stores that could explain a symptom. Those that may only forward a write (broadcasts, libraries, processes) come
 * first, so that they are ruled out before the store that holds the data.
 */
function suspectStoresIn(trial: Trial, usage: StoreUsage): readonly string[] {
  const kindOf = (store: string) => usage.stores.get(store)?.kind;
  const written = usage.accessesIn(trial).flatMap(({ does, store }) => (does === 'write' ? [store] : []));
  const wraps = (store: string) =>
    kindOf(store) === 'broadcast' && !crossingsIn(trial, usage).has(store)
      ? 2
      : Number(kindOf(store) === 'library' || kindOf(store) === 'process');
  return [...new Set(written)]
    .filter((store) => trial.placement.restartAt !== undefined || kindOf(store) !== 'cluster')
    .sort((one, other) => wraps(other) - wraps(one));
}
