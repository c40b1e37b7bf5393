/** Tests the evidence request, which returns the findings of given rules for documents that the client generates. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { rules } from '../../core/rules/index';
import { type Evidence, type EvidenceParams, evidenceRequest } from '../../core/workspace/protocol';
import { type Editor, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';
import { election } from './texts';
import { worker } from './transports';

const rule = 'quorum-half-is-not-majority';

const ask = (editor: Editor, params: EvidenceParams) => editor.connection.sendRequest<Evidence>(evidenceRequest, params);

for (const transport of [inMemory, worker]) {
  test(`evidence for a folder includes each finding's code before and after its fix (${transport.name})`, async (t) => {
    const folder = temporaryFolder(t, 'shop');
    const editor = await startEditor(t, transport, { folders: [uriOf(folder)] });
    const uri = uriOf(folder, 'lib/shop/election.ex');
    await editor.open(uri, election);
    const { rules: said, findings } = await ask(editor, { rules: [rule, 'no-such-rule'] });
    assert.deepEqual(
      said.map(({ id }) => id),
      [rule],
    );
    assert.ok(said[0]!.examples.length > 0 && said[0]!.rationale !== '');
    const found = findings.filter((finding) => finding.uri === uri);
    assert.ok(found.length > 0);
    for (const { rule: id, path, before, after } of found) {
      assert.deepEqual([id, path], [rule, 'lib/shop/election.ex']);
      assert.ok(election.includes(before) && after !== undefined && after !== before);
    }
    assert.deepEqual(new Set(findings.map((finding) => finding.rule)), new Set([rule]));
  });
}

test('the evidence request handles strict rules, empty lists and missing files, and rejects invalid parameters', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const optional = rules.filter(({ strict }) => strict).map(({ id }) => id);
  assert.ok(optional.length > 0);
  assert.deepEqual((await ask(editor, { rules: optional, files: [] })).findings, []);
  assert.equal((await ask(editor, { rules: optional, files: [] })).rules.length, optional.length);
  assert.deepEqual(await ask(editor, { rules: [], files: [uriOf(folder, 'lib/shop/clock.ex')] }), { rules: [], findings: [] });
  assert.deepEqual((await ask(editor, { rules: [rule], files: [uriOf(folder, 'lib/shop/nowhere.ex')] })).findings, []);
  // A missing rule list must be an error, because an empty result would look like "no findings".
  await assert.rejects(ask(editor, {} as EvidenceParams));
});
