/** Tests that the answers on CAP choice, durability and stable node names affect the ranking, the plan and the code. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { decide, isGoodFit } from '../../../../design/decide/decide';
import { kinds } from '../../../../design/decide/kinds/index';
import { situationFromProject } from '../../../../design/decide/project';
import type { ConsideredOption, Situation } from '../../../../design/decide/types';
import { answerMarkdown } from '../../../../design/show/answer';
import { documentMarkdown } from '../../../../design/show/document';
import { reportOf } from '../../../../design/show/report';
import { scenarioOfDecision } from '../../../../design/simulate/scenario-for';

const noProject = { dependencies: [], files: new Map<string, string>() };
const situations = Object.keys(kinds).flatMap((kind) => [['none'], ['postgres', 'redis']].map((runs) => ({ kind, runs })));

function fittingOptions(situation: Situation): readonly ConsideredOption[] {
  const { recommended, others } = decide(situation);
  return [recommended!, ...others].filter(isGoodFit);
}
const best = (situation: Situation): string | undefined => fittingOptions(situation)[0]?.option;

test('the CAP choice is shown, and confirming it keeps the recommendation', () => {
  for (const situation of situations) {
    const decision = decide(situation);
    assert.equal(!decision.capChoice, ['cache', 'files', 'ids', 'cluster'].includes(situation.kind));
    if (decision.capChoice?.open) continue;
    assert.equal(best({ ...situation, partition: decision.capChoice?.answer ?? 'refuse' }), best(situation), situation.kind);
    if (decision.capChoice && !decision.nothingFits)
      assert.match(answerMarkdown(reportOf(decision, noProject)), /Cut-off nodes [a-z ]+ \(assumed\)/);
  }
});

test('an option does not fit if its guarantee contradicts the CAP choice', () => {
  for (const situation of situations.filter((one) => decide(one).capChoice)) {
    for (const { option, guarantee } of fittingOptions({ ...situation, partition: 'refuse' }))
      assert.equal(guarantee.sides?.minority.writes ?? 'fail', 'fail', `${situation.kind} ${option}`);
    for (const { option, guarantee } of fittingOptions({ ...situation, partition: 'continue' }))
      assert.notEqual(guarantee.cap, 'CP', `${situation.kind} ${option}`);
  }
  assert.deepEqual(
    ['state', 'cart', 'leader'].map((kind) => best({ kind, partition: 'continue' })),
    ['delta-crdt', 'delta-crdt', 'global'],
  );
  assert.equal(best({ kind: 'counter', partition: 'refuse' }), 'postgres');
  for (const kind of ['inventory', 'money'])
    assert.deepEqual(decide({ kind, partition: 'continue' }).nothingFits?.relax[0]?.answers, { partition: 'refuse' });
});

test('an in-memory CRDT does not fit data that must survive, unless a rolling deploy is enough', () => {
  for (const situation of situations)
    assert.ok(
      !fittingOptions({ ...situation, twice: 'merges', survives: true }).some(({ option }) => option === 'delta-crdt'),
      situation.kind,
    );
  const state = { kind: 'state', offline: true, survives: true };
  assert.ok(decide(state).nothingFits?.relax.some(({ answers }) => answers.rolling));
  assert.equal(best({ ...state, rolling: true }), 'delta-crdt');
});

test('a durable quota is written in batches if it may be approximate', () => {
  const quota = { kind: 'rate-limit', survives: true };
  for (const loose of [{ twice: 'harmless' }, { late: 'minutes' }, { partition: 'continue' }, { writesPerSecond: 20_000 }])
    assert.equal(best({ ...quota, ...loose }), 'batches');
  for (const exact of [{ twice: 'damage' }, { late: 'now' }])
    assert.ok(!fittingOptions({ ...quota, ...exact }).some(({ option }) => option === 'batches'));
});

test('a plan mentions an idle timeout exactly if its code has one', () => {
  for (const kind of ['entity', 'last-seen', 'metadata', 'document'])
    for (const option of ['hash-ring', 'global', 'local-process'])
      for (const lives of ['on-demand', 'always', 'pinned', 'on-demand-pinned']) {
        const { code, selected, evaluation } = reportOf(decide({ kind, option, lives }), noProject);
        if (selected.option !== option || code.files.length === 0) continue;
        const promises = /is idle for|idle minutes|stops after `@idle`/.test(JSON.stringify([selected, evaluation, code]));
        assert.equal(
          promises,
          code.files.some(({ text }) => text.includes('@idle :timer')),
          `${kind} ${option} ${lives}`,
        );
      }
});

test('a document separates inferred answers from given ones, and has the CAP choice', () => {
  const project = { dependencies: [], files: new Map(), namedByAddress: '`DNSPoll` in `config/prod.exs`' };
  const document = (given: Situation) =>
    documentMarkdown(reportOf(decide({ kind: 'inventory', ...given }, situationFromProject(project)), project));
  assert.match(document({}), /\*\*Inferred from the project\*\*: .*`DNSPoll` in `config\/prod\.exs`/);
  assert.doesNotMatch(document({}), /\*\*Given\*\*/);
  assert.match(document({}), /\*\*CAP choice\*\*: Cut-off nodes refuse work \(assumed\)/);
  assert.match(document({ disks: true }), /\*\*Given\*\*: Nodes keep their names/);
  assert.doesNotMatch(document({ disks: true }), /Inferred/);
});

test('the simulation has as many nodes as the design assumes', () => {
  for (const nodes of [undefined, 'unknown'])
    assert.equal(scenarioOfDecision(decide({ kind: 'inventory', runs: ['none'], nodes }))?.nodes, 3);
});
