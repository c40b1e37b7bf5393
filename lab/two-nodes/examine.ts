/** Runs one attempt, and finds the cause of its symptom by experiment. */
import type { Placement, Trial } from '../history/steps';
import { failedAssertion } from '../oracles/steps/assertions';
import { awaits, type Crossing, crossingsIn } from '../oracles/steps/crossings';
import { differentAnswers } from '../oracles/steps/same-answers';
import type { Symptom } from '../oracles/steps/symptom';
import type { Usage } from '../oracles/steps/usage';

/** A trial that shows a symptom, and does not once the store of its crossing is shared too. */
export interface Cause extends Crossing {
  readonly trial: Trial;
  readonly symptom: Symptom;
}

export type Outcome =
  /** `crossed` names the stores that were crossed without a symptom. At the `unnoticed` crossings the read missed the write all the same. */
  | { readonly causes: readonly Cause[]; readonly crossed: readonly string[]; readonly unnoticed?: readonly Crossing[] }
  | { readonly inconclusive: string };

export const replicationMs = 1200;

class Unproven extends Error {}

/** `isKnown` says whether a crossing has its finding already, and `isDoubted` whether its store can no longer pass. */
export async function examine(
  run: (placement: Placement) => Promise<Trial>,
  placement: Placement,
  usage: Usage,
  { isKnown, isDoubted }: Readonly<Record<'isKnown' | 'isDoubted', (crossing: Crossing) => boolean>>,
): Promise<Outcome> {
  const observe = async (wanted: Placement) => {
    const trial = await run(wanted);
    if (trial.spoiled) throw new Unproven(trial.spoiled);
    // Repeated reads may break the test's own assertions.
    return { trial, symptom: wanted.repeats ? differentAnswers(trial) : failedAssertion(trial) };
  };
  const sharing = (shared: readonly string[], pauseMs = 0) => observe({ ...placement, shared, pauseMs });
  const crossedIn = (trial: Trial) => [...crossingsIn(trial, usage).keys()].filter((store) => !trial.placement.shared.includes(store));

  const alone = () => observe({ everywhere: placement.everywhere, shared: [], pauseMs: 0 });

  // A limit that no test reaches is no less local.
  const unnoticedIn = async (trial: Trial) => {
    let crossings = [...crossingsIn(trial, usage).values()].filter(
      (each) => !usage.isCache(each.write.store) && !awaits(each.read, usage) && !isDoubted(each),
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
      crossings = crossings.filter(({ read }) => (seenBy(read, other) === seenBy(read, control)) === isAlike);
    }
    return crossings;
  };

  try {
    const first = await observe(placement);
    if (!first.symptom) return { causes: [], crossed: crossedIn(first.trial), unnoticed: await unnoticedIn(first.trial) };

    // Each shared store may take the test further, to another.
    let [shared, cured] = [[] as readonly string[], first];
    while (cured.symptom) {
      const more = suspectsIn(cured.trial, usage).filter((store) => !shared.includes(store));
      if (more.length === 0) break;
      shared = [...shared, ...more];
      cured = await sharing(shared);
    }
    if ((await alone()).symptom) throw new Unproven('it passes only as part of the suite, or only without a second node');
    if (cured.symptom) cured = await sharing(shared, replicationMs);
    if (cured.symptom) throw new Unproven(`no store explains it. ${cured.symptom.text}`);

    const causes: Cause[] = [];
    const { pauseMs } = cured.trial.placement;
    for (const store of shared) {
      const others = shared.filter((each) => each !== store);
      let without = others.length === 0 ? first : await sharing(others, pauseMs);
      const crossingOf = () => without.symptom && crossingsIn(without.trial, usage, without.symptom).get(store);
      const suspected = crossingOf();
      if (without.symptom && (!suspected || isKnown(suspected))) continue;
      if (without.symptom && without.trial.placement.pauseMs === 0) without = await sharing(others, replicationMs);
      const crossing = crossingOf();
      if (!without.symptom) [shared, cured] = [others, without];
      else if (crossing) causes.push({ ...crossing, trial: without.trial, symptom: without.symptom });
    }
    if (causes.length > 0 && (await observe(cured.trial.placement)).symptom) throw new Unproven('it passes and fails at random');
    // A broadcast that the lab has passed on may be all that kept the other stores alike.
    const isRelayed = shared.some((store) => usage.stores.get(store)?.kind === 'broadcast');
    return { causes, crossed: isRelayed ? [] : crossedIn(cured.trial) };
  } catch (error) {
    if (error instanceof Unproven) return { inconclusive: error.message };
    throw error;
  }
}

const seenBy = ({ index, store }: Crossing['read'], { steps }: Trial): string | undefined =>
  steps[index]?.touches
    .flatMap((touch) => (touch.store === store && touch.node === steps[index]?.node ? [touch.saw ?? touch.does] : []))
    .join();

/** The written stores. What may only carry a write to another store comes first, so that it is cleared. */
function suspectsIn(trial: Trial, usage: Usage): readonly string[] {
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
