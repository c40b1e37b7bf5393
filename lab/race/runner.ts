/**
 * Runs single schedules of a scenario on the lab's nodes. Before each one, restores the database and, if needed, restarts the application.
 */

import path from 'node:path';
import { isFor, option } from '../../core/lab/advice';
import { reasonAbout } from '../../core/lab/race-reasons';
import { truncateLine } from '../../core/text/words';
import type { Snapshot, Table } from '../database/database';
import { LabError } from '../error';
import { allowFlagOf, type BlockedAccess } from '../history/fence';
import type { Answer, Frame, History, LeakedLock, NodeCount, Rows, Run, Side, Step } from '../history/race';
import type { Lab } from '../lab';
import type { LabNode } from '../nodes/node';
import { event, type NoArgument, request } from '../nodes/protocol';
import { sides } from '../oracles/race/outcome';
import { collectEffects, dropMailerFrames, missingStubMessage, watchEffects, withEffects } from './outside';
import { withArity } from './own-code';
import { type RecordedStart, recordedStartsOf } from './recorded-start';
import type { Call, Limits, Scenario, Source } from './scenario';
import { skippedSettingNotices, stoppedReadMessage, watchSettings } from './skipped-settings';
import { TableStateReader } from './tables';

/** An error that prevents judging one scenario. The run continues with the others. */
export class ScenarioError extends LabError {}

/** A `ScenarioError` about one call. `predicate` follows the call's name. */
export class CallError extends ScenarioError {
  readonly reasonForAnyCall: string;

  constructor(call: string, predicate: string) {
    const { reason, reasonForAnyCall } = reasonAbout(call, predicate);
    super(reason);
    this.reasonForAnyCall = reasonForAnyCall;
  }
}

export interface UninstrumentedModule {
  readonly module: string;
  readonly reason: string;
}

export interface RunRequest {
  readonly nodes: NodeCount;
  readonly order?: NonNullable<Run['order']>;
  readonly prefix?: readonly string[];
  /** Call `b` is the retry of call `a`: a job has its next attempt, and rows among the arguments are loaded again. */
  readonly isRetry?: boolean;
  /** In a serial order: kill call `a` after this many steps, unless it has returned. */
  readonly crashAfter?: number;
  /**
   * Set to check for reads before a commit. `last` delays each commit until no other process can run, and `first` keeps the normal order.
   * With either, `Run.observed` holds in-memory state instead of the result of `observe`.
   */
  readonly commits?: 'first' | 'last';
  /** Whether to restart the application first, even if no write to its in-memory state was detected. */
  readonly restart: boolean;
  /** Whether to keep the application running even if earlier runs changed its in-memory state. Overrides `restart`. */
  readonly keepsMemory: boolean;
  /** Whether to pause at operations on a node's own memory, such as ETS. */
  readonly localPauses: boolean;
  /**
   * Whether the run will be compared with one on the other side of a source edit. If so, random values are seeded without line numbers,
   * which the edit shifts.
   */
  readonly spansEdit?: boolean;
  /** How long timers may still fire before the state is read. */
  readonly lingerMs: number;
}

export interface RepeatResult {
  readonly successes: number;
  /** Why repeating stopped. `refused`: a call raised, returned an error or changed no row. `bound`: the count or time limit was reached. */
  readonly ending: 'refused' | 'bound' | 'timeout';
}

/** A scenario that is loaded into the nodes. */
export interface Stage {
  /** The scenario's initial history, with no runs yet. */
  readonly history: History;
  readonly hasDatabase: boolean;
  /** Each call's display name: `Shop.buy/2`, or the start of its source if it is not a plain function call. */
  readonly names: Readonly<Record<Side, string>>;
  readonly isSqlite?: boolean;
  /** Returns the database's tables as of the last run. */
  tables(): readonly Table[];
  /** Whether any run so far wrote to in-memory state. The latest run is not included: writes are detected when the next run starts. */
  wroteMemory(): boolean;
  run(request: RunRequest): Promise<Run>;
  /** Runs call `a` up to `most` times in a row, from the scenario's state. */
  repeat?(nodes: NodeCount, most: number, withinMs?: number): Promise<RepeatResult & Pick<RecordedStart, 'movedTo'>>;
  /**
   * Throws if the calls wrote to a table that the lab cannot compare and that the scenario does not ignore. Call this before reporting a
   * pass.
   */
  checkCompared(): void;
}

