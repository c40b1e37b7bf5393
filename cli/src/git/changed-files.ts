/** Lists the files of any type that differ from a commit, for `--changed-since` in `race` and `drill`. */
import path from 'node:path';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import type { Changes } from '../../../lab/race/from-tests/changed/code';
import { Failure } from '../failure';
import { matchesBlobId, mergeBase, readBlobs } from './files-at-commit';
import { gitRecords } from './run-git';

const isElixirSource = (file: string) => /\.exs?$/.test(file);

/** Leaves out files that git ignores or has marked as skipped. A rename counts as a deletion plus an addition. */
export function readChanges(reference: string, cwd: string): Changes {
  const flag = `\`--changed-since ${reference}\``;
  const { root, base } = mergeBase(reference, cwd, flag);
  const list = (...args: readonly string[]) => {
    const records = gitRecords(root, flag, args);
    if (!records) throw new Failure(`${flag}: git could not list the changed files.`);
    return records;
  };
  const untracked = list('ls-files', '-z', '--others', '--exclude-standard').filter((file) => !isFetchedOrBuilt(file));
  const blobs = new Map<string, string>();
  const changed = new Set(untracked);
  const differences = list('diff-index', '-z', '--no-renames', base, '--');
  for (let at = 0; at < differences.length; at += 2) {
    // Records come in pairs: `:100644 100644 5f3c… 0000… M`, then the path. Git also lists files whose mtime alone has changed.
    const [[mode, , blob = ''], file] = [differences[at]?.split(' ') ?? [], differences[at + 1] ?? ''];
    if (matchesBlobId(blob, path.join(root, file))) changed.delete(file);
    else changed.add(file);
    if (changed.has(file) && isElixirSource(file) && mode?.startsWith(':100')) blobs.set(file, blob);
  }
  const former = readBlobs(root, flag, blobs);
  const files = [...changed].sort().map((file) => {
    const source = former.get(file);
    return { file: path.join(root, file), ...(source?.kind === 'text' && { before: source.text }) };
  });
  const sources = [...list('ls-files', '-z'), ...untracked].filter((file) => isElixirSource(file) && !isFetchedOrBuilt(file));
  return { since: reference, commit: base, files, sources: sources.map((file) => path.join(root, file)) };
}
