/**
 * Tests `npm install git+file://…` outside the checkout. npm clones the repository and builds the package with dependencies from the
 * registry.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, lstatSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, before, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { directory, elapsedSource, git, type Outcome } from '../cli/netsplit';
import { run } from '../cli/npm';

/** Large dev dependencies that the build does not need. They are left out here, since `npm ci` already checks that they install. */
const unusedTools = /^(?:@biomejs|@microsoft|@types|@vscode)\/|^(?:axe-core|mocha|playwright-core|tm-grammars|typescript)$/;

const snapshot = mkdtempSync(path.join(tmpdir(), 'netsplit-snapshot-'));
after(() => rmSync(snapshot, { recursive: true, force: true }));

/** Commits the working tree to a snapshot repository, so that uncommitted changes are tested too. `test/` is not part of the package. */
before(async () => {
  const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ':!test'], { encoding: 'utf8' });
  for (const file of listed.split('\0')) if (existsSync(file) && lstatSync(file).isFile()) cpSync(file, path.join(snapshot, file));

  const manifest = JSON.parse(readFileSync('package.json', 'utf8'));
  for (const name of Object.keys(manifest.devDependencies)) if (unusedTools.test(name)) delete manifest.devDependencies[name];
  writeFileSync(path.join(snapshot, 'package.json'), JSON.stringify(manifest));

  // With a `resolved` URL, npm takes a package from its cache. Without one, it first fetches the package's version list.
  const registry = (await run('npm', ['config', 'get', 'registry'], snapshot)).stdout.trim().replace(/\/$/, '');
  const lock = JSON.parse(readFileSync('package-lock.json', 'utf8'));
  for (const [folder, entry] of Object.entries<{ name?: string; version: string; resolved?: string }>(lock.packages)) {
    const name = entry.name ?? folder.replace(/^.*node_modules\//, '');
    if (folder !== '') entry.resolved ??= `${registry}/${name}/-/${path.posix.basename(name)}-${entry.version}.tgz`;
  }
  writeFileSync(path.join(snapshot, 'package-lock.json'), JSON.stringify(lock));

  git(snapshot, 'init', '-q', '-b', 'main');
  git(snapshot, 'add', '.');
  git(snapshot, 'commit', '-q', '-m', 'Snapshot');
  // Otherwise each of npm's clones packs the objects again.
  git(snapshot, 'repack', '-adq', '--window=0');
});

/** Returns a bare clone of the snapshot, which the test may delete. */
function repository(t: TestContext): string {
  const root = path.join(directory(t, {}), 'netsplit');
  git(snapshot, 'clone', '-q', '--bare', '.', root);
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

function assertVersion({ stdout }: Outcome): void {
  const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
  const commit = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: snapshot, encoding: 'utf8' });
  assert.equal(stdout, `${version}+${commit.slice(0, 8)}\n`);
}

test('installed from git into a project, netsplit lints with npx', async (t) => {
  const source = repository(t);
  const project = directory(t, { 'package.json': '{}', 'lib/elapsed.ex': elapsedSource });
  await npm(project, 'install', '--save-dev', `git+${pathToFileURL(source)}`);
  rmSync(source, { recursive: true });
  assertFinding(await run('npx', ['--no', 'netsplit', ...check], project));
  assertVersion(await run('npx', ['--no', '--', 'netsplit', '--version'], project));
});

test('installed from git globally, netsplit lints when the source is gone, and can be uninstalled', async (t) => {
  const source = repository(t);
  const project = directory(t, { 'lib/elapsed.ex': elapsedSource });
  const prefix = directory(t, {});
  const command = path.join(prefix, process.platform === 'win32' ? 'netsplit.cmd' : 'bin/netsplit');
  await npm(project, 'install', '--global', '--prefix', prefix, `git+${pathToFileURL(source)}`);
  rmSync(source, { recursive: true });
  assertFinding(await run(command, check, project));
  assertVersion(await run(command, ['--version'], project));

  await npm(project, 'uninstall', '--global', '--prefix', prefix, 'netsplit');
  assert.equal(lstatSync(command, { throwIfNoEntry: false }), undefined);
});