type SourceText = { text: string; quoted: string | undefined } | undefined;
type CallNames = Partial<Record<Side, string | null>>;
type ScheduleResult = Pick<Run, 'steps' | 'answers' | 'followed'> &
  Required<Pick<Run, 'jobs'>> & { died: boolean; left_locks: LeakedLock[]; ending: 'returned' | 'timeout' | 'too_many_steps' };
type ScheduleRequest = {
  nodes: string[];
  calls: string[];
  prefix: readonly string[];
  serial: boolean;
  max_steps: number;
  timeout: number;
  linger: number;
  retry: boolean;
  late_commits: boolean;
  crash_after: number | null;
};

const init = request('Netsplit.Race', 'init');
const instrument = request<{ dependencies: readonly string[] }, readonly UninstrumentedModule[]>('Netsplit.Race.Instrument', 'load');
const enableObanLock = request<NoArgument, boolean>('Netsplit.Race.UniqueJobs', 'enable_lock');
const watchJobs = request('Netsplit.Race.Retry', 'watch_jobs');
const cleanUpAfterRun = request<NoArgument, { dirty: boolean; down: boolean }>('Netsplit.Race', 'clean');
const beginRun = request<{ run: number; local_pauses: boolean; has_effects: boolean; by_line: boolean; settings: number[] }>(
  'Netsplit.Race',
  'begin',
);
const restoreRecordedEnvironment = request<{ code: string | undefined; environment: string | undefined; times: RecordedStart['times'] }>(
  'Netsplit.Race',
  'restore',
);
const syntaxError = request<{ text: string }, string | null>('Netsplit.Source', 'syntax_error');
const compile = request<
  { prelude: SourceText; setup: SourceText; parts: object; file: string },
  { code: string; names: CallNames } | { error: string }
>('Netsplit.Race.Program', 'compile');
const loadScenarioCode = request<{ code: string; file: string | undefined }>('Netsplit.Race.Program', 'load');
const setup = request<{ compiled: boolean; recorded: object; times: RecordedStart['times']; timeout: number }, Answer | null>(
  'Netsplit.Race.Program',
  'setup',
);
const observe = request<{ nodes: string[]; timeout: number }, Answer[]>('Netsplit.Race.Program', 'observe');
const observeMemory = request<{ nodes: string[]; timeout: number }, Answer[]>('Netsplit.Race.Memory', 'observe');
const repeatCall = request<{ most: number; timeout: number; within: number | null }, RepeatResult>('Netsplit.Race.Program', 'repeat');
const runSchedule = request<ScheduleRequest, ScheduleResult>('Netsplit.Race.Conductor', 'run');
const reportLockWaits = request<{ count: number }>('Netsplit.Race.Conductor', 'lock_waits');
const lockWaitsRequested = event<null>('race_lock_waits');

/** The minimum timeout for a setup. Fixtures may hash passwords and load a lot of code. */
const minSetupTimeoutMs = 60_000;

/** Four schedulers, so that a pool of half the cores has several workers too. The agent runs all processes on one of them. */
const schedulerFlags = ['+S', '4:4', '+SDcpu', '1:1'];

export class Runner {
  #runs = 0;
  /** How many nodes run the application. */
  #running = 0;
  /** The database snapshot taken after the first startup, including rows that the application wrote while starting. */
  #started: Snapshot | undefined;
  #hasMetFence = false;
  #onMet = (access: BlockedAccess): void => this.lab.fence.note(access);
  readonly #paths = new Map<string, string>();

