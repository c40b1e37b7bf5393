/** The full evaluation, for every option that a user can pick. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { decide } from '../../../../design/decide/decide';
import { kinds } from '../../../../design/decide/kinds/index';
import type { Situation } from '../../../../design/decide/types';
import { tradeOffPosition } from '../../../../design/evaluate/guarantee';
import { answerMarkdown } from '../../../../design/show/answer';
import { decisionRecord, documentMarkdown } from '../../../../design/show/document';
import { reportOf } from '../../../../design/show/report';
import { assertBrief } from '../../../support/brief';

const reportFor = (situation: Situation) => reportOf(decide(situation), { dependencies: [], files: new Map() });
const evaluationOf = (situation: Situation) => reportFor(situation).evaluation;

const variants: readonly Situation[] = [
  {},
  { runs: ['embedded'], nodes: 1 },
  { runs: ['store'], network: 'none', regions: true, nodes: 120 },
];
const reports = Object.entries(kinds).flatMap(([kind, { fits }]) =>
  Object.keys(fits).flatMap((option) => variants.map((answers) => reportFor({ kind, option, ...answers }))),
);

test('every option of every kind has a guarantee, pros, cons, a complete plan, and a brief answer', () => {
  for (const report of reports) {
    const { decision, selected, evaluation } = report;
    const where = JSON.stringify(decision.situation);
    assert.equal(evaluation.option, decision.situation.option, where);
    const { pros, cons } = evaluation.options.find(({ option }) => option === selected.option)!;
    for (const [name, list] of Object.entries({ pros, cons, failures: evaluation.failures, losses: evaluation.losses, ...evaluation.plan }))
      assert.ok(list.length > 0, `${where}: ${name}`);
    const { scope, partitionCost, latency } = selected.guarantee;
    for (const text of [scope, partitionCost, latency, evaluation.quorum.text]) assert.match(text, /\w/, where);
    assert.doesNotMatch(documentMarkdown(report).replace(/```[\s\S]*?```/g, ''), /(?<!:)undefined|NaN|\[object|\$\{/, where);
    assertBrief(answerMarkdown(report), where);
  }
});

test('the CAP label agrees with what the cut-off side can do', () => {
  for (const { decision, selected } of reports) {
    const { cap, consistency, sides } = selected.guarantee;
    const where = JSON.stringify(decision.situation);
    if (cap === 'CP') assert.equal(sides?.minority.writes, 'fail', where);
    if (cap === 'AP') assert.ok(sides?.minority.reads !== 'fail' && consistency !== 'linearizable', where);
  }
});

test('each evaluation has pros, cons, tests or rollback steps that no other option has', () => {
  const textsOf = ({ options, option, plan }: (typeof reports)[number]['evaluation']) => {
    const { pros, cons } = options.find((one) => one.option === option)!;
    return [...pros, ...cons, ...plan.testing.filter((text) => !/^(?:In staging|Run `mix test)/.test(text)), ...plan.rollback];
  };
  const owners = new Map<string, Set<string>>();
  for (const { evaluation } of reports)
    for (const text of textsOf(evaluation)) owners.set(text, (owners.get(text) ?? new Set<string>()).add(evaluation.option));
  for (const { evaluation, decision } of reports) {
    const texts = textsOf(evaluation);
    assert.ok(texts.filter((text) => owners.get(text)!.size === 1).length >= 2, JSON.stringify(decision.situation));
  }
});

test('the quorum follows the number of nodes', () => {
  const numbers = (nodes: number) => {
    const { quorum, failures } = evaluationOf({ kind: 'inventory', runs: ['none'], option: 'ra', nodes });
    return [quorum.voters, quorum.majority, quorum.tolerated, failures[0]?.when];
  };
  assert.deepEqual(numbers(5), [5, 3, 2, '2 of 5 voters fail']);
  assert.deepEqual(numbers(4), [3, 2, 1, '1 of 3 voters fails']);
  assert.deepEqual(numbers(40), [5, 3, 2, '2 of 5 voters fail']);
  assert.deepEqual(numbers(2), [2, 2, 0, '1 of 2 voters fails']);
  assert.equal(evaluationOf({ kind: 'inventory', runs: ['postgres'] }).quorum.voters, undefined);
});

test('which replication algorithms fit depends on the answers', () => {
  const fitting = (answers: Situation) =>
    evaluationOf({ kind: 'state', ...answers }).algorithms.flatMap(({ name, fits }) => (fits ? [name] : []));
  assert.deepEqual(fitting({}), ['Raft']);
  assert.deepEqual(fitting({ offline: true }), ['CRDT']);
  assert.deepEqual(fitting({ regions: true }), ['Raft', 'Multi-Raft with leader leases']);
  assert.deepEqual(fitting({ gigabytes: 500 }), ['Multi-Raft with leader leases']);
  assert.deepEqual(evaluationOf({ kind: 'cluster' }).algorithms, []);
});

test('a reason names the weakness of its option, or the answer that counts against it', () => {
  const why = (option: string, answers: Situation) => evaluationOf(answers).options.find((one) => one.option === option)!.why;
  assert.match(why('mnesia', { kind: 'inventory' }), /must restart Mnesia.*beside your database/);
  assert.match(why('delta-crdt', { kind: 'state' }), /Both sides of a partition.*here that causes damage/);
  assert.match(why('oban', { kind: 'job', twice: 'harmless', survives: false }), /nothing must survive a deploy, so “.+” is enough/);
  assert.match(why('libcluster', { kind: 'cluster', nodes: 120 }), /^120 nodes are above/);
});

test('requirements mark assumed values, and point out conflicting answers', () => {
  const requirement = (label: string, answers: Situation) => evaluationOf(answers).requirements.find((one) => one.label === label)!.text;
  assert.equal(requirement('Scale', { kind: 'inventory', nodes: 5 }), 'Up to 5 nodes, growth included; 100 changes a second (assumed).');
  assert.match(requirement('Availability', { kind: 'inventory', offline: true }), /^Critical.*conflicts with strong consistency/);
  assert.match(requirement('Consistency', { kind: 'leader', twice: 'harmless' }), /^Eventual/);
});

test('for a large or open cluster, the evaluation warns that :ra does not run over Partisan', () => {
  const setup = (answers: Situation) => evaluationOf({ kind: 'state', option: 'ra', ...answers }).cluster[0]!.text;
  assert.doesNotMatch(setup({ nodes: 12 }), /Partisan/);
  assert.match(setup({ nodes: 120 }), /does not run over Partisan: keep its nodes/);
  assert.match(setup({ network: 'open' }), /does not run over Partisan: put its nodes on a private network/);
});

test('Raft is at the consistent end of the axis, a CRDT at the available one, and a transport is on neither', () => {
  const position = (situation: Situation) => tradeOffPosition(reportFor(situation).selected.guarantee);
  assert.deepEqual(
    [position({ kind: 'state' }), position({ kind: 'state', offline: true }), position({ kind: 'cluster' })],
    [0, 1, undefined],
  );
});

test('every CP or AP option has a position on the trade-off axis', () => {
  for (const { selected } of reports)
    if (selected.guarantee.cap !== 'neither') assert.notEqual(tradeOffPosition(selected.guarantee), undefined, selected.option);
});

test('common operations are the public functions of the generated module, and no callbacks', () => {
  const { operations } = evaluationOf({ kind: 'inventory', runs: ['none'], name: 'stock' });
  assert.match(operations!.text, /^# .+\nMyApp\.Stock\.reserve\(order_id, item, quantity\)$/m);
  for (const { evaluation } of reports) assert.doesNotMatch(evaluation.operations?.text ?? '', /\.(?:init|change|handle_\w+|start_link)\(/);
});

test('HTML and Markdown in a design name are escaped throughout the decision record', () => {
  const { text } = decisionRecord(reportFor({ kind: 'cart', name: '<img src=x> [a](b) | `x' }));
  assert.doesNotMatch(text.replace(/```[\s\S]*?```/g, ''), /(?<!\\)<img|(?<!\\)\[a\]/);
});

test('options that use a service have their own text for the side cut off from it', () => {
  for (const { decision, selected } of reports) {
    if (selected.guarantee.service === undefined) continue;
    assert.doesNotMatch(selected.partition.minority, /^The same|no other side/, JSON.stringify(decision.situation));
  }
});

test('the FunWithFlags evaluation says that flags survive a Redis outage, but that the Ecto adapter raises', () => {
  const outage = (runs: string[]) => evaluationOf({ kind: 'configuration', option: 'fun-with-flags', runs }).failures[0]!.result;
  assert.match(outage(['redis']), /^Expired flags fall back/);
  assert.match(outage(['postgres']), /^A check raises/);
});

test('the etcd document does not refer to `Node.list` or visible nodes', () => {
  assert.doesNotMatch(documentMarkdown(reportFor({ kind: 'lock', option: 'etcd' })), /Node\.list|visible nodes/);
});

test('a module that the evaluation mentions is generated, or the plan says to write it', () => {
  for (const { decision, code, evaluation } of reports) {
    if (code.files.length > 0 || !JSON.stringify(evaluation.design).includes(code.module)) continue;
    assert.match(evaluation.plan.implementation[0]!, /^Write `.+` yourself/, JSON.stringify(decision.situation));
  }
});

test('one node and two voters have no majority side that stays available', () => {
  for (const option of ['ra', 'raft-groups', 'khepri', 'mnesia', 'followers']) {
    const majority = (nodes: number) => reportFor({ kind: 'metadata', option, nodes }).selected.partition.majority;
    assert.match(majority(1), /^One node cannot be partitioned/, option);
    assert.match(majority(2), /^There is none/, option);
    assert.doesNotMatch(majority(3), /^One node|^There is none/, option);
  }
});

test('the rationale says "within the limits" only if the node count is too', () => {
  const rationale = (nodes: number) => evaluationOf({ kind: 'cart', option: 'delta-crdt', nodes }).rationale.join(' ');
  assert.match(rationale(5), /within the limits/);
  assert.doesNotMatch(rationale(120), /within the limits/);
});

test('the log messages that a plan watches for are in its code', () => {
  for (const { decision, code, evaluation } of reports) {
    if (code.files.length === 0 || !['global', 'horde', 'yjs'].includes(evaluation.option)) continue;
    for (const { signal } of evaluation.plan.monitoring) {
      const message = /^The [“`](.+?)[”`] warning/.exec(signal)?.[1];
      const logged = code.files.flatMap(({ text }) => text.match(/Logger\.warning\(.*/g) ?? []);
      if (message) assert.ok(logged.join().includes(message), `${JSON.stringify(decision.situation)}: ${message}`);
    }
  }
});

