/** Reruns on two nodes the tests whose steps share a store or a process, and gives each store and each of those tests a verdict. */
import { getOrCreate } from '../../core/text/collections';
import type { Place } from '../history/place';
import type { Placement, Test, TestRun, Trial } from '../history/steps';
import type { Crossing } from '../oracles/steps/crossings';
import { isRequestSocketOrJob, type StoreUsage, siteOf } from '../oracles/steps/usage';
import { isInShard } from '../shard';
import { type Attempt, isReadOnSameSocket, routeOf } from './attempts';
import { type Cause, type Explained, examine, type Unexplained } from './examine';
import { type PlannedTest, type PlanOptions, planOf } from './plan';
import type { Reproduction, StoreResult, TestDrillOptions, TestWithReason } from './result';

const severities = ['error', 'warning', 'info'];

/** Once a pair of write and read locations has been inconclusive this many times, trials that cover only such pairs are skipped. */
const maxInconclusiveTests = 3;

type RunTrial = (test: Test, placement: Placement) => Promise<Trial>;

const sitePairKey = ({ write, read }: Crossing): string => `${siteOf(write)} ${siteOf(read)}`;

export interface SurveyOptions extends PlanOptions, Pick<TestDrillOptions, 'onTest'> {
  /** Whether each test needs its own verdict, also if another has already shown its stores to fail. */
  readonly judgesEachTest?: boolean;
}

/** What the trials of one test showed. */
export interface TestEvidence {
  readonly causes: Cause[];
  /** The placements in which it failed, other than by the test's own fault. */
  readonly reproductions: Reproduction[];
  /** Why a placement in which the test has to pass proved nothing. */
  doubt?: string;
}

const blamesByWeight: readonly Unexplained['blame'][] = ['test', 'unknown', 'application'];

export class StoreSurvey {
  /** The confirmed causes, keyed by `keyOf`. */
  readonly causes = new Map<string, Cause>();
  readonly inconclusive = new Map<string, TestWithReason>();
  /** The worst unexplained failure of each test, by its id. */
  readonly unexplained = new Map<string, Unexplained>();
  /** The tests that ran on two nodes, by id. */
  readonly tried = new Map<string, TestEvidence>();
  /** The number of tests still to run. */
  left: number;
  readonly #plan: readonly PlannedTest[];
  /** The places of the reads that passed, by store name and by site. */
  readonly #crossed = new Map<string, Map<string, Place | null | undefined>>();
  /** Why a store is inconclusive, keyed by store name. */
  readonly #doubts = new Map<string, string>();
  readonly #vain = new Map<string, number>();

  constructor(
    readonly runs: readonly TestRun[],
    readonly usage: StoreUsage,
    private readonly options: SurveyOptions,
  ) {
    this.#plan = planOf(runs, usage, options);
    this.left = this.#plan.length;
  }

  /**
   * Returns the key that deduplicates findings. Each write site of a cache or broadcast needs its own fix; any other store needs just one.
   */
  keyOf({ write }: Crossing): string {
    return this.usage.isCache(write.store) || this.usage.stores.get(write.store)?.kind === 'broadcast' ? siteOf(write) : write.store;
  }

  rankOf({ write, read }: Crossing): number {
    return severities.indexOf(this.usage.severityOf(write, read));
  }

