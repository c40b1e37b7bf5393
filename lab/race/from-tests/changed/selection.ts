/** The entry point of `--changed-since`: records only the tests, and races only the scenarios, that can reach the changed code. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../../core/text/attempt';
import type { Project } from '../../../nodes/project';
import { request } from '../../../nodes/protocol';
import type { Vm } from '../../../nodes/vm';
import type { ApplicationCode, ChangedSinceSummary, Plan, Scenario, WriteGroup } from '../../scenario';
import type { RecordedEvent } from '../recording';
import type { Changes, ProjectCode } from './code';
import { isDocOrAsset, isElixir, mentionsFile, type ProjectDirectories, pathIn } from './files';
import { type ChangedFile, Impact } from './impact';

export const describeProjectCode = request<{ former: readonly { path: string; text: string }[] }, ProjectCode>(
  'Netsplit.Reach',
  'describe',
);

function changedFiles({ files, sources }: Changes, root: string): readonly ChangedFile[] {
  const changed = files.map(({ file }) => ({ path: path.relative(root, file), namedBy: [] as string[] }));
  const data = changed.filter((file) => !file.path.endsWith('.ex') && !file.path.endsWith('_test.exs'));
  for (const source of data.length > 0 ? sources : []) {
    const text = readFileOrEmpty(source);
    for (const file of data) if (mentionsFile(source, text, file.path)) file.namedBy.push(path.relative(root, source));
  }
  return changed;
}

export function projectDirectoriesOf({ root, applications, dependencySources, config }: Project): ProjectDirectories {
  const relative = (file: string) => path.relative(root, file) || '.';
  return {
    applications: applications.map(({ directory }) => relative(directory)),
    dependencies: dependencySources.map(relative),
    config: relative(path.dirname(config)),
  };
}

function readFileOrEmpty(file: string): string {
  // Git still lists a deleted file until the deletion is staged.
  return tryOrUndefined(() => readFileSync(file, 'utf8')) ?? '';
}

/** Returns an empty plan, without compiling, if only docs or assets changed and no code mentions them. Otherwise `undefined`. */
export function planForDocsOnlyChange(changes: Changes, root: string): Plan | undefined {
  const files = changedFiles(changes, root);
  if (files.some((file) => !isDocOrAsset(file.path) || file.namedBy.length > 0)) return undefined;
  const { since, commit } = changes;
  return { scenarios: [], change: { since, commit, files: files.map((file) => file.path), code: [], scenariosLeftOut: [] } };
}

export class ChangeSelection {
  /** The arguments for `mix test`. Empty means that no test should run. */
  readonly args: readonly string[];
  readonly #change: Omit<ChangedSinceSummary, 'scenariosLeftOut'>;
  /**
   * The functions that have at least one selected call. All calls of such a function count as selected, since its scenario may have been
   * built from a different, equivalent call.
   */
  readonly #selected = new Set<string>();
  readonly #seen = new Set<string>();

  /** `asked` are the files, folders and lines that the user named, relative to the root. */
  constructor(
    private readonly impact: Impact,
    changed: Pick<ChangedSinceSummary, 'since' | 'commit' | 'files'>,
    tests: readonly string[],
    asked: readonly string[],
  ) {
    const argumentsFor = (test: string) =>
      asked.length === 0
        ? [test]
        : asked.flatMap((each) => (each.startsWith(`${test}:`) ? [each] : pathIn(each, test) === undefined ? [] : [test]));
    const candidates = tests.filter((test) => argumentsFor(test).length > 0);
    const recorded = candidates.filter((test) => impact.tests.includes(test));
    // Always run a requested file outside the test paths, since it is not analysed.
    const others = asked.filter((each) => /\.exs(?::\d+)*$/.test(each) && !tests.includes(each.replace(/(?::\d+)*$/, '')));
    this.args = [...new Set([...recorded.flatMap(argumentsFor), ...others])];
    this.#change = {
      ...changed,
      code: impact.changed,
      ...(impact.all !== undefined && { selectsAll: impact.all }),
      tests: { recorded: [...recorded, ...others], leftOut: candidates.filter((test) => !recorded.includes(test)) },
    };
  }

  /** Analyses the change. `vm` must be the VM of `mix test`. */
  static async of(vm: Vm, changes: Changes, project: Project, asked: readonly string[]): Promise<ChangeSelection> {
    const relative = (file: string) => path.relative(project.root, file) || '.';
    const former = changes.files.flatMap(({ file, before }) =>
      before !== undefined && isElixir(file) ? [{ path: relative(file), text: before }] : [],
    );
    const code = await vm.call(describeProjectCode, { former });
    const files = changedFiles(changes, project.root);
    const impact = new Impact(code, files, projectDirectoriesOf(project));
    const { since, commit } = changes;
    return new ChangeSelection(impact, { since, commit, files: files.map((file) => file.path) }, code.tests, asked);
  }

  /** Passes the events on, and notes which calls are selected. */
  async *noting(events: AsyncIterable<RecordedEvent> | Iterable<RecordedEvent>): AsyncGenerator<RecordedEvent> {
    for await (const event of events) {
      if (event.type === 'call') {
        const name = `${event.module}.${event.function}`;
        if (!this.#selected.has(name) && this.impact.selects(event)) this.#selected.add(name);
        for (const writer of event.writers) this.#seen.add(writer);
      }
      yield event;
    }
  }

  /** The plan of a run in which no test was recorded. */
  withoutTests({ writers }: ApplicationCode): Plan {
    return this.narrow({ scenarios: [], code: { writers }, unexercised: writers });
  }

  /** Keeps a scenario if either of its calls is selected. */
  narrow(plan: Plan): Plan {
    const isSelected = ({ a, b }: Scenario) =>
      [a, b].some((call) => call.kind !== 'recorded' || this.#selected.has(`${call.module}.${call.function}`));
    // Do not list derived pairs (which no test makes) as left out: they are only guesses, which `screen.ts` might have discarded anyway.
    const made = plan.scenarios.filter(({ derived }) => !derived);
    const leftOut = new Map(made.flatMap((scenario) => (isSelected(scenario) ? [] : [[scenario.id, scenario.name] as const])));
    const writes = plan.writes?.map((group): WriteGroup => {
      const scenarios = group.scenarios?.filter((id) => !leftOut.has(id)) ?? [];
      if (scenarios.length === (group.scenarios?.length ?? 0)) return group;
      return { ...group, scenarios, ...(scenarios.length === 0 && { reason: 'unchanged' }) };
    });

    // Report a function as never having written only if it reaches the change. Other functions may have tests that were not run.
    const withoutArity = (name: string) => name.replace(/\/\d+$/, '');
    const idle = (plan.unexercised ?? []).filter(({ name }) => this.impact.reaches(name));
    const seen = new Set([...this.#seen, ...(plan.writes ?? []).flatMap(({ name }) => (name ? [withoutArity(name)] : []))]);
    const writers = plan.code?.writers.map(({ name }) => name) ?? [];
    const untested = this.impact
      .untested(writers, seen)
      .filter((one) => !idle.some(({ name }) => withoutArity(name) === withoutArity(one.name)));
    return {
      ...plan,
      scenarios: plan.scenarios.filter(isSelected),
      ...(writes && { writes }),
      unexercised: [...untested, ...idle],
      change: { ...this.#change, scenariosLeftOut: [...leftOut].map(([id, name]) => ({ id, name })) },
    };
  }
}
