/** `netsplit verify`: runs the race files, the drill files, the tests and the default scenarios on two versions. Start here. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { DrillOptions } from '../drill/drill';
import type { DrillProgress } from '../drill/result';
import type { DrillSpec } from '../drill/spec';
import { ExpressionError } from '../drill/stage';
import { planDrillFiles } from '../drill/written';
import { LabError } from '../error';
import type { Lab, LabOptions } from '../lab';
import { digest } from '../nodes/directories';
import type { Planner, RaceOptions } from '../race/race';
import type { RaceEvent } from '../race/result';
import { planFiles } from '../race/written';
import { OutOfTime, type Stop, stopOf } from '../stop';
import type { FileArgument } from '../written';
import { type BaseCommit, findBase } from './base';
import { buildKey, contentKey, ResultCache } from './cache';
import { defaultDrillOf, drillChecks } from './drills';
import { inconclusiveIfFunctionMissing } from './missing-function';
import { raceChecks } from './races';
import { rerunNewFailures } from './reruns';
import type { Check, Comparison, VerifyProgress, VerifyRun, VersionResults } from './result';
import { SourceWatch } from './sources';
import { hasHeld } from './status';
import { hasTests, isTestFile, runTests } from './tests';
import { minDrillRuns, verdictOf } from './verdict';

export interface VerifyOptions extends LabOptions, Pick<DrillOptions, 'shard' | 'serial'> {
  readonly ref: string;
  readonly races: readonly FileArgument[];
  readonly drills: readonly FileArgument[];
  readonly race: Pick<RaceOptions, 'overrides' | 'ignore' | 'pauseIn' | 'crashes'>;
  readonly drill: DrillOptions['overrides'];
  readonly runsTests: boolean;
  readonly readsCache: boolean;
  /** The path of the lab's bundle. Its digest is in the cache key, because another build of Netsplit may judge differently. */
  readonly bundle: string;
  /** The time budget for all phases together. */
  readonly budgetMs?: number | undefined;
  onEvent(event: VerifyProgress): void;
}

type PhaseOptions = Omit<VerifyOptions, 'onEvent'> & { onEvent(event: RaceEvent | DrillProgress): void };

/** One phase of verification, run on both versions: the races, the drills, the tests or the default scenarios. */
interface Phase {
  readonly name: string;
  run(options: PhaseOptions, onOpen: (lab: Lab) => void): Promise<VersionResults>;
  /** The phase's own inputs to the cache key, besides the commit, the build and the lab's flags. */
  readonly inputs: unknown;
  /** Whether the working tree's results make it unnecessary to run the old commit. */
  suffices?(after: VersionResults): boolean;
  /** Returns the working tree's final results, once those of the old commit are known. */
  confirm?(before: VersionResults, after: VersionResults): Promise<VersionResults>;
  /** Whether conclusive results for the old commit may be cached. The default is true. */
  isRepeatable?(): boolean;
}

/** Runs the checks on the working tree and at `options.ref`. An abort resolves with the results so far. */
export async function verify(options: VerifyOptions): Promise<VerifyRun> {
  return new Verification(options, await findBase(options, options.ref)).run();
}

class Verification implements Comparison {
  readonly ref: string;
  before: VersionResults = { checks: [] };
  after: VersionResults = { checks: [] };
  readonly problems: string[] = [];
  readonly #cache: ResultCache;
  readonly #sources: SourceWatch;
  readonly #deadline: number;
  readonly #notices = new Set<string>();
  #specs: readonly DrillSpec[] = [];
  #isReused = false;

  constructor(
    private readonly options: VerifyOptions,
    private readonly base: BaseCommit,
  ) {
    this.ref = options.ref;
    this.#cache = new ResultCache(path.join(options.cache, 'lab', 'verified'));
    this.#sources = new SourceWatch(base.root, base.sources);
    this.#deadline = performance.now() + (options.budgetMs ?? Number.POSITIVE_INFINITY);
  }

