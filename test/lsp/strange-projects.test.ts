/** Tests malicious or careless projects: the server must not hang or read outside them. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { type ProjectReview, reviewOfProject } from '../../core/workspace/protocol';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { election } from './texts';
import { stdio } from './transports';

const isWindows = process.platform === 'win32';

test('project files that are symlinks to devices or pipes do not hang the server', { skip: isWindows, timeout: 60_000 }, async (t) => {
  for (const endless of ['/dev/zero', 'pipe']) {
    const folder = temporaryFolder(t, 'shop');
    execFileSync('mkfifo', [path.join(folder, 'pipe')]);
    for (const name of ['.netsplit.json', '.gitignore', 'mix.lock', 'lib/other.ex', 'Dockerfile']) {
      rmSync(path.join(folder, name), { force: true });
      symlinkSync(endless === 'pipe' ? path.join(folder, endless) : endless, path.join(folder, name));
    }
    const editor = await startEditor(t, stdio, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all' } });
    const uri = uriOf(folder, 'lib/shop/election.ex');
    await editor.open(uri, election);
    assert.equal((await editor.diagnostics(uri)).length, 2);
    assert.equal(await editor.shutdown(), 0);
  }
});

test('without a repository, a mix.exs above the open folder does not make its folder a project', async (t) => {
  const home = temporaryFolder(t, 'shop');
  rmSync(path.join(home, '.git'), { recursive: true });
  const [open, lone] = [path.join(home, 'work/project'), path.join(home, 'notes')];
  mkdirSync(lone, { recursive: true });
  cpSync(path.join(home, 'lib'), path.join(open, 'lib'), { recursive: true });
  const editor = await startEditor(t, stdio, { folders: [uriOf(open)] });
  const projectOf = (uri: string) => editor.connection.sendRequest<ProjectReview>(reviewOfProject, { uri });
  for (const folder of [open, lone]) assert.deepEqual(await projectOf(uriOf(folder, 'lib/a.ex')), { none: 'noProject' });
  cpSync(path.join(home, 'mix.exs'), path.join(open, 'mix.exs'));
  await editor.changeFiles([{ uri: uriOf(open, 'mix.exs'), type: 1 }]);
  const review = await projectOf(uriOf(open, 'lib/a.ex'));
  assert.equal('root' in review && review.root, uriOf(open));
});
