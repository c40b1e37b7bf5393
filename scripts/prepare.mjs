// npm's `prepare` script: builds dist/ after `npm ci`, for `npm pack`, and when the package is installed from git or from a folder.
// It is JavaScript because it may run before any dependency is installed, when nothing can compile TypeScript.
import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const root = realpathSync(path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..'));
const { env } = process;
const isGitClone = /[\\/]_cacache[\\/]tmp[\\/]git-clone[^\\/]*$/.test(root);

if (!existsSync(path.join(root, 'node_modules/esbuild'))) installDependencies();
// In its clone of a git dependency npm runs `prepare` twice: in a nested `npm install`, which has this variable set, and then to pack the clone.
const isNested = env._PACOTE_NO_PREPARE_ !== undefined;
if (!(isGitClone && isNested))
  execFileSync(process.execPath, ['scripts/run.mjs', 'scripts/build.ts', '--quiet'], { cwd: root, stdio: 'inherit' });
if (isGitClone && !isNested) unlinkFromGlobalFolder();

/**
 * A global install does not install the development dependencies that the build needs.
 * @returns {void}
 */
function installDependencies() {
  const local = ['--global=false', '--location=project', `--prefix=${root}`];
  const args = [env.npm_execpath, 'ci', ...local, '--include=dev', '--include=optional', '--ignore-scripts'];
  // Standard output belongs to the outer npm, which may be writing JSON.
  execFileSync(process.execPath, args, { cwd: root, stdio: ['ignore', process.stderr, process.stderr] });
}

/**
 * The nested `npm install` inherits `--global`, so it replaces the package's global folder with a link to the temporary clone. npm would unpack
 * through that link and then delete the clone, leaving a `netsplit` command that points nowhere. This puts the empty folder back.
 * @returns {void}
 */
function unlinkFromGlobalFolder() {
  const prefix = env.npm_config_global_prefix;
  if (prefix === undefined) return;
  const folder = path.join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', env.npm_package_name);
  if (!existsSync(folder) || !lstatSync(folder).isSymbolicLink() || realpathSync(folder) !== root) return;
  unlinkSync(folder);
  mkdirSync(folder);
}
