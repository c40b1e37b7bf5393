/** For each kind of problem that an oracle reports, a history that has it, and what the picture must then show. */
import type { DrillEvent, DrillHistory, Look, NodeState, Process, Timeline } from '../../lab/history/drill';
import type { CallOutline } from '../../lab/history/traffic';
import type { Version } from '../../lab/history/versions';
import type { ruleByProblemKind } from '../../lab/oracles/drill/causes';
import { Cluster, historyOf, listsEveryNode, type ModelConfig, type PlantedBug, placeOf, processOf } from './drill-model';
import { storeHistory } from './store-history';

export interface FailureCase {
  readonly history: () => DrillHistory;
  /** The items drawn in red at the time of the failure, as `WHERE: ROW: LABEL`. `WHERE` is a node or `cluster`. */
  readonly red: readonly string[];
}

export const defaultModelConfig: ModelConfig = { nodes: 3, scenarios: ['cut'], registry: 'global', delay: 1, data: 'none', dice: [5] };

const caseWithBug = (plant: PlantedBug, red: readonly string[], design: Partial<ModelConfig> = {}): FailureCase => ({
  history: () => historyOf({ ...defaultModelConfig, ...design }, [plant]),
  red,
});
const alterAllLooks = (change: (look: Look, label: string, cluster: Cluster) => Partial<Look>): PlantedBug => ({
  distort: (look, label, cluster) => ({ ...look, ...change(look, label, cluster) }),
});
const alterLookOn = (node: string, change: (look: Look, cluster: Cluster) => Partial<Look>): PlantedBug =>
  alterAllLooks((look, label, cluster) => (label === node ? change(look, cluster) : {}));
const withoutModule = ({ names, processes }: Look, module: string) => ({
  names: names.filter(({ pid }) => !pid.endsWith(module)),
  processes: Object.fromEntries(Object.entries(processes).filter(([, process]) => process.module !== module)),
});
const withProcesses = ({ processes }: Look, more: Readonly<Record<string, Process>>) => ({ processes: { ...processes, ...more } });
const withStoredValues = ({ observed }: Look, change: (values: readonly number[]) => readonly number[]) =>
  observed && 'values' in observed ? { observed: { values: change(observed.values) } } : {};
const crash = (cluster: Cluster, node: string) =>
  cluster.report(node, { kind: 'crash', module: 'Peers', reason: '{:erpc, :timeout}', place: placeOf('Peers') });
const newNodeReaches = (state: NodeState, reason?: string): PlantedBug => ({
  act(cluster) {
    cluster.emit({ type: 'node', node: 'd', state: 'booting' });
    cluster.at += 2000;
    cluster.emit({ type: 'node', node: 'd', state, ...(reason && { reason }) });
  },
});

const calls = [
  { role: 'read', text: 'Shop.total(key)', target: placeOf('Shop') },
  { role: 'change', text: 'Shop.add(key)' },
] as const;

/**
 * Returns the history of a cut after which the cluster does not settle. The read call succeeds before the fault, and the events before the
 * fault serve as the control run.
 */
function withCalls(plant: PlantedBug): DrillHistory {
  const history = structuredClone(historyOf(defaultModelConfig, [plant]));
  const works = (at: number): DrillEvent => ({ at, since: at, type: 'calls', node: 'a', outcomes: [{ call: 0, key: 1 }] });
  const events = history.clusters[0]!.events.flatMap((event): readonly DrillEvent[] =>
    event.type === 'setup' ? [works(event.at), event] : [event],
  );
  const calm = events.slice(
    0,
    events.findIndex(({ type }) => type === 'step'),
  );
  const drill = { ...history.drill, calls };
  const last = events.filter(({ type }) => type === 'judged').at(-1);
  const unsettled = events.map((event) => (event === last ? { ...event, settled: false } : event));
  return { ...history, drill, control: { repetition: 1, events: calm }, clusters: [{ repetition: 1, events: unsettled }] };
}

/**
 * Returns a history in which `made[0]` is true on the nodes in `before` after setup, and on those in `after` once a cut has healed. Node a
 * makes the other calls.
 */
