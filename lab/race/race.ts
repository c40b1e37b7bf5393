/** `netsplit race`: plans the scenarios, starts the nodes, and examines them. Start here. */

import path from 'node:path';
import { isFor, option } from '../../core/lab/advice';
import { LabError } from '../error';
import { type Lab, type LabOptions, openLab } from '../lab';
import type { LabNode } from '../nodes/node';
import { findProjectRoot, mixEnvOf } from '../nodes/project';
import type { Progress } from '../nodes/run';
import { isInShard, type Shard } from '../shard';
import { watchChanges } from './changes';
import { coverageOf, macroCodeNote, noOwnCodeReason, remainingUnexercised } from './coverage';
import { Lanes } from './lanes';
import { addLanes } from './more-lanes';
import { functionsIn, listModulesAndWriters, namesAnyOf, resolveCalledFunction } from './own-code';
import { fixRaces, type RaceTarget } from './proof/fix';
import type { FinishedRun } from './proof/judge';
import { ObservationLog } from './proof/observations';
import { oneLineError } from './proof/rejection';
import type { RaceReport, ScenarioResult } from './result';
import { inRounds } from './rounds';
import { type RunOptions, runScenarios } from './run-scenarios';
import { Runner, type Stage } from './runner';
import { withSharedCauses } from './same-cause';
import type { Plan, Scenario } from './scenario';
import { Screening } from './screen';

/**
 * Produces the scenarios of a run. `context.node()` boots the nodes if needed and returns the first. `context.warmUp()` boots and
 * instruments them in the background. Neither starts the application.
 */
export interface Planner {
  (context: {
    readonly lab: Lab;
    node(): Promise<LabNode>;
    warmUp(): void;
    readonly progress: Progress;
    status?: LabOptions['status'];
  }): Promise<Plan>;
  readonly runsTests?: boolean;
  /** Returns an empty plan if it is clear without compiling that there is nothing to race. */
  withoutLab?(root: string): Plan | undefined;
}

export interface RaceOptions extends LabOptions, RunOptions {
  /** Settings that replace those of every scenario. */
  readonly overrides?: Pick<Scenario, 'nodes' | 'switches' | 'accept' | 'limits' | 'revealsRaceFile'>;
  /** `ignore` and `pauseIn` are appended to each scenario's own lists. */
  readonly ignore?: readonly string[];
  readonly pauseIn?: readonly string[];
  readonly shard?: Shard | undefined;
  /** Whether to run one scenario at a time instead of in parallel. */
  readonly serial?: boolean;
  /** Called after a complete run while its nodes are still up, to run further experiments. */
  readonly afterwards?: (finished: FinishedRun) => Promise<void>;
  /** Set for `--fix`: returns the findings in the report to try to fix. */
  readonly toFix?: ((report: RaceReport) => Promise<readonly RaceTarget[]>) | undefined;
}

const unknownObanNote =
  'This version of Oban is not recognised. If it skips the lock of unique jobs in testing mode, a job that is inserted twice may be a false failure.';

/**
 * Plans and runs the races, then tries fixes if requested. An abort during the scenarios resolves with the results so far. An earlier abort
 * rejects.
 */
