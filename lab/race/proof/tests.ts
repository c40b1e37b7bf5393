/** Runs the tests that can reach an edit. Failing tests are rerun without the edit, to see whether they already failed. */
import { countWithNoun } from '../../../core/text/words';
import { request } from '../../nodes/protocol';
import type { Vm } from '../../nodes/vm';
import type { ProjectCode, SourceFile } from '../from-tests/changed/code';
import { Impact } from '../from-tests/changed/impact';
import { describeProjectCode, projectDirectoriesOf } from '../from-tests/changed/selection';
import type { CallerWatch } from './callers';
import type { Edit, EditedFile, WithholdReason } from './edit';
import { Rejection } from './rejection';
import { runSuite, suiteAbortedError, type TestResult } from './suite';
import { isMigration, type Workbench } from './workbench';

/** The code and tables that an edit can affect. */
export interface EditReach {
  /** The edited modules' files. */
  readonly paths: readonly string[];
  /** Whether a function such as `Shop.buy` can run edited code. */
  runs(name: string): boolean;
  /** Whether a migration that the edit adds mentions this table. */
  migrates(table: string): boolean;
}

const parseSourceFiles = request<{ files: readonly { path: string; text: string }[] }, readonly SourceFile[]>('Netsplit.Reach', 'read');

export class EditTestRunner {
  /** Whether each test passes with the accepted edits, by test id. */
  readonly #known = new Map<string, boolean>();
  #latest: readonly TestResult[] = [];
  /** Caches test results by code digest and test files. */
  readonly #results = new Map<string, readonly TestResult[]>();
  #code: Promise<ProjectCode> | undefined;

  /** `deadline` is a `performance.now()` timestamp. */
  constructor(
    private readonly bench: Workbench,
    private readonly options: { readonly deadline: number; readonly progress?: ((message: string) => void) | undefined },
  ) {}

  /** Returns the analysis of the unedited code, from which the call graph is built. Read once, in a `mix test` VM that runs no tests. */
  readCode(): Promise<ProjectCode> {
    let code: ProjectCode | undefined;
    const beforeGuard = async (vm: Vm) => {
      code = await vm.call(describeProjectCode, { former: [] });
    };
    this.#code ??= this.bench.lab
      .mixTest({ args: () => undefined, beforeGuard })
      .then(({ output }) => code ?? Promise.reject(suiteAbortedError(output)));
    return this.#code;
  }

  /**
   * Computes what `edit` can affect, and which test files to run. `seen` returns test files that were observed to run the affected code.
   */
  async reachOf(edit: Edit, seen: (reach: EditReach) => readonly string[]): Promise<EditReach & { readonly tests: readonly string[] }> {
    const migrations = edit.files.filter(isMigration);
    const sources = edit.files.filter((file) => !isMigration(file));
    const code = await this.#codeWith(sources);
    const changed = sources.map(({ path }) => ({ path, namedBy: [] }));
    const impact = new Impact(code, changed, projectDirectoriesOf(this.bench.lab.project));
    const words = new Set(migrations.flatMap(({ after }) => after.match(/\w+/g) ?? []));
    const reach: EditReach = {
      paths: sources.map(({ path }) => path),
      runs: (name) => impact.reaches(name),
      migrates: (table) => words.has(table.replace(/^.*[.:]/, '')),
    };
    const reaching = new Set([...impact.tests, ...seen(reach)]);
    // With a migration, run all tests: any fixture may write to the table of a new index.
    return { ...reach, tests: code.tests.filter((file) => migrations.length > 0 || reaching.has(file)) };
  }

