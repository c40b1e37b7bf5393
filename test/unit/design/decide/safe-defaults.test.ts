/** Beside a database, no answer silently turns the design into one that loses data. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { decide, nextQuestionToAsk, optionFor, questionsFor, useCaseOf } from '../../../../design/decide/decide';
import type { KindId, OptionId } from '../../../../design/decide/ids';
import { kinds } from '../../../../design/decide/kinds/index';
import { type QuestionId, questions } from '../../../../design/decide/questions';
import { unknownAnswer } from '../../../../design/decide/situation';
import type { Decision, Situation } from '../../../../design/decide/types';
import { answerMarkdown } from '../../../../design/show/answer';
import { type Report, reportOf } from '../../../../design/show/report';

const withPostgres: Situation = { runs: ['postgres'], network: 'private' };
const reportFor = (answers: Situation): Report => reportOf(decide(answers, withPostgres), { dependencies: [], files: new Map() });
const best = (answers: Situation) => decide(answers, withPostgres).recommended?.option;
const reversalIn = (answers: Situation) => reportFor(answers).inferences.find((text) => text.includes('assumes that a deploy may lose it'));

/** The decision after each answer on every path of questions. A user may stop at any of them. */
function decisionsFrom(given: Situation): readonly Decision[] {
  const decision = decide(given, withPostgres);
  const id = nextQuestionToAsk(decision, given)?.id as QuestionId | undefined;
  if (!id) return [decision];
  const values = [...questions[id].usual.map(([value]) => value), unknownAnswer];
  return [decision, ...values.flatMap((value) => decisionsFrom({ ...given, [id]: value }))];
}

const walked = Object.keys(kinds).flatMap((kind) => [
  ...decisionsFrom({ kind }),
  // The page's switch is no question on a path.
  ...['refuse', 'continue'].map((partition) => decide({ kind, partition }, withPostgres)),
]);

/** Their data has a source elsewhere, or ends with the process that holds it. */
const rebuiltKinds: readonly KindId[] = ['cache', 'presence', 'lock', 'best-effort-lock', 'concurrency', 'leader'];

test('on every path, a design that loses data at a deploy was allowed to, rebuilds it, or names that loss first', () => {
  const named = new Set<string>();
  for (const { situation, recommended, nothingFits } of walked) {
    const use = useCaseOf(situation);
    if (!use || !recommended || nothingFits || situation.survives === false || rebuiltKinds.includes(use.kind)) continue;
    const option = optionFor(kinds[use.kind], recommended.option as OptionId, use.answers);
    if (option.keeps !== 'memory' && option.keeps !== 'copies') continue;
    const [first = ''] = option.assessment({ ...use, module: 'Shop.Thing', repo: 'Shop.Repo' }).losses;
    assert.match(first, /\bdeploy\b|\brestarts\b/, JSON.stringify(situation));
    named.add(use.kind);
  }
  assert.ok(named.has('cart') && named.has('entity') && named.has('state'));
});

test('without any answer, only data that is rebuilt or counts for a minute is kept in memory', () => {
  const inMemory = (Object.keys(kinds) as KindId[]).filter((kind) => {
    const { answers } = useCaseOf({ kind, ...withPostgres }) ?? assert.fail(kind);
    return ['memory', 'copies'].includes(optionFor(kinds[kind], best({ kind }) as OptionId, answers).keeps);
  });
  assert.deepEqual(inMemory.sort(), ['cache', 'presence', 'rate-limit']);
});

test('a counter is saved beside a SQL database, processes with timers keep their state, and a harmless duplicate keeps one leader', () => {
  for (const runs of ['postgres', 'mysql']) assert.equal(best({ kind: 'counter', runs: [runs] }), 'batches');
  assert.equal(best({ kind: 'counter', runs: ['none'] }), 'counters-per-node');
  assert.equal(best({ kind: 'counter', survives: false }), 'counters-per-node');
  assert.equal(best({ kind: 'entity', lives: 'always' }), 'local-process');
  assert.equal(best({ kind: 'leader', twice: 'harmless' }), 'global');
  assert.equal(best({ kind: 'leader', alone: true }), 'every-node');
});

test('the answer for a saved counter says what a crash loses, also where it has no code', () => {
  for (const database of ['PostgreSQL', 'MySQL'] as const) {
    const report = reportOf(decide({ kind: 'counter' }, withPostgres), { dependencies: [], files: new Map(), database });
    assert.match(answerMarkdown(report), /survives a deploy\. A crash loses the last seconds/, database);
  }
});

