import assert from 'node:assert/strict';
import test from 'node:test';
import { codeForDecision } from '../../../../design/code/code';
import { decide, isGoodFit } from '../../../../design/decide/decide';
import { kinds } from '../../../../design/decide/kinds/index';
import { factsOf } from '../../../support/snippet-needs';
import { snippets } from '../../../support/snippets';

const loss = /can lose acknowledged writes/;

test('Mnesia is no good fit for any kind, also where Khepri holds too little', () => {
  const offering = Object.entries(kinds).filter(([, { fits }]) => 'mnesia' in fits);
  assert.notEqual(offering.length, 0);
  for (const [kind] of offering)
    for (const answers of [{}, { survives: true, runs: ['embedded'], gigabytes: 10 }]) {
      const { chosen, recommended } = decide({ kind, option: 'mnesia', ...answers });
      assert.equal(isGoodFit(chosen ?? recommended ?? assert.fail(kind)), false, kind);
    }
});

test('choosing Mnesia gives its code, with the loss first and without a claim of fault tests', async () => {
  const decision = decide({ kind: 'metadata', option: 'mnesia', name: 'routes' });
  assert.match(decision.chosen?.sentence ?? '', /^Replicated Mnesia can lose acknowledged writes.*Khepri/);
  const { files, tested } = codeForDecision(
    decision,
    await factsOf({ 'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop]\nend\n' }),
  );
  const modules = files.filter(({ path }) => path.startsWith('lib/shop/routes'));
  assert.equal(modules.length, 2);
  for (const { text } of modules) assert.match(text.split('\n')[2] ?? '', loss);
  assert.match(tested?.text ?? '', /^In tests, it lost acknowledged writes/);
});

test('every Mnesia snippet opens with the loss', () => {
  const own = snippets.filter(({ prefix }) => prefix.startsWith('mnesia-'));
  assert.equal(own.length, 5);
  for (const { prefix, description, body } of own) {
    assert.match(description, /^(?:For \S+ )?Warning: [^.]*can lose acknowledged writes; prefer Khepri/, prefix);
    assert.match(body.slice(0, 3).join(' '), loss, prefix);
  }
});