export function withLeaders(
  before: string,
  after: string,
  made: readonly CallOutline[] = [{ role: 'read', text: 'Election.leader?()', target: placeOf('Election') }],
): DrillHistory {
  const reads = (at: number, leaders: string) =>
    [...'abc'].map((node): DrillEvent => {
      const others = node === 'a' ? made.slice(1).map((_, index) => ({ call: index + 1, key: 1 })) : [];
      return { at, since: at, type: 'calls', node, outcomes: [{ call: 0, key: 1, isTrue: leaders.includes(node) }, ...others] };
    });
  const history = withCalls({});
  const events = history.clusters[0]!.events.flatMap((event) => {
    if (event.type === 'setup') return [event, ...reads(event.at, before)];
    return event.type === 'links' && event.state === 'open' ? [event, ...reads(event.at, after)] : [event];
  });
  return { ...history, drill: { ...history.drill, calls: made }, clusters: [{ repetition: 1, events }] };
}

/**
 * Returns a deploy history in which node c is replaced and then `act` runs. It has three timelines: mixed versions, old only and new only.
 */
export function deployOf(act: (cluster: Cluster, isMixed: boolean) => void): DrillHistory {
  const base = historyOf(defaultModelConfig, []);
  const roll = (from: Version, to: Version): Timeline => {
    const cluster = new Cluster(defaultModelConfig, () => base);
    cluster.emit({ type: 'scenario', scenario: 'deploy' });
    cluster.form([...'abc']);
    const formed = cluster.at;
    cluster.leave('c', 'stopped');
    cluster.boot('c');
    cluster.look();
    act(cluster, from !== to);
    cluster.emit({ type: 'scenario-end', scenario: 'deploy' });
    const events = structuredClone(cluster.events).map((event) =>
      event.type === 'node' && event.state === 'booting' ? { ...event, version: event.at > formed ? to : from } : event,
    );
    return { repetition: 1, events };
  };
  return {
    ...base,
    drill: { ...base.drill, scenarios: ['deploy'], repeat: 1, from: 'v1', calls },
    clusters: [roll('old', 'new')],
    deploy: { commit: 'abc1234', migrations: [], alone: { old: roll('old', 'old'), new: roll('new', 'new') } },
  };
}

