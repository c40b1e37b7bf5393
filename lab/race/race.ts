/** `netsplit race`: plans the scenarios, and examines one after the other. Start here. */
import path from 'node:path';
import { mask } from '../../core/text/mask';
import { LabError } from '../error';
import { type Lab, type LabOptions, openLab } from '../lab';
import type { LabNode } from '../nodes/node';
import { findProjectRoot } from '../nodes/project';
import { isInShard, type Shard } from '../shard';
import { OutOfTime, type Stop, stopOf } from '../stop';
import { watchChanges } from './changes';
import { coverageOf, unexercisedOf } from './coverage';
import { Crashes } from './crashes';
import { timeLeft } from './estimate';
import { defaultLimits, Examination, NothingShared } from './examine';
import { ifLikely } from './failure';
import { functionCalled, functionsIn, readCode } from './own-code';
import type { RaceEvent, RaceReport, ScenarioResult, Status } from './result';
import { Runner, ScenarioError, type Stage } from './runner';
import type { Limits, Plan, Scenario } from './scenario';
import { screen } from './screen';

/** `node` boots the nodes if they are not up yet, and returns the first. `warmUp` prepares them meanwhile. Neither starts the application. */
export interface Planner {
  (context: { readonly lab: Lab; node(): Promise<LabNode>; warmUp(): void; progress(message: string): void }): Promise<Plan>;
  readonly runsTests?: boolean;
  /** A plan without scenarios, if that is known before the project is compiled. */
  withoutLab?(root: string): Plan | undefined;
}

export interface RaceOptions extends LabOptions {
  /** These hold for every scenario, in place of its own. */
  readonly overrides?: Pick<Scenario, 'nodes' | 'switches' | 'accept' | 'limits' | 'revealsRaceFile'>;
  /** These are added to every scenario's own. */
  readonly ignore?: readonly string[];
  readonly pauseIn?: readonly string[];
  /** False: no call is crashed. */
  readonly crashes?: boolean;
  readonly shard?: Shard | undefined;
  /** Counts from the first scenario. */
  readonly budgetMs?: number | undefined;
  readonly onEvent?: (event: RaceEvent) => void;
}

const unknownOban =
  'This version of Oban is not recognised. If it skips the lock of unique jobs in testing mode, a job that is inserted twice may be a false failure.';

