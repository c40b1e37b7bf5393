/** Simulates a correct application under a drill, to produce histories. A `PlantedBug` makes it misbehave in the last scenario. */
import * as fc from 'fast-check';
import { classOfPrinted } from '../../lab/drill/saved/older-results';
import type {
  DrillEvent,
  DrillHistory,
  Holder,
  Label,
  Look,
  MembershipView,
  NodeReport,
  Process,
  ScenarioName,
  Timeline,
} from '../../lab/history/drill';
import { problemsNow } from '../../lab/oracles/drill/index';

export const placeOf = (module: string) => ({ path: `lib/${module.toLowerCase()}.ex`, line: 3 });
export const processOf = (module: string, more: Partial<Process> = {}): Process => ({ module, place: placeOf(module), ...more });

const scenarios = ['cut', 'kill', 'rolling', 'freeze'] as const;

export const modelConfigs = fc.record({
  nodes: fc.integer({ min: 3, max: 5 }),
  scenarios: fc.shuffledSubarray([...scenarios], { minLength: 1, maxLength: 3 }),
  registry: fc.constantFrom('global', 'horde', 'syn', 'swarm'),
  /** How many looks a takeover and a merge need. */
  delay: fc.integer({ min: 0, max: 5 }),
  data: fc.constantFrom('none', 'state', 'writes'),
  /** Random numbers that decide which nodes miss a look, and the outcome of each write. */
  dice: fc.array(fc.nat(9), { minLength: 7, maxLength: 13 }),
});
export type ModelConfig = typeof modelConfigs extends fc.Arbitrary<infer T> ? T : never;

export interface PlantedBug {
  /** Runs once, after the fault. */
  readonly act?: (cluster: Cluster) => void;
  /** Alters each look after the fault. */
  readonly distort?: (look: Look, label: Label, cluster: Cluster) => Look;
  /** Alters each look from the start of the cluster. */
  readonly throughout?: (look: Look, label: Label, cluster: Cluster) => Look;
}

const settleMs = 8000;
const lookMs = 500;

export class Cluster {
  readonly events: DrillEvent[] = [];
  readonly timeline: Timeline = { repetition: 1, events: this.events };
  readonly stored: number[] = [];
  up: Label[] = [];
  /** The nodes that run the singletons and hold the cluster-wide names: one for each side of a cut. */
  owners: Label[] = [];
  plant: PlantedBug = {};
  at = 0;
  private readonly lives = new Map<Label, number>();
  private readonly last = new Map<Label, string>();
  /** Processes started by the setup, which move with the singletons. `Game` keeps running, and `Quiz` exits normally. */
  private seeded = new Set<string>();
  private sessionPid = '';
  private leaders: Label[] = [];
  private rolls = 0;
  private looks = 0;
  private counter = 0;

  constructor(
    readonly design: ModelConfig,
    private readonly history: () => DrillHistory,
    private readonly throughout: NonNullable<PlantedBug['throughout']> = (look) => look,
  ) {}

  emit(event: { [Type in DrillEvent['type']]: Omit<Extract<DrillEvent, { type: Type }>, 'at'> }[DrillEvent['type']]): void {
    this.events.push({ ...event, at: ++this.at });
  }

  report(node: Label, report: NodeReport): void {
    this.emit({ type: 'report', node, report });
  }

  pid(node: Label, module: string): string {
    return `${node}/${this.lives.get(node)}.${module}`;
  }

  private roll(): number {
    return this.design.dice[this.rolls++ % this.design.dice.length] ?? 0;
  }

  boot(node: Label): void {
    this.lives.set(node, (this.lives.get(node) ?? 0) + 1);
    this.emit({ type: 'node', node, state: 'booting' });
    this.emit({ type: 'node', node, state: 'up' });
    this.up = [...this.up, node];
    if (this.owners.length === 0) this.own(node);
  }

  private own(...nodes: Label[]): void {
    this.owners = nodes;
    this.leaders = nodes.slice(-1);
  }

  leave(node: Label, state: 'killed' | 'stopped' | 'exited' | 'frozen'): void {
    if (state === 'stopped') {
      this.emit({ type: 'node', node, state: 'stopping' });
      this.report(node, { kind: 'holder-down', pid: this.pid(node, 'Session'), reason: ':shutdown' });
      this.report(node, { kind: 'crash', module: 'Draining', reason: 'no process', place: placeOf('Draining') });
    }
    this.emit({ type: 'node', node, state });
    this.up = this.up.filter((other) => other !== node);
    if (this.owners.includes(node)) this.own();
  }

