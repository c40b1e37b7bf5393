/** Tests which generated cases `test:hex -- --since=REF` selects. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Case } from '../../generated/cases';
import { fingerprintsOf, hashOfProject } from '../../generated/fingerprints';
import { leftOutText, selectChanged } from '../../generated/since';
import { type Files, writeProject } from '../../support/lab';

const mutant = { file: 'lib/shop/stock.ex', find: 'a', fails: 'sells once' };
const stock: Case = { name: 'stock', suite: 'hex', recipes: { stock: 'ra inventory' }, mutants: [mutant] };
const guard: Case = { name: 'guard', suite: 'hex', snippets: { 'lib/shop/guard.ex': 'quorum-guard' } };

const select = async (before: readonly Case[], now: readonly Case[]) =>
  selectChanged(now, await fingerprintsOf(before), await fingerprintsOf(now));

test('a case is selected if it is new, or if a helper module, a drill or a snippet in it differs', async () => {
  assert.deepEqual(await select([stock], [stock, guard]), [guard]);
  for (const changed of [
    { ...stock, edits: [{ file: 'lib/shop/stock/group.ex', find: 'defmodule ', replace: '\ndefmodule ' }] },
    { ...stock, generatedDrills: true },
    { ...guard, snippets: { 'lib/shop/guard.ex': 'quorum-node-monitor' } },
  ]) {
    assert.ok((await fingerprintsOf([changed]))[changed.name]);
    assert.deepEqual(await select([stock, guard], [changed]), [changed]);
  }
});

test('a case that cannot be generated is always selected', async () => {
  const broken = { ...guard, recipes: { stock: 'ra missing' } };
  assert.deepEqual(await select([guard], [broken]), [broken]);
  assert.deepEqual(await select([broken], [broken]), [broken]);
});

test('a new mutant of an unchanged case runs alone, and the rest is counted', async () => {
  const added = { ...mutant, find: 'b' };
  const now = [{ ...stock, mutants: [mutant, added] }, guard];
  const selected = await select([stock], now);
  assert.deepEqual(selected, [{ ...stock, mutants: [added], onlyMutants: true }, guard]);
  assert.equal(leftOutText(now, selected), 'Left out as unchanged: 1 of 2 generated cases, and 1 of 2 mutants.');
});

test("a project's hash depends on names and texts, but not on case.json or the time of a migration", () => {
  const hash = (files: Files) => hashOfProject(writeProject(files));
  const first = hash({ 'migrations/20260101000000_a.exs': '1' });
  assert.equal(hash({ 'migrations/20270101000000_a.exs': '1', 'case.json': '{}' }), first);
  assert.notEqual(hash({ 'migrations/20260101000000_a.exs': '2' }), first);
  assert.notEqual(hash({ 'migrations/20260101000000_b.exs': '1' }), first);
});
