import assert from 'node:assert/strict';
import test from 'node:test';
import { decide, nextQuestionToAsk, useCaseOf } from '../../../../design/decide/decide';
import { kinds } from '../../../../design/decide/kinds/index';
import { type QuestionId, questions } from '../../../../design/decide/questions';
import type { Situation } from '../../../../design/decide/types';
import { reportOf } from '../../../../design/show/report';

const reportFor = (situation: Situation) => reportOf(decide(situation), { dependencies: [], files: new Map() });

/** The questions that a user is asked who confirms each assumption. */
function questionsFor(start: Situation, known: Situation = {}): readonly string[] {
  const next = nextQuestionToAsk(decide(start, known), start);
  if (!next) return [];
  const value = useCaseOf({ ...known, ...start })?.answers[next.id as QuestionId] ?? 'unknown';
  return [next.id, ...questionsFor({ ...start, [next.id]: value }, known)];
}

test('the wizard asks for the rate wherever a usual one would withhold the code', () => {
  const known = { runs: ['embedded'] };
  const limited = Object.keys(kinds).filter((kind) =>
    questions.writesPerSecond.usual.some(([writesPerSecond]) => reportFor({ ...known, kind, writesPerSecond }).code.withheld),
  );
  assert.ok(limited.includes('inventory') && limited.includes('state'));
  for (const kind of limited) assert.ok(questionsFor({ kind }, known).includes('writesPerSecond'), kind);
});

test('it asks whether the peak is short only where that can give the code', () => {
  const asks = (writesPerSecond: number) =>
    questionsFor({ kind: 'state', writesPerSecond }, { runs: ['none'] }).includes('sustainedWrites');
  assert.deepEqual([100, 1_000, 50_000].map(asks), [false, true, false]);
});

test('it asks how many items an offline cart has', () => {
  for (const runs of ['postgres', 'none']) assert.ok(questionsFor({ kind: 'cart', offline: true }, { runs: [runs] }).includes('count'));
});

test('withheld code is not named in the steps or the risks', () => {
  const { code, selected } = reportFor({ kind: 'state', runs: ['none'], writesPerSecond: 1_000 });
  assert.ok(code.withheld);
  assert.doesNotMatch([...selected.steps, ...selected.watch].join(' '), /`\w+\/\d`|@remembered/);
});

test('a small offline cart is a CRDT, and beyond its limits it is rows with a queue in the client', () => {
  const cart = { kind: 'cart', offline: true, runs: ['postgres'] };
  assert.equal(reportFor({ ...cart, count: 10_000 }).selected.option, 'delta-crdt');
  for (const beyond of [{ count: 50_000 }, { count: 10_000, nodes: 6 }, { survives: true }]) {
    const { decision, selected, code } = reportFor({ ...cart, ...beyond });
    assert.deepEqual([selected.option, decision.nothingFits], ['postgres', undefined]);
    assert.match(code.notes[0]?.text ?? '', /Write the client’s queue/);
  }
  assert.ok(decide({ ...cart, count: 50_000, partition: 'continue' }).nothingFits, 'no database serves a node that is cut off');
});
