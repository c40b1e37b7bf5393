/** Measures the time that each step and rule of a run takes, for `--timings`. */
import { performance } from 'node:perf_hooks';
import type { Finding, Rule } from '../../../core/lint/rule';
import { countWithNoun } from '../../../core/text/words';

export interface Timings {
  /** Runs `step` and adds its duration to `name`, excluding nested steps. */
  measure<T>(name: string, step: () => T): T;
  /** Wraps a rule so that its running time is measured. */
  timed(rule: Rule): Rule;
  /** Formats the time of each step and of the slowest rules, in milliseconds. */
  describe(): string;
}

const slowestRulesShown = 10;

export function createTimings(): Timings {
  const steps = new Map<string, number>();
  const rules = new Map<string, number>();
  /** The number of files on which each rule did not finish, by rule id. */
  const unfinished = new Map<string, number>();
  /** A stack with one entry per running step: the time spent so far in its nested steps. */
  const within = [0];

  /** Runs `step` and passes its exclusive time to `record`. `outer` returns how much time to deduct from the enclosing step. */
  function run<T>(step: () => T, record: (own: number) => void, outer: (whole: number, inner: number) => number): T {
    const start = performance.now();
    within.push(0);
    try {
      return step();
    } finally {
      const whole = performance.now() - start;
      const inner = within.pop() ?? 0;
      record(whole - inner);
      within.push((within.pop() ?? 0) + outer(whole, inner));
    }
  }

  return {
    measure: (name, step) =>
      run(
        step,
        (own) => addToTotal(steps, name, own),
        (whole) => whole,
      ),
    timed: (rule) => ({
      ...rule,
      // If the rule throws, its findings so far are still yielded.
      *check(file, context) {
        const found: Finding[] = [];
        try {
          run(
            () => {
              for (const finding of rule.check(file, context)) found.push(finding);
            },
            (own) => addToTotal(rules, rule.id, own),
            (_, inner) => inner,
          );
          yield* found;
        } catch (error) {
          addToTotal(unfinished, rule.id, 1);
          yield* found;
          throw error;
        }
      },
      ...(rule.checkProject && {
        checkProject: (project) =>
          run(
            () => [...(rule.checkProject?.(project) ?? [])],
            (own) => addToTotal(rules, rule.id, own),
            (_, inner) => inner,
          ),
      }),
    }),
    describe: () =>
      [
        ...timingRows([...steps]),
        ...(rules.size > 0
          ? ['The slowest rules:', ...timingRows([...rules].sort((a, b) => b[1] - a[1]).slice(0, slowestRulesShown))]
          : []),
        ...[...unfinished].map(([id, files]) => `${id} did not finish on ${countWithNoun(files, 'file')}`),
      ].join('\n'),
  };
}

/** Measures nothing. */
export const noTimings: Timings = { measure: (_, step) => step(), timed: (rule) => rule, describe: () => '' };

function addToTotal(sums: Map<string, number>, name: string, time: number): void {
  sums.set(name, (sums.get(name) ?? 0) + time);
}

function timingRows(times: readonly (readonly [string, number])[]): readonly string[] {
  return times.map(([name, time]) => `${time.toFixed(1).padStart(9)} ms  ${name}`);
}
