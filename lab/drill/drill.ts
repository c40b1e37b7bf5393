/** The entry point of `netsplit drill`: plans the drills, and runs them in turn or on a shared pool of nodes. */
import { mask } from '../../core/text/mask';
import { LabError } from '../error';
import type { DrillHistory, ScenarioName, Timeline } from '../history/drill';
import { checkRef, type Lab, type LabOptions, openLab } from '../lab';
import { ServerReached } from '../nodes/run';
import { configurationOf } from '../nodes/shared-stores';
import { isInShard, type Shard } from '../shard';
import { interrupted, OutOfTime, stopOf } from '../stop';
import { type ExploredCalls, type ExploreOptions, explore } from './calls/explore';
import { countConfiguredNodes, type ProjectTraits, traitsOf } from './cluster/traits';
import { capacityOf } from './planning/capacity';
import { recordScenarioTime, type Timetable, timeLeft, timeLeftTogether, timetableOf } from './planning/estimate';
import { NodePool } from './planning/node-pool';
import { chainsOf, clusterSizeOf, nodeNamesOf, outlineOf, withOverrides } from './planning/outline';
import type { DrillProgress, DrillRun, ScenarioSoFar } from './result';
import { withOldAndNewPlaces } from './run/both-places';
import { createOverlapWatch } from './run/overlap-watch';
import { type PlannedDrill, Runner } from './run/runner';
import { resolveNodeLabel } from './script/nodes';
import type { DrillSpec } from './spec';
import { ExpressionError } from './stage/stage';

export type DrillPlanner = (lab: Lab) => Promise<readonly DrillSpec[]>;

export interface DrillOptions extends LabOptions {
  /** Settings that override those of every drill. */
  readonly overrides: Partial<DrillSpec>;
  /** The time limit, measured from the start of the first scenario. */
  readonly budgetMs?: number | undefined;
  /** The `performance.now()` at which the scenarios end, even if `budgetMs` is not spent. */
  readonly deadline?: number | undefined;
  /** The pool that these drills share with those of other labs. No pool is used if `canOverlap` is false for the project. */
  readonly pool?: NodePool | undefined;
  /** Runs only the scenario chains that fall into this shard, so one drill may be divided among several shards. */
  readonly shard?: Shard | undefined;
  /** Runs one cluster at a time, as if they shared a store, even if none was detected. */
  readonly serial?: boolean;
  /** Adds automatically found calls to each drill that has none. No drill runs unless the user confirms them. */
  readonly explore?: ExploreOptions | undefined;
  /** Called when everything is compiled and planned. The first cluster waits for it. */
  readonly onReady?: ((canOverlap: boolean) => Promise<void>) | undefined;
  onEvent(event: DrillProgress): void;
  /** Called when a scenario has ended on a cluster, and before that if it has two holders of what an invariant allows only once. */
  readonly onResult?: ((soFar: ScenarioSoFar) => void) | undefined;
}

/**
 * The default when `MIX_ENV` is unset. Not `test`, which often disables the features that drills exercise: queues, discovery, singletons.
 */
export const drillMixEnv = 'dev';

/** Plans and runs the drills. An abort rejects during planning; once the drills are running, it resolves with partial results. */
export async function drill(planner: DrillPlanner, options: DrillOptions): Promise<DrillRun> {
  try {
    return await planAndRun(planner, options);
  } catch (error) {
    // The message may quote application output that contains secrets.
    if (error instanceof LabError) error.message = mask(error.message);
    throw error;
  }
}

