/** Runs one drill: its control run, and its chains of scenarios on as many clusters as they need. */
import { setMaxListeners } from 'node:events';
import { consoleLabel, type DrillOutline, type Label, type ScenarioName, type Timeline } from '../../history/drill';
import type { Version } from '../../history/versions';
import type { Lab, PreviousVersion } from '../../lab';
import { examine } from '../../oracles/drill/index';
import { consoleNameOf } from '../cluster/console-name';
import type { ProjectTraits } from '../cluster/traits';
import { whyUnformed } from '../judge/unformed';
import { type Capacity, capacityOf } from '../planning/capacity';
import type { NodePool } from '../planning/node-pool';
import { nodeNamesOf } from '../planning/outline';
import { SecretMasker } from '../saved/secrets';
import { bootOneByOne } from '../scenarios/boot';
import { scenarios } from '../scenarios/index';
import { StepError } from '../script/nodes';
import type { DrillSpec } from '../spec';
import { ExpressionError, type Rollout, Stage, UnservedError } from '../stage/stage';
import { ControlRun } from './control';
import { type CompiledDrills, type MutableHistory, prepareNode } from './prepare';
import { SingleVersionControls } from './single-versions';

export interface PlannedDrill {
  readonly spec: DrillSpec;
  readonly outline: DrillOutline;
  /** The old version of the project, at the git ref `spec.from`. */
  readonly previous?: PreviousVersion | undefined;
  readonly chains: readonly (readonly ScenarioName[])[];
}

export interface RunnerOptions {
  readonly traits: ProjectTraits;
  readonly signal: AbortSignal;
  /** Decides when each cluster starts, if other drills run at the same time. */
  readonly pool: NodePool | undefined;
  nextValue(): number;
  onStep(text: string): void;
  /** Called when the scenario is next in its chain. */
  onScenarioStart(scenario: ScenarioName): void;
  /** Called when the scenario has finished or been skipped. */
  onScenarioEnd(scenario: ScenarioName): void;
  /** Called when the scenario has run to its end on the cluster with this timeline. */
  onResult(timeline: Timeline, scenario: ScenarioName): void;
}

/**
 * After this many failed sequential boots in one repetition, a scenario that needs a new cluster is skipped unless it has its own `form`.
 */
const maxFailedBoots = 2;

/** Whether the first cluster is expected to boot its nodes sequentially. If not, the drill boots a separate reference cluster that way. */
function firstClusterBootsSequentially(chains: PlannedDrill['chains']): boolean {
  const { form = bootOneByOne, obstacle } = scenarios[chains[0]?.[0] ?? 'boot'];
  return form === bootOneByOne && (!obstacle || chains.flat().every((name) => !scenarios[name].form));
}

/** How many nodes a scenario may add to a running cluster of `size` nodes. */
function nodesAddedBy(name: ScenarioName, size: number): number {
  if (name === 'replace') return size;
  return name === 'console' || name === 'steps' ? 1 : 0;
}

export class Runner {
  readonly history: MutableHistory;
  readonly capacity: Capacity;
  readonly secrets = new SecretMasker();
  /** Whether any scenario ended on a cluster without throwing, even if its `run` was skipped. */
  hasResults = false;
  readonly #clusters: Timeline[] = [];
  readonly #skipped: { scenario: ScenarioName; reason: string }[] = [];
  readonly #failure = new AbortController();
  readonly #signal: AbortSignal;
  readonly #names: ReadonlyMap<Label, string>;
  readonly #stages: Stage[] = [];
  /** How many sequentially booted clusters were unhealthy from the start, keyed by repetition. */
  readonly #failedBoots = new Map<number, number>();
  readonly #compiled: CompiledDrills = new Map();
  /** Tells the pool that the VMs of a stage have booted. */
  readonly #onLoaded = new Map<Stage, () => void>();
  readonly #control: ControlRun;
  readonly #alone: Partial<Record<Version, Timeline>> = {};
  readonly #singleVersions: SingleVersionControls;
  /**
   * Resolves when the first sequentially booted cluster has formed, healthy or not. Clusters that boot in another order wait for it, since
   * the oracles learn normal behaviour from it.
   */
  #reference: Promise<void> | undefined;
  #onUsualBoot = () => {};

