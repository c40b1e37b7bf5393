/** `npm install git+file://…` outside the checkout. npm builds the package in a clone of its own, with packages from its registry. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, lstatSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { directory, elapsed, git, type Outcome } from '../cli/netsplit';
import { run } from '../cli/npm';

/** A new repository with the files of the working tree, so that changes count before they are committed. */
function snapshot(t: TestContext): string {
  const root = directory(t, {});
  const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], { encoding: 'utf8' });
  for (const file of listed.split('\0')) if (existsSync(file) && lstatSync(file).isFile()) cpSync(file, path.join(root, file));
  git(root, 'init', '-q', '-b', 'main');
  git(root, 'add', '.');
  git(root, 'commit', '-q', '-m', 'Snapshot');
  return root;
}

async function npm(cwd: string, ...args: readonly string[]): Promise<void> {
  const { status, stderr } = await run('npm', [...args, '--prefer-offline', '--no-audit', '--no-fund'], cwd);
  assert.equal(status, 0, stderr);
}

const check = ['check', '--format', 'json', '--no-cache', 'lib'];

function assertFinding({ status, stdout, stderr }: Outcome): void {
  assert.equal(status, 1, stderr);
  const [finding, ...others] = JSON.parse(stdout).findings;
  assert.deepEqual([finding.rule, finding.path, others], ['clock-wall-elapsed', 'lib/elapsed.ex', []]);
  assert.ok(readFileSync(new URL(finding.help), 'utf8').startsWith('# clock-wall-elapsed\n'));
}

test('installed from git into a project, netsplit lints with npx', async (t) => {
  const source = snapshot(t);
  const project = directory(t, { 'package.json': '{}', 'lib/elapsed.ex': elapsed });
  await npm(project, 'install', '--save-dev', `git+${pathToFileURL(source)}`);
  rmSync(source, { recursive: true });
  assertFinding(await run('npx', ['--no', 'netsplit', ...check], project));
});

test('installed from git globally, netsplit lints when the source is gone, and can be uninstalled', async (t) => {
  const source = snapshot(t);
  const project = directory(t, { 'lib/elapsed.ex': elapsed });
  const prefix = directory(t, {});
  const command = path.join(prefix, process.platform === 'win32' ? 'netsplit.cmd' : 'bin/netsplit');
  await npm(project, 'install', '--global', '--prefix', prefix, `git+${pathToFileURL(source)}`);
  rmSync(source, { recursive: true });
  assertFinding(await run(command, check, project));

  await npm(project, 'uninstall', '--global', '--prefix', prefix, 'netsplit');
  assert.equal(lstatSync(command, { throwIfNoEntry: false }), undefined);
});