async function planAndRun(planner: DrillPlanner, options: DrillOptions): Promise<DrillRun> {
  // Validate the cluster size before compiling the project.
  clusterSizeOf(withOverrides({}, options.overrides), options.nodeNames?.length ?? 0);
  if (options.overrides.from !== undefined) await checkRef(options.cwd, options.env, options.overrides.from);
  const lab = await openLab(options, { mixEnv: drillMixEnv, inGroups: true });
  try {
    const { root } = lab.project;
    const overrides = { ...options.overrides, ...(options.nodeNames?.length && { nodeNames: options.nodeNames }) };
    const written = selectDrills(await planner(lab), overrides).map((spec) => withOverrides(spec, overrides));
    const traits = traitsOf(lab, options.env, options.nodeNames ?? [], options.serial);
    const specs = options.explore ? await withExploredCalls(lab, written, options.explore, traits) : written;
    if (!specs) return { root, histories: [] };
    const drills: PlannedDrill[] = [];
    for (const planned of specs.flatMap((spec) => planDrill(lab, spec, options)))
      drills.push({ ...planned, previous: planned.spec.from ? await lab.previous(planned.spec.from) : undefined });
    options.onEvent({ type: 'planned', root, scenarios: drills.map(({ outline }) => outline) });
    await options.onReady?.(canOverlap(traits));
    return { root, specs, histories: await runApart(lab, drills, options, traits) };
  } catch (error) {
    throw lab.explain(error);
  } finally {
    await lab.close();
  }
}

/** `--scenario steps` selects the drills that have a script. */
function selectDrills(specs: readonly DrillSpec[], { scenarios }: Partial<DrillSpec>): readonly DrillSpec[] {
  const scripted = specs.filter(({ script }) => script);
  return scenarios?.join() === 'steps' && scripted.length > 0 ? scripted : specs;
}

function planDrill({ project, template }: Lab, spec: DrillSpec, { shard }: DrillOptions): readonly PlannedDrill[] {
  const [only, other] = project.applications;
  const named = spec.nodeNames?.length || countConfiguredNodes(configurationOf(project));
  const outline = outlineOf(spec, project.root, only && !other ? only.name : 'umbrella', named);
  const names = nodeNamesOf(spec, outline.nodes);
  if (outline.script)
    for (const { node, line } of spec.script?.mentions ?? []) resolveNodeLabel(node, names, `${outline.script.place.path}:${line}: `);
  const chains = chainsOf(spec, template !== undefined).filter((_, index) => isInShard(outline.id, shard, index));
  const inShard = outline.scenarios.filter((name) => chains.flat().includes(name));
  return chains.length > 0 ? [{ spec, chains, outline: { ...outline, scenarios: inShard } }] : [];
}

async function withExploredCalls(
  lab: Lab,
  specs: readonly DrillSpec[],
  options: ExploreOptions,
  traits: ProjectTraits,
): Promise<readonly DrillSpec[] | undefined> {
  const found = new Map<string | undefined, ExploredCalls>();
  for (const from of new Set(specs.filter(({ calls }) => !calls).map((spec) => spec.from))) {
    const explored = await explore(lab, from, options, traits);
    if (!explored) return undefined;
    found.set(from, explored);
  }
  return specs.map((spec) => (spec.calls ? spec : { ...found.get(spec.from), ...spec }));
}

/** Whether several drills may run at once. With a Repo they may not, because each plans with all free connections of the server. */
const canOverlap = (traits: ProjectTraits): boolean => traits.shared === undefined && !traits.hasDatabase;

/** Clusters that turn out to share a server may have disturbed each other, so the drills then start again, with one cluster at a time. */
async function runApart(
  lab: Lab,
  drills: readonly PlannedDrill[],
  given: DrillOptions,
  traits: ProjectTraits,
): Promise<readonly DrillHistory[]> {
  const options = { ...given, deadline: Math.min(given.deadline ?? Infinity, performance.now() + (given.budgetMs ?? Infinity)) };
  if (!traits.shared && !lab.reachedStore) {
    try {
      return await runDrills(lab, drills, options, traits);
    } catch (error) {
      if (!(error instanceof ServerReached)) throw error;
      options.progress?.(`Starting again with one cluster at a time, because more would share ${error.message}`);
    }
  }
  return runDrills(lab, drills, options, { ...traits, shared: traits.shared ?? lab.reachedStore });
}