  private constructor(
    readonly lab: Lab,
    readonly nodes: readonly [LabNode, ...LabNode[]],
  ) {
    lab.fence.onMet = (_node, access) => {
      if (access.isBoot && !allowFlagOf(access)) return;
      this.#hasMetFence = true;
      this.#onMet(access);
    };
  }

  /** Boots two nodes, or one for SQLite. */
  static async boot(lab: Lab): Promise<Runner> {
    // The node count depends on whether the database is SQLite, which is known only after the database setup. Wait for that only if the
    // SQLite adapter is a dependency, so that other projects can prepare their nodes while the migrations run.
    const mayBeEmbedded = lab.project.dependencies.some((ebin) => path.basename(path.dirname(ebin)) === 'ecto_sqlite3');
    if (mayBeEmbedded) await lab.isolated;
    const count = mayBeEmbedded && lab.database?.isEmbedded ? 1 : 2;
    const nodes = (await lab.boot(count, { erlFlags: schedulerFlags, beforeStart: (node) => node.call(init, {}) })) as [
      LabNode,
      ...LabNode[],
    ];
    const [first] = nodes;
    first.on(lockWaitsRequested, () => {
      // Ignore errors: if the database or the node is gone, the run fails anyway.
      const count = lab.database?.lockWaits().catch(() => 0) ?? Promise.resolve(0);
      count.then((waits) => first.call(reportLockWaits, { count: waits })).catch(() => {});
    });
    return new Runner(lab, nodes);
  }

  /**
   * Inserts pause points into the project and these `ebin` directories, and returns the modules where that failed. The second node loads
   * what the first compiled.
   */
  async instrument(dependencies: readonly string[]): Promise<readonly UninstrumentedModule[]> {
    let unpaused: readonly UninstrumentedModule[] = [];
    for (const node of this.nodes) unpaused = [...(await node.call(instrument, { dependencies })), ...(await node.call(watchEffects, {}))];
    return unpaused;
  }

  /**
   * Makes Oban take its unique-job lock in testing mode. Returns false for an unrecognised version. Call it after `instrument`, which may
   * reload Oban's modules.
   */
  async enableObanLock(): Promise<boolean> {
    for (const node of this.nodes) if (!(await node.call(enableObanLock, {}))) return false;
    return true;
  }

  /** Starts the application on all nodes now, instead of on the first run. */
  async start(): Promise<void> {
    await this.#reset(this.nodes, false, () => undefined);
  }

