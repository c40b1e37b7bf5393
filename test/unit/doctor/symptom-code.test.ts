/** Tests the code that `netsplit learn --investigation SYMPTOM --code DIR` generates. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { codeForSymptom } from '../../../doctor/symptom-code';
import { symptoms } from '../../../doctor/symptoms';

test('every symptom has code, named after the project', () => {
  for (const { id } of symptoms) {
    const { files } = codeForSymptom(id, { app: 'kiosk', dependencies: [], files: new Map() });
    assert.notEqual(files.length, 0, id);
    for (const { path, text } of files) assert.doesNotMatch(path + text, /my_app|MyApp/, id);
  }
});
