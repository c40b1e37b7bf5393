// Collects the results of a run by file, and prints them.
import path from 'node:path';
import { getOrCreate } from '../../core/text/collections';
import type { Ended } from '../../test/support/events-reporter';
import { nodeTest, type Outcome, type Run } from './node-test';

interface Counts {
  passed: number;
  failed: number;
  skipped: number;
}

const indent = (text: string): string => text.trimEnd().replace(/^(?=.)/gm, '  ');
const formatCounts = ({ passed, failed, skipped }: Counts): string =>
  `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`;

export class Results {
  private readonly counts = new Map<string, Counts>();
  private readonly ended = new Set<string>();
  private readonly failures: string[] = [];

  constructor(
    private readonly files: readonly string[],
    private readonly print: (text: string) => void,
    private readonly remember: (file: string, hasPassed: boolean) => void,
  ) {}

  /** Runs one process. `name` is its test file, or a label if it is a shared process, whose top-level suites are the files. */
  async run(name: string, run: Run): Promise<Outcome> {
    const start = performance.now();
    const seen = new Set([name]);
    let lastTest = 'none';
    const onEnded = ({ names, verdict, error, ms }: Ended): void => {
      const [first = '', ...inner] = names;
      // Node reports the process itself as a test if it crashes, times out or has no tests.
      if (first.endsWith(path.basename(run.bundle)) && inner.length === 0) {
        if (verdict === 'failed') this.fail(name, [], `${error}\nLast reported test: ${lastTest}`);
        return;
      }
      const [file, test] = this.files.includes(first) ? [first, inner] : [name, names];
      seen.add(file);
      lastTest = names.join(' › ');
      if (verdict === 'failed') this.fail(file, test, error);
      else if (verdict) this.countsOf(file)[verdict]++;
      if (test.length === 0) this.end(file, ms);
    };
    const outcome = await nodeTest(run, onEnded);
    const { status, output } = outcome;
    const failing = () => [...seen].filter((file) => this.countsOf(file).failed > 0);
    if (status !== 0 && failing().length === 0) this.fail(name, [], `node --test exited with ${status}.`);
    if (failing().length > 0 && output.trim()) this.report(`Output of ${name}:\n${indent(output)}`);
    if (this.files.includes(name)) this.end(name, performance.now() - start);
    // A shared process failed outside its tests. Any of its files may be the cause.
    else if (failing().includes(name)) for (const file of this.files.filter((each) => seen.has(each))) this.remember(file, false);
    return outcome;
  }

  get hasFailures(): boolean {
    return this.failures.length > 0;
  }

  /** Stops expecting results of these files. */
  leaveOut(files: readonly string[]): void {
    for (const file of files) this.ended.add(file);
  }

  /** Prints the failures again, then the `notes` and the counts. Returns whether the run passed. */
  finish(notes: readonly string[]): boolean {
    if (this.files.length > 1 && this.failures.length > 0) this.print(`\nFailures:\n\n${this.failures.join('\n\n')}\n`);
    for (const file of this.files.filter((each) => !this.ended.has(each)))
      this.fail(file, [], 'Its process exited before it reported the end of this file.');
    const sum = (key: keyof Counts) => [...this.counts.values()].reduce((total, counts) => total + counts[key], 0);
    const totals = { passed: sum('passed'), failed: sum('failed'), skipped: sum('skipped') };
    const hint = totals.failed > 0 ? ['To rerun the files that failed, pass --failed.'] : [];
    this.print(['', ...notes, ...hint, formatCounts(totals)].join('\n'));
    return totals.failed === 0;
  }

  private countsOf(file: string): Counts {
    return getOrCreate(this.counts, file, () => ({ passed: 0, failed: 0, skipped: 0 }));
  }

  private fail(file: string, test: readonly string[], error: string): void {
    this.countsOf(file).failed++;
    this.report(`✖ ${[file, ...test].join(' › ')}\n${indent(error)}`);
    if (this.files.includes(file)) this.remember(file, false);
  }

  private report(failure: string): void {
    this.failures.push(failure);
    this.print(failure);
  }

  private end(file: string, ms: number): void {
    const { passed, failed, skipped } = this.countsOf(file);
    const tests = passed + failed;
    const parts = [
      `${(ms / 1000).toFixed(1)} s`,
      `${tests} ${tests === 1 ? 'test' : 'tests'}`,
      ...(skipped > 0 ? [`${skipped} skipped`] : []),
    ];
    this.ended.add(file);
    this.print(`${failed > 0 ? '✖' : tests > 0 ? '✔' : '-'} ${file} (${parts.join(', ')})`);
    if (failed === 0) this.remember(file, true);
  }
}
