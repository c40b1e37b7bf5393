/**
 * Runs a test with its steps spread over two nodes. If it misbehaves, finds the responsible stores by rerunning it with some of them shared
 * between the nodes.
 */
import { groupBy } from '../../core/text/collections';
import type { Placement, Trial } from '../history/steps';
import { failedAssertion } from '../oracles/steps/assertions';
import { type Blamed, blameOf, newCrashIn, remotePidCrashIn } from '../oracles/steps/blame';
import { allCrossingsIn, type Crossing, changesWarmCache, crossingsIn, isSubscription, looseCrossingIn } from '../oracles/steps/crossings';
import { differentAnswers, noiseIn, skipsComparison } from '../oracles/steps/same-answers';
import type { Failed, Symptom } from '../oracles/steps/symptom';
import { type StoreUsage, siteOf } from '../oracles/steps/usage';
import type { Attempt } from './attempts';

/**
 * A write/read pair confirmed as a cause: the symptom disappears once the lab shares its store between the nodes, or keeps it over the
 * restart.
 */
export interface Cause extends Crossing, Failed {
  /** The other stores that must be shared too. */
  readonly beside: readonly string[];
}

/** A failure on two nodes that repeats, and that no store explains. */
export interface Unexplained extends Blamed {
  readonly trial: Trial;
}

/** The test passed, or would pass if the nodes shared the stores of `causes`. */
export interface Explained {
  readonly causes: readonly Cause[];
  /** The writes and reads that were separated, by node or restart, without a symptom. */
  readonly crossed: readonly Crossing[];
  /** The pairs where the read missed the write, yet the test passed. */
  readonly unnoticed?: readonly Crossing[];
  /** The differences between the nodes' answers that were ignored. */
  readonly noise: readonly string[];
}

export type Outcome =
  | Explained
  | { readonly unexplained: Unexplained }
  /** `isOnlyDifferent`: no test failed, but the nodes' answers differ whatever they share, as when a page names its node. */
  | { readonly inconclusive: string; readonly isOnlyDifferent?: boolean };

export const replicationMs = 1200;
/** A failure counts as a delay of replication only if this many more trials pass with the wait. One may pass by chance. */
const waitConfirmations = 2;

const onlyInSuite = 'it passes only as part of the suite, or only without a second node';
const atRandom = 'it passes and fails at random';

class InconclusiveError extends Error {}

interface Observation {
  readonly trial: Trial;
  readonly symptom: Symptom | undefined;
}

/**
 * `isKnown` selects write/read pairs that need no more proof, because they have a finding or belong to another shard. `isDoubted` also
 * selects those whose store is already inconclusive.
 */
type Knowledge = Readonly<Record<'isKnown' | 'isDoubted', (crossing: Crossing) => boolean>>;

/** Runs the trials for one placement. */
export async function examine(
  run: (placement: Placement) => Promise<Trial>,
  { placement, noise = [], failures = [] }: Pick<Attempt, 'placement' | 'noise' | 'failures'>,
  usage: StoreUsage,
  knowledge: Knowledge,
): Promise<Outcome> {
  try {
    return await new Examination(run, placement, usage, knowledge, noise).outcome(failures);
  } catch (error) {
    if (error instanceof InconclusiveError) return { inconclusive: error.message };
    throw error;
  }
}

/** Sharing this switches on the lab's help with remote pids, and nothing else. */
const placebo = 'no store';

class Examination {
  #perNode: readonly string[] = [];

  constructor(
    private readonly run: (placement: Placement) => Promise<Trial>,
    private readonly placement: Placement,
    private readonly usage: StoreUsage,
    private readonly knowledge: Knowledge,
    private noise: readonly string[],
  ) {}