  private lookOf(node: Label, settling: boolean): Look {
    const { registry, data } = this.design;
    const names: Holder[] = [];
    const processes: Record<string, Process> = {};
    const add = (on: Label, module: string, name?: string, more?: Partial<Process>) => {
      if (name) names.push({ registry, name, pid: this.pid(on, module) });
      if (on === node) processes[this.pid(on, module)] = processOf(module, more);
    };
    const owner = this.owners.includes(node) ? node : this.owners.at(-1);
    for (const on of this.up) {
      add(on, 'Worker', `{:worker, :"${on}@127.0.0.1"}`);
      add(on, 'Shard', `{:shard, "${this.pid(on, 'id')}"}`);
      add(on, 'Standby', on === owner ? ':elected' : undefined);
      if (on === node) processes[this.pid(on, 'helper')] = processOf('Billing');
      add(on, 'Poller', undefined, { waits: { id: 'poll', ...(owner && { on: this.pid(owner, 'Billing') }), place: placeOf('Poller') } });
    }
    if (owner) {
      add(owner, 'Billing', 'Billing');
      add(owner, 'Clock');
      for (const game of this.seeded) add(owner, game, `{:game, "${game}"}`);
    }
    const [home = ''] = this.sessionPid.split('/');
    if (this.up.includes(home) && this.pid(home, 'Session') === this.sessionPid) add(home, 'Session', '{:session, 1}', { temporary: true });
    // The entry of a dead process that the registry has not dropped.
    if (registry === 'horde') names.push({ registry, name: '{:old, 1}', pid: 'z/1' });
    if (this.leaders.includes(node)) names.push({ registry: 'role', name: 'leader', pid: node });
    const views: MembershipView[] = [
      { kind: 'pg', name: ':workers', members: this.up.map((on) => this.pid(on, 'Worker')).sort() },
      { kind: 'mnesia', name: 'running', members: [...this.up].sort() },
      { kind: 'horde', name: 'Local', members: [node] },
    ];
    const observed = data === 'writes' ? { values: [...this.stored] } : { text: '[1, 2]', digest: 'd1' };
    const peers = this.up.filter((other) => other !== node);
    const look = { peers, names, views, processes, broken: [], unread: [], ...(settling && data !== 'none' && { observed }) };
    const usual = this.throughout(look, node, this);
    return this.plant.distort?.(usual, node, this) ?? usual;
  }

  look(settling = false): void {
    this.at += lookMs;
    const since = this.at;
    const misses = this.up.length > 1 && ++this.looks % 3 === 0 && this.roll() === 0 ? this.up.at(-1) : undefined;
    const answered = this.up.filter((node) => node !== misses);
    const looks = answered.map((node) => [node, this.lookOf(node, settling)] as const);
    const changed = looks.filter(([node, look]) => this.last.get(node) !== JSON.stringify(look));
    for (const [node, look] of changed) this.last.set(node, JSON.stringify(look));
    // A write that is acknowledged after the nodes have read their values.
    if (settling && this.counter > 0 && this.roll() === 1) this.write(this.up[0] ?? '', 9);
    this.emit({ type: 'look', since, answered, changed: Object.fromEntries(changed) });
  }

  private write(node: Label, roll: number): void {
    const value = ++this.counter;
    if (roll > 0) this.stored.push(value);
    this.emit({ type: 'write', since: this.at, node, value, outcome: roll > 1 ? 'acknowledged' : 'indeterminate' });
  }

  /** Emits a write that fails with `answer` from each of `nodes`, every 200 ms for `ms` milliseconds. */
  failWrites(ms: number, answer: string, nodes = this.up): void {
    for (const end = this.at + ms; this.at < end; this.at += 200)
      for (const node of nodes)
        this.emit({
          type: 'write',
          since: this.at,
          node,
          value: ++this.counter,
          outcome: 'indeterminate',
          answer,
          class: classOfPrinted(answer),
        });
  }

  run(looks: number): void {
    for (let done = 0; done < looks; done++) {
      if (this.design.data === 'writes') for (const node of this.up) this.write(node, this.counter === 0 ? 9 : this.roll());
      this.look();
    }
    this.report(this.up[0] ?? '', { kind: 'crash', module: 'Mailer', reason: 'no mail server', place: placeOf('Mailer') });
  }

  /** Polls until the cluster settles or times out, as the drill engine does. Ownership is resolved after `design.delay` looks. */
  settle(): void {
    const since = this.at;
    for (let looks = 0, clean = 0; ; looks++) {
      if (looks === this.design.delay && this.owners.length !== 1) this.own(this.owners.at(-1) ?? this.up[0] ?? '');
      this.look(true);
      clean = problemsNow(this.history(), this.timeline).length === 0 ? clean + 1 : 0;
      const settled = clean >= 2;
      if (!settled && this.at - since <= settleMs) continue;
      this.emit({ type: 'judged', since, settled });
      return;
    }
  }