  async run(): Promise<VerifyRun> {
    let stop: Stop | undefined;
    for (const phase of this.#parts()) {
      try {
        await this.#compare(phase);
      } catch (error) {
        stop = stopOf(error, this.options.signal);
        if (!stop && (!(error instanceof LabError) || this.after.checks.length === 0)) throw error;
        const { message } = stop ?? (error as LabError);
        const isRepeated = this.problems.some((problem) => problem.includes(message.split('\n')[0] ?? message));
        this.problems.push(`the ${phase.name} were not compared${isRepeated ? ', for the same reason.' : `: ${message}`}`);
        if (stop) break;
      }
    }
    const { ref, before, after, problems } = this;
    const editedDuringRun = stop ? [] : this.#sources.edited((await findBase(this.options, this.base.commit)).sources);
    return { ...this.base, editedDuringRun, ref, before, after, problems, isReused: this.#isReused, stopped: stop?.why };
  }

  /** Yields the phases lazily, because each choice can depend on earlier results. */
  *#parts(): Iterable<Phase> {
    const { races, drills, runsTests } = this.options;
    if (races.length > 0) yield this.#races();
    if (drills.length > 0) yield this.#drills();
    if (runsTests && (hasTests(this.base.root) || this.base.changed.some(isTestFile))) yield this.#tests();
    // Skip the default scenarios, which are the slowest, if the verdict is already `worse`: they cannot change it.
    if (this.#specs.length > 0 && verdictOf(this).verdict !== 'worse') yield this.#defaults();
  }

  #races(): Phase {
    const { races, race } = this.options;
    return {
      name: 'races',
      inputs: [race, races, races.map(({ file }) => contentKey(file))],
      run: async (options, onOpen) => {
        const planner: Planner = (context) => {
          onOpen(context.lab);
          return planFiles(races)(context);
        };
        return { checks: await raceChecks(planner, { ...options, ...race }, this.#deadline) };
      },
    };
  }

  #drills(): Phase {
    const { drills, drill } = this.options;
    const { repeat, ...overrides } = drill;
    return {
      name: 'drills',
      inputs: [drill, drills, drills.map(({ file }) => contentKey(file))],
      run: async (options, onOpen) => {
        const planner = async (lab: Lab) => {
          onOpen(lab);
          if (options.at === undefined) this.#specs = await planDrillFiles(drills)(lab);
          return this.#specs.map((spec) => ({ ...spec, repeat: Math.max(minDrillRuns, repeat ?? spec.repeat ?? 1) }));
        };
        return { checks: await drillChecks('drill', planner, { ...options, overrides }) };
      },
      // Cache only if some check has failed at the commit, since timing may otherwise have hidden the bug. Never cache a drill with `from`,
      // whose git ref may move.
      isRepeatable: () => this.before.checks.some(({ status }) => status === 'failed') && !this.#specs.some(({ from }) => from),
    };
  }

  #tests(name = 'tests', files: readonly string[] = []): Phase {
    const rerun = async (some: readonly string[]) =>
      (await this.#run(this.#tests('newly failing tests again', some), undefined, () => {})).tests ?? { results: [] };
    return {
      name,
      inputs: [],
      run: async (options, onOpen) => ({ checks: [], tests: await runTests(options, this.#deadline, onOpen, files) }),
      confirm: async (before, after) =>
        before.tests && after.tests ? { checks: [], tests: await rerunNewFailures(before.tests, after.tests, rerun) } : after,
    };
  }

  #defaults(): Phase {
    const spec = defaultDrillOf(this.#specs, this.options.drill);
    return {
      name: 'default scenarios',
      inputs: spec,
      run: async (options, onOpen) => {
        const planner = async (lab: Lab) => {
          onOpen(lab);
          return [spec];
        };
        return { checks: await drillChecks('default', planner, { ...options, overrides: {} }) };
      },
      suffices: ({ checks }) => checks.every((check) => hasHeld(check) || check.status === 'skipped'),
    };
  }

  /** Runs a phase on both versions. The working tree goes first, so that errors in its code or in a race or drill file surface early. */
  async #compare(phase: Phase): Promise<void> {
    const { env, bundle, offline, nodeNames, databaseHosts, copies, shard, serial, readsCache, progress } = this.options;
    const { root, commit, ignored } = this.base;
    const inputs = [
      phase.name,
      phase.inputs,
      root,
      commit,
      [bundle, ...ignored].map(contentKey),
      offline,
      nodeNames,
      databaseHosts,
      copies,
      shard,
      serial,
    ];
    const after = await this.#run(phase, undefined, ({ project }) => inputs.push(buildKey(project, env)));
    this.after = mergeResults(this.after, after);
    this.#throwIfStopped();
    if (phase.suffices?.(after)) return;

    const key = digest(JSON.stringify(inputs));
    const kept = readsCache ? this.#cache.read<VersionResults>(key) : undefined;
    if (kept) progress?.(`Reusing the results of the ${phase.name} at ${this.ref}`);
    this.#isReused ||= kept !== undefined;
    const before = kept ?? (await this.#runAtCommit(phase, after));
    this.before = mergeResults(this.before, before);
    this.#throwIfStopped();
    if (!kept && isConclusive(before) && (phase.isRepeatable?.() ?? true) && this.#sources.edited().length === 0)
      this.#cache.write(key, before);
    if (phase.confirm) this.after = mergeResults(this.after, await phase.confirm(before, after));
  }

  async #runAtCommit(phase: Phase, after: VersionResults): Promise<VersionResults> {
    const { root, commit } = this.base;
    const results = await this.#run(phase, commit, () => {}).catch((error): VersionResults => {
      if (!(error instanceof LabError)) throw error;
      const reason = error.message.replaceAll(commit, this.ref);
      if (!(error instanceof ExpressionError)) throw new LabError(reason);
      return {
        checks: after.checks.map(({ id, kind, name, place }) => ({ id, kind, name, place, status: 'inconclusive', reason, failures: [] })),
      };
    });
    const sourceOf = ({ place }: Check) => (place ? readFileSync(path.resolve(root, place.path), 'utf8') : '');
    return { ...results, checks: results.checks.map((check) => inconclusiveIfFunctionMissing(check, sourceOf(check))) };
  }

  async #run(phase: Phase, at: string | undefined, onOpen: (lab: Lab) => void): Promise<VersionResults> {
    this.#throwIfStopped();
    const { options } = this;
    const text = `${phase.name} ${at ? `at ${this.ref}` : 'in the working tree'}`;
    let isAnnounced = false;
    // Each phase opens a new lab, so show each notice only once. A notice ends in a period; other messages name a stage.
    const progress = (message: string) => {
      if (!message.endsWith('.')) options.status?.(message.replace(this.base.commit, this.ref));
      else if (!this.#notices.has(message)) options.progress?.(message);
      this.#notices.add(message);
      if (!isAnnounced) options.progress?.(`Running the ${text}`);
      isAnnounced = true;
    };
    const onEvent: PhaseOptions['onEvent'] = (event) => {
      if (event.type === 'progress')
        options.onEvent({ type: 'progress', finished: event.finished, total: event.total, remainingMs: event.remainingMs, text });
    };
    const budgetMs = options.budgetMs && this.#deadline - performance.now();
    const endCopy = this.#sources.startCopy();
    return phase.run({ ...options, at, budgetMs, progress, onEvent }, (lab) => {
      endCopy();
      onOpen(lab);
    });
  }

  #throwIfStopped(): void {
    this.options.signal?.throwIfAborted();
    if (performance.now() > this.#deadline) throw new OutOfTime();
  }
}

const mergeResults = (x: VersionResults, y: VersionResults): VersionResults => ({ ...x, ...y, checks: [...x.checks, ...y.checks] });

/** A failed test is not conclusive: a service may have been down, and reusing that failure would excuse a regression. */
const isConclusive = ({ checks, tests }: VersionResults): boolean =>
  !tests?.error &&
  !tests?.blocked &&
  !tests?.results.some(({ passed }) => !passed) &&
  checks.every(({ status, inTurn }) => status !== 'inconclusive' && typeof inTurn !== 'string');
