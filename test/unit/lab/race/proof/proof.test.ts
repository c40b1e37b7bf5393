/** Tests `netsplit race --fix` without nodes: detecting changed behaviour and new errors, and writing the edits. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { failureToSave } from '../../../../../cli/src/race/failure-to-save';
import { rootCausesFirst } from '../../../../../cli/src/race/fix/choice';
import { saveUnapplied } from '../../../../../cli/src/race/fix/unapplied';
import { mergeEditedFiles, writeEdits } from '../../../../../cli/src/race/fix/write';
import type { Answer, History, Run } from '../../../../../lab/history/race';
import { changeOfBehaviour } from '../../../../../lab/race/proof/behaviour';
import { verdictsOf } from '../../../../../lab/race/proof/doubts';
import type { EditedFile, Fix, RejectedEdit } from '../../../../../lab/race/proof/edit';
import { isDeadlockOrHang, ObservationLog, refusesOnlyWhenInterleaved } from '../../../../../lab/race/proof/observations';
import { combineEdits, hasOtherCause } from '../../../../../lab/race/proof/second-cause';
import type { RaceFailure } from '../../../../../lab/race/result';
import type { RunRequest, Stage } from '../../../../../lab/race/runner';
import type { Scenario } from '../../../../../lab/race/scenario';
import { writeProject } from '../../../../support/lab';
import { returnedError } from '../../../../support/results';

const item = { stock: '5', token: 'none', updated_at: '2026-01-01 10:00:00' };
const run = (changed: object, answer: Answer = { value: { atom: ':ok' } }): Run => ({
  nodes: 2,
  order: 'a',
  steps: [],
  followed: true,
  answers: { a: answer },
  observed: [],
  before: { items: [item] },
  rows: { items: [{ ...item, stock: '4', updated_at: '2026-01-01 10:00:09', ...changed }] },
});
const history: History = {
  version: 1,
  startedAt: 0,
  nodeNames: [],
  keys: {},
  ignore: [],
  runs: [run({ token: 'x' }), run({ token: 'y' })],
};

test('a value that varies between runs is not a behaviour change, but a timestamp that is no longer written is', () => {
  assert.equal(changeOfBehaviour(history, [run({ token: 'z', updated_at: '2026-01-01 10:00:30' })], true), undefined);
  const untouched = run({ token: 'z', updated_at: item.updated_at });
  assert.match(changeOfBehaviour(history, [untouched], true) ?? '', /no longer writes items\.updated_at/);
  assert.equal(changeOfBehaviour(history, [untouched], false), undefined);
});

test('a deadlock is distinguished from other database errors', async () => {
  const [sightings, scenario] = [new ObservationLog(), { id: 'x' } as Scenario];
  for (const message of ['ERROR 40P01 (deadlock_detected) deadlock detected', 'ERROR 23505 (unique_violation) duplicate key']) {
    const stage = { run: async (_: RunRequest) => run({}, { raised: 'Postgrex.Error', message, stack: [] }) } as Stage;
    await sightings.watch(stage, scenario).run({} as RunRequest);
  }
  assert.deepEqual(
    [...sightings.of(scenario).mishaps].map((mishap) => [mishap, isDeadlockOrHang(mishap)]),
    [
      ['the calls deadlock', true],
      ['a call raises Postgrex.Error (unique_violation)', false],
    ],
  );
});

test('an error return is attributed to interleaving only if no serial order returns an error', async () => {
  const [sightings, scenario] = [new ObservationLog(), { id: 'x' } as Scenario];
  const stage = { run: async (_: RunRequest) => run({}, returnedError('stale')) } as Stage;
  await sightings.watch(stage, scenario).run({} as RunRequest);
  assert.equal(refusesOnlyWhenInterleaved(sightings.of(scenario)), true);
  await sightings.watch(stage, scenario).run({ order: 'ba' } as RunRequest);
  assert.equal(refusesOnlyWhenInterleaved(sightings.of(scenario)), false);
});

test('a race at a line shared with other races is fixed first, unless it is between two functions', () => {
  const placeAt = (line: number) => ({ path: 'a.ex', line });
  const finding = (line: number, b: string, ...others: number[]) => {
    const steps = [line, ...others].map((each) => ({ side: 'a' as const, node: 'a', label: '', place: placeAt(each) }));
    return { name: `${line}${b}`, finding: { failure: { place: placeAt(line), calls: { a: 'f', b }, steps } } };
  };
  assert.deepEqual(
    rootCausesFirst([finding(20, 'f', 1), finding(1, 'g'), finding(30, 'f'), finding(1, 'f')]).map(({ name }) => name),
    ['1f', '20f', '1g', '30f'],
  );
});

const proven = (turn: number, ...files: EditedFile[]): Fix => ({
  status: 'proven',
  turn,
  edit: { title: '', caveats: [], files },
  proof: '',
  tried: [],
});
const files = mergeEditedFiles([
  proven(1, { path: 'a.ex', before: 'a1\r\n', after: 'a2\r\n' }, { path: 'b.ex', before: 'b', after: 'b1' }),
  proven(0, { path: 'a.ex', before: 'a\r\n', after: 'a1\r\n' }, { path: '2_index.exs', before: undefined, after: 'new' }),
]);
const textsIn = (root: string) => Object.fromEntries(readdirSync(root).map((name) => [name, readFileSync(path.join(root, name), 'utf8')]));

test('the edits of a stopped run are saved as one patch, with a note on how far they were checked', () => {
  const edit = { title: '', caveats: [], files: [{ path: 'a.ex', before: 'a1\n', after: 'a2\n' }] };
  const fixes: Fix[] = [
    { status: 'unproven', tried: [], draft: { edit, turn: 1 } },
    proven(0, { path: 'a.ex', before: 'a\n', after: 'a1\n' }),
  ];
  const [root, env] = [writeProject({ 'a.ex': 'a\n' }), { XDG_CACHE_HOME: writeProject({}) }];
  const note = saveUnapplied(fixes, String, env) ?? '';
  assert.match(note, /1 edit passed all checks\. 1 edit passed only a short race/);
  execFileSync('git', ['apply', /are in (.*\.patch)/.exec(note)?.[1] ?? ''], { cwd: root });
  assert.deepEqual(textsIn(root), { 'a.ex': 'a2\n' });
  assert.equal(mergeEditedFiles(fixes)[0]?.after, 'a1\n');
  assert.equal(saveUnapplied([{ status: 'unproven', tried: [] }], String, env), undefined);
});

test('successive edits to the same file are combined when written', () => {
  const root = writeProject({ 'a.ex': 'a\r\n', 'b.ex': 'b' });
  assert.equal(writeEdits(files, root), undefined);
  assert.deepEqual(textsIn(root), { 'a.ex': 'a2\r\n', 'b.ex': 'b1', '2_index.exs': 'new' });
});

test('no edit is written if a file has changed, is missing, or exists where a new one should go', () => {
  for (const [texts, obstacle] of [
    [{ 'a.ex': 'a\r\n', 'b.ex': 'saved since' }, 'b.ex'],
    [{ 'a.ex': 'a\r\n' }, 'b.ex'],
    [{ 'a.ex': 'a\r\n', 'b.ex': 'b', '2_index.exs': 'mine' }, '2_index.exs'],
  ] as const) {
    const root = writeProject(texts);
    assert.equal(writeEdits(files, root)?.path, obstacle);
    assert.deepEqual(textsIn(root), texts);
  }
});

test('a fix that uncovers a stale read of another table is combined with the fix for that read', () => {
  const staleIn = (table: string) => {
    const steps = [{ does: 'read', tables: [table], stack: [], isInTransaction: false, isBlamed: true } as const];
    return {
      evidence: { calls: [{ name: 'Shop.add/1', steps, isRefusedSecond: false, writesAndFails: false }], tables: {}, isCrash: false },
    };
  };
  assert.ok(hasOtherCause(staleIn('items'), [staleIn('lists')]));
  assert.ok(!hasOtherCause(staleIn('lists'), [staleIn('lists')]));
  assert.ok(!hasOtherCause({}, [staleIn('lists')]));

  const migration = { path: '1_index.exs', before: undefined, after: 'index' };
  const first = { title: 'Add an index', caveats: ['One.'], files: [{ path: 'a.ex', before: '1', after: '2' }, migration] };
  const second = { title: 'Lock the list', caveats: ['Two.'], files: [{ path: 'a.ex', before: '2', after: '3' }] };
  assert.deepEqual(combineEdits(first, second), {
    title: 'Add an index; for the race that this uncovers, lock the list',
    caveats: ['One.', 'Two.'],
    files: [{ path: 'a.ex', before: '1', after: '3' }, migration],
  });
});

test('--save keeps one failure of a finding, at a limit if it can', () => {
  const failure = (more: object) => ({ severity: 'error', calls: { a: 'f', b: 'f' }, raceFile: {}, ...more }) as RaceFailure;
  const [lost, limit] = [failure({}), failure({ conflicts: { bothSucceed: true } })];
  assert.equal(failureToSave([lost, limit]), limit);
  assert.equal(failureToSave([failure({ ...limit, raceFile: undefined }), failure({ calls: { a: 'f', b: 'g' } }), lost]), lost);
  assert.equal(failureToSave([failure({ severity: 'info' })]), undefined);
});

test('an edit that is shown for review is not also listed as failing under the same title', () => {
  const withheld = {
    edit: { title: 'Lock', caveats: [], files: [] },
    because: 'not-run',
    path: '',
    line: 1,
    reason: 'a branch did not run.',
  } as const;
  const [index, failing] = ['Index', 'Lock'].map((title) => ({ title, reason: 'it still fails.' })) as [RejectedEdit, RejectedEdit];
  const doubted = { title: 'Lock', reason: withheld.reason };
  assert.deepEqual(verdictsOf([failing, index, doubted], withheld).tried, [doubted, index]);
  assert.deepEqual(verdictsOf([index], withheld).tried, [index, doubted]);
  assert.deepEqual(verdictsOf([failing, index], undefined), { tried: [failing, index] });
});