  /** Stops the application. The next run starts it again. */
  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.call(cleanUpAfterRun, {})));
    this.#running = 0;
    await this.lab.stop();
  }

  /**
   * Calls `onMet` for each access that the fence blocked at a boot, and for each that it blocks from now on. What only a strict
   * fence blocks at a boot does not count. If an access was blocked in the previous scenario, first stops the application, which may still
   * be retrying or crashing.
   */
  async watchFence(onMet: (access: BlockedAccess) => void): Promise<void> {
    if (this.#hasMetFence) await this.stop();
    this.#hasMetFence = false;
    this.#onMet = onMet;
    this.lab.fence.blockedAtBoot.forEach(onMet);
  }

  async stage(scenario: Scenario, limits: Limits): Promise<Stage> {
    const names = await this.#compile(scenario);
    if (scenario.crashes && sides.some((side) => scenario[side].text?.includes('perform_job')))
      for (const node of this.nodes) await node.call(watchJobs, {});
    const state = scenario.setup?.kind === 'recorded' ? scenario.setup : undefined;
    const startNow = state && (await recordedStartsOf(state, scenario, this.nodes[0]));
    const recorded = Object.fromEntries(
      sides.flatMap((side) => {
        const call = scenario[side];
        return call.kind === 'recorded'
          ? [[side, { module: call.module, function: call.function, arguments: call.argumentsFile, answers: call.answersFile }]]
          : [];
      }),
    );
    const [first] = this.nodes;
    const tables = new TableStateReader(this.lab.database, scenario.setup?.kind !== 'source');
    const { hasEffects = false, ignore = [] } = scenario;
    const settings = new Set<number>();
    let start: RecordedStart | undefined;
    let isRestored = false;
    let hasRestarted = false;
    let wroteMemory = false;
    // A recorded state includes the settings of the test helper.
    let maySkipSettings = state === undefined;

    const prepare = async ({ nodes: count, restart, keepsMemory, localPauses, spansEdit }: Omit<RunRequest, 'lingerMs'>): Promise<void> => {
      const live = this.nodes.slice(0, count);
      const left = await Promise.all(this.nodes.map((node) => node.call(cleanUpAfterRun, {})));
      const dirty = left.some((node) => node.dirty);
      wroteMemory ||= dirty && isRestored;
      // To avoid a restart, keep the second node running during a one-node run.
      const running = keepsMemory && this.#running === 2 ? this.nodes : live;
      if (left.slice(0, running.length).some((node) => node.down)) this.#running = 0;
      const previous = start;
      const restarted = await this.#reset(running, scenario.restart !== false && !keepsMemory && (restart || dirty), () => {
        start = startNow?.();
        return start?.rows;
      });
      const times = start?.times ?? [];
      // A start may write rows, such as a heartbeat for each node. The run after it gets those of the first start back.
      if (start !== previous || restarted || hasRestarted) tables.forgetSetup();
      hasRestarted = restarted;
      if (state && (restarted || !isRestored || (start !== previous && times.length > 0)))
        await Promise.all(
          running.map((node) =>
            node.call(restoreRecordedEnvironment, { code: state.codeDirectory, environment: state.environmentFile, times }),
          ),
        );
      isRestored = true;
      const id = ++this.#runs;
      await Promise.all(
        live.map((node) =>
          node.call(beginRun, {
            run: id,
            local_pauses: localPauses,
            has_effects: hasEffects,
            by_line: !spansEdit,
            settings: [...settings],
          }),
        ),
      );
      maySkipSettings &&= await watchSettings(live);
      const setupMs = Math.max(limits.callMs, minSetupTimeoutMs);
      const failed = await first.call(setup, { compiled: names !== undefined, recorded, times, timeout: setupMs });
      if (failed)
        throw new ScenarioError(
          'raised' in failed
            ? `the setup raises. Fix it.\n\n    ${failed.message}`
            : `the setup did not return within ${setupMs / 1000} s.`,
        );
      if (maySkipSettings) for (const notice of await skippedSettingNotices(live)) this.lab.notice(notice);
    };

    const repeat = async (nodes: NodeCount, most: number, withinMs?: number) => {
      await prepare({ nodes, restart: false, keepsMemory: true, localPauses: false });
      const repeated = await first.call(repeatCall, { most, timeout: limits.callMs, within: withinMs ?? null });
      if (repeated.ending === 'timeout') this.#running = 0;
      return { ...repeated, movedTo: start?.movedTo ?? Date.now() };
    };

    const run = async (asked: RunRequest, isRepeat = false): Promise<Run> => {
      const { nodes: count, order, prefix = [], isRetry = false, crashAfter = null, lingerMs } = asked;
      const nodes = this.nodes.slice(0, count).map(({ name }) => name);
      await prepare(asked);
      // A saved race sets the sequences as they were recorded.
      if (scenario.setup?.kind === 'source' || scenario.setup?.hasSmallIds) await this.lab.database?.moveIds();
      assertWithinRowLimit(await tables.afterSetup(), limits);

      const calls = [...(order ?? 'ab')];
      const serial = order !== undefined;
      const options = {
        max_steps: limits.steps,
        timeout: limits.callMs + lingerMs,
        linger: lingerMs,
        retry: isRetry,
        late_commits: asked.commits === 'last',
        crash_after: crashAfter,
      };
      const done = await first.call(runSchedule, { nodes, calls, serial, prefix: serial ? calls.slice(0, 1) : prefix, ...options });
      // Force a restart: processes that are still running may hold locks and connections.
      if (done.ending !== 'returned') this.#running = 0;
      if (done.ending === 'too_many_steps')
        throw new ScenarioError(`the calls take more than ${limits.steps} steps. Race smaller calls, or raise ${option('max-steps')}.`);
      const isComplete = done.ending === 'returned';
      if (serial && isComplete && crashAfter === null) {
        // Reading a setting is a step once a call is known to write it, so this run may lack steps. Repeat it once: keys may be random.
        const known = settings.size;
        for (const id of done.steps.flatMap((step) => step.settings ?? [])) settings.add(id);
        if (settings.size > known && !isRepeat) return run(asked, true);
      }
      const observer = asked.commits ? observeMemory : scenario.observe && observe;
      const observed = observer && isComplete ? await first.call(observer, { nodes, timeout: limits.callMs }) : [];
      const stopped = maySkipSettings && (await stoppedReadMessage(this.nodes));
      if (stopped) {
        // The read may have crashed a server.
        this.#running = 0;
        throw new ScenarioError(stopped);
      }
      const answers = Object.fromEntries(calls.map((side) => [side, this.#located(done.answers[side as Side] ?? { timeout: true })]));
      const [stored, effects] = await Promise.all([
        tables.afterCalls(done.steps.map((step): Step => this.#located(step))),
        hasEffects ? first.call(collectEffects, { nodes }) : undefined,
      ]);
      if (effects?.unanswered.length) throw new ScenarioError(missingStubMessage(effects.unanswered, scenario));
      const found = effects
        ? {
            steps: stored.steps.map(dropMailerFrames),
            before: withEffects(stored.before, [], ignore, tables.keys),
            rows: withEffects(stored.rows, effects.rows, ignore, tables.keys),
          }
        : stored;
      assertWithinRowLimit(found.rows, limits);
      const locks = done.left_locks.length > 0 && { leftLocks: done.left_locks.map((lock) => this.#located(lock)) };
      const death = done.died && crashAfter !== null && { diedAfter: crashAfter };
      return {
        nodes: count,
        ...(serial && { order, jobs: done.jobs }),
        ...death,
        ...locks,
        followed: done.followed,
        answers,
        observed,
        endedAt: Date.now(),
        ...found,
      };
    };

    const checkCompared = () => {
      for (const [name, { kind }] of tables.uncompared)
        if (!scenario.ignore?.includes(name))
          throw new ScenarioError(
            `the calls write to ${name}, a ${kind}, which the lab neither compares nor restores. ` +
              `If its rows do not matter, add \`ignore ["${name}"]\` to the race. ${isFor('editor') ? `For all races, use \`${name}\` in the setting \`netsplit.race.ignore\`` : `${isFor('terminal') ? 'On the command line,' : 'Or'} pass ${option('ignore', name)}`}.`,
          );
    };

    const history: History = {
      version: 1,
      startedAt: Date.now(),
      nodeNames: this.nodes.map(({ name }) => name),
      keys: tables.keys,
      ignore: scenario.ignore ?? [],
      runs: [],
    };
    return {
      history,
      hasDatabase: this.lab.database !== undefined,
      names: { a: callDisplayName(scenario.a, names?.a), b: callDisplayName(scenario.b, names?.b) },
      isSqlite: this.lab.database?.isEmbedded ?? false,
      tables: () => this.lab.database?.tables ?? [],
      wroteMemory: () => wroteMemory,
      run,
      repeat,
      checkCompared,
    };
  }

  /** Compiles and loads the scenario's source parts, and returns the names of its calls. Returns `undefined` if no part is source text. */
  async #compile(scenario: Scenario): Promise<CallNames | undefined> {
    const parts = (['prelude', 'setup', 'a', 'b', 'observe'] as const).flatMap((name) => {
      const part = scenario[name];
      return part?.kind === 'source' ? [[name, part] as const] : [];
    });
    if (parts.length === 0) return undefined;
    // Check the syntax only of parts without an AST (`quoted`). Parts from a race file have already parsed, and their `text` is printed
    // from the AST, which Elixir gets wrong for some escapes.
    for (const [, { text }] of parts.filter(([, { quoted }]) => quoted === undefined)) {
      const error = await this.nodes[0].call(syntaxError, { text });
      if (error !== null) throw new ScenarioError(`\`${text}\` is not valid Elixir: ${error}`);
    }
    const textOf = ({ text, quoted }: Source) => ({ text, quoted });
    const { prelude, setup, ...rest } = Object.fromEntries(parts.map(([name, part]) => [name, textOf(part)]));
    const written = parts.find(([, { place }]) => place)?.[1].place;
    const file = written && path.resolve(this.lab.project.compiledIn, written.path);
    const compiled = await this.nodes[0].call(compile, { prelude, setup, parts: rest, file: file ?? 'nofile' });
    if ('error' in compiled) throw new ScenarioError(`the scenario does not compile: ${compiled.error}`);
    await Promise.all(this.nodes.map((node) => node.call(loadScenarioCode, { code: compiled.code, file })));
    return compiled.names;
  }

  /**
   * Restores the database, and restarts the application on the `live` nodes if asked or needed. Returns whether it restarted. The recorded
   * rows are asked for at the last moment, so that they do not age during a restart.
   */
  async #reset(live: readonly LabNode[], isAsked: boolean, recordedRows: () => Snapshot | undefined): Promise<boolean> {
    const { lab } = this;
    const isUp = !isAsked && this.#running === live.length;
    // Restart if the restore dropped types: prepared statements refer to types by OID.
    if (isUp && !(await this.#restore(recordedRows()))?.droppedTypes) return false;
    this.#running = 0;
    await lab.stop();
    await lab.database?.restore(lab.database.initial);
    await lab.start(live);
    await lab.database?.moveIds();
    this.#running = live.length;
    this.#started ??= await lab.database?.snapshot();
    const snapshot = recordedRows();
    if (snapshot) await this.#restore(snapshot);
    return true;
  }

  async #restore(recorded: Snapshot | undefined) {
    const { database, signal } = this.lab;
    return database?.restore(recorded ?? this.#started ?? database.initial).catch((error) => {
      // Fail only this scenario: the snapshots of other tests may still restore.
      throw recorded && error instanceof LabError && !signal.aborted ? new ScenarioError(error.message) : error;
    });
  }

  /** Converts the agent's absolute stack paths to paths relative to the project root. */
  #located<T extends object>(item: T): T {
    if (!('stack' in item)) return item;
    const relative = (frame: Frame): Frame => {
      const known = this.#paths.get(frame.path) ?? path.relative(this.lab.project.root, frame.path);
      this.#paths.set(frame.path, known);
      return { ...frame, path: known };
    };
    return { ...item, stack: (item.stack as Frame[]).map(relative) };
  }
}

function assertWithinRowLimit(rows: Rows, limits: Limits): void {
  if (Object.values(rows).reduce((sum, { length }) => sum + length, 0) > limits.rows)
    throw new ScenarioError(`the database has more than ${limits.rows} rows. Use a smaller setup, or raise ${option('max-rows')}.`);
}

function callDisplayName(call: Call, compiled: string | null | undefined): string {
  if (call.kind === 'recorded') return withArity(`${call.module}.${call.function}`, call.arity);
  return compiled ?? `\`${truncateLine(call.text.trim(), 30)}\``;
}
