/** Reruns on two nodes the tests whose steps share a store, and gives each store a verdict. */
import type { Placement, Test, TestRun, Trial } from '../history/steps';
import type { Crossing } from '../oracles/steps/crossings';
import { isRequestSocketOrJob, type StoreUsage, siteOf } from '../oracles/steps/usage';
import { isInShard } from '../shard';
import { type Attempt, attemptsFor, isReadOnSameSocket, routeOf, servedStepCount } from './attempts';
import { type Cause, examine, type Outcome } from './examine';
import type { StoreResult, TestDrillOptions, TestWithReason } from './result';

const severities = ['error', 'warning', 'info'];

/** Once a pair of write and read locations has been inconclusive this many times, trials that cover only such pairs are skipped. */
const maxInconclusiveTests = 3;

type ConclusiveOutcome = Exclude<Outcome, { inconclusive: string }>;
type RunTrial = (test: Test, placement: Placement) => Promise<Trial>;

const sitePairKey = ({ write, read }: Crossing): string => `${siteOf(write)} ${siteOf(read)}`;

export class StoreSurvey {
  /** The confirmed causes, keyed by `keyOf`. */
  readonly causes = new Map<string, Cause>();
  readonly inconclusive = new Map<string, TestWithReason>();
  readonly tried = new Set<string>();
  /** The number of tests still to run. */
  left: number;
  readonly #plan: readonly { readonly run: TestRun; readonly attempts: readonly Attempt[] }[];
  readonly #crossed = new Set<string>();
  /** Why a store is inconclusive, keyed by store name. */
  readonly #doubts = new Map<string, string>();
  readonly #vain = new Map<string, number>();

  constructor(
    readonly runs: readonly TestRun[],
    readonly usage: StoreUsage,
    private readonly options: Pick<TestDrillOptions, 'rolling' | 'shard' | 'onTest'>,
  ) {
    const strongest = (attempts: readonly Attempt[]) => Math.max(...attempts.flatMap(({ crossings }) => crossings.map(servedStepCount)));
    this.#plan = runs
      .filter(({ failure }) => !failure)
      .map((run) => ({
        run,
        attempts: attemptsFor(run, usage, options.rolling ?? false)
          .filter(({ crossings }) => crossings.some(({ write }) => isInShard(write.store, options.shard)))
          .sort((one, other) => strongest([other]) - strongest([one])),
      }))
      .filter(({ attempts }) => attempts.length > 0)
      .sort((one, other) => strongest(other.attempts) - strongest(one.attempts) || one.run.steps.length - other.run.steps.length);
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

  #isKnown(crossing: Crossing): boolean {
    const known = this.causes.get(this.keyOf(crossing));
    return !isInShard(crossing.write.store, this.options.shard) || (known !== undefined && this.rankOf(known) <= this.rankOf(crossing));
  }

  async run(trial: RunTrial): Promise<void> {
    for (const { run, attempts } of this.#plan) {
      this.options.onTest?.(run.test, this.#plan.length - this.left, this.#plan.length);
      await this.#runAttempts(run, attempts, trial);
      this.left--;
    }
  }

  /** Runs a test in each placement that may reveal a new cause, and stops at the first inconclusive one. */
  async #runAttempts({ test, spoiled }: TestRun, attempts: readonly Attempt[], trial: RunTrial): Promise<void> {
    for (const { placement, crossings } of attempts) {
      const open = crossings.filter((crossing) => !this.#isKnown(crossing));
      if (open.length === 0) continue;
      const isVain = open.every((crossing) => (this.#vain.get(sitePairKey(crossing)) ?? 0) >= maxInconclusiveTests);
      const doubted = isVain ? [] : open;
      const obstacle = spoiled ?? (isVain ? `${maxInconclusiveTests} tests like it proved nothing` : undefined);
      if (obstacle) {
        this.#recordInconclusive(test, obstacle, doubted);
        return;
      }
      this.tried.add(test.id);
      const outcome = await examine((wanted) => trial(test, wanted), placement, this.usage, {
        isKnown: (crossing) => this.#isKnown(crossing),
        isDoubted: (crossing) => this.#isKnown(crossing) || this.#doubts.has(crossing.write.store),
      });
      if ('inconclusive' in outcome) {
        this.#recordInconclusive(test, outcome.inconclusive, doubted);
        this.#countInconclusiveTest(open);
        return;
      }
      this.#recordOutcome(outcome, placement);
    }
  }

  #recordInconclusive(test: Test, reason: string, doubted: readonly Crossing[]): void {
    this.inconclusive.set(test.id, { ...test, reason });
    for (const crossing of doubted) this.#doubts.set(crossing.write.store, `the test at ${test.path}:${test.line} proves nothing`);
  }

  #countInconclusiveTest(crossings: readonly Crossing[]): void {
    for (const crossing of crossings) this.#vain.set(sitePairKey(crossing), (this.#vain.get(sitePairKey(crossing)) ?? 0) + 1);
  }

  #recordOutcome(outcome: ConclusiveOutcome, placement: Placement): void {
    for (const { write, read } of outcome.unnoticed ?? [])
      this.#doubts.set(
        write.store,
        `${routeOf(read.step)} misses what ${routeOf(write.step)} wrote ${placement.onB ? 'on the other node' : 'before a deploy'}, and no test fails on that`,
      );
    for (const store of outcome.crossed) this.#crossed.add(store);
    for (const cause of outcome.causes) if (!this.#isKnown(cause)) this.causes.set(this.keyOf(cause), cause);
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
    return [...usage.stores.values()].flatMap((store): StoreResult[] => {
      const own = writes.filter((write) => write.store === store.name);
      const changes = own.filter((write) => usage.isChange(write));
      const first = changes.find(({ step }) => isRequestSocketOrJob(step)) ?? changes[0] ?? own[0];
      if (!first?.place || !isInShard(store.name, this.options.shard)) return [];
      const result = { ...store, written: first.place };
      const doubt = waiting.has(store.name) ? 'the run stopped before its tests' : this.#doubts.get(store.name);
      const failed = [...this.causes.values()].map(({ write }) => write);
      const cause = failed.find((write) => write.store === store.name);
      if (cause) return [{ ...result, written: cause.place ?? first.place, status: 'failed' }];
      // Omit a process or broadcast that a failed write's step also used from the same file. It is probably part of the failed store's
      // implementation, which is already reported.
      const isBeside = ({ step, place }: Crossing['write']) =>
        step.touches.some((touch) => touch.store === store.name && touch.place?.path === place?.path);
      if ((store.kind === 'process' || store.kind === 'broadcast') && failed.some(isBeside)) return [];
      if (doubt) return [{ ...result, status: 'inconclusive', reason: doubt }];
      if (this.#crossed.has(store.name)) return [{ ...result, status: 'passed' }];
      if (planned.has(store.name))
        return [
          { ...result, status: 'inconclusive', reason: 'its tests set it up by themselves, so no trial shows what the application does' },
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
