/** Runs the working tree's tests on two nodes, on one version, and returns a `Check` for each test. */
import path from 'node:path';
import { getOrCreate } from '../../core/text/collections';
import { LabError } from '../error';
import type { TestRun } from '../history/steps';
import { type Lab, openLab } from '../lab';
import { Git } from '../nodes/previous/git';
import { crashFailureOf, failureOf, maskStrings, unexplainedFailureOf } from '../two-nodes/failure';
import type { Reproduction, StoreFailure } from '../two-nodes/result';
import { runSession } from '../two-nodes/session';
import type { StoreSurvey, SurveyOptions } from '../two-nodes/survey';
import type { BaseCommit } from './base';
import type { Check, TwoNodeResult, VersionResults } from './result';
import { isCheck } from './sources';
import type { TestOptions } from './tests';
import { minDrillRuns } from './verdict';

type Options = TestOptions & Pick<SurveyOptions, 'namedFiles'> & { readonly budgetMs?: number | undefined };

const maxUncompilableFiles = 3;

/** Run the old commit first: the working tree repeats the placements that failed there. */
export class TwoNodeComparison {
  readonly #replays = new Map<string, readonly Reproduction[]>();
  readonly #failed = new Set<string>();

  constructor(private readonly base: BaseCommit) {}

  async run(options: Options, onOpen: (lab: Lab) => void): Promise<VersionResults> {
    if (!options.hasTests(this.base.root)) return { checks: [], twoNodes: noTests };
    return options.at === undefined ? this.#inWorkingTree(options, onOpen) : this.#atCommit(options, onOpen);
  }

  /** Both versions get the same tests and test configuration, so that a change to those cannot pass for a fix. */
  async #atCommit(options: Options, onOpen: (lab: Lab) => void): Promise<VersionResults> {
    const ignoresTagIn = await this.#newlyTaggedFiles(options);
    const leftOut: string[] = [];
    for (;;) {
      const keeps = (file: string) => isCheck(file) && !leftOut.includes(file);
      try {
        const { survey } = await surveyOf({ ...options, keeps, ignoresTagIn }, onOpen);
        for (const [id, { reproductions }] of survey.tried)
          this.#replays.set(
            id,
            reproductions.flatMap((each) => Array.from({ length: minDrillRuns }, () => each)),
          );
        const results = resultsOf(survey, { leftOut });
        for (const { id, status } of results.checks) if (status === 'failed') this.#failed.add(id);
        return results;
      } catch (error) {
        if (!(error instanceof LabError) || error instanceof UnfinishedError || options.signal?.aborted) throw error;
        // One test file that needs a struct or a macro of the fix stops `mix test` for all.
        const name = /Compilation error in file (\S+)/.exec(error.message)?.[1];
        const file = this.base.changed.find((each) => name && each.endsWith(name) && keeps(each));
        if (!file || leftOut.length === maxUncompilableFiles) return { checks: [], twoNodes: { ...noTests, error: error.message } };
        leftOut.push(file);
      }
    }
  }

  /** Leaves out the tests that failed on neither version and have nothing else to tell. */
  async #inWorkingTree(options: Options, onOpen: (lab: Lab) => void): Promise<VersionResults> {
    const { survey, hasSqlite } = await surveyOf({ ...options, replays: this.#replays }, onOpen);
    const results = resultsOf(survey, { hasSqlite });
    const isTelling = ({ id, status }: Check) => this.#failed.has(id) || status === 'failed' || status === 'inconclusive';
    return { ...results, checks: results.checks.filter(isTelling) };
  }

  /** A tag that the change adds must not hide a failure, just as a new suppression comment does not. */
  async #newlyTaggedFiles({ env }: Options): Promise<readonly string[]> {
    const { root, commit, edited = [] } = this.base;
    const git = new Git(root, { env });
    const tagged: string[] = [];
    for (const file of edited) {
      const { output } = await git.run(['diff', '--no-color', '--no-ext-diff', '-U0', commit, '--', path.join(root, file)]);
      if (/^\+[^#\n]*\bone_node\b/m.test(output)) tagged.push(file);
    }
    return tagged;
  }
}

/** Some tests ran on two nodes and others did not, so a test that reproduces the bug may be missing. */
class UnfinishedError extends LabError {}

const noTests = { ran: 0, onTwoNodes: 0, stores: [] };

async function surveyOf(
  options: Options & SurveyOptions,
  onOpen: (lab: Lab) => void,
): Promise<{ survey: StoreSurvey; hasSqlite: boolean }> {
  const lab = await openLab({ ...options, env: { ...options.env, MIX_ENV: 'test' } }, { mixEnv: 'test', inGroups: false, runsTests: true });
  try {
    onOpen(lab);
    const session = await runSession(
      lab,
      { ...options, testFiles: [], shard: undefined, judgesEachTest: true },
      { choose: async () => [], allowsNoTests: true },
    );
    if (!session || session.stopped) throw new UnfinishedError(session?.stopped?.message ?? 'no test ran.');
    return { survey: session.survey, hasSqlite: lab.database?.isEmbedded ?? false };
  } catch (error) {
    throw error instanceof UnfinishedError ? error : lab.explain(error);
  } finally {
    await lab.close();
  }
}

function resultsOf(survey: StoreSurvey, more: Pick<TwoNodeResult, 'leftOut' | 'hasSqlite'>): VersionResults {
  // Tests share the failure that `drill --from-tests` reports for a store, since that is where a comment or a baseline silences it.
  const failures = new Map<string, StoreFailure>();
  const checks = survey.runs.map((run): Check => {
    const { id, name, path: file, line } = run.test;
    const stores = (survey.tried.get(id)?.causes ?? []).map((cause) => {
      const key = survey.keyOf(cause);
      return getOrCreate(failures, key, () => maskStrings(failureOf(survey.causes.get(key) ?? cause, survey.usage)));
    });
    const own = maskStrings({ name, ...outcomeOf(run, survey) });
    return { id: `test:${id}`, kind: 'test', place: { path: file, line }, ...own, failures: [...stores, ...(own.failures ?? [])] };
  });
  return { checks, twoNodes: { ran: survey.runs.length, onTwoNodes: survey.tried.size, stores: maskStrings(survey.stores()), ...more } };
}

/** `failures` lacks those of stores. */
function outcomeOf(
  { test: { id }, failure, spoiled, isOneNode }: TestRun,
  survey: StoreSurvey,
): Pick<Check, 'status' | 'reason' | 'failsAlone' | 'unexplained'> & Partial<Pick<Check, 'failures'>> {
  if (failure) return { status: 'skipped', failsAlone: true, reason: `it fails on one node: ${spoiled ?? failure.message}` };
  const [evidence, unexplained] = [survey.tried.get(id), survey.unexplained.get(id)];
  if (unexplained?.blame === 'application') return { status: 'failed', failures: [crashFailureOf(unexplained)] };
  const shown = unexplained && unexplainedFailureOf(unexplained);
  if (shown?.blame === 'unknown') return { status: 'failed', reason: shown.message, unexplained: shown };
  if (evidence?.causes.length) return { status: 'failed', reason: evidence.doubt };
  if (shown) return { status: 'skipped', reason: `its own code depends on one node: ${shown.error}` };
  const doubt = evidence ? evidence.doubt : survey.inconclusive.get(id)?.reason;
  if (doubt) return { status: 'inconclusive', reason: doubt };
  if (evidence) return { status: 'passed' };
  return { status: 'skipped', reason: isOneNode ? 'it has the tag `:one_node`.' : 'none of its steps could run on a second node.' };
}