  /** A spread test belongs to one shard as a whole, so its causes are reported there. */
  #isKnown(crossing: Crossing, { isSpread }: Attempt): boolean {
    const known = this.causes.get(this.keyOf(crossing));
    const isOfOtherShard = !isSpread && !isInShard(crossing.write.store, this.options.shard);
    return isOfOtherShard || (known !== undefined && this.rankOf(known) <= this.rankOf(crossing));
  }

  async run(trial: RunTrial): Promise<void> {
    for (const { run, attempts } of this.#plan) {
      this.options.onTest?.(run.test, this.#plan.length - this.left, this.#plan.length);
      await this.#runAttempts(run, attempts, trial);
      this.left--;
    }
  }

  /** Runs a test in each placement that may reveal a new cause, until one proves nothing or the application crashes. */
  async #runAttempts({ test, steps, spoiled }: TestRun, attempts: readonly Attempt[], trial: RunTrial): Promise<void> {
    const { judgesEachTest } = this.options;
    const evidence: TestEvidence = { causes: [], reproductions: [] };
    // Another version may no longer call these functions itself, which would turn the steps into setup.
    const asCalls = steps.flatMap(({ kind }, index) => (kind === 'call' ? index : []));
    const isOwnCause = (crossing: Crossing) => evidence.causes.some((cause) => this.keyOf(cause) === this.keyOf(crossing));
    for (const attempt of attempts) {
      const { crossings, isSpread } = attempt;
      const placement = { ...attempt.placement, asCalls: [...asCalls, ...(attempt.placement.asCalls ?? [])] };
      const isKnown = (crossing: Crossing) => this.#isKnown(crossing, attempt);
      const open = crossings.filter((crossing) => !(judgesEachTest ? isOwnCause : isKnown)(crossing));
      if (open.length === 0 && !isSpread) continue;
      const isVain =
        !isSpread && !judgesEachTest && open.every((crossing) => (this.#vain.get(sitePairKey(crossing)) ?? 0) >= maxInconclusiveTests);
      const obstacle = spoiled ?? (isVain ? `${maxInconclusiveTests} tests like it proved nothing` : undefined);
      if (obstacle) return this.#recordInconclusive(test, obstacle, isVain ? [] : open);
      this.tried.set(test.id, evidence);
      const outcome = await examine((wanted) => trial(test, wanted), attempt, this.usage, {
        isKnown,
        isDoubted: (crossing) => isKnown(crossing) || this.#doubts.has(crossing.write.store),
      });
      if ('causes' in outcome) {
        this.#recordOutcome(outcome, attempt);
        evidence.causes.push(...outcome.causes.filter((cause) => !isOwnCause(cause)));
        if (outcome.causes.length > 0) evidence.reproductions.push({ placement, noise: outcome.noise, failures: outcome.causes });
      } else if ('inconclusive' in outcome) {
        this.#countInconclusiveTest(open);
        // A page may name its node. That casts no doubt on stores that the test's own assertions have checked.
        const isHarmless = outcome.isOnlyDifferent && !isSpread;
        if (isHarmless && open.every((each) => this.#crossed.has(each.write.store) || isKnown(each))) continue;
        this.#recordInconclusive(test, outcome.inconclusive, open);
        if (isHarmless) continue;
        evidence.doubt = outcome.inconclusive;
        return;
      } else {
        this.#recordUnexplained(test, outcome.unexplained, open);
        if (outcome.unexplained.blame === 'test') continue;
        evidence.reproductions.push({ placement, noise: [] });
        return;
      }
    }
  }

  #recordUnexplained(test: Test, failure: Unexplained, doubted: readonly Crossing[]): void {
    const weightOf = (one: Unexplained | undefined) => (one ? blamesByWeight.indexOf(one.blame) : -1);
    if (weightOf(failure) > weightOf(this.unexplained.get(test.id))) this.unexplained.set(test.id, failure);
    if (failure.blame !== 'test') this.#doubt(test, doubted);
  }

  #recordInconclusive(test: Test, reason: string, doubted: readonly Crossing[]): void {
    this.inconclusive.set(test.id, { ...test, reason });
    this.#doubt(test, doubted);
  }

  #doubt(test: Test, doubted: readonly Crossing[]): void {
    for (const crossing of doubted) this.#doubts.set(crossing.write.store, `the test at ${test.path}:${test.line} proves nothing`);
  }

  #countInconclusiveTest(crossings: readonly Crossing[]): void {
    for (const crossing of crossings) this.#vain.set(sitePairKey(crossing), (this.#vain.get(sitePairKey(crossing)) ?? 0) + 1);
  }

  #recordOutcome(outcome: Explained, attempt: Attempt): void {
    const { placement } = attempt;
    for (const { write, read } of outcome.unnoticed?.toReversed() ?? [])
      this.#doubts.set(
        write.store,
        `${routeOf(read.step)} misses what ${routeOf(write.step)} wrote ${placement.onB ? 'on the other node' : 'before a deploy'}, and no test fails on that`,
      );
    for (const { read } of outcome.crossed) getOrCreate(this.#crossed, read.store, () => new Map()).set(siteOf(read), read.place);
    for (const cause of outcome.causes) if (!this.#isKnown(cause, attempt)) this.causes.set(this.keyOf(cause), cause);
  }

  stores(): readonly StoreResult[] {
    const { usage } = this;
    const writes = this.runs.flatMap((run) =>
      usage.accessesIn(run).filter(({ does, step, place }) => does === 'write' && step.kind !== 'look' && place),
    );
    const storesOf = (from: number) =>
      new Set(
        this.#plan.slice(from).flatMap(({ attempts }) => attempts.flatMap(({ crossings }) => crossings.map(({ write }) => write.store))),
      );
    const [planned, waiting] = [storesOf(0), storesOf(this.#plan.length - this.left)];
    const isClusterWide = usage.clusterWideReadsIn(...this.runs);
    // Only the module that makes the Registry cluster-wide reads it.
    const isBehindCluster = (name: string) => {
      const reads = this.runs.flatMap((run) => usage.accessesIn(run).filter(({ store, does }) => store === name && does !== 'write'));
      const path = reads.find(isClusterWide)?.place?.path;
      return path !== undefined && reads.every(({ place }) => place?.path === path);
    };
    return [...usage.stores.values()].flatMap((store): StoreResult[] => {
      const own = writes.filter((write) => write.store === store.name);
      const changes = own.filter((write) => usage.isChange(write));
      const first = changes.find(({ step }) => isRequestSocketOrJob(step)) ?? changes[0] ?? own[0];
      const failed = [...this.causes.values()].map(({ write }) => write);
      const cause = failed.find((write) => write.store === store.name);
      if (cause?.place) return [{ ...store, written: cause.place, status: 'failed' }];
      if (!first?.place || !isInShard(store.name, this.options.shard)) return [];
      const result = { ...store, written: first.place };
      const doubt = waiting.has(store.name) ? 'the run stopped before its tests' : this.#doubts.get(store.name);
      // Omit a process or broadcast that a failed write's step also used from the same file. It is probably part of the failed store's
      // implementation, which is already reported.
      const isBeside = ({ step, place }: Crossing['write']) =>
        step.touches.some((touch) => touch.store === store.name && touch.place?.path === place?.path);
      if ((store.kind === 'process' || store.kind === 'broadcast') && failed.some(isBeside)) return [];
      if (doubt) return [{ ...result, status: 'inconclusive', reason: doubt }];
      const crossed = this.#crossed.get(store.name);
      if (crossed) return [{ ...result, status: 'passed', crossedReads: [...crossed.values()].flatMap((place) => place ?? []) }];
      if (store.kind === 'registry' && !this.options.rolling && isBehindCluster(store.name)) return [];
      if (planned.has(store.name) && usage.isCache(store.name))
        return [{ ...result, status: 'not-crossed', reason: 'no test reads this cache, changes the value, and reads it again' }];
      if (planned.has(store.name))
        return [
          {
            ...result,
            status: 'inconclusive',
            reason: 'its tests set it up or read it by themselves, so no trial shows what the application does',
          },
        ];
      if (store.kind === 'cluster' && !this.options.rolling) return [];
      const purpose = usage.purposeOf(first);
      if (purpose) return [{ ...result, status: 'local', reason: purpose }];
      if (this.runs.some((run) => isReadOnSameSocket(store.name, run, usage)))
        return [
          {
            ...result,
            status: 'not-crossed',
            reason: 'the tests read it back only in the LiveView or channel that wrote it, which stays on one node',
          },
        ];
      return isRequestSocketOrJob(first.step) || !usage.hasWeb ? [{ ...result, status: 'not-crossed' }] : [];
    });
  }
}
