// The steps of action.yml that run before Netsplit is built. It is JavaScript because an old Node may start it; tsc checks it.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '../..');
const { GITHUB_OUTPUT = '', RUNNER_TEMP = '', PATH = '' } = process.env;
const searchPath = [path.dirname(process.execPath), ...PATH.split(path.delimiter)];

/** Large tools that the build does not load. */
const unusedTools = /^(?:@biomejs|@microsoft|@types|@types-26|@vscode)\/|^(?:axe-core|mocha|playwright-core|tm-grammars|typescript)$/;

try {
  const [step, target = ''] = process.argv.slice(2);
  if (step === 'node') outputNodePath();
  else if (step === 'identify') identify();
  else if (!isBuilt(target)) build(target);
} catch (error) {
  console.error(`::error title=netsplit::${/** @type {Error} */ (error).message.replace(/\s+/g, ' ')}`);
  process.exitCode = 2;
}

/** Sets the step output `path` to the running Node. Throws if it cannot build Netsplit. */
function outputNodePath() {
  if (Number.parseInt(process.versions.node, 10) < 26 || !searchPath.some((folder) => existsSync(path.join(folder, 'npm'))))
    throw new Error('Netsplit needs Node.js 26 or later, with npm.');
  setOutputs({ path: process.execPath });
}

/**
 * Outputs the build's cache key and path. The key hashes the sources, because an action's folder has no `.git` and a ref such as `main`
 * moves.
 */
function identify() {
  const hash = createHash('sha256').update(`${process.version} ${process.platform} ${process.arch}`);
  for (const file of sourcesIn('.')) hash.update(`\0${file}\0`).update(readFileSync(path.join(root, file)));
  const key = `netsplit-build-${hash.digest('hex').slice(0, 24)}`;
  const target = path.join(RUNNER_TEMP, key);
  setOutputs({ node: process.execPath, key, path: target, exists: String(isBuilt(target)) });
}

/**
 * Builds in a copy, because the action's folder may be a part of the user's checkout.
 * @param {string} target
 */
function build(target) {
  const copy = mkdtempSync(path.join(RUNNER_TEMP, 'netsplit-sources-'));
  /** @type {(program: string, ...args: string[]) => void} */
  const run = (program, ...args) => {
    const env = { ...process.env, PATH: searchPath.join(path.delimiter) };
    const { status, error } = spawnSync(program, args, { cwd: copy, env, stdio: ['ignore', 'inherit', 'inherit'], timeout: 600_000 });
    if (status !== 0) throw new Error(`Netsplit could not be built: \`${program} ${args[0]}\` failed. ${error?.message ?? 'See the log.'}`);
  };
  try {
    for (const file of sourcesIn('.')) cpSync(path.join(root, file), path.join(copy, file));
    const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
    for (const name of Object.keys(manifest.devDependencies)) if (unusedTools.test(name)) delete manifest.devDependencies[name];
    writeFileSync(path.join(copy, 'package.json'), JSON.stringify(manifest));
    run('npm', 'ci', '--include=dev', '--include=optional', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund');
    run(process.execPath, 'scripts/run.mjs', 'scripts/action/build.ts');
    rmSync(target, { recursive: true, force: true });
    renameSync(path.join(copy, 'out/action'), target);
    setOutputs({ built: 'true' });
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** @param {string} target */
function isBuilt(target) {
  return existsSync(path.join(target, 'dist/action.js'));
}

/**
 * @param {string} folder
 * @returns {string[]}
 */
function sourcesIn(folder) {
  const files = readdirSync(path.join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    if (/^(?:\..*|node_modules|dist|out|test|examples)$/.test(file)) return [];
    return entry.isDirectory() ? sourcesIn(file) : entry.isFile() ? [file] : [];
  });
  return files.sort();
}

/** @param {Record<string, string>} outputs */
function setOutputs(outputs) {
  for (const [name, value] of Object.entries(outputs)) appendFileSync(GITHUB_OUTPUT, `${name}=${value}\n`);
}
