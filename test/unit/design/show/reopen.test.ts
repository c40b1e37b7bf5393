/** A saved decision must reopen with the option that it chose, even if the recommendation has since changed. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { decide } from '../../../../design/decide/decide';
import type { Situation } from '../../../../design/decide/types';
import { embeddedDataComment, upsert } from '../../../../design/shared/learnings';
import { documentMarkdown } from '../../../../design/show/document';
import { reopen } from '../../../../design/show/reopen';
import { type Report, reportOf } from '../../../../design/show/report';
import { planSaveOne, savedDecisions } from '../../../../design/show/saved';

const project = { app: 'shop', dependencies: [], files: new Map(), now: Date.UTC(2026, 2, 14) };
const digest = { kind: 'job', name: 'Digest', runs: ['none'] };
const globalLine = 'Let a `:global` name decide which node runs Digest: the one that registers it is active, and the others stand by.';

const record = (answers: object, ...paragraphs: string[]) =>
  upsert('', { id: 'decision/digest', heading: '## Digest', body: [embeddedDataComment('answers', answers), ...paragraphs].join('\n\n') })
    .text;
const newReport = (situation: Situation) => reportOf(decide(situation), project);
const save = (report: Report, text = '') => upsert(text, planSaveOne(report, text, project).section).text;

function reopenSaved(text: string, index = 0) {
  const { situations, choices } = savedDecisions(text)[0]!;
  return reopen(situations[index]!, choices[index], project);
}

test('the chosen option is read from decisions saved by earlier releases', () => {
  for (const [release, option] of Object.entries({
    '61b35b8': 'local-cache',
    e4dcad4: 'postgres',
    e6a8283: 'postgres',
    '89cda77': 'postgres',
  }))
    assert.equal(savedDecisions(readFileSync(`test/releases/${release}/project-learnings.md`, 'utf8'))[0]?.choices[0]?.option, option);
});

test('an option that is ruled out today reopens and is saved again, also after rewrapping and with CRLF', () => {
  const saved = record(digest, `**Decision**: ${globalLine}`);
  for (const text of [saved, `\uFEFF${saved.replace('name decide', 'name\ndecide').replaceAll('\n', '\r\n')}`]) {
    const report = reopenSaved(text);
    assert.equal(report.selected.sentence, globalLine);
    assert.match(report.notice ?? '', /saved as “:global”.*recommends “Oban”.*ruled out/);
    assert.deepEqual(planSaveOne(report, text, project).replaced, []);
    assert.equal(reopenSaved(save(report, text)).selected.option, 'global');
  }
});

test('a saved assumption that differs from the current default is restored, with a notice', () => {
  const stored = embeddedDataComment('decision', { option: 'global', assumed: { twice: 'harmless' } });
  for (const assumption of [stored, '- **Assumed**: Duplicates do no harm. If duplicates do damage, choose “Oban”.']) {
    const { decision, notice } = reopenSaved(record(digest, assumption, `**Decision**: ${globalLine}`));
    assert.equal(decision.situation.twice, 'harmless');
    assert.match(notice ?? '', /assumes that duplicates do no harm; today’s default is that duplicate work or writes cause damage/);
  }
});

test('an assumption is read from the wording of an earlier release', () => {
  const cases: readonly (readonly [Situation, string, Situation])[] = [
    [{ kind: 'leader' }, 'Each node can do it for itself', { alone: true }],
    [{ kind: 'entity' }, 'Duplicates do damage', { twice: 'damage' }],
    [{ kind: 'counter', runs: ['none'] }, 'It must survive a deploy', { survives: true }],
    [{ kind: 'events' }, 'It may be lost or can be rebuilt', { survives: false }],
    [{ kind: 'entity' }, 'It must survive a stop of all nodes', { rolling: false }],
    [{ kind: 'session' }, 'Other devices or the server itself read it', { shared: true }],
    [{ kind: 'cart' }, 'Only requests of one browser read it', { shared: false }],
    [{ kind: 'data' }, 'Nothing may be late', { late: 'now' }],
    [{ kind: 'cache' }, 'A change may be some seconds late', { late: 'seconds' }],
    [{ kind: 'lock' }, 'A person holds it for minutes', { held: 'minutes' }],
    [{ kind: 'data' }, 'Nearly every request reads it', { reads: 'often' }],
    [{ kind: 'configuration' }, 'It is read about as often as it changes', { reads: 'seldom' }],
    [{ kind: 'events' }, 'Their order matters', { ordered: true }],
    [{ kind: 'entity' }, 'They must run without callers', { lives: 'always' }],
    [{ kind: 'entity' }, 'They must stay where they started', { lives: 'pinned' }],
    [{ kind: 'entity' }, 'A call starts each, and it must stay there', { lives: 'on-demand-pinned' }],
  ];
  for (const [answers, clause, assumed] of cases) {
    const text = record(answers, `- **Assumed**: ${clause}. If not, choose “Oban”.`);
    assert.deepEqual(savedDecisions(text)[0]?.choices[0]?.assumed, assumed, clause);
  }
});

test('a cache that was saved without an assumed delay still fits when it reopens', () => {
  const stored = embeddedDataComment('decision', { option: 'pubsub-cache', assumed: { twice: 'damage' } });
  const { selected, notice } = reopenSaved(record({ kind: 'metadata', runs: ['postgres'] }, stored, '**Decision**: Cache it.'));
  assert.deepEqual([selected.option, selected.score], ['pubsub-cache', 8]);
  assert.match(notice ?? '', /Today’s advice differs/);
});

test('changing an answer drops the saved assumptions that depend on it', () => {
  const { choices } = savedDecisions(save(newReport(digest)))[0]!;
  assert.equal(reopen({ ...digest, partition: 'continue' }, choices[0], project).decision.situation.twice, undefined);
});

test('a reworded and renamed option is recognised by its former name', () => {
  const text = record({ kind: 'rate-limit' }, '**Decision**: Other words.', '**Score**: A share for each node, 8 of 10. Why.');
  assert.equal(reopenSaved(text).selected.option, 'share-per-node');
});

test('an option that no longer exists is shown as it was saved, and survives saving another part', () => {
  const classes = [
    { name: 'boss', kind: 'leader' },
    { name: 'stock', kind: 'inventory' },
  ];
  const parts = [
    '### boss: Swarm',
    '**Decision**: Swarm for boss. Why.',
    '### stock: Postgres',
    '**Decision**: Postgres as the single writer for stock. Why.',
  ];
  const before = record({ version: 1, name: 'Digest', classes }, ...parts);
  for (const text of [before, save(reopenSaved(before, 1), before)]) {
    assert.equal(documentMarkdown(reopenSaved(text)), '**Decision**: Swarm for boss. Why.\n');
    assert.match(reopenSaved(text).notice ?? '', /shown as it was saved/);
    assert.equal(reopenSaved(text, 1).selected.option, 'postgres');
  }
});

test('saving another option reports and records what it replaces', () => {
  const before = record(digest, `**Decision**: ${globalLine}`);
  assert.deepEqual(planSaveOne(newReport(digest), before, project).replaced, [globalLine]);
  const after = save(newReport(digest), before);
  assert.ok(after.includes(`**Replaces**: ${globalLine}`));
  assert.match(after, /netsplit:decision \{"option":"oban","assumed":\{.*"twice":"damage"/);
  assert.equal(reopenSaved(after).notice, undefined);
});

test('a saved decision keeps its original date and project state when saved again', () => {
  const stock = { kind: 'inventory', runs: ['none'] };
  const later = reportOf(decide(stock), { ...project, dependencies: ['ra'], now: Date.UTC(2027, 0, 1) });
  const text = save(later, save(newReport(stock)));
  assert.match(text, /\*\*Date\*\*: 2026-03-14[\s\S]*listed no clustering/);
});

test('a record in which nothing fitted reopens without a choice, until an answer changes', () => {
  const stock = reopenSaved(save(newReport({ kind: 'inventory', partition: 'continue' })));
  assert.ok(stock.decision.nothingFits?.lesson);
  assert.deepEqual([stock.notice, stock.verbatim], [undefined, undefined]);
  const chat = { kind: 'messaging', partition: 'continue' };
  const text = record(chat, '**Decision**: Nothing fits well here.');
  assert.match(documentMarkdown(reopenSaved(text)), /Nothing fits well here/);
  assert.match(reopenSaved(text).notice ?? '', /saved without a choice.*Phoenix\.PubSub/);
  assert.equal(reopen({ ...chat, survives: false }, savedDecisions(text)[0]!.choices[0], project).verbatim, undefined);
});

test('a decision that was saved under the less cautious defaults of an earlier release reopens with its option', () => {
  for (const [answers, option, assumed] of [
    [{ kind: 'counter' }, 'counters-per-node', { survives: false }],
    [{ kind: 'entity', lives: 'always' }, 'hash-ring', { survives: false }],
    [{ kind: 'leader', twice: 'harmless' }, 'every-node', { alone: true }],
  ] as const) {
    const text = record({ ...answers, runs: ['postgres'] }, embeddedDataComment('decision', { option, assumed }), '**Decision**: Saved.');
    const { situations = [], choices = [] } = savedDecisions(text)[0] ?? {};
    const { selected, notice } = reopen(situations[0] ?? {}, choices[0], project);
    assert.deepEqual([selected.option, selected.ruledOut], [option, undefined]);
    assert.match(notice ?? '', /Today’s advice differs.*today’s default is that/);
  }
});
