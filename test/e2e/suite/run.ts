/** The test entry point that VS Code calls in its extension host. */
import { writeFileSync } from 'node:fs';
import Mocha from 'mocha';

/** The outcome of one test. `error` is absent if it passed. */
export interface Result {
  readonly title: string;
  /** Duration in milliseconds. */
  readonly took: number;
  readonly error?: string;
}

/** The content of the results file, which is rewritten before each test and at the end. */
export interface Results {
  /** The title of the test in progress. Absent once all tests have finished. */
  readonly running?: string;
  readonly results: readonly Result[];
}

/** Runs all tests, and keeps the file named by NETSPLIT_RESULTS up to date. Rejects if a test failed. */
export async function run(): Promise<void> {
  const mocha = new Mocha({ ui: 'tdd', timeout: 180_000, reporter: Mocha.reporters.Base });
  // Defines Mocha's globals `suite` and `test`, which the imports below need.
  mocha.suite.emit(Mocha.Suite.constants.EVENT_FILE_PRE_REQUIRE, globalThis, '', mocha);
  await import('./findings');
  await import('./fixes');
  await import('./configuration');
  await import('./documents');
  await import('./design');
  await import('./review');
  await import('./server');
  await import('./assistants');
  await import('./crashes');
  await import('./tasks');
  await import('./workspace');

  const { NETSPLIT_RESULTS: file } = process.env;
  if (file === undefined) throw new Error('NETSPLIT_RESULTS names no file.');
  const results: Result[] = [];
  const keep = (running?: string) => writeFileSync(file, JSON.stringify({ ...(running && { running }), results } satisfies Results));
  await new Promise<void>((resolve) => {
    const runner = mocha.run(() => resolve());
    runner.on('test', (test) => keep(titleOf(test)));
    runner.on('pass', (test) => results.push({ title: titleOf(test), took: test.duration ?? 0 }));
    runner.on('fail', (test, error: Error) =>
      results.push({ title: titleOf(test), took: test.duration ?? 0, error: error.stack ?? String(error) }),
    );
  });
  keep();
  const failed = results.filter(({ error }) => error !== undefined).length;
  if (failed > 0) throw new Error(`${failed} of ${results.length} tests failed.`);
}

function titleOf(test: Mocha.Runnable): string {
  return test.titlePath().join(': ');
}
