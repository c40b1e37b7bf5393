/** Tests the report formats that GitHub and GitLab read. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { createLineHashes } from '../../cli/src/format/line-hash';
import { directory, elapsedSource, netsplit } from './netsplit';

const report = async (format: string, cwd: string, env = {}, ...flags: string[]) =>
  (await netsplit(['check', '--format', format, ...flags], { cwd, env })).stdout;
const sarif = async (cwd: string, env = {}, ...flags: string[]) => JSON.parse(await report('sarif', cwd, env, ...flags)).runs[0];

test('paths are relative to the repository root, and fingerprints do not depend on that root', async (t) => {
  const root = directory(t, { 'backend/lib/a.ex': elapsedSource });
  const cwd = path.join(root, 'backend');
  const [alone] = JSON.parse(await report('gitlab', directory(t, { 'lib/a.ex': elapsedSource })));
  const expect = async (file: string, base: string, env = {}) => {
    assert.ok((await report('github', cwd, env)).startsWith(`::warning file=${file},`));
    const [{ location, fingerprint }] = JSON.parse(await report('gitlab', cwd, env));
    assert.deepEqual([location.path, fingerprint], [file, alone.fingerprint]);
    const { results, originalUriBaseIds } = await sarif(cwd, env);
    assert.equal(results[0].locations[0].physicalLocation.artifactLocation.uri, file);
    assert.equal(results[0].partialFingerprints['netsplit/v1'], alone.fingerprint);
    assert.equal(originalUriBaseIds.SRCROOT.uri, `${pathToFileURL(base).href}/`);
  };
  await expect('backend/lib/a.ex', root);
  await expect('backend/lib/a.ex', root, { GITHUB_WORKSPACE: path.dirname(root) });
  rmSync(path.join(root, '.git'), { recursive: true });
  await expect('backend/lib/a.ex', root, { GITHUB_WORKSPACE: root });
  await expect('backend/lib/a.ex', root, { CI_PROJECT_DIR: root });
  await expect('lib/a.ex', cwd, { CI_PROJECT_DIR: cwd });
});

test('sarif: suppressed findings are omitted in GitHub Actions or by a flag, and the others keep their fingerprints', async (t) => {
  const suppressed = elapsedSource.replace('    Time.diff', '    # netsplit:disable-for-next-line clock-wall-elapsed -- for a log\n$&');
  const cwd = directory(t, { 'a.ex': suppressed + elapsedSource.replace('Elapsed', 'Other') });
  const { results } = await sarif(cwd);
  assert.equal(results.length, 2);
  const { suppressions: _, ...open } = results[1];
  assert.deepEqual((await sarif(cwd, { GITHUB_ACTIONS: 'true' })).results, [open]);
  assert.deepEqual((await sarif(cwd, {}, '--sarif-suppressed', 'omit')).results, [open]);
  assert.deepEqual((await sarif(cwd, { GITHUB_ACTIONS: 'true' }, '--sarif-suppressed', 'include')).results, results);
});

test('sarif: descriptions have at most 1024 characters, braces are escaped, and results have a line hash', async (t) => {
  const text = 'defmodule A do\n  def put(s) do\n    {:ok, r} = :ra.process_command(s, :x)\n    r\n  end\nend\n';
  const cwd = directory(t, { 'a.ex': text });
  const { tool, results } = await sarif(cwd);
  for (const { id, fullDescription } of tool.driver.rules) assert.ok(fullDescription.text.length <= 1024, id);
  const [{ message }] = JSON.parse(await report('json', cwd)).findings;
  assert.match(message, /\{/);
  assert.equal(results[0].message.text, message.replaceAll('{', '{{').replaceAll('}', '}}'));
  assert.equal(results[0].partialFingerprints.primaryLocationLineHash, createLineHashes(text)(3));
});

test("line hashes match those of GitHub's SARIF upload action", () => {
  assert.equal(createLineHashes('')(1), 'c129715d7a2bc9a3:1');
  for (const text of [' a\nb\n  \t\tc\n d', ' a\r\nb\r\n  \t\tc\r\n d'])
    assert.deepEqual([1, 2, 3, 4].map(createLineHashes(text)), [
      '271789c17abda88f:1',
      '54703d4cd895b18:1',
      '180aee12dab6264:1',
      'a23a3dc5e078b07b:1',
    ]);
  assert.match(createLineHashes('line\n'.repeat(50))(2), /:2$/);
});

test('in GitHub Actions, no line of the default format looks like a compiler error', async (t) => {
  const cwd = directory(t, { 'a.ex': 'Node.connect("shop@10.0.0.1")\n' });
  const report = async (...args: readonly string[]) =>
    (await netsplit(['check', ...args], { cwd, env: { GITHUB_ACTIONS: 'true' } })).stdout;
  const compilerError = /^\S+:\d+:\d+: /m;
  assert.match(await report('--format', 'concise'), compilerError);
  assert.match(await report(), /node-name-as-string/);
  assert.doesNotMatch(await report(), compilerError);
});
