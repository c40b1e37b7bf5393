/** Which change *Review My Changes* takes, in real git repositories. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { findChange } from '../../../../client/src/chat/change.node';

test('the change is what is uncommitted in the folder, or else the branch since its nearest merge base, or else none', async (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'netsplit-change-'));
  t.after(() => rmSync(root, { recursive: true }));
  const app = path.join(root, 'app');
  const identity = ['user.name=a', 'user.email=a@example.com', 'commit.gpgsign=false'].flatMap((each) => ['-c', each]);
  const git = (...args: string[]) => execFileSync('git', [...identity, ...args], { cwd: root, encoding: 'utf8' }).trim();
  const commit = (file: string): string => {
    writeFileSync(path.join(root, file), file);
    git('add', '.');
    git('commit', '-qm', file);
    return git('rev-parse', 'HEAD');
  };
  mkdirSync(app);
  await assert.rejects(findChange(app));
  git('init', '-qb', 'main');
  git('config', 'status.showUntrackedFiles', 'no');
  writeFileSync(path.join(app, 'new.ex'), '');
  assert.deepEqual(await findChange(app), { kind: 'uncommitted' });
  const stale = commit('app/old.ex');
  git('branch', 'develop');
  git('branch', 'master');
  const pushed = commit('app/a.ex');
  assert.equal(await findChange(app), undefined);
  git('checkout', '-q', 'develop');
  commit('app/next.ex');
  assert.deepEqual(await findChange(app), { kind: 'branch', base: stale });
  git('checkout', '-q', 'main');
  git('update-ref', 'refs/remotes/origin/main', pushed);
  const unpushed = commit('app/b.ex');
  assert.deepEqual(await findChange(app), { kind: 'branch', base: pushed });
  git('checkout', '-qb', 'feature');
  commit('beside.md');
  writeFileSync(path.join(root, 'notes.md'), '');
  assert.equal(await findChange(app), undefined);
  commit('app/c.ex');
  git('checkout', '-q', 'main');
  commit('app/d.ex');
  git('checkout', '-q', 'feature');
  assert.deepEqual(await findChange(app), { kind: 'branch', base: unpushed });
});
