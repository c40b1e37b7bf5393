/** Runs `mix test` in the lab, and collects the result of each test. */
import type { Place } from '../../history/place';
import type { Lab } from '../../lab';
import type { Fence } from '../../nodes/fence';
import { event } from '../../nodes/protocol';
import type { Vm } from '../../nodes/vm';
import { OutOfTime } from '../../stop';
import type { CallerWatch } from './callers';
import { Rejection } from './rejection';

export interface TestResult extends Place {
  /** The test's module and name. */
  readonly id: string;
  readonly passed: boolean;
}

interface SuiteOptions {
  readonly args: readonly string[];
  /** A `performance.now()` timestamp. */
  readonly deadline: number;
  readonly callers?: CallerWatch | undefined;
  readonly fence?: Fence;
  beforeGuard?(vm: Vm): Promise<unknown>;
}

const testFinished = event<TestResult>('test_finished');

/** The longest delay that `setTimeout` accepts. */
const maxTimeoutMs = 2 ** 31 - 1;

/**
 * Runs `mix test` and returns the results, without skipped or excluded tests. Throws `OutOfTime` at the deadline, and a `Rejection` if the
 * suite aborts.
 */
export async function runSuite(lab: Lab, { args, deadline, callers, ...hooks }: SuiteOptions): Promise<readonly TestResult[]> {
  const results: TestResult[] = [];
  let isFinished = false;
  let isLate = false;
  let timer: NodeJS.Timeout | undefined;
  const options = ['--seed', '0', '--formatter', 'Netsplit.TestResults', ...(lab.database?.isEmbedded ? ['--max-cases', '1'] : [])];
  const { output } = await lab
    .mixTest({
      args: [...options, ...args],
      ...hooks,
      beforeStart: async (vm) => {
        await callers?.start(vm);
        vm.on(testFinished, (result) => results.push(result));
        const stop = () => {
          isLate = true;
          void vm.stop();
        };
        timer = setTimeout(stop, Math.min(Math.max(deadline - performance.now(), 0), maxTimeoutMs));
      },
      afterTests: async (vm) => {
        await callers?.collect(vm);
        isFinished = true;
      },
    })
    .catch((error) => Promise.reject(isLate ? new OutOfTime() : error))
    .finally(() => clearTimeout(timer));
  if (isFinished) return results;
  if (isLate) throw new OutOfTime();
  throw suiteAbortedError(output);
}

export const suiteAbortedError = (output: string) =>
  new Rejection(`mix test stops before the end of the tests: ${/^\*\* .*/m.exec(output)?.[0] ?? output.trim().split('\n').at(-1)}`);
