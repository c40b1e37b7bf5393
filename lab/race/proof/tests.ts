/** Runs the tests that can reach an edit. Those that fail with it run again without it. */
import { counted } from '../../../core/text/words';
import type { Place } from '../../history/place';
import { event } from '../../nodes/protocol';
import type { Vm } from '../../nodes/vm';
import { OutOfTime } from '../../stop';
import type { ProjectCode } from '../from-tests/changed/code';
import { Impact } from '../from-tests/changed/impact';
import { describe, placesOf } from '../from-tests/changed/selection';
import type { Edit, EditedFile } from './edit';
import { Rejection } from './rejection';
import { isMigration, type Workbench } from './workbench';

interface TestResult extends Place {
  /** Its module and its name. */
  readonly id: string;
  readonly passed: boolean;
}

/** What an edit can affect. */
export interface Reach {
  /** The edited modules' files. */
  readonly paths: readonly string[];
  /** Whether a function can run edited code: `Shop.buy`. */
  runs(name: string): boolean;
  /** Whether a new migration names a table. */
  migrates(table: string): boolean;
}

const testFinished = event<TestResult>('test_finished');

/** The longest delay of a timer. */
const mostMs = 2 ** 31 - 1;

export class Tests {
  /** By id: whether a test passes with the accepted edits. */
  readonly #known = new Map<string, boolean>();
  #latest: readonly TestResult[] = [];

  /** `deadline` is a time of `performance.now()`. */
  constructor(
    private readonly bench: Workbench,
    private readonly deadline: number,
  ) {}

  /** `edit` is applied, and still is afterwards unless this throws. Returns what was run, as a clause. */
  async passAsBefore(edit: Edit, seen: (reach: Reach) => readonly string[]): Promise<{ readonly reach: Reach; readonly ran: string }> {
    const migrations = edit.files.filter(isMigration);
    const sources = edit.files.filter((file) => !isMigration(file));
    let impact: Impact | undefined;
    const words = new Set(migrations.flatMap(({ after }) => after.match(/\w+/g) ?? []));
    const reach: Reach = {
      paths: sources.map(({ path }) => path),
      runs: (name) => impact?.reaches(name) ?? true,
      migrates: (table) => words.has(table.replace(/^.*[.:]/, '')),
    };
    const results = await this.#run(async (vm) => {
      const code = await this.#codeWith(vm, sources);
      const changed = sources.map(({ path }) => ({ path, namedBy: [] }));
      impact = new Impact(code, changed, placesOf(this.bench.lab.project));
      const reaching = new Set([...impact.tests, ...seen(reach)]);
      // Any fixture may write to the table of a new index.
      return code.tests.filter((file) => migrations.length > 0 || reaching.has(file));
    });
    const failed = results.filter(({ passed }) => !passed);
    const unknown = failed.filter(({ id }) => !this.#known.has(id));
    const needsBaseline = unknown.length > 0 && !failed.some(({ id }) => this.#known.get(id));
    if (needsBaseline) {
      await this.bench.revert();
      for (const { id, passed } of await this.#run(async () => [...new Set(unknown.map(({ path }) => path))])) this.#known.set(id, passed);
    }
    const [first, ...others] = failed.filter(({ id }) => this.#known.get(id) ?? needsBaseline);
    if (first) {
      const more = others.length > 0 ? `, and ${others.length} more` : '';
      throw new Rejection(`the test at ${first.path}:${first.line} starts to fail${more}.`);
    }
    if (needsBaseline) await this.bench.apply(edit);
    this.#latest = results;
    return { reach, ran: describeTests(results.length - failed.length, failed.length) };
  }

  /** The last edit stays. */
  accept(): void {
    for (const { id, passed } of this.#latest) this.#known.set(id, passed);
  }

  /** The code with the accepted edits. The new edit stands in as its former version, since the same functions differ either way. */
  async #codeWith(vm: Vm, edited: readonly EditedFile[]): Promise<ProjectCode> {
    const accepted = [...this.bench.texts].map(([path, text]) => ({ path, text }));
    const code = await vm.call(describe, { former: [...edited.map(({ path, after }) => ({ path, text: after })), ...accepted] });
    const present = code.former.slice(edited.length);
    const files = code.files.map((file) => present.find(({ path }) => path === file.path) ?? file);
    return { ...code, files, former: code.former.slice(0, edited.length) };
  }

  /** `choose` returns the test files, before the edits are loaded. */
  async #run(choose: (vm: Vm) => Promise<readonly string[]>): Promise<readonly TestResult[]> {
    const { lab } = this.bench;
    await this.bench.stop();
    await lab.database?.restore(lab.database.initial);
    const results: TestResult[] = [];
    let files: readonly string[] | undefined;
    let isFinished = false;
    let isLate = false;
    let timer: NodeJS.Timeout | undefined;
    const options = ['--seed', '0', '--formatter', 'Netsplit.TestResults', ...(lab.database?.isEmbedded ? ['--max-cases', '1'] : [])];
    const { output } = await lab
      .mixTest({
        args: () => (files?.length ? [...options, ...files] : undefined),
        beforeGuard: async (vm) => {
          files = await choose(vm);
          await this.bench.loadInto(vm);
        },
        beforeStart: async (vm) => {
          vm.on(testFinished, (result) => results.push(result));
          const stop = () => {
            isLate = true;
            void vm.stop();
          };
          timer = setTimeout(stop, Math.min(Math.max(this.deadline - performance.now(), 0), mostMs));
        },
        afterTests: async () => {
          isFinished = true;
        },
      })
      .catch((error) => Promise.reject(isLate ? new OutOfTime() : error))
      .finally(() => clearTimeout(timer));
    if (isFinished || files?.length === 0) return results;
    if (isLate) throw new OutOfTime();
    throw new Rejection(`mix test stops before the end of the tests: ${/^\*\* .*/m.exec(output)?.[0] ?? output.trim().split('\n').at(-1)}`);
  }
}

function describeTests(passed: number, failed: number): string {
  if (passed + failed === 0) return 'no test reaches the edit';
  const passing = `${counted(passed, 'test')} ${passed === 1 ? 'passes' : 'pass'}`;
  return failed > 0 ? `${passing}, and ${failed} ${failed === 1 ? 'fails' : 'fail'} as before` : passing;
}
