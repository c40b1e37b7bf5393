/** Runs the build as a user for whom file permissions count: root may read and write everything. */
import { chmodSync, copyFileSync, mkdtempSync, readdirSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** Options for `netsplit()`: the user `nobody` where the tests run as root, else the current user. */
export const nobody = process.getuid?.() === 0 ? { uid: 65534 } : {};

// The files that tests write have to be readable for that user.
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
  chmodSync(folder, 0o755);
  const copy = (file: string): string => {
    const target = path.join(folder, path.basename(file));
    copyFileSync(file, target);
    chmodSync(target, 0o755);
    return target;
  };
  const build = path.dirname(script);
  for (const name of readdirSync(build)) if (name.endsWith('.js')) copy(path.join(build, name));
  const node = realpathSync(process.execPath);
  return { node: isExecutableByAll(node) ? node : copy(node), script: path.join(folder, path.basename(script)) };
}

function isExecutableByAll(file: string): boolean {
  const parent = path.dirname(file);
  return (statSync(file).mode & 0o001) !== 0 && (parent === file || isExecutableByAll(parent));
}
