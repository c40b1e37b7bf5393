/** Tests that both sides of the CAP choice have an answer, and that confirming an assumption keeps the advice. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { bestRecommendationFor, decide, isGoodFit, useCaseOf } from '../../../../design/decide/decide';
import { kinds } from '../../../../design/decide/kinds/index';
import type { Situation } from '../../../../design/decide/types';
import { answerMarkdown } from '../../../../design/show/answer';
import { assumptionsOf } from '../../../../design/show/choice';
import { decisionRecord, documentMarkdown } from '../../../../design/show/document';
import { reportJson, reportOf } from '../../../../design/show/report';

const project = { dependencies: [], files: new Map<string, string>() };
const situations = Object.keys(kinds).flatMap((kind) => ['none', 'postgres', 'redis'].map((service) => ({ kind, runs: [service] })));
const onBothSides = situations.flatMap((one) => ['refuse', 'continue'].map((partition) => ({ ...one, partition })));

function winnerOf(situation: Situation): string | undefined {
  const best = bestRecommendationFor(useCaseOf(situation)!);
  return isGoodFit(best) ? best.option : undefined;
}

test('confirming the displayed assumptions, singly or together, never changes the winner', () => {
  for (const situation of [...situations, ...onBothSides, { kind: 'cart', runs: ['none'], shared: false }]) {
    const { assumed, capChoice } = decide(situation);
    // A yes-no question without a default is displayed as "no".
    const shown = {
      ...Object.fromEntries(assumed.map(({ question }) => [question, false])),
      ...assumptionsOf(situation),
      partition: capChoice?.open ? undefined : capChoice?.answer,
    };
    const winner = winnerOf(situation);
    for (const confirmed of [shown, ...Object.entries(shown).map(([id, value]) => ({ [id]: value }))])
      assert.equal(winnerOf({ ...situation, ...confirmed }), winner, JSON.stringify([situation, confirmed]));
  }
});

test('a design on the chosen side wins if one fits, and otherwise the headline names the nearest', () => {
  for (const situation of onBothSides) {
    const decision = decide(situation);
    const cap = situation.partition === 'refuse' ? 'CP' : 'AP';
    if ((!decision.capChoice && situation.kind !== 'cache') || decision.nothingFits || decision.recommended?.guarantee.cap === cap)
      continue;
    const onSide = decision.others.filter(({ guarantee }) => guarantee.cap === cap);
    assert.deepEqual(onSide.filter(isGoodFit), [], JSON.stringify(situation));
    const [headline = ''] = answerMarkdown(reportOf(decision, project)).replaceAll('\\', '').split('\n');
    assert.match(headline, new RegExp(`no ${cap} design.*${onSide[0]?.name ?? ''}`, 'i'));
  }
  assert.equal(winnerOf({ kind: 'cart', runs: ['none'], partition: 'refuse' }), 'postgres');
});

test('no side is assumed for a design that is neither CP nor AP', () => {
  const text = answerMarkdown(reportOf(decide({ kind: 'configuration' }), project));
  assert.match(
    text,
    /No side chosen\. If cut-off nodes must refuse \(`partition: refuse`\), choose “Postgres”\. If cut-off nodes must continue \(`partition: continue`\), choose/,
  );
});

test('where duplicates do damage, a cache wins only if the user allows stale reads', () => {
  for (const kind of ['metadata', 'configuration', 'data']) {
    const owners = { kind, runs: ['postgres'], twice: 'damage', reads: 'often', survives: true };
    const { recommended, assumed } = decide(owners);
    assert.equal(recommended?.guarantee.sides?.majority.reads, 'current', kind);
    assert.ok(
      assumed.some(({ question }) => question === 'late'),
      kind,
    );
    assert.equal(winnerOf({ ...owners, late: 'seconds' }), 'pubsub-cache');
  }
});

test('each side has a design or a lesson, whose reason every format gives once', () => {
  const damaging = Object.keys(kinds).map((kind) => ({ kind, partition: 'continue', twice: 'damage' }));
  for (const situation of [...onBothSides, ...damaging]) {
    const decision = decide(situation);
    if (!decision.nothingFits || !decision.capChoice) continue;
    const { lesson } = decision.nothingFits;
    assert.ok(lesson, JSON.stringify(situation));
    const report = reportOf(decision, project);
    for (const text of [
      answerMarkdown(report),
      documentMarkdown(report),
      decisionRecord(report).text,
      JSON.stringify(reportJson(report)),
    ]) {
      assert.equal(text.split(lesson.reason).length, 2, text);
      for (const compromise of lesson.compromises) assert.ok(text.includes(compromise.text), text);
    }
  }
});

test('chat and flags can go on at a stated cost, while stock and money only have compromises', () => {
  for (const runs of [['none'], ['postgres']]) {
    for (const [kind, option] of Object.entries({ messaging: 'pubsub', configuration: 'delta-crdt' })) {
      const situation = { kind, runs, partition: 'continue' };
      assert.equal(winnerOf(situation), option);
      assert.match(decide(situation).recommended!.why, /You give up/);
      assert.ok(decide({ ...situation, survives: true }).nothingFits?.lesson?.example);
    }
    for (const [kind, before] of Object.entries({ inventory: '1 unit left', money: 'A balance of 100' })) {
      const lesson = decide({ kind, runs, partition: 'continue' }).nothingFits?.lesson;
      assert.deepEqual([lesson?.example?.before, lesson?.compromises[0]?.label], [before, 'A share for each node']);
    }
  }
});