test('the rationale says when an option is weaker than the requirement', () => {
  const opening = (option: string) => evaluationOf({ kind: 'data', option }).rationale[0]!;
  assert.match(opening('postgres'), /^Strong consistency is required, and this option provides it/);
  assert.match(opening('read-replicas'), /^Strong consistency is required, and this option does not provide it \(/);
});

test('a saved decision has Consistency, Gotchas and Debugging sections', () => {
  for (const report of reports) {
    const text = documentMarkdown(report);
    const where = JSON.stringify(report.decision.situation);
    for (const title of ['Consistency', 'Gotchas', 'Debugging']) assert.ok(text.includes(`## ${title}\n`), `${where}: ${title}`);
  }
});

test('the evaluation never says "needs no cluster" for code that broadcasts between nodes', () => {
  for (const { decision, code, evaluation } of reports) {
    if (!code.files.some(({ text }) => /PubSub\.broadcast/.test(text)) || evaluation.option === 'redis') continue;
    assert.doesNotMatch(evaluation.cluster[0]!.text, /needs no cluster/, JSON.stringify(decision.situation));
  }
  assert.match(evaluationOf({ kind: 'cache', option: 'pubsub-cache' }).cluster[0]!.text, /Invalidations travel between the nodes/);
});

test('where nothing fits, no document recommends or plans a design', () => {
  const report = reportFor({ kind: 'lock', runs: ['embedded'], network: 'none' });
  for (const text of [documentMarkdown(report), decisionRecord(report).text]) {
    assert.match(text, /Relax a requirement/);
    assert.doesNotMatch(text, /Recommended|# Implementation/);
  }
});

test('only the decisions that get the inventory on Raft say how long it recognises a closed order', () => {
  const says = (kind: string) => /until 360,000 others close/.test(documentMarkdown(reportFor({ kind, option: 'ra' })));
  assert.deepEqual(['inventory', 'place', 'money'].map(says), [true, true, false]);
});