  constructor(
    private readonly lab: Lab,
    private readonly drill: PlannedDrill,
    private readonly options: RunnerOptions,
  ) {
    const { outline, spec, chains, previous } = drill;
    const { traits } = options;
    const added = outline.nodes * chains.flat().filter((name) => name === 'replace').length;
    const names = nodeNamesOf(spec, outline.nodes + added);
    this.#names = new Map([...names, [consoleLabel, consoleNameOf(spec, [...names.values()])]]);
    this.#signal = AbortSignal.any([options.signal, this.#failure.signal]);
    setMaxListeners(0, this.#signal);
    const referenceClusters = firstClusterBootsSequentially(chains) ? 0 : 1;
    const singleVersionClusters = previous ? 2 : 0;
    const clusters = chains.length * outline.repeat + referenceClusters + singleVersionClusters;
    this.capacity = capacityOf(outline.nodes, traits.shared ? 1 : clusters, lab.template);
    this.#control = new ControlRun(() => this.#open(1, 'control'), traits.shared !== undefined, options.onStep);
    this.history = {
      drill: outline,
      settle: spec.settleMs === undefined ? traits.settle : { ms: spec.settleMs, because: '`settle`' },
      landmarks: { application: { path: 'mix.exs', line: 1 } },
      control: { repetition: 1, events: [] },
      clusters: this.#clusters,
      skipped: this.#skipped,
      ...(previous && { deploy: { commit: previous.commit, migrations: previous.migrations, alone: this.#alone } }),
      ...(spec.explored && { explored: spec.explored }),
      notes: traits.shared
        ? [`The clusters ran one after the other, because they share ${traits.shared}. That was not reset between them.`]
        : [],
    };
    if (spec.script && !outline.script)
      this.history.notes = [...this.history.notes, 'The steps did not run, because other scenarios were chosen.'];
    const hasRoom = this.capacity.clusters >= outline.repeat + 2;
    this.#singleVersions = new SingleVersionControls(this.history, hasRoom, (roll) =>
      this.#withRoom((onLoaded) => this.#runAlone(roll, onLoaded)).catch(this.#fail),
    );
  }

  /** Rejects with the first error, or the reason of the signal, after all nodes have ended. */
  async run(): Promise<void> {
    const { chains, outline } = this.drill;
    const repetitions = Array.from({ length: outline.repeat }, (_, index) => index + 1);
    const queue = repetitions.flatMap((repetition) => chains.map((chain) => ({ chain, repetition })));
    const work = async () => {
      for (let next = queue.shift(); next; next = queue.shift()) {
        const { chain, repetition } = next;
        await this.#withRoom((onLoaded) => this.#runChain(chain, repetition, onLoaded));
      }
    };
    this.#signal.throwIfAborted();
    const { traits, pool } = this.options;
    if (traits.shared) await this.#startControl();
    const reference = firstClusterBootsSequentially(chains)
      ? undefined
      : this.#withRoom((onLoaded) => this.#runReference(onLoaded)).catch(this.#fail);
    this.#reference = reference ?? new Promise((resolve) => (this.#onUsualBoot = resolve));
    if (!pool && this.capacity.clusters === 1) await reference;
    const workers = Array.from({ length: pool ? queue.length : this.capacity.clusters }, work);
    await Promise.all([reference, ...workers].map((task) => task?.catch(this.#fail)));
    await this.#control.ready?.catch(this.#fail);
    await this.#singleVersions.finish();
    if (!this.#signal.aborted) await this.#control.outlastCrashes(this.history).catch(this.#fail);
    if (!this.#signal.aborted) await this.#control.outlastOutages(this.history).catch(this.#fail);
    // The one-node control must repeat each `change` call as often as a cluster did. In a cluster, a call that takes no key runs up to once
    // per node in each round, so multiply by the node count.
    const rounds = outline.nodes * Math.max(...this.#stages.map(({ traffic }) => traffic?.round ?? 0));
    const hasSighting = () => this.#clusters.some((timeline) => examine(this.history, timeline).sightings.length > 0);
    if (!this.#signal.aborted && rounds > 0 && hasSighting()) await this.#control.outlastChanges(rounds).catch(this.#fail);
    const { aborted, reason } = this.#signal;
    await Promise.all(this.#stages.map(({ cluster }) => cluster.close()));
    if (aborted) throw reason;
  }

  readonly #fail = (error: unknown): void => this.#failure.abort(error);

  #startControl(): Promise<unknown> {
    return (this.#control.ready ?? this.#control.start(this.history)).catch(this.#fail);
  }

  /** Runs `work`, which has one cluster at a time. The control starts with the first, so that a drill that waits its turn has no node. */
  #withRoom(work: (onLoaded: () => void) => Promise<void>): Promise<void> {
    const start = (onLoaded: () => void) => {
      void this.#startControl();
      return work(onLoaded);
    };
    return this.options.pool?.run(this.drill.outline.nodes, this.#signal, start) ?? start(() => {});
  }

  async #open(repetition: number, role: 'control' | 'reference' | 'with clock' | 'plain', later = 0, roll?: Rollout): Promise<Stage> {
    this.#signal.throwIfAborted();
    const { traits, nextValue, onStep } = this.options;
    const isControl = role === 'control';
    let count = 0;
    const { spec, previous } = this.drill;
    const isMadeUp = spec.explored !== undefined && !spec.write && !spec.put && !spec.observe && !spec.invariants?.length;
    const strict = spec.explored || this.lab.isOffline ? { passes: new Set(spec.passes), isMadeUp } : undefined;
    const fence = this.lab.newFence({ strict });
    const written = [spec.setup, spec.write, spec.put, spec.observe, spec.script, spec.explored ? undefined : spec.calls?.length];
    const members = [...this.#names.values()].slice(0, isControl ? 1 : this.drill.outline.nodes);
    const oldVersion = roll?.from === 'old' ? previous : undefined;
    const group = await this.lab.openGroup(this.capacity.poolLimit, members, later, oldVersion, fence);
    const stage = new Stage(group, {
      roll,
      history: this.history,
      traits,
      repetition,
      keys: this.drill.spec.keys,
      isControl,
      isOffline: this.lab.isOffline,
      hasOwnCalls: written.some(Boolean) || Boolean(spec.invariants?.length),
      hide: this.secrets.hide,
      names: this.#names,
      mixEnv: this.lab.project.mixEnv,
      signal: this.#signal,
      // Keep values unique across clusters if they share a store, since it still holds the earlier clusters' writes.
      nextValue: traits.shared ? nextValue : () => ++count,
      onStep: isControl || role === 'reference' ? () => {} : onStep,
      prepare: (node, version) =>
        prepareNode(node, this.drill.spec, this.history, {
          names: this.#names,
          withClock: role === 'with clock',
          version,
          compiled: this.#compiled,
        }),
      fail: this.#fail,
    });
    setMaxListeners(0, stage.cluster.signal);
    this.#stages.push(stage);
    return stage;
  }

  /**
   * Boots an extra cluster sequentially, from which the oracles learn normal behaviour: whether a second process is a standby or a
   * duplicate, and whether Mnesia is meant to span nodes.
   */
  async #runReference(onLoaded: () => void): Promise<void> {
    const stage = await this.#open(1, 'reference');
    this.history.reference = stage.timeline;
    const labels = stage.labels.slice(0, this.history.drill.nodes);
    await stage.cluster.load(labels);
    onLoaded();
    await bootOneByOne(stage, labels);
    await stage.cluster.booted();
    if (!stage.isDamaged) await stage.settleAfterBoot();
    await stage.cluster.close();
  }

  async #runAlone(roll: Rollout, onLoaded: () => void): Promise<void> {
    this.options.onStep(`the ${roll.from} version restarts alone, as a control`);
    const stage = await this.#open(0, 'reference', 0, roll);
    this.#onLoaded.set(stage, onLoaded);
    this.#alone[roll.from] = stage.timeline;
    await this.#runScenario(stage, 'deploy', true);
    await stage.cluster.close();
  }

  async #runChain(chain: readonly ScenarioName[], repetition: number, onLoaded: () => void): Promise<void> {
    let stage: Stage | undefined;
    for (const [index, name] of chain.entries()) {
      this.options.onScenarioStart(name);
      const scenario = scenarios[name];
      const obstacle = scenario.obstacle?.(this.options.traits, stage);
      const needsCluster = !stage || stage.isDamaged || stage.isUnavailable || scenario.form !== undefined;
      const isLast = chain.slice(index + 1).every((each) => scenarios[each].obstacle?.(this.options.traits, stage));
      if (obstacle) this.#skip(name, obstacle);
      else if (stage && !needsCluster) {
        await this.#runScenario(stage, name, false, isLast);
        this.options.onResult(stage.timeline, name);
      } else if (scenario.form || (this.#failedBoots.get(repetition) ?? 0) < maxFailedBoots) {
        await stage?.cluster.close();
        const later = chain.slice(index).reduce((sum, each) => sum + nodesAddedBy(each, this.drill.outline.nodes), 0);
        const shiftsClock = chain.includes('clock', index) || (name === 'steps' && this.drill.spec.script?.shiftsClock);
        const roll = name === 'deploy' ? this.#singleVersions.mixed() : undefined;
        stage = await this.#open(repetition, shiftsClock ? 'with clock' : 'plain', later, roll);
        this.#onLoaded.set(stage, onLoaded);
        this.#clusters.push(stage.timeline);
        // If the drill includes the `boot` scenario, attribute boot failures to it.
        const bootsFirst = !scenario.form && this.drill.outline.scenarios.includes('boot');
        if (bootsFirst) await this.#runScenario(stage, 'boot', true);
        const hasBooted = !bootsFirst || !stage.isDamaged;
        if (hasBooted) await this.#runScenario(stage, name, !bootsFirst, isLast);
        this.options.onResult(stage.timeline, hasBooted ? name : 'boot');
      }
      this.options.onScenarioEnd(name);
    }
    await stage?.cluster.close();
  }

  #countFailedBoot(repetition: number): void {
    this.#failedBoots.set(repetition, (this.#failedBoots.get(repetition) ?? 0) + 1);
  }

  #skip(scenario: ScenarioName, reason: string): void {
    if (!this.#skipped.some((each) => each.scenario === scenario)) this.#skipped.push({ scenario, reason });
  }

  async #runScenario(stage: Stage, name: ScenarioName, isNew: boolean, isLast = false): Promise<void> {
    const { form = bootOneByOne, run, obstacle } = scenarios[name];
    const { repetition } = stage.timeline;
    const end = (aborted?: string) => stage.cluster.record({ type: 'scenario-end', scenario: name, ...(aborted && { aborted }) });
    stage.cluster.record({ type: 'scenario', scenario: name });
    try {
      if (isNew) await this.#form(stage, form);
      const isHealthy = !isNew || !stage.isDamaged;
      if (!isHealthy && form === bootOneByOne) this.#countFailedBoot(repetition);
      // Check again, since some reasons to skip a scenario are visible only on a running cluster.
      let reason: string | undefined;
      if (isHealthy) {
        reason = obstacle?.(stage.traits, stage);
        if (reason) this.#skip(name, reason);
      } else if (run) {
        reason = whyUnformed(this.history, stage.timeline);
      }
      if (!reason) {
        await run?.(stage);
        if (isLast) await stage.finish();
      }
      await stage.cluster.checkNames();
      end(reason);
      this.hasResults = true;
    } catch (error) {
      // End only this scenario if a script step is invalid, or if a user's expression may have failed because of blocked outside access or
      // a non-sequential boot. If the boot order was not the cause, the expression fails again after a sequential boot, and stops the drill
      // there.
      const bootsUsually = (each: ScenarioName) => (scenarios[each].form ?? bootOneByOne) === bootOneByOne;
      const mayBeBoot = stage.cluster.up.length > 0 && !bootsUsually(name) && this.drill.outline.scenarios.some(bootsUsually);
      const mayBeFence = stage.cluster.events.some(({ type }) => type === 'fence');
      if (error instanceof UnservedError) this.#countFailedBoot(repetition);
      const mayBeCausedByLab = error instanceof ExpressionError && (mayBeBoot || mayBeFence);
      if (error instanceof StepError || error instanceof UnservedError || mayBeCausedByLab) {
        stage.abandon();
        return end(error.message);
      }
      this.#fail(error);
      end(this.#signal.reason.message);
      throw error;
    }
  }

  async #form(stage: Stage, form: (stage: Stage, labels: readonly Label[]) => Promise<void>): Promise<void> {
    const { cluster } = stage;
    const labels = stage.labels.slice(0, this.history.drill.nodes);
    await cluster.load(labels);
    this.#onLoaded.get(stage)?.();
    await form(stage, labels);
    await cluster.booted();
    await this.#control.ready;
    if (form !== bootOneByOne) await cluster.race(this.#reference ?? Promise.resolve());
    if (cluster.up.length > 0) await stage.settleAfterBoot();
    if (form === bootOneByOne) this.#onUsualBoot();
    if (cluster.up.length === 0) await this.#control.checkRunsAlone(stage, this.lab.project.mixEnv);
    if (!stage.isDamaged) await stage.setUp();
  }
}