async function runDrills(
  lab: Lab,
  drills: readonly PlannedDrill[],
  options: DrillOptions,
  traits: ProjectTraits,
): Promise<readonly DrillHistory[]> {
  const { deadline = Infinity, onEvent } = options;
  const budgetMs = Math.max(0, deadline - performance.now());
  const pool = canOverlap(traits) ? (options.pool ?? (drills.length > 1 ? new NodePool() : undefined)) : undefined;
  const budget = new AbortController();
  const interruption = new AbortController();
  const interrupt = () => interruption.abort(options.signal?.aborted ? new Error(interrupted.message) : lab.signal.reason);
  lab.signal.throwIfAborted();
  lab.signal.addEventListener('abort', interrupt, { once: true });
  const timer = setTimeout(() => budget.abort(new OutOfTime()), Math.min(budgetMs, 2 ** 31 - 1));
  const cancellations = drills.map(() => new AbortController());
  const stops = [interruption.signal, budget.signal, ...(traits.shared ? [] : [lab.serverReached])];

  const began = performance.now();
  const all = drills.flatMap(({ outline }) => Array.from({ length: outline.repeat }, () => outline.scenarios).flat());
  const timetables = drills.map(({ outline, chains }) =>
    timetableOf(
      outline,
      chains,
      pool?.clustersOf(outline.nodes) ?? capacityOf(outline.nodes, traits.shared ? 1 : all.length, lab.template).clusters,
    ),
  );
  let [finished, value] = [0, 0];
  let fatal: DrillHistory['stopped'];
  /** The latest step of any running drill. */
  let step: string | undefined;
  const runDrill = async (planned: PlannedDrill, index: number): Promise<DrillHistory> => {
    const timetable = timetables[index] as Timetable;
    step = pool && 'waiting for room';
    const showProgress = () => {
      if (step === undefined) return;
      const now = performance.now();
      const estimate = pool ? timeLeftTogether([...pool.timetables], now) : timeLeft(timetables, index, now);
      const left = Math.min(estimate, budgetMs - (now - began));
      onEvent({ type: 'progress', finished, total: all.length, text: step, remainingMs: Math.max(0, Math.round(left)) });
    };
    const maskedHistory = (): DrillHistory => {
      const placed = planned.previous ? withOldAndNewPlaces(history, planned.previous.placeOf) : history;
      return runner.secrets.hideIn({ ...placed, notes: [...history.notes, ...lab.notices] });
    };
    const onResult = (timeline: Timeline, scenario: ScenarioName) =>
      options.onResult?.({ history: maskedHistory(), cluster: history.clusters.indexOf(timeline), scenario });
    const runner: Runner = new Runner(lab, planned, {
      traits: planned.spec.nodeNames ? { ...traits, hasFixedNames: true } : traits,
      signal: AbortSignal.any([...stops, (cancellations[index] as AbortController).signal]),
      pool,
      nextValue: () => ++value,
      onScenarioStart: (name) => recordScenarioTime(timetable, name, 'began', performance.now()),
      onScenarioEnd(name) {
        finished++;
        recordScenarioTime(timetable, name, 'ended', performance.now());
      },
      onResult,
      onStep(text) {
        step = text;
        showProgress();
      },
    });
    const { history } = runner;
    if (fatal) history.stopped = fatal;
    else {
      onEvent({ type: 'started', scenario: planned.outline });
      // Refresh the estimate periodically, since a step can take many seconds.
      const ticker = setInterval(showProgress, 1000);
      const watch = options.onResult && setInterval(createOverlapWatch(history, onResult), 500);
      pool?.timetables.add(timetable);
      const running = runner.run().finally(() => {
        clearInterval(ticker);
        clearInterval(watch);
        pool?.timetables.delete(timetable);
      });
      await running.catch((error) => {
        // An invalid expression stops only its own drill; the others still run.
        const isOwn = error instanceof ExpressionError && drills.length > 1;
        if (!isOwn) for (const later of cancellations.slice(index + 1)) later.abort(error);
        const stop = stopOf(error, options.signal);
        if (stop) history.stopped = stop;
        else if (error instanceof LabError && (isOwn || runner.hasResults || index > 0))
          history.stopped = { why: 'error', message: error.message };
        else throw error;
        if (!isOwn) fatal = history.stopped;
      });
    }
    const masked = maskedHistory();
    onEvent({ type: 'finished', history: masked });
    return masked;
  };
  try {
    const started = pool ? drills.map(runDrill) : [];
    // Throw only when the nodes of every drill have ended.
    await Promise.allSettled(started);
    const histories: DrillHistory[] = [];
    for (const [index, planned] of drills.entries()) histories.push(await (started[index] ?? runDrill(planned, index)));
    return histories;
  } finally {
    clearTimeout(timer);
  }
}