export const failureCases: Readonly<Partial<Record<keyof typeof ruleByProblemKind, FailureCase>>> = {
  'application-exits': caseWithBug(
    {
      act(cluster) {
        for (let times = 0; times < 4; times++, cluster.at += 700) crash(cluster, 'c');
        cluster.report('c', { kind: 'supervisor-gave-up', supervisor: 'Root', module: 'Peers', place: placeOf('Peers') });
        cluster.leave('c', 'exited');
      },
    },
    ['c: state: exited', 'c: Peers: exceeds its restart limit'],
  ),
  'boot-fails': caseWithBug(newNodeReaches('boot-failed', 'failed to start child: Peers'), [
    'd: state: boot failed',
    'd: Peers: fails to start',
  ]),
  'boot-hangs': caseWithBug(newNodeReaches('boot-hung'), ['d: state: boot hangs']),
  'stop-hangs': caseWithBug(newNodeReaches('stop-hung'), ['d: state: stop hangs']),
  'no-mesh': caseWithBug(
    alterAllLooks(({ peers }, label) => ({ peers: label === 'b' ? peers : ['b'] })),
    ['a', 'c', 'cluster'].map((where) => `${where}: connections: not fully connected`),
  ),
  deadlock: caseWithBug(
    alterAllLooks((look, label) => {
      const [module, callee] = label === 'a' ? ['Audit', 'c'] : ['Sync', 'a'];
      return label === 'b' ? {} : withProcesses(look, { [`${label}/x`]: processOf(module, { waits: { id: '1', on: `${callee}/x` } }) });
    }),
    ['a: Audit calls: waits for node c', 'c: Audit chain: deadlocked'],
  ),
  stuck: caseWithBug(
    alterLookOn('c', (look) =>
      withProcesses(look, { 'c/x': processOf('Sync', { waits: { id: '1', on: 'c/y' } }), 'c/y': { module: 'Tracker' } }),
    ),
    ['c: Sync calls: waits for node c'],
  ),
  'mnesia-split': caseWithBug(
    alterLookOn('c', ({ views }) => ({ views: views.map((view) => (view.kind === 'mnesia' ? { ...view, members: ['c'] } : view)) })),
    ['c: Mnesia: sees c', 'cluster: Mnesia: nodes disagree'],
  ),
  overlap: caseWithBug(
    alterLookOn('c', ({ names }) => ({ names: [...names, { registry: 'role', name: 'leader', pid: 'c' }] })),
    ['b: leader: leader, also on c', 'c: leader: leader, also on b'],
  ),
  'assertion-fails': caseWithBug(
    {
      act: (cluster) =>
        cluster.emit({
          type: 'script-end',
          outcome: 'failed',
          place: { path: 'a.drill.exs', line: 7 },
          text: '`assert won`',
          details: [],
          assertions: 0,
        }),
    },
    ['cluster: steps: line 7 fails'],
  ),
  'always-false': caseWithBug(
    alterLookOn('c', () => ({ broken: ['in stock'] })),
    ['c: in stock: false'],
  ),
  'no-holder': caseWithBug(
    alterAllLooks((look) => withoutModule(look, 'Billing')),
    ['cluster: Billing: no holder'],
  ),
  'no-leader': caseWithBug(
    alterAllLooks(({ names }) => ({ names: names.filter(({ registry }) => registry !== 'role') })),
    ['cluster: leader: no holder'],
  ),
  'runs-nowhere': caseWithBug(
    alterAllLooks((look) => withoutModule(look, 'Clock')),
    ['cluster: Clock: no holder'],
  ),
  'two-holders': caseWithBug(
    alterLookOn('c', (look) => ({
      names: look.names.map((holder) => (holder.name === 'Billing' ? { ...holder, pid: 'c/x' } : holder)),
      ...withProcesses(look, { 'c/x': processOf('Billing') }),
    })),
    ['b: Billing: Billing, also on c', 'c: Billing: Billing, also on b'],
  ),
  twin: caseWithBug(
    alterLookOn('a', (look, cluster) => withProcesses(look, { [cluster.pid('a', 'Billing')]: processOf('Billing') })),
    ['a: Billing: runs on without its name'],
  ),
  'runs-twice': caseWithBug(
    alterLookOn('c', (look) => withProcesses(look, { 'c/x': processOf('Clock') })),
    ['b: Clock: Clock, also on c', 'c: Clock: Clock, also on b'],
  ),
  'true-twice': { history: () => withLeaders('a', 'ac'), red: ['a: Election.leader?: true', 'c: Election.leader?: true'] },
  'name-unknown': caseWithBug(
    alterLookOn('c', ({ names }) => ({ names: names.filter(({ pid }) => !pid.endsWith('Worker') || pid.startsWith('c')) })),
    ['c: Worker lookup: 2 names not found', 'cluster: Worker lookup: 2 names not found'],
  ),
  'views-differ': caseWithBug(
    alterLookOn('c', ({ views }) => ({ views: views.filter(({ kind }) => kind !== 'pg') })),
    ['c: :workers members: sees none', 'cluster: :workers members: nodes disagree'],
  ),
  'write-lost': caseWithBug(
    alterAllLooks((look) => withStoredValues(look, (values) => values.slice(1))),
    ['cluster: writes: 1 lost'],
    { data: 'writes' },
  ),
  'write-missing': caseWithBug(
    alterLookOn('c', (look) => withStoredValues(look, (values) => values.slice(2))),
    ['c: stored writes: 2 missing'],
    { data: 'writes' },
  ),
  'not-linearizable': {
    history: () => storeHistory('linearizable', (script) => [script.put('b', 2), script.get('a', 1), script.heal(2, 2, 2)]),
    red: ['a: violation: a stale read'],
  },
  'key-differs': { history: () => storeHistory('eventual', (script) => script.heal(undefined, 1, 1)), red: ['a: key 1: differs'] },
  'key-lost': { history: () => storeHistory('eventual', (script) => script.heal()), red: ['a: key 1: lost'] },
  'key-stuck': {
    history: () => storeHistory('eventual', (script) => [script.putLate('a', 2), script.heal(1, 1, 1)]),
    red: ['a: key 1: keeps an older value'],
  },
  'write-duplicated': caseWithBug(
    alterAllLooks((look) => withStoredValues(look, (values) => [1, ...values])),
    ['cluster: writes: 1 duplicated'],
    { data: 'writes' },
  ),
  'state-lost': caseWithBug(
    alterLookOn('c', () => ({ observed: { text: '[]', digest: 'd0' } })),
    ['c: observed: []', 'cluster: observed: changed from [1, 2]'],
    { data: 'state' },
  ),
  'state-unreadable': caseWithBug(
    alterLookOn('c', () => ({ observed: { error: 'exit: timeout' } })),
    ['c: observed: exit: timeout', 'cluster: observed: cannot be read'],
    { data: 'state' },
  ),
  // The nodes store different values, but the same number of them.
  'state-differs': caseWithBug(
    {
      ...alterAllLooks((look, label) => withStoredValues(look, (values) => [...values, label === 'c' ? 9998 : 9999])),
      act(cluster) {
        for (const value of [9998, 9999]) cluster.emit({ type: 'write', since: cluster.at, node: 'b', value, outcome: 'indeterminate' });
      },
    },
    ['cluster: observed: nodes disagree'],
    { data: 'writes' },
  ),
  'never-true': {
    history() {
      const history = historyOf(defaultModelConfig, [alterLookOn('c', () => ({ unmet: [{ name: 'drained', answer: 'false' }] }))]);
      const unsettled = history.clusters.map(({ repetition, events }) => ({
        repetition,
        events: events.map((event, index) =>
          event.type === 'judged' && index === events.length - 2 ? { ...event, settled: false } : event,
        ),
      }));
      return { ...history, clusters: unsettled, drill: { ...history.drill, invariants: [{ kind: 'eventually', name: 'drained' }] } };
    },
    red: ['c: "drained": not true'],
  },
  'dead-node': caseWithBug(listsEveryNode, ['b: observed nodes: names dead node a', 'c: observed nodes: names dead node a'], {
    scenarios: ['kill'],
    data: 'state',
  }),
  'calls-fail': caseWithBug(
    { act: (cluster) => cluster.failWrites(3000, '(exit) no process') },
    ['b: writes: 15 failing', 'c: writes: 15 failing', 'cluster: writes: 30 failing'],
    { scenarios: ['rolling'], data: 'writes' },
  ),
  'calls-keep-failing': caseWithBug(
    {
      act(cluster) {
        cluster.settle();
        cluster.failWrites(9000, '(exit) no process', ['c']);
      },
    },
    ['c: writes: 45 failing'],
    { scenarios: ['kill'], data: 'writes' },
  ),
  'state-reset': {
    history: () =>
      withCalls({
        throughout(look, label, cluster) {
          const pid = cluster.pid(label, 'Billing');
          const text = label === 'a' && cluster.events.some(({ type }) => type === 'setup') ? '5' : '0';
          const billing = processOf('Billing', { state: [{ field: 'total', text, digest: text }] });
          return look.processes[pid] ? { ...look, ...withProcesses(look, { [pid]: billing }) } : look;
        },
      }),
    red: ['b: Billing state: back at first state'],
  },
  'no-longer-works': {
    history: () =>
      withCalls({
        act: (cluster) =>
          cluster.emit({ type: 'calls', since: cluster.at, node: 'c', outcomes: [{ call: 0, key: 1, error: '(KeyError)' }] }),
      }),
    red: ['c: Shop.total: raises or exits'],
  },
  'change-unheard': {
    history: () =>
      deployOf((cluster, isMixed) => {
        for (const from of 'ab')
          cluster.emit({ type: 'spread', change: 1, call: 0, from, seen: isMixed ? [] : ['c'], unseen: isMixed ? ['c'] : [] });
      }),
    red: ['c: Shop.add: has no effect'],
  },
  crash: caseWithBug({ act: (cluster) => crash(cluster, 'c') }, ['c: Peers: crashes']),
};
