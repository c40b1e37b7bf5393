/** What an assistant gets of the edits that were tried. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { unifiedDiff } from '../../../../../cli/src/check/patch';
import { sectionLines } from '../../../../../cli/src/lab/paint';
import { patchSection, unprovenFixSections } from '../../../../../cli/src/race/fix/text';
import { saidTo } from '../../../../support/audience';

const target = { file: '/shop/lib/shop.ex', shown: 'lib/shop.ex' };

test('the proven edits are a patch, unless that would quote a secret', () => {
  const change = { target, before: 'a\n\nb\n', after: 'a\n\n  lock()\nb\n' };
  assert.equal(`${sectionLines(patchSection([change])).join('\n')}\n`, `No file was changed. The edits:\n${unifiedDiff(change)}`);
  const secret = 'connect(password: "s3cr3t-Xq81mmTTa0")';
  const text = sectionLines(patchSection([{ target, before: `${secret}\n`, after: `lock(fn -> ${secret} end)\n` }])).join('\n');
  assert.doesNotMatch(text, /s3cr3t/);
  assert.match(text, /hides a secret/);
});

test('an edit that needs review comes with its diff, and the advice to ask the user', () => {
  const edit = { title: 'Lock the row', caveats: [], files: [{ path: 'lib/shop.ex', before: 'a\n', after: 'lock()\na\n' }] };
  const fix = { status: 'unproven', tried: [], withheld: { edit, because: 'not-run', reason: 'lib/audit.ex:4 never ran.' } };
  const chosen = { name: 'lib/shop.ex:1', finding: { failure: { rule: 'race-not-serializable' } } };
  const [section = {}] = saidTo('assistant', 'race', () => unprovenFixSections([{ chosen, fix } as never], String));
  assert.match(sectionLines(section).join('\n'), /Not applied: Lock the row.+\+lock\(\).+Not fully run: lib\/audit\.ex:4.+Ask the user/s);
});