export async function race(planner: Planner, options: RaceOptions): Promise<RaceReport> {
  const root = findProjectRoot(options.cwd);
  const empty = planner.withoutLab?.(root);
  if (empty) {
    options.onEvent?.({ type: 'planned', root, scenarios: [] });
    return { root, results: [], notes: [], checked: coverageOf(empty, [], { results: [], functionsOf: () => [] }) };
  }
  if (options.toFix && mixEnvOf(options.env, 'test') !== 'test')
    throw new LabError(`an edit is checked with mix test, so it cannot use MIX_ENV=${options.env.MIX_ENV}. Unset MIX_ENV.`);
  const lab = await openLab(options, {
    mixEnv: 'test',
    inGroups: false,
    runsTests: planner.runsTests ?? false,
    notice: [fenceNotice(planner, options), budgetNotice(planner, options)].filter(Boolean).join(' '),
  });
  try {
    let booting: Promise<Runner> | undefined;
    const boot = () => (booting ??= Runner.boot(lab));
    let warming: ReturnType<Runner['instrument']> | undefined;
    const warmUp = () => {
      warming = boot().then(async (runner) => {
        await lab.connect(runner.nodes);
        return runner.instrument(dependenciesToPause(lab, new Set(options.pauseIn)));
      });
      // Avoid an unhandled rejection: `warming` is awaited only if there are scenarios.
      warming.catch(() => {});
    };
    const planned = await planner({
      lab,
      warmUp,
      status: options.status,
      progress: options.progress ?? (() => {}),
      node: async () => (await boot()).nodes[0],
    });
    const plan = options.crashes === false ? withoutCrashes(planned) : planned;
    let scenarios: readonly Scenario[] = plan.scenarios
      .filter(({ id }) => isInShard(id, options.shard))
      .map((scenario) => withOptions(scenario, options));
    const isOneNode = lab.database?.isEmbedded ?? false;
    if (isOneNode && scenarios.some(({ nodes }) => nodes?.includes(1) === false))
      throw new LabError(
        `a SQLite database belongs to one node. Remove ${isFor('editor') ? '' : `${option('nodes', 2)}, or `}\`nodes 2\` from the race.`,
      );
    if (isOneNode) scenarios = scenarios.map((scenario) => ({ ...scenario, nodes: [1] }));
    const hasDerived = scenarios.some(({ derived }) => derived);
    if (!hasDerived) {
      scenarios = inRounds(scenarios);
      options.onEvent?.({ type: 'planned', root, scenarios });
    }
    const ran = new Map(scenarios.map(({ id, functions }) => [id, new Set(functions)]));
    const functionsOf = (id: string) => [...(ran.get(id) ?? [])];
    const statistics = plan.statistics ?? [];
    if (scenarios.length === 0) {
      const checked = coverageOf(plan, plan.code?.writers ?? [], { results: [], functionsOf });
      return {
        root,
        ...remainingUnexercised(plan, checked),
        results: [],
        notes: [...(plan.notes ?? []), ...lab.notices],
        statistics,
        checked,
      };
    }

    const dependencies = dependenciesToPause(lab, new Set(scenarios.flatMap(({ pauseIn = [] }) => pauseIn)));
    options.progress?.(isOneNode ? 'Starting one node' : 'Starting two nodes');
    const runner = await boot();
    const unpaused = await (warming ?? runner.instrument(dependencies));
    await watchChanges(runner.nodes[0], lab);
    const code = plan.code ?? (await listModulesAndWriters(runner.nodes[0]));
    const notes = [...(plan.notes ?? []), ...unpaused.map(({ module, reason }) => `${module} has no pauses: ${reason}.`)];
    if (!(await runner.enableObanLock())) notes.push(unknownObanNote);
    const lanes = new Lanes(runner, () => lab.reachedStore !== undefined);
    // Run in parallel only if the scenarios come from tests and allow two nodes. A user-written race may use or clear an external store
    // that parallel workers would share. An application that is limited to one node may not tolerate a second instance.
    if (planner.runsTests && !options.serial && scenarios.every(({ nodes }) => nodes?.includes(2) ?? true))
      await addLanes(lanes, { lab, runner, scenarios: scenarios.length, dependencies }, options);
    const screening = hasDerived ? new Screening(scenarios, plan.scenarios, lanes, options) : undefined;
    if (screening) {
      options.progress?.('Trying pairs that no test makes');
      scenarios = await screening.first();
      options.onEvent?.({ type: 'planned', root, scenarios });
    }
    const modules = new Set(code.modules);
    const sightings = new ObservationLog();
    const watch = (stage: Stage, scenario: Scenario) =>
      trackFunctionsRun(sightings.watch(stage, scenario), scenario, modules, ran.get(scenario.id) ?? new Set());
    const mayRunMacros = scenarios.some((scenario) => namesAnyOf(scenario, new Set(code.macroModules)));
    const isEmptyPass = ({ status, scenario }: ScenarioResult) =>
      !mayRunMacros && status === 'passed' && functionsOf(scenario.id).length === 0;
    const more = async (leftMs: number) => {
      const added = await screening?.more(leftMs).catch((error) => {
        if (error instanceof LabError) notes.push(`An error ended the search for further pairs: ${oneLineError(error.message)}`);
        throw error;
      });
      if (added?.length) {
        scenarios = [...scenarios, ...added];
        options.onEvent?.({ type: 'planned', root, scenarios });
      }
      return added;
    };
    const examined = await runScenarios(lanes, scenarios, watch, {
      ...options,
      more,
      onEvent: (event) => options.onEvent?.(event.type === 'finished' && isEmptyPass(event.result) ? { ...event, unchecked: true } : event),
    });
    notes.push(...(screening?.notes ?? []), ...lab.notices);
    const checked = coverageOf(plan, code.writers, { ...examined, functionsOf, mayRunMacros });
    const ranNoOwnCode = checked.functions.length === 0 && !examined.results.some(({ status }) => status === 'failed');
    if (ranNoOwnCode && mayRunMacros && examined.results.some(({ status }) => status === 'passed')) notes.push(macroCodeNote);
    const reason = checked.unchecked ?? (ranNoOwnCode && !mayRunMacros ? noOwnCodeReason : undefined);
    const results = withSharedCauses(examined.results).map(
      (result): ScenarioResult => (reason && result.status === 'passed' ? { ...result, status: 'inconclusive', reason } : result),
    );
    const report = {
      root,
      ...remainingUnexercised(plan, checked),
      notes,
      statistics: [...statistics, ...(screening?.statistics ?? [])],
      ...examined,
      results,
      checked,
      hasDatabase: Boolean(lab.database),
    };
    if (!examined.stopped) await options.afterwards?.({ lanes, results, sightings });
    const targets = await options.toFix?.(report);
    return targets ? { ...report, ...(await fixRaces(targets, { lanes, results, sightings }, options)) } : report;
  } catch (error) {
    throw lab.explain(error);
  } finally {
    await lab.close();
  }
}

