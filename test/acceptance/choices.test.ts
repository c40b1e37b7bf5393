/** Contract: Netsplit chooses between consensus and CRDTs, states the CAP trade-off, and picks a way to cluster. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import test from 'node:test';
import { read } from '../cli/netsplit';
import { assertMentions, decide, lazy, run, simulate, workspace } from './product';

interface Option {
  readonly option: string;
  readonly score: number;
}

function optionOf(decision: { evaluation: { options: Option[] } }, id: string): Option {
  return decision.evaluation.options.find(({ option }) => option === id) ?? assert.fail(`${id} is not among the options`);
}

function algorithm(
  decision: { evaluation: { algorithms: { name: string; fits: boolean; summary: string; verdict: string }[] } },
  name: RegExp,
) {
  return decision.evaluation.algorithms.find((one) => name.test(one.name)) ?? assert.fail(`no algorithm matches ${name}`);
}

const ticketAnswers = { kind: 'inventory', name: 'ferry tickets', runs: 'none', nodes: 5, disks: true };
const basketAnswers = { kind: 'cart', name: 'baskets', runs: 'none', nodes: 4, offline: true };
const tickets = lazy(() => decide(ticketAnswers));
const baskets = lazy(() => decide(basketAnswers));
const state = lazy(() => decide({ kind: 'state', runs: 'none', twice: 'damage' }));
const largeCluster = lazy(() => decide({ kind: 'cluster', nodes: 200, network: 'private', alone: false }));
const smallCluster = lazy(() => decide({ kind: 'cluster', nodes: 14, network: 'private', alone: false }));

test('the assessment asks for the use case, consistency, size, regions, partition behaviour and what already runs', async () => {
  const help = await run(['decide', '--help']);
  for (const question of ['kind', 'twice', 'late', 'nodes', 'regions', 'network', 'offline', 'runs'])
    assert.match(help, new RegExp(`^\\s+${question}:`, 'm'));
});

test('a missing answer that matters is asked for, and its assumption is stated', async () => {
  const { next, assumed } = await decide({ kind: 'inventory' });
  const questions = assumed.map(({ question }: { question: string }) => question);
  assert.ok(questions.includes('runs') && questions.includes(next.id), questions.join());
});

test('stock that must not be oversold on five nodes gets Raft, and a CRDT is rejected with a reason', async () => {
  const decision = await tickets();
  assert.equal(decision.recommended.option, 'ra');
  assert.ok(decision.recommended.score >= 8);
  assert.ok(optionOf(decision, 'delta-crdt').score <= 4);
  assertMentions(optionOf(decision, 'delta-crdt'), /both sides|two nodes|oversell/i);
});

test('five voters have a quorum of three: two may fail, and a third failure stops writes', async () => {
  const { quorum, failures } = (await tickets()).evaluation;
  assert.deepEqual([quorum.voters, quorum.majority, quorum.tolerated], [5, 3, 2]);
  assertMentions(failures, /2 of 5[^}]*continue/, /3 of 5[^}]*(?:stop|unavailable)/);
});

test('a cart that is filled offline gets a CRDT, and Raft is rejected with a reason', async () => {
  const decision = await baskets();
  assert.equal(decision.recommended.option, 'delta-crdt');
  assert.ok(decision.recommended.score >= 8);
  assert.ok(optionOf(decision, 'ra').score <= 3);
  assertMentions(algorithm(decision, /^Raft/).verdict, /offline|disconnected|connection|majority/i);
});

for (const [what, answers, ...patterns] of [
  ['Raft comes with a state machine that reserves and releases', ticketAnswers, /:ra_machine/, /def reserve\(/, /def release\(/],
  ['a CRDT comes with a replicated map and its neighbours', basketAnswers, /DeltaCrdt\.AWLWWMap/, /set_neighbours/, /DeltaCrdt\.put/],
] as const) {
  test(`the choice of ${what}`, async () => {
    const cwd = workspace({ 'answers.json': JSON.stringify(answers) });
    await run(['decide', '--answers', 'answers.json', '--code', 'out'], cwd);
    assertMentions(textBelow(`${cwd}/out/lib`), ...patterns);
  });
}

test('"Raft or a CRDT?" shows both, and the answer follows from the requirements', async () => {
  const [strict, offline] = await Promise.all([state(), decide({ kind: 'state', runs: 'none', offline: true })]);
  assert.deepEqual([strict.recommended.option, offline.recommended.option], ['ra', 'delta-crdt']);
  assert.deepEqual([algorithm(strict, /^Raft/).fits, algorithm(strict, /CRDT/).fits], [true, false]);
  assert.deepEqual([algorithm(offline, /^Raft/).fits, algorithm(offline, /CRDT/).fits], [false, true]);
});

test('Paxos is weighed against Raft', async () => {
  assertMentions(algorithm(await state(), /Paxos/), /consensus/i, /Raft/);
});

test('Multi-Raft is weighed, with what leader leases need from clocks', async () => {
  assertMentions(algorithm(await state(), /Multi-Raft/), /lease/i, /clock/i, /group/i);
});

test('an option other than the recommended one can be evaluated', async () => {
  const { evaluation } = await decide(basketAnswers, '--option', 'ra');
  assert.equal(evaluation.option, 'ra');
  assertMentions(evaluation.plan, /:ra\b/);
});

test('a leader that must be unique is elected by a majority, with fencing', async () => {
  const decision = await decide({ kind: 'leader', runs: 'none', twice: 'damage', disks: true });
  assert.equal(decision.recommended.guarantee.cap, 'CP');
  assertMentions([decision.recommended, decision.evaluation.partitionHandling], /majority|quorum/i, /fenc/i);
});

test('CP: the majority keeps working, the minority refuses, and the latency cost is stated', async () => {
  const { cap, consistency, sides, latency } = (await tickets()).recommended.guarantee;
  assert.deepEqual([cap, consistency, sides.majority.writes, sides.minority.writes], ['CP', 'linearizable', 'accepted', 'fail']);
  assert.match(latency, /round.trip/i);
  assert.equal((await simulate('ra', 'inventory', '--nodes', '5')).verdict.state, 'kept');
});

test('AP: both sides keep writing, the replicas merge, and the conflict rule is stated', async () => {
  const { recommended, evaluation } = await baskets();
  const { cap, consistency, sides } = recommended.guarantee;
  assert.deepEqual([cap, consistency, sides.majority.writes, sides.minority.writes], ['AP', 'eventual', 'accepted', 'accepted']);
  assertMentions(evaluation.partitionHandling, /merge|converge/i, /concurrent|conflict/i);
  assert.equal((await simulate('delta-crdt', 'cart')).verdict.state, 'kept');
});

for (const [use, answers, cap] of [
  ['money', { kind: 'money', runs: 'postgres' }, 'CP'],
  ['configuration that must be current', { kind: 'configuration', runs: 'none', late: 'now', disks: true }, 'CP'],
  ['a count of likes', { kind: 'counter', runs: 'none' }, 'AP'],
] as const) {
  test(`${use} gets a design that is ${cap}`, async () => assert.equal((await decide(answers)).recommended.guarantee?.cap, cap));
}

test('collaborative editing gets a CRDT with causal consistency', async () => {
  const { recommended } = await decide({ kind: 'document', offline: true });
  assert.deepEqual([recommended.option, recommended.guarantee?.consistency], ['yjs', 'causal']);
});

test('presence gets Phoenix.Tracker, which is AP', async () => {
  const { recommended } = await decide({ kind: 'presence', network: 'private' });
  assert.deepEqual([recommended.option, recommended.guarantee?.cap], ['presence', 'AP']);
});

test('live updates that may be missed get Phoenix.PubSub', async () => {
  const { recommended } = await decide({ kind: 'messaging', network: 'private', survives: false });
  assert.equal(recommended.option, 'pubsub');
});

test('four consistency levels are compared, each with an implementation, a cost and a use', async () => {
  const levels = (await tickets()).evaluation.consistency;
  const implementations = { linearizable: /Raft/, sequential: /Raft|log/, causal: /vector clock/i, eventual: /CRDT/ };
  for (const [name, implementation] of Object.entries(implementations)) {
    const level = levels.find((one: { level: string }) => one.level === name);
    assert.match(level.implementation, implementation);
    assert.ok(level.meaning && level.cost && level.useWhen, name);
    assert.equal(level.given, name === 'linearizable');
  }
});

test('clustering: a small trusted cluster gets Distributed Erlang with libcluster', async () => {
  const { recommended, evaluation } = await smallCluster();
  assert.equal(recommended.option, 'libcluster');
  assertMentions(evaluation.configuration, /Cluster\.Strategy\./);
});

test('clustering: a large trusted cluster gets Partisan with HyParView', async () => {
  const { recommended, evaluation } = await largeCluster();
  assert.equal(recommended.option, 'partisan');
  assertMentions(evaluation.configuration, /partisan_hyparview_peer_service_manager/);
});

test('clustering: an untrusted network gets Partisan with TLS at any size', async () => {
  const { recommended, evaluation } = await decide({ kind: 'cluster', nodes: 7, network: 'open', alone: false });
  assert.equal(recommended.option, 'partisan');
  assertMentions(evaluation.configuration, /tls/i, /verify_peer/);
});

test('clustering: several data centres get Partisan with Multi-Raft', async () => {
  const { recommended } = await decide({ kind: 'cluster', nodes: 24, network: 'private', regions: true, alone: false });
  assert.equal(recommended.option, 'partisan');
  assertMentions(recommended, /Multi-Raft/);
});

test('clustering: the costs of a mesh and of Partisan are stated, with a way to migrate', async () => {
  const [small, large] = await Promise.all([smallCluster(), largeCluster()]);
  assertMentions(optionOf(small, 'libcluster'), /"pros":\["/, /"cons":\["/, /connections|links/i, /security|cookie/i);
  assertMentions(optionOf(large, 'partisan'), /"pros":\["/, /"cons":\["/, /librar|:global/i);
  assertMentions(large.evaluation.plan.implementation, /migrat|move|replace|switch/i);
});

function textBelow(folder: string): string {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ex'));
  return files.map((file) => read(folder, file)).join('\n');
}