/** An abort during the scenarios ends the run with the results so far. Before them it rejects. */
export async function race(planner: Planner, options: RaceOptions): Promise<RaceReport> {
  const root = findProjectRoot(options.cwd);
  const empty = planner.withoutLab?.(root);
  if (empty) {
    options.onEvent?.({ type: 'planned', root, scenarios: [] });
    return { root, results: [], notes: [], checked: coverageOf(empty, [], { results: [], functionsOf: () => [] }) };
  }
  const lab = await openLab(options, { mixEnv: 'test', inGroups: false, runsTests: planner.runsTests ?? false });
  try {
    let booting: Promise<Runner> | undefined;
    const boot = () => (booting ??= Runner.boot(lab));
    let warming: ReturnType<Runner['instrument']> | undefined;
    const warmUp = () => {
      warming = boot().then(async (runner) => {
        await lab.connect(runner.nodes);
        return runner.instrument(dependenciesToPause(lab, new Set(options.pauseIn)));
      });
      // Its error counts only if there are scenarios.
      warming.catch(() => {});
    };
    const planned = await planner({ lab, warmUp, progress: options.progress ?? (() => {}), node: async () => (await boot()).nodes[0] });
    const plan = options.crashes === false ? withoutCrashes(planned) : planned;
    let scenarios: readonly Scenario[] = plan.scenarios
      .filter(({ id }) => isInShard(id, options.shard))
      .map((scenario) => withOptions(scenario, options));
    const isOneNode = lab.database?.isEmbedded ?? false;
    if (isOneNode && scenarios.some(({ nodes }) => nodes?.includes(1) === false))
      throw new LabError('a SQLite database belongs to one node. Remove --nodes 2, or `nodes 2` from the race.');
    if (isOneNode) scenarios = scenarios.map((scenario) => ({ ...scenario, nodes: [1] }));
    const hasDerived = scenarios.some(({ derived }) => derived);
    if (!hasDerived) options.onEvent?.({ type: 'planned', root, scenarios });
    const ran = new Map(scenarios.map(({ id, functions }) => [id, new Set(functions)]));
    const functionsOf = (id: string) => [...(ran.get(id) ?? [])];
    if (scenarios.length === 0) {
      const checked = coverageOf(plan, plan.code?.writers ?? [], { results: [], functionsOf });
      return { root, ...unexercisedOf(plan, checked), results: [], notes: [...(plan.notes ?? []), ...lab.notices], checked };
    }

    const dependencies = dependenciesToPause(lab, new Set(scenarios.flatMap(({ pauseIn = [] }) => pauseIn)));
    options.progress?.(isOneNode ? 'Starting one node' : 'Starting two nodes');
    const runner = await boot();
    const unpaused = await (warming ?? runner.instrument(dependencies));
    await watchChanges(runner.nodes[0], lab);
    const code = plan.code ?? (await readCode(runner.nodes[0]));
    const notes = [...(plan.notes ?? []), ...unpaused.map(({ module, reason }) => `${module} has no pauses: ${reason}.`)];
    if (!(await runner.enableObanLock())) notes.push(unknownOban);
    if (hasDerived) {
      options.progress?.('Trying pairs that no test makes');
      const screened = await screen(scenarios, (scenario, limits) => runner.stage(scenario, limits), options);
      scenarios = screened.scenarios;
      notes.push(...screened.notes);
      options.onEvent?.({ type: 'planned', root, scenarios });
    }
    const modules = new Set(code.modules);
    const stage = async (scenario: Scenario, limits: Limits) =>
      notingFunctions(await runner.stage(scenario, limits), scenario, modules, ran.get(scenario.id) ?? new Set());
    const examined = await runScenarios(stage, scenarios, options);
    notes.push(...lab.notices);
    const checked = coverageOf(plan, code.writers, { ...examined, functionsOf });
    const { unchecked: reason } = checked;
    const results = examined.results.map(
      (result): ScenarioResult => (reason && result.status === 'passed' ? { ...result, status: 'inconclusive', reason } : result),
    );
    return { root, ...unexercisedOf(plan, checked), notes, ...examined, results, checked };
  } finally {
    await lab.close();
  }
}

/** Adds to `ran` the functions of `modules` that the scenario runs. */
function notingFunctions(stage: Stage, scenario: Scenario, modules: ReadonlySet<string>, ran: Set<string>): Stage {
  for (const name of Object.values(stage.names).flatMap((call) => functionCalled(call, scenario, modules))) ran.add(name);
  const run: Stage['run'] = async (request) => {
    const done = await stage.run(request);
    for (const name of functionsIn(done, modules)) ran.add(name);
    return done;
  };
  // The stage may have getters.
  return Object.assign(Object.create(stage), { run });
}

/** A written scenario that only crashes stays in the plan, and is skipped. */
function withoutCrashes(plan: Plan): Plan {
  const kept = plan.scenarios.filter(({ crashes, optional }) => !(crashes === 'only' && optional));
  return { ...plan, scenarios: kept.map(({ crashes, ...scenario }) => (crashes === 'only' ? { ...scenario, crashes } : scenario)) };
}

function withOptions(scenario: Scenario, { overrides, ignore = [], pauseIn = [] }: RaceOptions): Scenario {
  return {
    ...scenario,
    ...overrides,
    limits: { ...scenario.limits, ...overrides?.limits },
    ignore: [...new Set([...(scenario.ignore ?? []), ...ignore])],
    pauseIn: [...new Set([...(scenario.pauseIn ?? []), ...pauseIn])],
  };
}

/** They carry the statements to the database, where the pauses and the guard are already. */
const databaseLibraries = ['db_connection', 'postgrex', 'exqlite', 'ecto', 'ecto_sql', 'ecto_sqlite3'];

