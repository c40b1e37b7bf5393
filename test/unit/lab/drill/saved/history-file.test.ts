/** A saved history is read back as it was written, or refused with the reason. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { judge } from '../../../../../lab/drill/judge/judge';
import { htmlOf } from '../../../../../lab/drill/picture/document';
import { pictureOf } from '../../../../../lab/drill/picture/picture';
import { parseHistoryFile } from '../../../../../lab/drill/saved/history-file';
import { LabError } from '../../../../../lab/error';
import { historyOf } from '../../../../support/drill-model';

const history = historyOf({ nodes: 3, scenarios: ['cut'], registry: 'horde', delay: 0, data: 'writes', dice: [5, 0, 1] });
const file = { format: 'netsplit-drill-history', version: 1, drills: [history] };
const text = JSON.stringify(file);

test('a history is read back unchanged', () => {
  assert.deepEqual(parseHistoryFile(text), file);
});

test('null counts as absent, and unknown fields are dropped', () => {
  assert.deepEqual(parseHistoryFile(JSON.stringify({ ...file, drills: [{ ...history, stopped: null, later: 1 }] })), file);
});

test('a foreign, newer or damaged file is refused with the reason', () => {
  const refusals: readonly (readonly [string, RegExp])[] = [
    ['', /not a drill history: it is not valid JSON/],
    ['null', /not a drill history/],
    ['{"version": 1, "findings": []}', /not a drill history/],
    [text.slice(0, 500), /damaged or incomplete/],
    [JSON.stringify({ ...file, version: 7, drills: 0 }), /has version 7, .* Update Netsplit/],
    [text.replace('"state":"up"', '"state":"down"'), /damaged: drills\[0\]\.control\.events\[1\]\.state must be one of booting, up/],
    [text.replace('"type":"node"', '"type":"nod"'), /control\.events\[\d+\]\.type must be one of scenario, scenario-end, /],
    [text.replace('"nodes":3', '"nodes":"3"'), /drills\[0\]\.drill\.nodes must be a number/],
    [text.replace('"at":1}', '"at":99999}'), /control\.events must be in the order of time/],
  ];
  for (const [given, message] of refusals) assert.throws(() => parseHistoryFile(given), { name: 'LabError', message });
});

test('a history with any one value changed is refused, or can be judged and drawn', async () => {
  const replacements = fc.constantFrom(undefined, null, -1, 0, 1e9, 0.5, '', 'constructor', '__proto__', true, [], {}, [[]]);
  const property = fc.property(fc.array(fc.nat(), { minLength: 3, maxLength: 10 }), replacements, (path, replacement) => {
    const copy = JSON.parse(text);
    let [parent, key] = [copy.drills, '0'];
    for (const step of path) {
      const keys = typeof parent[key] === 'object' ? Object.keys(parent[key]) : [];
      if (keys.length > 0) [parent, key] = [parent[key], keys[step % keys.length] ?? ''];
    }
    parent[key] = replacement;
    try {
      htmlOf(parseHistoryFile(JSON.stringify(copy)).drills.map((each) => pictureOf(each, judge(each))));
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});
