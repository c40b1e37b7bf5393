/** Runs the built CLI as a non-root user, since root bypasses file permissions. */
import { chmodSync, cpSync, mkdtempSync, readdirSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** Options for `netsplit()`: the user `nobody` where the tests run as root, else the current user. */
export const nobody = process.getuid?.() === 0 ? { uid: 65534 } : {};

// Files written by tests must be readable by `nobody`.
process.umask(0o022);

const commands = new Map<string, { node: string; script: string }>();

/** A copy of the build that every user can run. The clone may be in root's home, and so may Node. */
export function readableCommand(script: string) {
  const command = commands.get(script) ?? copyCommand(script);
  commands.set(script, command);
  return command;
}

function copyCommand(script: string) {
  const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-build-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  const root = path.resolve(script, '../..');
  for (const part of ['package.json', 'dist', 'docs/rules']) cpSync(path.join(root, part), path.join(folder, part), { recursive: true });
  const installed = realpathSync(process.execPath);
  const node = isExecutableByAll(installed) ? installed : path.join(folder, 'node');
  if (node !== installed) cpSync(installed, node);
  for (const entry of ['.', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })]) chmodSync(path.join(folder, entry), 0o755);
  return { node, script: path.join(folder, path.relative(root, script)) };
}

function isExecutableByAll(file: string): boolean {
  const parent = path.dirname(file);
  return (statSync(file).mode & 0o001) !== 0 && (parent === file || isExecutableByAll(parent));
}