  async outcome(earlier: readonly Failed[]): Promise<Outcome> {
    const { placement } = this;
    let first = await this.#observe(placement);
    if (!first.symptom) return this.#withoutSymptom(first.trial, earlier);

    const all = await this.#shareSuspects(first, []);
    const control = await this.#alone();
    // Horde may put a process on node b although no step runs there. Only a cure then shows that the test can pass by itself.
    const usesB = control.trial.steps.some(({ touches }) => touches.some(({ node }) => node === 'b'));
    if (control.symptom && !usesB) throw new InconclusiveError(onlyInSuite);
    const breaking = isCure(all, first) || !isBroken(all, first) ? [] : await this.#breakingStores(all.trial.placement.shared, first);
    let cured = breaking.length > 0 ? await this.#shareSuspects(first, breaking) : all;
    if (!isCure(cured, first)) cured = await this.#sharing(cured.trial.placement.shared, replicationMs);
    if (isCure(cured, first)) return this.#causesAmong(first, cured, control.trial);
    if (control.symptom) throw new InconclusiveError(onlyInSuite);
    if (placement.onB) return this.#unexplained(control.trial, cured.trial);

    const unexplained = noStoreExplains(cured.symptom ? cured : first);
    if (!placement.repeats) return { inconclusive: unexplained };
    // What still differs is no store's doing, and must not hide a difference that is.
    this.noise = [...this.noise, ...noiseIn(cured.trial)];
    [first, cured] = [this.#judge(first.trial), this.#judge(cured.trial)];
    const outcome = first.symptom && isCure(cured, first) ? await this.#causesAmong(first, cured, control.trial) : undefined;
    return outcome && 'causes' in outcome && outcome.causes.length > 0 ? outcome : { inconclusive: unexplained, isOnlyDifferent: true };
  }

  async #withoutSymptom(trial: Trial, earlier: readonly Failed[]): Promise<Outcome> {
    if (earlier.some((failed) => skipsComparison(trial, failed)))
      return { inconclusive: 'it ends before the read that differed is compared' };
    // A test need not notice that a process has crashed and restarted.
    const crash = this.placement.onB && remotePidCrashIn(trial);
    if (crash && remotePidCrashIn((await this.#sharing([])).trial)) return { unexplained: { ...crash, blame: 'application', trial } };
    return { causes: [], crossed: this.#crossedIn(trial), unnoticed: await this.#unnoticedIn(trial), noise: this.noise };
  }

  /** Keeps sharing stores until the symptom disappears. Sharing one may let the test proceed and fail on another. */
  async #shareSuspects(first: Observation, except: readonly string[]): Promise<Observation> {
    let last = first;
    while (last.symptom) {
      const { shared } = last.trial.placement;
      const more = suspectStoresIn(last.trial, this.usage).filter((store) => !shared.includes(store) && !except.includes(store));
      if (more.length === 0) break;
      this.#perNode = [...new Set([...this.#perNode, ...perNodeLinesIn(last.trial, this.usage)])];
      last = await this.#sharing([...shared, ...more]);
    }
    return last;
  }

  /** Finds the stores that cannot be shared, such as a process that inspects its callers. They must not hide a store that can. */
  async #breakingStores(suspects: readonly string[], first: Observation): Promise<readonly string[]> {
    if (suspects.length === 1) return suspects;
    const breaking: string[] = [];
    for (const store of suspects) if (isBroken(await this.#sharing([store]), first)) breaking.push(store);
    return breaking;
  }

  /** Finds which stores must be shared. `first` has the symptom, and `cured`, which shares all suspects, does not. */
  async #causesAmong(first: Observation, cured: Observation, control: Trial): Promise<Outcome> {
    const { placement, usage } = this;
    const { isKnown } = this.knowledge;
    const { pauseMs, shared: suspects } = cured.trial.placement;
    let causes: Omit<Cause, 'beside'>[] = [];
    let [shared, best] = [suspects, cured];
    for (const store of suspects) {
      const others = shared.filter((each) => each !== store);
      const causeIn = ({ trial, symptom }: Observation) => {
        const crossing =
          symptom && (crossingsIn(trial, usage, symptom).get(store) ?? (placement.onB && looseCrossingIn(trial, usage, store)));
        return symptom && crossing && { ...crossing, trial, symptom };
      };
      let without = others.length === 0 && pauseMs === 0 ? first : await this.#sharing(others, pauseMs);
      const suspected = causeIn(without);
      if (suspected && !isKnown(suspected) && without.trial.placement.pauseMs === 0) without = await this.#sharing(others, replicationMs);
      const cause = causeIn(without);
      if (isCure(without, first)) [shared, best] = [others, without];
      else if (cause) causes.push(cause);
    }
    causes = causes.filter((cause) => isCure(best, cause));
    if (!causes.every(isKnown) && !isCure(await this.#observe(best.trial.placement), first)) throw new InconclusiveError(atRandom);
    if (shared.length === 0) await this.#confirmWait(best.trial.placement, first);
    const mayBePlacebo = causes.length > 0 && shared.length === 1 && placement.restartAt === undefined;
    if (mayBePlacebo && isCure(await this.#sharing([placebo]), first)) causes = [];
    // The test needs a store that the application does not change: the test filled it, or each node fills it by itself.
    if (causes.length === 0 && shared.length > 0 && placement.onB) return this.#unexplained(control, undefined);
    if (causes.length === 0 && shared.length > 0 && placement.repeats)
      return { inconclusive: noStoreExplains(first), isOnlyDifferent: true };
    // Sharing a broadcast means that the lab delivers it to both nodes. That alone may have kept the other stores in sync, so do not count
    // them as passed.
    const isRelayed = shared.some((store) => usage.stores.get(store)?.kind === 'broadcast');
    return {
      causes: causes.map((cause) => ({ ...cause, beside: shared.filter((store) => store !== cause.write.store) })),
      crossed: isRelayed ? [] : this.#crossedIn(best.trial),
      noise: this.noise,
    };
  }

  async #confirmWait(placement: Placement, before: Observation): Promise<void> {
    for (let count = 0; count < waitConfirmations; count++)
      if (!isCure(await this.#observe(placement), before)) throw new InconclusiveError(atRandom);
  }

  /** Confirms that the failure repeats. `allShared` is the trial that failed with all stores shared, or undefined if that one passed. */
  async #unexplained(control: Trial, allShared: Trial | undefined): Promise<Outcome> {
    const waited = await this.#sharing([], allShared?.placement.shared.length === 0 ? 0 : replicationMs);
    const { trial } = waited;
    if (!trial.failure && !allShared) {
      await this.#confirmWait(trial.placement, waited);
      return { causes: [], crossed: this.#crossedIn(trial), noise: this.noise };
    }
    if (!trial.failure || (await this.#alone()).symptom) throw new InconclusiveError(atRandom);
    const blamed = blameOf(trial, trial.failure, control);
    // With its stores shared, the test may get further, to a line that needs one node.
    const needsOneNode = !allShared?.failure || blameOf(allShared, allShared.failure, control).blame === 'test';
    return { unexplained: { ...blamed, trial, blame: blamed.blame === 'unknown' && needsOneNode ? 'test' : blamed.blame } };
  }

  /**
   * Finds reads that miss a write without failing the test. For example, a per-node rate limit counter is a problem even if no test reaches
   * the limit.
   */
  async #unnoticedIn(trial: Trial): Promise<readonly Crossing[]> {
    const { usage } = this;
    const isClusterWide = usage.clusterWideReadsIn(trial);
    let crossings = allCrossingsIn(trial, usage).filter(
      ({ write, read }) =>
        !usage.isCache(write.store) && !isSubscription(read, usage) && !isClusterWide(read) && !this.knowledge.isDoubted({ write, read }),
    );
    if (this.placement.repeats || crossings.length === 0) return [];
    const control = (await this.#alone()).trial;
    const checks = [
      [async () => ({ trial }), true],
      [() => this.#alone(), false],
      [() => this.#sharing([], replicationMs), true],
    ] as const;
    for (const [next, differs] of checks) {
      const other = crossings.length > 0 ? (await next()).trial : control;
      crossings = crossings.filter(({ read }) => seesOtherwise(read, other, control) === differs);
    }
    return crossings;
  }

  #crossedIn(trial: Trial): readonly Crossing[] {
    const { usage } = this;
    const { shared, restartAt } = trial.placement;
    const isTelling = (store: string) => restartAt !== undefined || !usage.isCache(store) || changesWarmCache(trial, usage, store);
    const byStore = groupBy(allCrossingsIn(trial, usage), ({ write }) => write.store);
    return [...byStore].flatMap(([store, crossings]) => (!shared.includes(store) && isTelling(store) ? crossings : []));
  }

  #sharing(shared: readonly string[], pauseMs = 0): Promise<Observation> {
    return this.#observe({ ...this.placement, shared, perNode: this.#perNode, pauseMs });
  }

  #alone(): Promise<Observation> {
    const { everywhere, asCalls } = this.placement;
    return this.#observe({ everywhere, ...(asCalls && { asCalls }), shared: [], pauseMs: 0 });
  }

  async #observe(placement: Placement): Promise<Observation> {
    const trial = await this.run(placement);
    // Crashes that sharing has caused may stop the application. That only rules out this experiment.
    if (trial.spoiled && !(placement.shared.length > 0 && trial.crashes.length > 0)) throw new InconclusiveError(trial.spoiled);
    return this.#judge(trial);
  }

  /** When reads are repeated, compares only the nodes' results: the extra calls may break the test's own assertions. */
  #judge(trial: Trial): Observation {
    return { trial, symptom: trial.placement.repeats ? differentAnswers(trial, this.noise) : failedAssertion(trial) };
  }
}

const noStoreExplains = ({ symptom }: Observation): string => `no store explains it. ${symptom?.text}`;

/** Whether sharing made the application crash, or ended the test before the read that differed in `failed`. */
const isBroken = ({ trial }: Observation, { trial: failed, symptom }: Observation): boolean =>
  Boolean(trial.spoiled || newCrashIn(trial, failed) || (symptom && skipsComparison(trial, { trial: failed, symptom })));

/** A test that passes speaks for itself. Answers also agree if they were never compared, or if a crash has emptied the store. */
const isCure = (now: Observation, failed: Observation): boolean =>
  !now.symptom && !now.trial.spoiled && !(now.trial.placement.repeats && isBroken(now, failed));

/** Whether the read's line, in the same step of `trial`, gets a result that it never gets there in `control`. */
function seesOtherwise(read: Crossing['read'], trial: Trial, control: Trial): boolean {
  const touchesIn = ({ steps, placement }: Trial) =>
    steps[read.index]?.touches.filter((touch) => siteOf(touch) === siteOf(read) && (!placement.onB || touch.node === read.node)) ?? [];
  const usual = touchesIn(control);
  return touchesIn(trial).some(({ does, saw }) => !usual.some((each) => each.does === does && (each.saw ?? saw) === (saw ?? each.saw)));
}

/** Returns the lines, as `path:line`, at which every read is one node's part of a cluster-wide lookup or listing. */
function perNodeLinesIn(trial: Trial, usage: StoreUsage): readonly string[] {
  const isClusterWide = usage.clusterWideReadsIn(trial);
  const byLine = groupBy(usage.accessesIn(trial), ({ place }) => `${place?.path}:${place?.line}`);
  return [...byLine].flatMap(([line, accesses]) => (accesses.every(isClusterWide) ? line : []));
}

/**
 * Returns the written stores that could explain a symptom. Those that may only forward a write (broadcasts, libraries, processes) come
 * first, so that they are ruled out before the store that holds the data.
 */
function suspectStoresIn(trial: Trial, usage: StoreUsage): readonly string[] {
  const kindOf = (store: string) => usage.stores.get(store)?.kind;
  const accesses = usage.accessesIn(trial);
  const written = accesses.flatMap(({ does, store }) => (does === 'write' ? [store] : []));
  // A Registry behind a cluster-wide one is shared already. Sharing it again would only hide errors about remote pids.
  const isClusterWide = usage.clusterWideReadsIn(trial);
  const isBehindCluster = (store: string) => {
    const misses = accesses.filter((access) => access.store === store && access.does === 'miss');
    return kindOf(store) === 'registry' && misses.length > 0 && misses.every(isClusterWide);
  };
  const wraps = (store: string) =>
    kindOf(store) === 'broadcast' && !crossingsIn(trial, usage).has(store)
      ? 2
      : Number(kindOf(store) === 'library' || kindOf(store) === 'process');
  return [...new Set(written)]
    .filter((store) => trial.placement.restartAt !== undefined || (kindOf(store) !== 'cluster' && !isBehindCluster(store)))
    .sort((one, other) => wraps(other) - wraps(one));
}
