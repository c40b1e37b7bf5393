/** Runs one drill: its control run, and its chains of scenarios on as many clusters as they need. */
import { setMaxListeners } from 'node:events';
import { excerpt, LabError } from '../error';
import { type Lab, labelOf } from '../nodes/lab';
import type { LabNode } from '../nodes/node';
import { AgentError } from '../nodes/vm';
import { prepare, prepareClock } from './agent';
import { type Capacity, capacityOf } from './capacity';
import { consoleLabel } from './cluster';
import type { DrillHistory, Label, Outline, ScenarioName, Timeline } from './history';
import { bootOneByOne } from './scenarios/boot';
import { scenarios } from './scenarios/index';
import type { DrillSpec } from './spec';
import { ExpressionError, Stage } from './stage';
import type { Traits } from './traits';

export interface PlannedDrill {
  readonly spec: DrillSpec;
  readonly outline: Outline;
  readonly chains: readonly (readonly ScenarioName[])[];
}

export interface RunnerOptions {
  readonly traits: Traits;
  readonly signal: AbortSignal;
  nextValue(): number;
  onStep(text: string): void;
  /** It has run, or will not. */
  onScenarioEnd(scenario: ScenarioName): void;
}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/** How long the control runs before the first cluster, if it cannot run beside it. */
const soloControlMs = 10_000;

export class Runner {
  readonly history: Mutable<DrillHistory>;
  readonly capacity: Capacity;
  /** Whether a scenario has run to its end. */
  hasResults = false;
  readonly #clusters: Timeline[] = [];
  readonly #skipped: { scenario: ScenarioName; reason: string }[] = [];
  readonly #failure = new AbortController();
  readonly #signal: AbortSignal;
  readonly #names: ReadonlyMap<Label, string>;
  readonly #stages: Stage[] = [];
  #control: Promise<Stage> | undefined;
  /** Resolves when a cluster that booted in the usual way has shown what is by design, or has failed to. */
  #reference: Promise<void> | undefined;
  #onUsualBoot = () => {};

