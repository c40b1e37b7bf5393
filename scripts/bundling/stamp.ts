// Skips the build if dist/ is up to date, because `npm ci`, `npm start` and `npm test` each trigger a build.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../root';

const sourceFolders = ['cli', 'client', 'core', 'design', 'docs/rules', 'doctor', 'host', 'lab', 'scripts', 'server', 'snippets'];
const rootConfigFiles = ['package.json', 'tsconfig.json', 'package-lock.json'];

/** Calls `build` unless neither the sources nor the `outputs` have changed since it last ran. */
export async function buildIfStale(outputs: readonly string[], build: () => Promise<void>): Promise<void> {
  const sources = stampOfSources();
  const file = path.join(root, 'out/built.txt');
  const stamp = () => `${process.version} ${sources} ${stampOf(outputs)}`;
  if (existsSync(file) && readFileSync(file, 'utf8') === stamp()) return;
  await build();
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, stamp());
}

/** A hash that changes when a source, or one of the files and folders in `more`, is edited, added or removed. */
export function stampOfSources(more: readonly string[] = []): string {
  return stampOf([...sourceFolders, ...rootConfigFiles, ...more].flatMap(filesAt));
}

function filesAt(name: string): readonly string[] {
  const place = path.join(root, name);
  if (!statSync(place, { throwIfNoEntry: false })?.isDirectory()) return [name];
  return readdirSync(place, { recursive: true }).map((file) => `${name}/${file}`);
}

function stampOf(names: readonly string[]): string {
  const hash = createHash('sha256');
  for (const name of names) {
    const stat = statSync(path.join(root, name), { throwIfNoEntry: false });
    hash.update(`${name} ${stat?.size} ${stat?.ctimeMs}\n`);
  }
  return hash.digest('hex');
}
