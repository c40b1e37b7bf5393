/** Tests the manifest that F5, the VSIX and the web extension get. */
import assert from 'node:assert/strict';
import test from 'node:test';
import Ajv from 'ajv';
import { parse } from 'jsonc-parser';
import { labRules } from '../../../../core/lint/lab-rules';
import { rules } from '../../../../core/rules';
import { stageAssets } from '../../../../scripts/bundling/vsix';
import { directory, read } from '../../../cli/netsplit';
import { releases } from '../../../releases/contract';

test('the staged `netsplit.rules` describes every rule, accepts those of each release, and rejects typos', (t) => {
  const stage = directory(t, {});
  stageAssets(stage);
  const setting = JSON.parse(read(stage, 'package.json')).contributes.configuration[0].properties['netsplit.rules'];
  for (const { id, summary } of [...rules, ...labRules]) assert.equal(setting.properties[id]?.description, summary);

  const ajv = new Ajv({ strict: false });
  for (const release of releases) {
    for (const file of ['config-every-rule.json', 'config-keys.json'])
      assert.ok(ajv.validate(setting, parse(read(`test/releases/${release}`, file)).rules), `${release}: ${ajv.errorsText()}`);
  }
  assert.equal(ajv.validate(setting, { 'clock-wall-elapse': 'off' }), false);
  assert.equal(ajv.validate(setting, { 'clock-wall-elapsed': 'of' }), false);
});
