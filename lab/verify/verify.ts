/** `netsplit verify`: runs the race files, the drill files, the tests and the default scenarios on two versions. Start here. */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { firstLineOf } from '../../core/lab/race-reasons';
import type { DrillOptions } from '../drill/drill';
import { NodePool } from '../drill/planning/node-pool';
import type { DrillProgress } from '../drill/result';
import type { DrillSpec } from '../drill/spec';
import { ExpressionError } from '../drill/stage/stage';
import { planDrillFiles } from '../drill/written';
import { LabError } from '../error';
import type { Lab } from '../lab';
import { digest } from '../nodes/directories';
import type { Compilations } from '../nodes/project';
import type { Progress } from '../nodes/run';
import type { Planner, RaceOptions } from '../race/race';
import type { RaceEvent } from '../race/result';
import { planFiles } from '../race/written';
import { OutOfTime, type Stop, stopOf } from '../stop';
import type { FileArgument } from '../written';
import { type BaseCommit, findBase } from './base';
import { buildKey, contentKey, ResultCache } from './cache';
import { defaultDrillOf, drillChecks } from './drills';
import { type EarlyRun, EarlyRuns, type RunHooks } from './early-runs';
import { JointProgress } from './joint-progress';
import { inconclusiveIfFunctionMissing } from './missing-function';
import { raceChecks } from './races';
import { rerunNewFailures } from './reruns';
import type { Check, Comparison, VerifyProgress, VerifyRun, VersionResults } from './result';
import { SourceWatch } from './sources';
import { hasHeld } from './status';
import { isTestFile, runTests, type TestOptions } from './tests';
import { TwoNodeComparison } from './two-nodes';
import { minDrillRuns, verdictOf } from './verdict';

export interface VerifyOptions extends TestOptions, Pick<DrillOptions, 'shard' | 'serial'> {
  readonly ref: string;
  readonly races: readonly FileArgument[];
  readonly drills: readonly FileArgument[];
  readonly race: Pick<RaceOptions, 'overrides' | 'ignore' | 'pauseIn' | 'crashes'>;
  readonly drill: DrillOptions['overrides'];
  readonly runsTests: boolean;
  /** `--from-tests`: also run the tests on two nodes. Those in `namedFiles`, which are relative to the project, are always spread. */
  readonly fromTests?: { readonly namedFiles: readonly string[] } | undefined;
  readonly readsCache: boolean;
  /** The path of the lab's bundle. Its digest is in the cache key, because another build of Netsplit may judge differently. */
  readonly bundle: string;
  /** The time budget for all phases together. */
  readonly budgetMs?: number | undefined;
  onEvent(event: VerifyProgress): void;
}

type PhaseOptions = Omit<VerifyOptions, 'onEvent'> &
  Pick<DrillOptions, 'pool' | 'deadline' | 'onReady'> & { onEvent(event: RaceEvent | DrillProgress): void };

/** One phase of verification, run on both versions: the races, the drills, the tests or the default scenarios. */
interface Phase {
  readonly name: string;
  run(options: PhaseOptions, onOpen: (lab: Lab) => void): Promise<VersionResults>;
  /** The phase's own inputs to the cache key, besides the commit, the build and the lab's flags. */
  readonly inputs: unknown;
  /** Whether the working tree's run depends on that of the old commit. Such a phase is not cached. */
  readonly startsAtCommit?: boolean;
  /** Whether the working tree's results make it unnecessary to run the old commit. */
  suffices?(after: VersionResults): boolean;
  /** A later phase that runs beside both versions of this one, if the project's drills can overlap. */
  beside?(): Phase | undefined;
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
  readonly #pool = new NodePool();
  readonly #compilations: Compilations = new Map();
  readonly #early = new EarlyRuns();
  readonly #progress = new JointProgress();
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
    const stop = await this.#compareAll().finally(() => this.#early.cancel());
    const { ref, before, after, problems } = this;
    const editedDuringRun = stop ? [] : this.#sources.edited((await findBase(this.options, this.base.commit)).sources);
    return { ...this.base, editedDuringRun, ref, before, after, problems, isReused: this.#isReused, stopped: stop?.why };
  }