function fenceNotice({ runsTests }: Planner, { offline, toFix }: RaceOptions): string | undefined {
  return offline && (runsTests || toFix) ? `${option('offline')} restricts only the races. Your tests get the default fence.` : undefined;
}

function budgetNotice({ runsTests }: Planner, { budgetMs, toFix, afterwards }: RaceOptions): string | undefined {
  if (budgetMs === undefined || afterwards) return undefined;
  const before = runsTests
    ? 'Compiling and recording the tests come first and have no limit; trying further pairs adds up to a quarter of the budget, and uses what the races leave.'
    : 'Compiling and starting the nodes come first and have no limit.';
  return `The time budget covers only the races. ${before}${toFix ? ' Trying edits gets the same time again.' : ''}`;
}

/** Adds to `ran` the functions of `modules` that the scenario runs. */
function trackFunctionsRun(stage: Stage, scenario: Scenario, modules: ReadonlySet<string>, ran: Set<string>): Stage {
  for (const name of Object.values(stage.names).flatMap((call) => resolveCalledFunction(call, scenario, modules))) ran.add(name);
  const run: Stage['run'] = async (request) => {
    const done = await stage.run(request);
    for (const name of functionsIn(done, modules)) ran.add(name);
    return done;
  };
  // Inherit instead of spreading, to preserve the stage's getters.
  return Object.assign(Object.create(stage), { run });
}

/** Removes crash checks from the plan. A user-written crash-only scenario stays, so that it is reported as skipped. */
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

/** Not allowed in `--pause-in`: these libraries run the SQL statements, which are already paused and guarded. */
const databaseLibraries = ['db_connection', 'postgrex', 'exqlite', 'ecto', 'ecto_sql', 'ecto_sqlite3'];

function dependenciesToPause({ project }: Lab, names: ReadonlySet<string>): readonly string[] {
  return [...names].map((name) => {
    if (databaseLibraries.includes(name))
      throw new LabError(
        `SQL statements are always paused. Remove \`${name}\` from ${isFor('editor') ? 'the setting `netsplit.race.pauseIn`' : option('pause-in')} or pause_in.`,
      );
    const ebin = project.dependencies.find((directory) => path.basename(path.dirname(directory)) === name);
    if (!ebin) throw new LabError(`the project has no dependency \`${name}\` to pause in. Use a name that \`mix deps\` lists.`);
    return ebin;
  });
}
