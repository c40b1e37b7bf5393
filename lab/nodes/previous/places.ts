/** Maps line numbers between the old version and the working tree. */
import { cpSync, lstatSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../core/text/attempt';
import type { Place } from '../../history/place';
import type { Deploy, Version } from '../../history/versions';
import type { Run } from '../run';
import type { CommitExport } from './export';
import { Git } from './git';

/** A changed line range in each version. `end` is exclusive. */
type Hunk = Readonly<Record<Version, { readonly start: number; readonly end: number }>>;

/** A source file that differs, with its path in each version that has it. */
export interface FileDiff extends Readonly<Record<Version, string | undefined>> {
  readonly hunks: readonly Hunk[];
}

const isFile = (file: string) => tryOrUndefined(() => lstatSync(file).isFile()) ?? false;

/**
 * Diffs the source files of the two versions. Runs `git diff --no-index` on two directories, so that renames to untracked files are
 * detected too.
 */
export async function fileDiffsOf(run: Run, root: string, { tree, hidden }: CommitExport): Promise<readonly FileDiff[]> {
  const directory = mkdtempSync(path.join(run.directory, 'edits-'));
  const sources = [...hidden].filter((file) => /\.(?:exs?|[eh]rl|[hl]?eex)$/.test(file));
  for (const [version, from] of Object.entries({ old: tree, new: '' })) {
    mkdirSync(path.join(directory, version));
    for (const file of sources) if (isFile(from + file)) cpSync(from + file, path.join(directory, version, file));
  }
  const flags = '--no-index --raw -z -M -U0 --inter-hunk-context=0 --no-color --no-ext-diff --no-textconv'.split(' ');
  const { output } = await new Git(directory, run).run(['diff', ...flags, 'old', 'new']);
  const [raw = '', ...patches] = output.split(/[\0\n]diff --git /);
  const relative = (name: string) => path.relative(root, name.slice(name.indexOf('/')));
  return [...raw.matchAll(/:[^\0]* ([A-Z])\d*\0([^\0]+)\0(?:(new\/[^\0]+)\0)?/g)].map(([, status, name = '', renamed = name], index) => ({
    old: status === 'A' ? undefined : relative(name),
    new: status === 'D' ? undefined : relative(renamed),
    hunks: [...(patches[index] ?? '').matchAll(/^@@ -(\S+) \+(\S+)/gm)].map(([, old, now]) => ({ old: rangeOf(old), new: rangeOf(now) })),
  }));
}

/** Parses `line,count` from a hunk header. For an empty range, git gives the line before it. */
function rangeOf(text = ''): Hunk[Version] {
  const [line = 0, count = 1] = text.split(',').map(Number);
  return count === 0 ? { start: line + 1, end: line + 1 } : { start: line, end: line + count };
}

export function placeOf(edits: readonly FileDiff[], { path: file, line }: Place, version: Version): Place {
  const edit = edits.find((each) => each[version] === file) ?? { old: file, new: file, hunks: [] };
  const hunk = edit.hunks.filter((each) => each[version].start <= line).at(-1);
  const lineIn = (wanted: Version) => {
    if (!hunk) return line;
    const [from, to] = [hunk[version], hunk[wanted]];
    return line >= from.end ? line - from.end + to.end : Math.max(1, Math.min(line - from.start + to.start, to.end - 1));
  };
  return {
    ...(edit.new === undefined ? { path: 'mix.exs', line: 1 } : { path: edit.new, line: lineIn('new') }),
    ...(edit.old !== undefined && { old: { path: edit.old, line: lineIn('old') } }),
  };
}

/**
 * Returns the code lines of the migrations added since the old version. Like Ecto, it identifies a migration only by its version number.
 */
export function newMigrations(edits: readonly FileDiff[], root: string): Deploy['migrations'] {
  const numberOf = (file = '') => /migrat.*\/(\d+)_[^/]*\.exs$/.exec(file)?.[1];
  const files = edits.flatMap((edit) => (edit.new && numberOf(edit.new) && numberOf(edit.new) !== numberOf(edit.old) ? [edit.new] : []));
  return files.sort().flatMap((file) =>
    readFileSync(path.join(root, file), 'utf8')
      .split('\n')
      .map((text, index) => ({ place: { path: file, line: index + 1 }, text: text.trim() }))
      .filter(({ text }) => text !== '' && !text.startsWith('#')),
  );
}
