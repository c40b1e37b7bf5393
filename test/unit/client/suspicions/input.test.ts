/** What the tool that marks suspicions accepts from an assistant. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { checkSuspicions, maxLengths, maxSuspicions } from '../../../../client/src/suspicions/input';

const source = ['def run do', '\tvalue  = get(key)', '  put(key, value + 1)', 'end', ...Array(10).fill(''), 'get(key)'].join('\r\n');
const sound = { line: 2, quote: 'value = get(key)', rating: 'serious', title: 'Lost update', steps: 'Two read.', fix: 'Lock.' };

function outcomeOf(changes: object): number | string {
  const checked = checkSuspicions([{ ...sound, ...changes }], source);
  return 'problems' in checked ? checked.problems.join('\n') : (checked.suspicions[0]?.line ?? 0);
}

test('a suspicion stands at the nearest line with its quote, whatever the white space', () => {
  assert.equal(outcomeOf({}), 2);
  assert.equal(outcomeOf({ line: 7 }), 2);
  assert.equal(outcomeOf({ line: 13, quote: 'get(key)' }), 15);
  assert.equal(outcomeOf({ quote: 'get(key)\r\n    put(key,' }), 2);
  assert.equal(outcomeOf({ quote: 'end' }), 4);
});

test('a false or distant quote is refused, with what to correct', () => {
  for (const quote of ['value = fetch(key)', 'key', 'get(key)\nend of story'])
    assert.match(`${outcomeOf({ quote })}`, /`quote` is not in the file/);
  assert.match(`${outcomeOf({ line: 8 })}`, /not at line 8\. The nearest match is line 2\./);
});

test('a missing, mistyped or overlong field is named', () => {
  const wrong = { line: [0, 1.5, '2'], rating: ['high'], quote: [' \n'], title: ['x'.repeat(201)], steps: [['a']], fix: [7] };
  for (const [name, values] of Object.entries(wrong))
    for (const value of [undefined, ...values])
      assert.match(`${outcomeOf({ [name]: value })}`, new RegExp(`^Suspicion 1: \`${name}\` must`));
});

test('one wrong suspicion refuses the call, as do too many', () => {
  for (const given of [undefined, {}, [sound, null], Array(6).fill(sound)]) assert.ok('problems' in checkSuspicions(given, source));
  assert.deepEqual(checkSuspicions([], source), { suspicions: [] });
});

test('a title is one line without control characters, and keeps its markup as text', () => {
  const checked = checkSuspicions([{ ...sound, title: '**a**\n\u202e[b](command:c)\u0007' }], source);
  assert.equal('suspicions' in checked && checked.suspicions[0]?.title, '**a** [b](command:c)');
});

test('the manifest’s schema has the same limits', () => {
  const { suspicions } = JSON.parse(readFileSync('package.json', 'utf8')).contributes.languageModelTools[0].inputSchema.properties;
  assert.equal(suspicions.maxItems, maxSuspicions);
  for (const [name, most] of Object.entries(maxLengths)) assert.equal(suspicions.items.properties[name].maxLength, most);
});