  async #compareAll(): Promise<Stop | undefined> {
    let stop: Stop | undefined;
    const causes = new Set<string>();
    for (const phase of this.#parts()) {
      try {
        await (phase.startsAtCommit ? this.#compareFromCommit(phase) : this.#compare(phase));
        if (!this.#needsDefaults()) await this.#early.cancel();
      } catch (error) {
        stop = stopOf(error, this.options.signal);
        if (!stop && (!(error instanceof LabError) || this.after.checks.length === 0)) throw error;
        const { message } = stop ?? (error as LabError);
        const isRepeated = causes.has(firstLineOf(message));
        causes.add(firstLineOf(message));
        this.problems.push(`the ${phase.name} were not compared${isRepeated ? ', for the same reason.' : `: ${message}`}`);
        if (stop) break;
      }
    }
    return stop;
  }

  /** Yields the phases lazily, because each choice can depend on earlier results. */
  *#parts(): Iterable<Phase> {
    const { races, drills, runsTests, fromTests, hasTests } = this.options;
    if (races.length > 0) yield this.#races();
    if (drills.length > 0) yield this.#drills();
    if (runsTests && (hasTests(this.base.root) || this.base.changed.some(isTestFile))) yield this.#tests();
    if (fromTests) yield this.#twoNodes(fromTests.namedFiles);
    if (this.#needsDefaults()) yield this.#defaults();
  }

  /** The default scenarios, which are the slowest, cannot change a verdict that is already `worse`. `--scenario` excludes them. */
  #needsDefaults(): boolean {
    return this.#specs.length > 0 && !this.options.drill.scenarios && verdictOf(this).verdict !== 'worse';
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
      beside: () => (this.#needsDefaults() ? this.#defaults() : undefined),
      // Cache only if some check has failed at the commit, since timing may otherwise have hidden the bug. Never cache a drill with `from`,
      // whose git ref may move.
      isRepeatable: () => this.before.checks.some(({ status }) => status === 'failed') && !this.#specs.some(({ from }) => from),
    };
  }