test('offline use, availability, merging, regions and a pinned process keep their design, and the reversal is stated', () => {
  const cases: readonly (readonly [Situation, OptionId, RegExp])[] = [
    [{ kind: 'cart', offline: true }, 'delta-crdt', /^Because people write while disconnected, this design/],
    [{ kind: 'cart', offline: true, regions: false }, 'delta-crdt', /^Because people write while disconnected, this design/],
    [{ kind: 'counter', offline: true }, 'counters-per-node', /disconnected/],
    [{ kind: 'counter', partition: 'continue' }, 'counters-per-node', /cut off goes on/],
    [{ kind: 'counter', twice: 'merges', regions: true }, 'counters-per-node', /must continue and the nodes run in several regions/],
    [{ kind: 'entity', lives: 'pinned' }, 'syn', /^Because processes must stay where they started, this design/],
    [{ kind: 'entity', lives: 'always', partition: 'continue' }, 'hash-ring', /cut off goes on/],
    [{ kind: 'entity', lives: 'always', regions: true }, 'hash-ring', /^Because the nodes run in several regions, this design/],
    [{ kind: 'messaging', partition: 'continue' }, 'pubsub', /cut off goes on/],
  ];
  for (const [answers, option, reversal] of cases) {
    assert.equal(best(answers), option, JSON.stringify(answers));
    assert.match(reversalIn(answers) ?? '', reversal, JSON.stringify(answers));
    assert.match(answerMarkdown(reportFor(answers)), /assumes that a deploy may lose it/);
  }
  for (const answers of [
    { kind: 'cart', offline: true, survives: false },
    { kind: 'cart', offline: true, option: 'postgres' },
    { kind: 'counter', runs: ['none'], regions: true },
    { kind: 'cache', regions: true },
    { kind: 'lock', partition: 'continue' },
    { kind: 'concurrency', regions: true },
    { kind: 'leader', twice: 'harmless' },
  ])
    assert.equal(reversalIn(answers), undefined, JSON.stringify(answers));
});

test('a cache, a job and a rate limit are not asked about their load, but print their limit and take the answer', () => {
  const asking = new Set(walked.filter(({ next }) => next?.id === 'writesPerSecond').map(({ situation }) => situation.kind));
  assert.deepEqual(
    ['cache', 'job', 'rate-limit', 'concurrency', 'entity'].filter((kind) => asking.has(kind)),
    ['concurrency', 'entity'],
  );
  for (const answers of [{ kind: 'job' }, { kind: 'rate-limit' }, { kind: 'cache', late: 'seconds' }])
    assert.match(answerMarkdown(reportFor(answers)), /^\*\*Limit\*\*: .*changes a second/m, answers.kind);
  assert.ok(decide({ kind: 'job', writesPerSecond: 20_000 }, withPostgres).nothingFits);
});

test('for a cache alone, “A moment” leads to a broadcast, and Redis has a step to delete an entry', () => {
  const choicesFor = (kind: string) => questionsFor(kind).find(({ id }) => id === 'late')?.choices ?? [];
  const moment = decide({ kind: 'cache' }, withPostgres).next?.choices?.find(({ text }) => text === 'A moment');
  assert.match(moment?.detail ?? '', /misses it stays stale/);
  assert.equal(best({ kind: 'cache', late: moment?.id }), 'pubsub-cache');
  assert.deepEqual(
    choicesFor('cache').map(({ id }) => id),
    choicesFor('configuration').map(({ id }) => id),
  );
  assert.equal(choicesFor('configuration')[0]?.text, 'Not at all');
  const { selected } = reportFor({ kind: 'cache', late: 'now', purge: true });
  assert.equal(selected.option, 'redis');
  assert.match(selected.steps.join(' '), /`delete\/1` after the change is committed/);
});

test('what another answer would change names the other assumptions that it overturns', () => {
  const otherwise = (kind: string, id: string) => decide({ kind }, withPostgres).assumed.find(({ question }) => question === id)?.otherwise;
  assert.match(otherwise('state', 'offline') ?? '', /^If people write while disconnected, and both sides .* continue, choose “CRDT/);
  assert.match(otherwise('metadata', 'twice') ?? '', /^If duplicates do no harm, and a change must arrive within seconds, choose “Gossip/);
  assert.match(otherwise('counter', 'survives') ?? '', /^If the data may be lost or rebuilt, choose/);
});

test('the sentence on a Postgres failover is the last loss of every option', () => {
  for (const kind of Object.keys(kinds) as KindId[])
    for (const id of Object.keys(kinds[kind].fits) as OptionId[]) {
      const use = useCaseOf({ kind, ...withPostgres }) ?? assert.fail(kind);
      const { losses } = optionFor(kinds[kind], id, use.answers).assessment({ ...use, module: 'Shop.Thing', repo: 'Shop.Repo' });
      assert.doesNotMatch(losses.slice(0, -1).join(' '), /A Postgres failover/, `${kind} ${id}`);
    }
});