  constructor(
    private readonly lab: Lab,
    private readonly drill: PlannedDrill,
    private readonly options: RunnerOptions,
  ) {
    const { outline, spec, chains } = drill;
    const { traits } = options;
    const added = outline.nodes * chains.flat().filter((name) => name === 'replace').length;
    const labels = Array.from({ length: outline.nodes + added }, (_, index) => labelOf(index));
    this.#names = new Map([
      ...labels.map((label, index) => [label, lab.nameOf(index, label)] as const),
      [consoleLabel, lab.nameOf(-1, consoleLabel)],
    ]);
    this.#signal = AbortSignal.any([options.signal, this.#failure.signal]);
    this.capacity = capacityOf(outline.nodes, traits.shared ? 1 : chains.length * outline.repeat, lab.template);
    this.history = {
      drill: outline,
      settle: spec.settleMs === undefined ? traits.settle : { ms: spec.settleMs, because: '`settle`' },
      landmarks: { application: { path: 'mix.exs', line: 1 } },
      control: { repetition: 1, events: [] },
      clusters: this.#clusters,
      skipped: this.#skipped,
      notes: traits.shared
        ? [`The clusters ran one after the other, because they share ${traits.shared}. That was not reset between them.`]
        : [],
    };
  }

  /** Rejects with the first error, or the reason of the signal, after all nodes have ended. */
  async run(): Promise<void> {
    const { chains, outline } = this.drill;
    const queue = Array.from({ length: outline.repeat }, (_, index) => chains.map((chain) => ({ chain, repetition: index + 1 }))).flat();
    const { form = bootOneByOne, obstacle } = scenarios[chains[0]?.[0] ?? 'boot'];
    const bootsAsUsual = form === bootOneByOne && (!obstacle || chains.flat().every((name) => !scenarios[name].form));
    const work = async () => {
      if (this.options.traits.shared) await Promise.all([this.#control, !bootsAsUsual && this.#reference]);
      for (let next = queue.shift(); next; next = queue.shift()) await this.#runChain(next.chain, next.repetition);
    };
    this.#signal.throwIfAborted();
    this.#control = this.#startControl();
    this.#reference = bootsAsUsual ? new Promise((resolve) => (this.#onUsualBoot = resolve)) : this.#runReference().catch(this.#fail);
    const workers = Array.from({ length: this.capacity.clusters }, work);
    await Promise.all([this.#control, ...workers].map((task) => task.catch(this.#fail)));
    if (!bootsAsUsual) await this.#reference;
    const { aborted, reason } = this.#signal;
    await Promise.all(this.#stages.map(({ cluster }) => cluster.close()));
    if (aborted) throw reason;
  }

  readonly #fail = (error: unknown): void => this.#failure.abort(error);

  async #open(repetition: number, role: 'control' | 'reference' | 'with clock' | 'plain'): Promise<Stage> {
    this.#signal.throwIfAborted();
    const { traits, nextValue, onStep } = this.options;
    const isControl = role === 'control';
    let count = 0;
    const members = [...this.#names.values()].slice(0, isControl ? 1 : this.drill.outline.nodes);
    const stage = new Stage(await this.lab.openGroup(this.capacity.poolLimit, members), {
      history: this.history,
      traits,
      repetition,
      isControl,
      names: this.#names,
      mixEnv: this.lab.project.mixEnv,
      signal: this.#signal,
      // A shared store still holds the values of earlier clusters.
      nextValue: traits.shared ? nextValue : () => ++count,
      onStep: isControl || role === 'reference' ? () => {} : onStep,
      prepare: (node) => this.#prepare(node, role === 'with clock'),
      fail: this.#fail,
    });
    setMaxListeners(0, stage.cluster.signal);
    this.#stages.push(stage);
    return stage;
  }

  async #prepare(node: LabNode, withClock: boolean): Promise<void> {
    const { history } = this;
    if (withClock) history.notes = [...new Set([...history.notes, ...(await node.call(prepareClock, {}))])];
    const { prelude, setup, observe, write, invariants = [] } = this.drill.spec;
    const program = {
      ...(prelude && { prelude }),
      ...(setup && { setup }),
      ...(observe && { observe }),
      ...(write && { write }),
      invariants,
    };
    const labels = new Map([...this.#names].map(([label, name]) => [name, label]));
    const prepared = await node
      .call(prepare, { program, labels })
      .catch((error) => Promise.reject(error instanceof AgentError ? new ExpressionError(error.message) : error));
    const expressions = (['setup', 'observe', 'write'] as const).flatMap((key) => {
      const [expression, target] = [history.drill.expressions[key], prepared.targets[key]];
      return expression ? [[key, { ...expression, ...(target && { target }) }]] : [];
    });
    history.landmarks = prepared.landmarks;
    history.drill = { ...history.drill, invariants: prepared.invariants, expressions: Object.fromEntries(expressions) };
  }

  /** Resolves when the control node has booted or waits for other nodes. It then lives as long as the drill. */
  async #startControl(): Promise<Stage> {
    const stage = await this.#open(1, 'control');
    this.history.control = stage.timeline;
    const { cluster } = stage;
    const labels = stage.labels.slice(0, 1);
    await cluster.load(labels);
    await cluster.start(labels);
    const exercise = async () => {
      await cluster.booted();
      await stage.settleAfterBoot();
      await stage.setUp();
    };
    // The expressions may need a quorum. Those that never work are reported from a cluster.
    exercise().catch(() => {});
    if (this.options.traits.shared) {
      this.options.onStep('one node runs alone, as a control');
      if (cluster.up.length > 0) await stage.hold(stage.traits.warmUpMs + soloControlMs);
      await cluster.close();
    }
    return stage;
  }

  /** Only a cluster that has booted in the usual way tells a twin from a standby, and a split Mnesia from a local one. */
  async #runReference(): Promise<void> {
    if (this.options.traits.shared) await this.#control;
    const stage = await this.#open(1, 'reference');
    this.history.reference = stage.timeline;
    const labels = stage.labels.slice(0, this.history.drill.nodes);
    await stage.cluster.load(labels);
    await bootOneByOne(stage, labels);
    await stage.cluster.booted();
    if (!stage.isDamaged) await stage.settleAfterBoot();
    await stage.cluster.close();
  }

  async #runChain(chain: readonly ScenarioName[], repetition: number): Promise<void> {
    let stage: Stage | undefined;
    let failedBoots = 0;
    for (const [index, name] of chain.entries()) {
      const scenario = scenarios[name];
      const obstacle = scenario.obstacle?.(this.options.traits, stage);
      if (obstacle) this.#skip(name, obstacle);
      if (obstacle || failedBoots > 1) {
        this.options.onScenarioEnd(name);
        continue;
      }
      const isNew = !stage || stage.isDamaged || scenario.form !== undefined;
      if (isNew || !stage) {
        await stage?.cluster.close();
        stage = await this.#open(repetition, chain.includes('clock', index) ? 'with clock' : 'plain');
        this.#clusters.push(stage.timeline);
      }
      const hasFormed = await this.#runScenario(stage, name, isNew);
      if (!hasFormed && (scenario.form ?? bootOneByOne) === bootOneByOne) failedBoots++;
      this.hasResults = true;
      this.options.onScenarioEnd(name);
    }
    await stage?.cluster.close();
  }

  #skip(scenario: ScenarioName, reason: string): void {
    if (!this.#skipped.some((each) => each.scenario === scenario)) this.#skipped.push({ scenario, reason });
  }

  /** Returns whether it had a healthy cluster. */
  async #runScenario(stage: Stage, name: ScenarioName, isNew: boolean): Promise<boolean> {
    const { form, run, obstacle } = scenarios[name];
    const end = (aborted?: string) => stage.cluster.record({ type: 'scenario-end', scenario: name, ...(aborted && { aborted }) });
    stage.cluster.record({ type: 'scenario', scenario: name });
    try {
      if (isNew) await this.#form(stage, form ?? bootOneByOne);
      const isHealthy = !isNew || !stage.isDamaged;
      // Some obstacles show only on a running cluster.
      const reason = isHealthy ? obstacle?.(stage.traits, stage) : run && 'No healthy cluster formed.';
      if (isHealthy && reason) this.#skip(name, reason);
      if (!reason) await run?.(stage);
      await stage.cluster.checkNames();
      end(reason);
      return isHealthy;
    } catch (error) {
      // An unusual boot may be what broke the expression. The next cluster boots in the usual way, and tells.
      if (
        error instanceof ExpressionError &&
        stage.cluster.up.length > 0 &&
        form &&
        form !== bootOneByOne &&
        this.drill.chains.flat().some((each) => !scenarios[each].form)
      ) {
        end(error.message);
        stage.abandon();
        return false;
      }
      this.#fail(error);
      end(this.#signal.reason instanceof Error ? this.#signal.reason.message : 'the run was interrupted.');
      throw error;
    }
  }

  async #form(stage: Stage, form: (stage: Stage, labels: readonly Label[]) => Promise<void>): Promise<void> {
    const { cluster } = stage;
    const labels = stage.labels.slice(0, this.history.drill.nodes);
    await cluster.load(labels);
    await form(stage, labels);
    await cluster.booted();
    const control = await this.#control;
    if (form !== bootOneByOne) await cluster.race(this.#reference ?? Promise.resolve());
    if (cluster.up.length > 0) await stage.settleAfterBoot();
    if (form === bootOneByOne) this.#onUsualBoot();
    if (cluster.up.length === 0 && control) await this.#checkRunsAlone(stage, control);
    if (!stage.isDamaged) await stage.setUp();
  }

  /** An application that runs neither in a cluster nor alone is bad input, not a finding. */
  async #checkRunsAlone(stage: Stage, control: Stage): Promise<void> {
    if (!control.cluster.signal.aborted && control.cluster.up.length > 0) await control.hold(1000);
    const [first] = stage.cluster.members;
    if (!first || control.cluster.up.length > 0) return;
    const advice = `the application exits even on one node. Fix it so that \`MIX_ENV=${this.lab.project.mixEnv} mix run --no-halt\` keeps running.`;
    throw first.bootError ?? new LabError(`${advice}${excerpt(first.exit?.reason ?? first.node.vm.output())}`);
  }
}
