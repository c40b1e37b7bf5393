/** The first entry of the light bulb for classic bugs that are added to `examples/inventory`. */
import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { DiagnosticSeverity } from 'vscode-languageserver/node';
import { read } from '../cli/netsplit';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

/** Applies the first action of the file's first squiggle, which must match `title`. */
async function fix(t: TestContext, name: string, title: RegExp) {
  const folder = temporaryFolder(t);
  cpSync('examples/inventory', folder, { recursive: true });
  cpSync('test/fixtures/four-bugs/lib', path.join(folder, 'lib'), { recursive: true });
  for (const file of ['.netsplit.json', 'lib/inventory/lease.ex']) rmSync(path.join(folder, file));
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const uri = uriOf(folder, 'lib/depot', name);
  await editor.open(uri, read(folder, `lib/depot/${name}`));
  // Returns once the whole project has been read.
  await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  const squiggles = async () => (await editor.diagnostics(uri)).filter(({ severity = 0 }) => severity <= DiagnosticSeverity.Warning);
  const [{ range } = assert.fail('no squiggle')] = await squiggles();
  const [action = assert.fail('no action')] = await editor.codeActions(uri, range);
  assert.match(action.title, title);
  await editor.apply(action);
  return { text: editor.textOf(uri), left: await squiggles() };
}

test('the election edit requires a majority of the configured members', async (t) => {
  const { text } = await fix(t, 'election.ex', /^Require a majority/);
  assert.ok(text.includes('\n    if leader_dead?() and may_lead?() do\n      become_leader()\n'), text);
  assert.match(text, /Application\.fetch_env!\(:inventory, :members\)/);
});

test('the lease edit switches both clock reads to monotonic time', async (t) => {
  const { text, left } = await fix(t, 'lease.ex', /monotonic/);
  assert.deepEqual([text.match(/System\.monotonic_time\(:millisecond\)/g)?.length, left], [2, []]);
  assert.doesNotMatch(text, /system_time/);
});

test('the lost-update edit inserts a compare-and-set that tries again', async (t) => {
  const { text, left } = await fix(t, 'counter.ex', /compare-and-set/);
  assert.match(text, /\n {4}case Storage\.compare_and_set\(key, value, value - 1\) do\n {6}\{:error, :conflict\} -> decrement\(key\)\n/);
  assert.deepEqual(left, []);
});