  form(labels: readonly Label[]): void {
    for (const label of labels) this.boot(label);
    this.settle();
    const [first = ''] = labels;
    this.seeded = new Set(['Game', 'Quiz']);
    this.sessionPid = this.pid(first, 'Session');
    this.emit({ type: 'setup', node: first });
    this.settle();
    if (this.design.data === 'state') this.emit({ type: 'expected', observed: { text: '[1, 2]', digest: 'd1' } });
    this.run(1);
  }

  scenario(name: (typeof scenarios)[number], plant: PlantedBug): void {
    const [victim = ''] = this.owners;
    const rest = this.up.filter((node) => node !== victim);
    const [heir = ''] = rest;
    this.emit({ type: 'step', text: `${name} ${victim}` });
    if (name === 'cut') {
      this.emit({ type: 'links', state: 'closed', sides: [[victim], rest] });
      this.own(victim, heir);
      // One node answers before the handover and the other after it.
      this.leaders = [victim, heir];
      this.look();
      this.leaders = [heir];
      this.run(4);
      this.emit({ type: 'links', state: 'open', sides: [] });
      this.report(victim, { kind: 'mnesia-inconsistent' });
      this.report(victim, { kind: 'crash', module: 'Billing', reason: '{:name_conflict, Billing}', place: placeOf('Billing') });
      this.report(victim, { kind: 'crash', module: 'Library.Server', reason: 'killed' });
    } else if (name === 'freeze') {
      this.leave(victim, 'frozen');
      this.own(heir);
      this.run(4);
      this.emit({ type: 'node', node: victim, state: 'up' });
      this.up = [...this.up, victim];
      // The frozen node resumes as the leader, and steps down at once.
      this.leaders = [victim, heir];
      this.look();
      this.leaders = [heir];
    } else {
      if (this.seeded.delete('Quiz')) this.report(victim, { kind: 'holder-down', pid: this.pid(victim, 'Quiz'), reason: ':normal' });
      this.leave(victim, name === 'kill' ? 'killed' : 'stopped');
      this.report(heir, { kind: 'crash', module: 'Watcher', reason: '(exit) no connection', place: placeOf('Watcher') });
    }
    this.plant = plant;
    plant.act?.(this);
    this.settle();
    if (this.up.includes(victim) || plant.act || plant.distort) return;
    this.boot(victim);
    this.settle();
  }
}

/** Every node observes a list of all the nodes, whether or not they are up. */
export const listsEveryNode: PlantedBug = {
  throughout(look, _, { design }) {
    const entries = [...'abcde'].slice(0, design.nodes).map((label) => [label, { text: `:"${label}@127.0.0.1"`, digest: label }]);
    return look.observed ? { ...look, observed: { ...look.observed, nodes: Object.fromEntries(entries) } } : look;
  },
};

/** Runs the configured scenarios on a new cluster for each entry of `plants`. */
export function historyOf(design: ModelConfig, plants: readonly PlantedBug[] = [{}]): DrillHistory {
  const clusters: Timeline[] = [];
  const control: Cluster = new Cluster(design, () => history);
  const expression = (text: string, module: string) => ({ text, target: placeOf(module) });
  const history: DrillHistory = {
    drill: {
      id: 'model',
      name: 'model',
      nodes: design.nodes,
      split: [design.nodes - 1, 1],
      scenarios: design.scenarios satisfies readonly ScenarioName[],
      repeat: plants.length,
      invariants: [
        { kind: 'at-most-one', name: 'leader', target: placeOf('Election') },
        { kind: 'always', name: 'in stock', target: placeOf('Stock') },
      ],
      expressions: {
        setup: expression('seed()', 'Seed'),
        ...(design.data !== 'none' && { observe: expression('all()', 'Read') }),
        ...(design.data === 'writes' && { write: expression('add(i)', 'Write') }),
      },
    },
    settle: { ms: settleMs, because: 'the model' },
    landmarks: { application: placeOf('Application'), mnesia: placeOf('Tables') },
    control: control.timeline,
    clusters,
    notes: [],
  };
  control.form(['control']);
  for (const plant of plants) {
    const cluster = new Cluster(design, () => history, plant.throughout);
    clusters.push(cluster.timeline);
    for (const [index, scenario] of design.scenarios.entries()) {
      cluster.emit({ type: 'scenario', scenario });
      if (index === 0) cluster.form([...'abcde'].slice(0, design.nodes));
      cluster.scenario(scenario, index === design.scenarios.length - 1 ? plant : {});
      cluster.emit({ type: 'scenario-end', scenario });
    }
  }
  return history;
}
