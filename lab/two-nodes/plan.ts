/** Chooses the tests that run on two nodes, and the placements of each. */
import type { TestRun } from '../history/steps';
import type { StoreUsage } from '../oracles/steps/usage';
import { isInShard } from '../shard';
import { type Attempt, attemptsFor, servedStepCount, setupStepsOf } from './attempts';
import type { Reproduction, TestDrillOptions } from './result';
import { isSameLayout, spreadsFor } from './spread';

export interface PlanOptions extends Pick<TestDrillOptions, 'rolling' | 'shard'> {
  /** The arguments that the user gave for `mix test`, relative to the project's root. */
  readonly namedFiles?: readonly string[];
  /** The placements that failed on another version, by test id. Each entry runs once. */
  readonly replays?: ReadonlyMap<string, readonly Reproduction[]>;
  /** The files in which the tag `:one_node` has no effect. A file that is no test, such as a case template, stands for all. */
  readonly ignoresTagIn?: readonly string[];
}

export interface PlannedTest {
  readonly run: TestRun;
  readonly attempts: readonly Attempt[];
}

/** Tests with requests come first, and short ones before long ones, since a store's first failure is the one that is reported. */
export function planOf(runs: readonly TestRun[], usage: StoreUsage, options: PlanOptions): readonly PlannedTest[] {
  const ignoresTag = (path: string) => options.ignoresTagIn?.some((file) => file === path || !file.endsWith('_test.exs'));
  return runs
    .filter(({ test, failure, isOneNode }) => !failure && (!isOneNode || ignoresTag(test.path)))
    .map((run) => ({ run, attempts: attemptsOf(run, usage, options) }))
    .filter(({ attempts }) => attempts.length > 0)
    .sort((one, other) => strongest(other.attempts) - strongest(one.attempts) || one.run.steps.length - other.run.steps.length);
}

const strongest = (attempts: readonly Attempt[]): number =>
  Math.max(-1, ...attempts.flatMap(({ crossings }) => crossings.map(servedStepCount)));

/** The test's own assertions are better evidence than a comparison of answers. */
const repeatsLast = (one: Attempt, other: Attempt): number => Number(!!one.placement.repeats) - Number(!!other.placement.repeats);

function attemptsOf(
  run: TestRun,
  usage: StoreUsage,
  { rolling = false, shard, namedFiles = [], replays }: PlanOptions,
): readonly Attempt[] {
  const { id, path } = run.test;
  const attempts = attemptsFor(run, usage, rolling)
    .filter(({ crossings }) => crossings.some(({ write }) => isInShard(write.store, shard)))
    .sort((one, other) => strongest([other]) - strongest([one]));
  const replayed = (replays?.get(id) ?? []).map(
    ({ placement, ...rest }): Attempt => ({
      placement: { ...placement, everywhere: setupStepsOf(run) },
      ...rest,
      crossings: [],
      isSpread: true,
    }),
  );
  const isForced = replayed.length > 0 || namedFiles.some((file) => file.replace(/(?::\d+)+$/, '') === path);
  const spreads = isInShard(id, shard) ? spreadsFor(run, usage, isForced) : [];
  for (const spread of spreads) {
    const same = attempts.find(({ placement }) => isSameLayout(placement, spread.placement, run));
    if (same) attempts[attempts.indexOf(same)] = { ...same, isSpread: true };
    else attempts.push(spread);
  }
  // If the test has no step left, a replay would pass without using node b.
  return spreads.length > 0 ? [...replayed, ...attempts].sort(repeatsLast) : attempts.sort(repeatsLast);
}
