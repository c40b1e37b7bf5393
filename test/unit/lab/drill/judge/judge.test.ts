/** Tests borderline drill verdicts: the user's code versus libraries, outages, dead nodes, short-lived names, and the cause of an exit. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { judge } from '../../../../../lab/drill/judge/judge';
import { classOfPrinted } from '../../../../../lab/drill/saved/older-results';
import type { DrillEvent, DrillHistory, Look, MembershipView, ObservedValue, Process } from '../../../../../lab/history/drill';
import { isDamaged } from '../../../../../lab/oracles/drill/index';
import {
  type Cluster,
  historyOf,
  listsEveryNode,
  type ModelConfig,
  type PlantedBug,
  placeOf,
  processOf,
} from '../../../../support/drill-model';

const baseDesign: ModelConfig = { nodes: 3, scenarios: ['kill'], registry: 'global', delay: 1, data: 'none', dice: [5] };
const withDrill = (history: DrillHistory, drill: Partial<DrillHistory['drill']>) => ({ ...history, drill: { ...history.drill, ...drill } });
const summaryOf = (history: DrillHistory) => {
  const { failures, scenarios } = judge(history);
  return [...failures.map(({ severity, message }) => `${severity}: ${message}`), ...scenarios.flatMap(({ notes }) => notes)].join('\n');
};

test("a drill passes only if it watched the user's own names or groups, and otherwise only survives", () => {
  const resultOf = (process: Process, what: 'name' | MembershipView['kind'], landmarks = {}) => {
    const only = (look: Look, label: string): Look => ({
      ...look,
      names: what === 'name' ? [{ registry: 'global', name: 'Mailbox', pid: 'c/1' }] : [],
      views: what === 'name' ? [] : [{ kind: what, name: ':all', members: what === 'pg' ? ['c/1'] : ['b', 'c'] }],
      processes: label === 'c' ? { 'c/1': process } : {},
    });
    const history = historyOf({ ...baseDesign, delay: 0 }, [{ throughout: only }]);
    const control = { repetition: 1, events: history.control.events.filter(({ type }) => type === 'report') };
    const bare = { ...history, control, landmarks: { application: placeOf('Application'), ...landmarks } };
    return judge(withDrill(bare, { invariants: [], expressions: {} }));
  };
  const library = { module: 'Swoosh.Memory' };
  const statuses = [
    resultOf(library, 'name'),
    resultOf(library, 'pg'),
    resultOf(processOf('Game'), 'horde'),
    resultOf(library, 'mnesia'),
    resultOf(library, 'mnesia', { mnesia: placeOf('Tables') }),
    resultOf({ ...library, own: true }, 'name'),
    resultOf(processOf('Game'), 'name'),
    resultOf(processOf('Game'), 'pg'),
  ].map(({ status }) => status);
  assert.deepEqual(statuses, [...Array(4).fill('survived'), ...Array(4).fill('passed')]);
  const { watched, coverage } = resultOf(library, 'name');
  assert.deepEqual([watched.names, watched.own?.names], [['Mailbox'], []]);
  assert.match(coverage.join('\n'), /own code: no name.*belongs to dependencies: Mailbox.*--setup/s);
  assert.match(resultOf(processOf('Game'), 'name').coverage.join('\n'), /own code: 1 cluster-wide name\./);
});

const exit = '(exit) exited in: GenServer.call({Store, :"a@127.0.0.1"}, {:add, 7}, 5000) (EXIT) no process';
const historyWithWrites = (scenario: 'rolling' | 'kill', act: (cluster: Cluster) => void) =>
  historyOf({ ...baseDesign, scenarios: [scenario], data: 'writes' }, [{ act }]);

test('writes must succeed during a deploy, except during a brief handover', () => {
  const failing = (ms: number, answer: string, nodes?: string[]) =>
    historyWithWrites('rolling', (cluster) => cluster.failWrites(ms, answer, nodes));
  const [failure] = judge(failing(3000, exit)).failures;
  assert.equal(failure?.message, 'Calls fail during a deploy: add(i) fails on healthy nodes b and c while node a stops gracefully.');
  assert.equal(failure.details[1], `30 calls on nodes b and c: ${exit}`);
  assert.match(summaryOf(failing(1500, exit)), /^16 calls on nodes b and c failed briefly, for at most 1.4 s: \(exit\)/);
  assert.match(summaryOf(failing(3000, '{:error, :unavailable}')), /^warning: Calls fail/);
  assert.match(summaryOf(failing(3000, '{:badrpc, :nodedown}')), /^error: Calls fail/);
  assert.equal(summaryOf(failing(3000, exit, ['a'])), '', 'the node that stops');
  assert.equal(summaryOf(historyWithWrites('kill', (cluster) => cluster.failWrites(3000, exit))), '', 'a fault that is no deploy');
});

test('the allowed handover time grows when looks are slow', () => {
  const slow = historyWithWrites('rolling', (cluster) => {
    const since = cluster.at;
    cluster.failWrites(800, exit);
    cluster.emit({ type: 'look', since, answered: cluster.up, changed: {} });
    cluster.failWrites(2200, exit);
  });
  assert.match(summaryOf(slow), /^30 calls .* failed briefly/);
});

test('an error that also occurs without a fault is not an outage, unless the control node accepts no write at all', () => {
  const history = historyWithWrites('rolling', (cluster) => cluster.failWrites(3000, '{:error, {:full, 12, "b"}}'));
  const withControl = (keep: (event: DrillEvent) => boolean): DrillHistory => {
    const at = history.control.events.at(-1)?.at ?? 0;
    const answer = '{:error, {:full, 3, "x"}}';
    const refused: DrillEvent = { type: 'write', at, since: at, node: 'control', value: 99, outcome: 'indeterminate', answer };
    return { ...history, control: { repetition: 1, events: [...history.control.events.filter(keep), refused] } };
  };
  const { status, coverage } = judge(withControl(() => true));
  assert.equal(status, 'passed');
  assert.match(coverage.join('\n'), /also occurs without a fault: \{:error, \{:full, 12/);
  assert.equal(judge(withControl(({ type }) => type !== 'write')).status, 'failed');
});

test('after recovery, writes must succeed within the time to settle', () => {
  const failing = (ms: number, answer: string, restarts = false) =>
    historyWithWrites('kill', (cluster) => {
      if (restarts) cluster.boot('a');
      cluster.settle();
      cluster.failWrites(ms, answer, ['c']);
    });
  assert.equal(
    summaryOf(failing(9000, exit)),
    'error: Calls keep failing after node a is killed: the cluster has settled, but add(i) fails on node c.',
  );
  assert.match(summaryOf(failing(5000, exit)), /failed briefly/);
  assert.equal(summaryOf(failing(9000, '{:error, :held}')), '', 'the killed node may hold a lease');
  assert.match(summaryOf(failing(9000, '{:error, :held}', true)), /^warning: Calls keep failing when node a restarts/);
});

test('an observed value may name a dead node if it marks it as down, or is a log, setup data or configuration', () => {
  const design: ModelConfig = { ...baseDesign, data: 'state' };
  const naming = (nodes: (cluster: Cluster) => ObservedValue['nodes']): PlantedBug => ({
    throughout: (look, _, cluster) => (look.observed ? { ...look, observed: { ...look.observed, nodes: nodes(cluster) ?? {} } } : look),
  });
  const entry = (text: string) => ({ text, digest: text });
  const stale = historyOf(design, [listsEveryNode]);
  assert.equal(summaryOf(stale), 'warning: Stale membership after node a is killed: on every node, all() still names dead node a.');

  const status = naming(({ up }) => Object.fromEntries([...'abc'].map((label) => [label, entry(up.includes(label) ? ':up' : ':down')])));
  assert.equal(summaryOf(historyOf(design, [status])), '');
  const log = withDrill(stale, { expressions: { observe: { text: 'Shop.AuditLog.all()' } } });
  assert.match(summaryOf(log), /^The observed value still names dead node a, which is taken for a log/);
  const catalog = withDrill(stale, { expressions: { observe: { text: 'Shop.Catalog.all()' } } });
  assert.match(summaryOf(catalog), /^warning: Stale/);
  const order = historyOf(design, [naming(() => ({ a: entry('%{id: 1, node: :"a@127.0.0.1"}') }))]);
  assert.match(summaryOf(order), /^The observed .* data that the setup stored/);
  const configured = structuredClone(stale.control.events).map((event) =>
    event.type === 'expected' ? { ...event, observed: { ...event.observed, nodes: { b: entry('b') } } } : event,
  );
  assert.match(summaryOf({ ...stale, control: { repetition: 1, events: configured } }), /^The observed .* configuration/);
});

test('an `eventually` invariant may be false temporarily, but fails if it stays false', () => {
  const unmet = (isUnmet: (label: string, cluster: Cluster) => boolean, answer = 'false') => {
    const history = historyOf(baseDesign, [
      {
        throughout: (look, label, cluster) => ({
          ...look,
          unmet: isUnmet(label, cluster) ? [{ name: 'drained', answer, class: classOfPrinted(answer) }] : [],
        }),
      },
    ]);
    const invariants = [{ kind: 'eventually', name: 'drained', target: placeOf('Queue') }] as const;
    const unsettled = history.clusters.map(({ repetition, events }) => ({
      repetition,
      events: events.map((event) => (event.type === 'judged' ? { ...event, since: event.at - 2, settled: false } : event)),
    }));
    return judge(withDrill({ ...history, clusters: unsettled }, { invariants }));
  };
  assert.equal(unmet((_, { owners }) => owners.length === 0).status, 'passed');
  const [failure] = unmet((label, { up }) => label === 'c' && up.length < 3).failures;
  assert.deepEqual(
    [failure?.rule, failure?.place, failure?.message],
    ['drill-invariant-broken', placeOf('Queue'), 'Invariant "drained" does not become true on node c after node a is killed.'],
  );
  const mistaken = unmet((_, { events }) => !events.some(({ type }) => type === 'step'), '(KeyError) key :a not found');
  assert.match(mistaken.scenarios[0]?.reason ?? '', /^"drained" fails on every node, even without a fault: \(KeyError\)/);
});

test('names that come and go between two looks are not judged', () => {
  for (const nameOf of [(at: number) => `{:upload, ${at}}`, () => ':lock']) {
    // At each look, every node has a new registration that the other nodes have not seen. No exit is reported.
    const throughout = (look: Look, label: string, { at }: Cluster): Look => ({
      ...look,
      names: [...look.names, { registry: 'global', name: nameOf(at + label.charCodeAt(0)), pid: `${label}/${at}` }],
      processes: { ...look.processes, [`${label}/${at}`]: processOf('Upload') },
    });
    const history = historyOf({ ...baseDesign, scenarios: ['kill', 'rolling'] }, [{ throughout }]);
    const { status, watched } = judge(history);
    assert.equal(status, 'passed', summaryOf(history));
    assert.doesNotMatch(watched.own?.names.join() ?? '', /upload|:lock/);
  }
});

test("a name that another node lists before its owner's node does is not judged", () => {
  const throughout = (look: Look, label: string, { at }: Cluster): Look => ({
    ...look,
    ...(label === 'c' && { names: [...look.names, { registry: 'global', name: `{:upload, ${at}}`, pid: `b/${at}` }] }),
    ...(label === 'b' && { processes: { ...look.processes, [`b/${at}`]: processOf('Upload') } }),
  });
  const history = historyOf({ ...baseDesign, scenarios: ['kill'] }, [{ throughout }]);
  assert.equal(judge(history).status, 'passed', summaryOf(history));
});

test("an application's exit leads back to the first crash, however many follow", () => {
  const act = (cluster: Cluster) => {
    cluster.report('c', { kind: 'crash', module: 'Mailer', reason: 'no mail server', place: placeOf('Mailer') });
    cluster.report('c', { kind: 'crash', module: 'Roster', reason: '(RuntimeError) no entry' });
    for (let n = 0; n < 12; n++) cluster.report('c', { kind: 'child-exit', module: `Gateway${n}`, reason: ':killed' });
    cluster.report('c', { kind: 'supervisor-gave-up', supervisor: 'Root', module: 'Gateway11', place: placeOf('Gateway') });
    cluster.leave('c', 'exited');
  };
  const [failure] = judge(historyOf(baseDesign, [{ act }])).failures;
  assert.equal(failure?.steps.find(({ node }) => node === 'c')?.text, 'Roster crashes: (RuntimeError) no entry');
  assert.equal(failure.details[0], 'Roster crashed first on node c: (RuntimeError) no entry');
});

test('an exit points at the first crash, not at the failed restart, and prints its reason once', () => {
  const reason = `(KeyError) key :region not found in: ${'x'.repeat(200)}`;
  const failureAfter = (module: string) => {
    const act = (cluster: Cluster) => {
      for (const node of ['b', 'c']) {
        const restart = { module: 'Invoices', place: { ...placeOf('Invoices'), line: 20 } };
        cluster.report(node, { kind: 'crash', module, reason, place: placeOf(module) });
        cluster.report(node, { kind: 'crash', reason: 'already open', ...restart });
        cluster.report(node, { kind: 'supervisor-gave-up', supervisor: 'Inner', ...restart });
        cluster.report(node, { kind: 'supervisor-gave-up', supervisor: 'Supervisor.Default', child: 'Inner', ...restart });
        cluster.leave(node, 'exited');
      }
    };
    return judge(historyOf({ ...baseDesign, nodes: 4 }, [{ act }])).failures[0];
  };
  assert.deepEqual(failureAfter('Rates')?.place, placeOf('Rates'));
  const failure = failureAfter('Invoices');
  assert.deepEqual(failure?.place, placeOf('Invoices'));
  const lines = [...failure.steps.map(({ text }) => text), ...failure.details];
  assert.deepEqual(
    lines.filter((line) => line.includes('x'.repeat(100))),
    [`Invoices crashed first on nodes b and c: ${reason}`],
  );
  assert.ok(lines.includes('an unnamed supervisor shuts down after too many restarts of Inner'));
});

test("a drill's expressions count towards a pass only if they reach the user's code", () => {
  const history = historyOf({ ...baseDesign, data: 'state' }, [
    { throughout: (look) => ({ ...look, names: [], views: [], processes: {} }) },
  ]);
  const control = { repetition: 1, events: history.control.events.filter(({ type }) => type === 'report') };
  const resultOf = (drill: Partial<DrillHistory['drill']>) =>
    judge(withDrill({ ...history, control }, { invariants: [], expressions: {}, ...drill }));
  const observe = { text: 'length(Node.list())' };
  const statuses = [
    resultOf({ expressions: { observe } }),
    resultOf({ expressions: { observe, setup: { text: 'Mailer.clear()' } } }),
    resultOf({ invariants: [{ kind: 'eventually', name: 'boxes' }] }),
    resultOf({ expressions: { observe: { ...observe, own: true } } }),
    resultOf({ expressions: { observe, setup: { text: 'seed()', target: placeOf('Seed') } } }),
    resultOf({ invariants: [{ kind: 'eventually', name: 'ready', target: placeOf('Shop') }] }),
  ].map(({ status }) => status);
  assert.deepEqual(statuses, [...Array(3).fill('survived'), ...Array(3).fill('passed')]);
  assert.match(resultOf({ expressions: { observe } }).coverage.join('\n'), /Not counted as your own code: length\(Node/);
});

test('a write that only a stopped node had is lost only if its restart does not bring it back', () => {
  const historyWith = (fate: 'on disk' | 'in memory' | 'no restart') => {
    const act = (cluster: Cluster) => {
      const taken = cluster.stored.splice(0, 1);
      cluster.settle();
      if (fate === 'no restart') return;
      if (fate === 'on disk') cluster.stored.push(...taken);
      cluster.boot('a');
    };
    return historyWithWrites('rolling', act);
  };
  const outcomes = (['on disk', 'in memory', 'no restart'] as const).map((fate) => {
    const history = historyWith(fate);
    return [summaryOf(history), judge(history).watched.writes?.lost, history.clusters.some((timeline) => isDamaged(history, timeline))];
  });
  assert.deepEqual(outcomes, [
    ['1 acknowledged write could not be read until node a had restarted.', 0, false],
    ['error: 1 acknowledged write of add(i) is lost after node a stops gracefully: no node has it.', 1, true],
    ['error: 1 acknowledged write of add(i) is missing after node a stops gracefully: no running node has it.', 1, false],
  ]);
});

test('an invariant that returns an invalid value is a coverage gap, but a slow one is not', () => {
  const gapsWith = (why: string) => {
    const history = historyOf(baseDesign);
    const unread = JSON.stringify([`the invariant "${history.drill.invariants[0]?.name}": ${why}`]);
    return judge({ ...history, clusters: JSON.parse(JSON.stringify(history.clusters).replace('"unread":[]', `"unread":${unread}`)) }).gaps;
  };
  assert.deepEqual(gapsWith('no answer'), []);
  assert.match(String(gapsWith('it returned :follower')), /was not checked while it failed \(it returned :follower\)\. Make it/);
});
