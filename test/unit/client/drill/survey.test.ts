/** Tests the arguments that the editor passes to `drill --explore`, and the function list that it shows for confirmation. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { describeUnconfirmedFunctions, parseExploreList } from '../../../../client/src/drill/survey';
import { mergeJobAndSettingArguments } from '../../../../client/src/lab/settings';

test('exploration flags in the settings apply only to a run that already has `--explore`', () => {
  const shaping = ['--explore-with=Shop.pay/1', '--seed', '7', '--explore-without', 'Shop'];
  const settings = ['--explore', ...shaping, '--nodes', '2'];
  assert.deepEqual(mergeJobAndSettingArguments('drill', ['a.drill.exs'], settings), ['a.drill.exs', '--nodes', '2']);
  assert.deepEqual(mergeJobAndSettingArguments('drill', ['--explore'], settings), settings);
  assert.ok(mergeJobAndSettingArguments('race', [], ['--seed', '7']).includes('7'));
});

test('only unconfirmed functions are listed, and a truncated list gives the number omitted', () => {
  const functions = Array.from({ length: 30 }, (_, index) => `Shop.add/${index}`);
  const survey = { functions, leftOut: [{ name: 'Shop.pay/1', reason: 'it opens a port' }] };
  assert.equal(describeUnconfirmedFunctions(survey, [...functions, 'Shop.gone/0']), undefined);
  const one = describeUnconfirmedFunctions(survey, functions.slice(1))!;
  assert.match(one.brief, /1 function .* the 29 .*:\nShop.add\/0\n\nLeft out:\nShop.pay\/1: it opens a port$/);
  assert.equal(one.brief, one.whole);
  const all = describeUnconfirmedFunctions(survey, [])!;
  assert.match(all.brief, /Shop.add\/10\nand 19 more\n/);
  assert.ok(all.whole.includes(functions.join('\n')));
});

test('parseSurvey returns undefined for unrelated output', () => {
  for (const text of ['', 'Usage: netsplit drill', 'null', '{"findings":[]}']) assert.equal(parseExploreList(text), undefined);
});
