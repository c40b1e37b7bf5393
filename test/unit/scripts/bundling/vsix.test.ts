/** Tests the manifest that F5, the VSIX and the web extension get. */
import assert from 'node:assert/strict';
import test from 'node:test';
import Ajv from 'ajv';
import { labRules } from '../../../../core/lint/lab-rules';
import { rules } from '../../../../core/rules';
import { stageAssets } from '../../../../scripts/bundling/vsix';
import { directory, read } from '../../../cli/netsplit';

test('the staged `netsplit.rules` describes every rule, and rejects typos', (t) => {
  const stage = directory(t, {});
  stageAssets(stage);
  const setting = JSON.parse(read(stage, 'package.json')).contributes.configuration[0].properties['netsplit.rules'];
  for (const { id, summary } of [...rules, ...labRules]) assert.equal(setting.properties[id]?.description, summary);

  const ajv = new Ajv({ strict: false });
  assert.equal(ajv.validate(setting, { 'clock-wall-elapsed': 'off' }), true);
  assert.equal(ajv.validate(setting, { 'clock-wall-elapse': 'off' }), false);
  assert.equal(ajv.validate(setting, { 'clock-wall-elapsed': 'of' }), false);
});