  #tests(name = 'tests', selection: readonly string[] = []): Phase {
    const rerun = async (some: readonly string[]) =>
      (await this.#run(this.#tests('newly failing tests again', some), undefined)).tests ?? { results: [] };
    return {
      name,
      inputs: [],
      run: async (options, onOpen) => ({ checks: [], tests: await runTests(options, this.#deadline, onOpen, selection) }),
      confirm: async (before, after) =>
        before.tests && after.tests ? { checks: [], tests: await rerunNewFailures(before.tests, after.tests, rerun) } : after,
    };
  }

  #twoNodes(namedFiles: readonly string[]): Phase {
    const comparison = new TwoNodeComparison(this.base);
    return {
      name: 'tests on two nodes',
      inputs: [],
      startsAtCommit: true,
      run: (options, onOpen) => comparison.run({ ...options, namedFiles }, onOpen),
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
    const { env, bundle, offline, allowHosts, ignoreHosts, nodeNames, databaseHosts, copies, shard, serial, readsCache, progress } =
      this.options;
    const { root, commit, ignored } = this.base;
    const inputs = [
      phase.name,
      phase.inputs,
      root,
      commit,
      [bundle, ...ignored].map(contentKey),
      offline,
      allowHosts,
      ignoreHosts,
      this.options.allowPrograms,
      this.options.allowWrites,
      nodeNames,
      databaseHosts,
      copies,
      shard,
      serial,
    ];
    let key = '';
    let kept: VersionResults | undefined;
    const after = await this.#run(phase, undefined, {
      onOpen: ({ project }) => {
        key = digest(JSON.stringify([...inputs, buildKey(project, env)]));
        kept = readsCache ? this.#cache.read<VersionResults>(key) : undefined;
      },
      onReady: async (canOverlap) => {
        if (!canOverlap || !phase.beside) return;
        const later = phase.beside();
        // The old commit comes last: its drills end at their failure, so they fill the gaps best.
        await this.#early.start([...(later ? [this.#earlyRun(later)] : []), ...(kept ? [] : [this.#earlyRun(phase, commit)])]);
      },
    });
    this.after = mergeResults(this.after, after);
    this.#throwIfStopped();
    if (phase.suffices?.(after)) return;

    if (kept) progress?.(`Reusing the results of the ${phase.name} at ${this.ref}`);
    this.#isReused ||= kept !== undefined;
    const before = kept ?? (await this.#runAtCommit(phase, after));
    this.before = mergeResults(this.before, before);
    this.#throwIfStopped();
    if (key && !kept && isConclusive(before) && (phase.isRepeatable?.() ?? true) && this.#sources.edited().length === 0)
      this.#cache.write(key, before);
    if (phase.confirm) this.after = mergeResults(this.after, await phase.confirm(before, after));
  }

  async #compareFromCommit(phase: Phase): Promise<void> {
    this.before = mergeResults(this.before, await this.#run(phase, this.base.commit));
    this.after = mergeResults(this.after, await this.#run(phase, undefined));
  }

  async #runAtCommit(phase: Phase, after: VersionResults): Promise<VersionResults> {
    const { root, commit } = this.base;
    const results = await this.#run(phase, commit).catch((error): VersionResults => {
      if (!(error instanceof ExpressionError)) throw error;
      const reason = error.message;
      return {
        checks: after.checks.map(({ id, kind, name, place }) => ({ id, kind, name, place, status: 'inconclusive', reason, failures: [] })),
      };
    });
    const sourceOf = ({ place }: Check) => (place ? readFileSync(path.resolve(root, place.path), 'utf8') : '');
    return { ...results, checks: results.checks.map((check) => inconclusiveIfFunctionMissing(check, sourceOf(check))) };
  }

  #titleOf({ name }: Phase, at: string | undefined): string {
    return `${name} ${at ? `at ${this.ref}` : 'in the working tree'}`;
  }

  #earlyRun(phase: Phase, at?: string): EarlyRun {
    return { title: this.#titleOf(phase, at), start: (hooks) => this.#start(phase, at, hooks) };
  }

  /** Runs one version, unless it started early. It waits for the early runs, so that the tests have the machine to themselves. */
  async #run(phase: Phase, at: string | undefined, hooks: RunHooks = { onOpen() {} }): Promise<VersionResults> {
    const early = this.#early.resultsOf(this.#titleOf(phase, at), hooks.onOpen);
    if (early) return early;
    await this.#early.ended();
    return this.#start(phase, at, hooks);
  }

  async #start(phase: Phase, at: string | undefined, hooks: RunHooks): Promise<VersionResults> {
    this.#throwIfStopped();
    const { options } = this;
    const text = this.#titleOf(phase, at);
    let isAnnounced = false;
    // Each phase opens a new lab, so show each notice only once.
    const progress: Progress = (message, kind) => {
      if (kind !== 'notice') options.status?.(message);
      else if (!this.#notices.has(message)) options.progress?.(message, kind);
      this.#notices.add(message);
      if (!isAnnounced) options.progress?.(`Running the ${text}`);
      isAnnounced = true;
    };
    const onEvent: PhaseOptions['onEvent'] = (event) => {
      if (event.type === 'progress') options.onEvent(this.#progress.update(text, event));
    };
    const budgetMs = options.budgetMs && this.#deadline - performance.now();
    const endCopy = this.#sources.startCopy();
    const onOpen = (lab: Lab) => {
      endCopy();
      hooks.onOpen(lab);
    };
    const signal = AbortSignal.any([options.signal, hooks.signal].filter((each) => each !== undefined));
    const sharing = { pool: this.#pool, compilations: this.#compilations, deadline: this.#deadline, onReady: hooks.onReady };
    return phase
      .run({ ...options, ...sharing, at, atName: this.ref, signal, budgetMs, progress, onEvent }, onOpen)
      .finally(() => this.#progress.end(text));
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