function dependenciesToPause({ project }: Lab, names: ReadonlySet<string>): readonly string[] {
  return [...names].map((name) => {
    if (databaseLibraries.includes(name))
      throw new LabError(`SQL statements are always paused. Remove \`${name}\` from --pause-in or pause_in.`);
    const ebin = project.dependencies.find((directory) => path.basename(path.dirname(directory)) === name);
    if (!ebin) throw new LabError(`the project has no dependency \`${name}\` to pause in. Use a name that \`mix deps\` lists.`);
    return ebin;
  });
}

async function runScenarios(
  stage: Runner['stage'],
  scenarios: readonly Scenario[],
  { signal, budgetMs = Number.POSITIVE_INFINITY, onEvent, crashes: mayCrash = true }: RaceOptions,
): Promise<Pick<RaceReport, 'results' | 'stopped'>> {
  const start = performance.now();
  const results: ScenarioResult[] = [];
  let stop: Stop | undefined;

  async function examine(scenario: Scenario): Promise<ScenarioResult> {
    const limits: Limits = { ...defaultLimits, ...scenario.limits };
    const began = performance.now();
    let examination: Examination | undefined;
    let crashes: Crashes | undefined;
    let runs = 0;
    const result = (status: Status, reason?: string): ScenarioResult => {
      const raced = examination?.summary ?? { failures: [], accepted: [], schedules: 0, switches: 0, nodes: [], notes: [] };
      const found = crashes?.addedTo(raced) ?? raced;
      const summary = { ...found, failures: found.failures.map((failure) => ifLikely(failure, scenario)) };
      const isFailed = summary.failures.some(({ severity }) => severity !== 'info');
      const outcome = isFailed ? { status: 'failed' as const } : { status, ...(reason !== undefined && { reason: mask(reason) }) };
      return { scenario, ...summary, ...outcome, durationMs: Math.round(performance.now() - began) };
    };
    const beforeRun = (): void => {
      const now = performance.now();
      if (now - start > budgetMs) throw new OutOfTime();
      if (limits.scenarioMs !== undefined && now - began > limits.scenarioMs)
        throw new ScenarioError(`the scenario takes more than ${limits.scenarioMs / 1000} s.`);
      const durations = results.map(({ durationMs }) => durationMs);
      const waiting = scenarios.length - results.length - 1;
      const left = timeLeft({ durations, elapsedMs: now - began, runs: runs++, queued: examination?.queued ?? 0, waiting });
      const remainingMs = Math.round(Math.min(left, budgetMs - (now - start)));
      onEvent?.({ type: 'progress', finished: results.length, total: scenarios.length, schedules: runs - 1, remainingMs });
    };

    if (stop) return result('not-run', stop.message);
    onEvent?.({ type: 'started', scenario });
    if (scenario.crashes && !mayCrash) return result('skipped', 'crashes are turned off.');
    const undecided = scenario.optional ? 'skipped' : 'inconclusive';
    try {
      const loaded = await stage(scenario, limits);
      if (scenario.crashes) crashes = new Crashes(scenario, limits, beforeRun);
      if (scenario.crashes !== 'only') examination = new Examination(scenario, crashes?.watching(loaded) ?? loaded, limits, beforeRun);
      await examination?.run();
      await crashes?.run(loaded, stage);
      const doubt = examination?.doubt ?? crashes?.doubt;
      return doubt ? result(undecided, `unstable: ${doubt}. Leave out what varies with --ignore or in \`observe\`.`) : result('passed');
    } catch (error) {
      const asked = stopOf(error, signal);
      if (asked) stop = asked;
      else if (error instanceof ScenarioError)
        return result(error instanceof NothingShared && scenario.isOfList ? 'skipped' : undecided, error.message);
      else if (error instanceof LabError && results.length > 0) stop = { why: 'error', message: error.message };
      else throw error;
      return result('not-run', stop.message);
    }
  }

  for (const scenario of scenarios) {
    const result = await examine(scenario);
    results.push(result);
    onEvent?.({ type: 'finished', result });
  }
  return { results, ...(stop && { stopped: stop.why }) };
}
