/** Resolves Git LFS pointers from the local store. Git's own smudge filter is avoided because it would download missing content. */
import { chmodSync, copyFileSync, lstatSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Git } from './git';

const lfsPointerPattern = /^version https:\/\/git-lfs\.github\.com\/spec\/v1\r?\noid sha256:([\da-f]{64})\r?\nsize (\d+)\s*$/;
const maxPointerBytes = 1024;

/** Replaces `file`, if it is a pointer, with its content from the local store of the repository at `top`. */
export async function resolvePointer(git: Git, top: string, file: string): Promise<'plain' | 'resolved' | 'missing'> {
  const stat = lstatSync(file);
  const [, id, size] = (stat.isFile() && stat.size < maxPointerBytes && lfsPointerPattern.exec(readFileSync(file, 'utf8'))) || [];
  if (id === undefined) return 'plain';
  const object = path.join(await storeOf(git, top), 'objects', id.slice(0, 2), id.slice(2, 4), id);
  if (statSync(object, { throwIfNoEntry: false })?.size !== Number(size)) return 'missing';
  copyFileSync(object, file);
  chmodSync(file, stat.mode);
  return 'resolved';
}

const lfsStoreCache = new WeakMap<Git, string>();

async function storeOf(git: Git, top: string): Promise<string> {
  const known = lfsStoreCache.get(git);
  if (known !== undefined) return known;
  const configured = (await git.run(['config', '--get', 'lfs.storage'])).output.trim();
  const store = path.resolve(top, await git.read(['rev-parse', '--git-common-dir']), configured || 'lfs');
  lfsStoreCache.set(git, store);
  return store;
}