  /**
   * Runs the test `files` with the candidate edit. Returns a single newly failing test, and throws a `Rejection` for several.
   * The edit may be reverted to see whether a test failed before; `applyAgain` then restores it
   * if no failure is new.
   */
  async compare(files: readonly string[], applyAgain: () => Promise<unknown>, callers: CallerWatch): Promise<WithholdReason | undefined> {
    const results = await this.#resultsOf(files, 'with', callers);
    const failed = results.filter(({ passed }) => !passed);
    const unknown = failed.filter(({ id }) => !this.#known.has(id));
    const needsBaseline = unknown.length > 0 && failed.filter(({ id }) => this.#known.get(id)).length < 2;
    if (needsBaseline) {
      await this.bench.revert();
      for (const { id, passed } of await this.#resultsOf([...new Set(unknown.map(({ path }) => path))], 'without'))
        this.#known.set(id, passed);
    }
    const [first, ...others] = failed.filter(({ id }) => this.#known.get(id) ?? needsBaseline);
    if (first) {
      const { path, line } = first;
      const fails = `the test at ${path}:${line} starts to fail`;
      if (others.length > 0) throw new Rejection(`${fails}, and ${others.length} more.`);
      return { because: 'test', path, line, reason: `${fails}.` };
    }
    if (needsBaseline) await applyAgain();
    this.#latest = results;
    return undefined;
  }

  /** Summarizes for the user the results that the test `files` had in the last successful `compare`. */
  describe(files: readonly string[]): { readonly verdict: string; readonly ran: string } {
    const results = this.#latest.filter(({ path }) => files.includes(path));
    const passed = results.filter((result) => result.passed).length;
    return { verdict: verdictOf('this race', passed, results.length - passed), ran: describeTests(passed, results.length - passed) };
  }

  /** Stores the last edit's test results, to compare later edits with. */
  accept(): void {
    for (const { id, passed } of this.#latest) this.#known.set(id, passed);
  }

  /**
   * Returns the input from which `Impact` finds what the candidate changes. `files` has the accepted edits, and `former` has the
   * candidate's newer text. The reversed roles do not matter, since the same functions differ either way.
   */
  async #codeWith(edited: readonly EditedFile[]): Promise<ProjectCode> {
    const code = await this.readCode();
    const present = await this.bench.node.call(parseSourceFiles, { files: [...this.bench.texts].map(([path, text]) => ({ path, text })) });
    const former = await this.bench.node.call(parseSourceFiles, { files: edited.map(({ path, after }) => ({ path, text: after })) });
    return { ...code, files: code.files.map((file) => present.find(({ path }) => path === file.path) ?? file), former };
  }

  async #resultsOf(files: readonly string[], edit: 'with' | 'without', callers?: CallerWatch): Promise<readonly TestResult[]> {
    const key = JSON.stringify([this.bench.digest, files]);
    const known = files.length === 0 ? [] : this.#results.get(key);
    if (known) return known;
    this.options.progress?.(`Running ${countWithNoun(files.length, 'test file')} ${edit} the edit`);
    const results = await this.#run(files, callers);
    this.#results.set(key, results);
    return results;
  }

  async #run(files: readonly string[], callers?: CallerWatch): Promise<readonly TestResult[]> {
    const { lab } = this.bench;
    await this.bench.stop();
    await lab.database?.restore(lab.database.initial);
    return runSuite(lab, { args: files, callers, deadline: this.options.deadline, beforeGuard: (vm) => this.bench.loadInto(vm) });
  }
}

/** Claims no more for an edit than was seen. The `failed` tests also fail without it. */
export function verdictOf(check: string, passed: number, failed: number): string {
  if (passed === 0) return `The edit passes ${check}, but no test checks it`;
  return `The edit passes ${check} and your tests${failed > 0 ? ' that passed before' : ''}`;
}

function describeTests(passed: number, failed: number): string {
  if (passed + failed === 0) return 'no test reaches the edit';
  const passing = `${countWithNoun(passed, 'test')} ${passed === 1 ? 'passes' : 'pass'}`;
  return failed > 0 ? `${passing}, and ${failed} ${failed === 1 ? 'fails' : 'fail'} as before` : passing;
}
