/** Writes several files as one change. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { replaceText, resolveWriteTarget, writeFile } from '../../../host/atomic-write';
import { reasonOf } from '../../../host/disk';
import { Failure } from '../failure';
import { relativePath } from './shown-paths';

/** The texts have no byte order mark. A file keeps the one that it has. */
interface FileChange {
  readonly file: string;
  /** Undefined for a new file. */
  readonly before: string | undefined;
  readonly after: string;
}

/** Returns the folders that must be created for `folder` to exist, outermost first. */
const missingFolders = (folder: string): readonly string[] =>
  existsSync(folder) || folder === path.dirname(folder) ? [] : [...missingFolders(path.dirname(folder)), folder];

/** Writes all files or none: after an error, restores the files already written, removes the new folders, and throws a `Failure`. */
export function writeAll(changes: readonly FileChange[], cwd: string): void {
  const undo: (() => void)[] = [];
  for (const { file, before, after } of changes) {
    try {
      resolveWriteTarget(file, cwd);
      for (const folder of missingFolders(path.dirname(file))) {
        mkdirSync(folder);
        undo.push(() => readdirSync(folder).length === 0 && rmdirSync(folder));
      }
      if (before === undefined) {
        if (!writeFile(file, after, 'nothing', cwd)) throw new Error('the path already exists');
        undo.push(() => rmSync(file));
      } else {
        const bytes = readFileSync(file);
        if (!replaceText(file, before, after, cwd)) throw new Error('it has changed');
        undo.push(() => writeFile(file, bytes, 'anything', cwd));
      }
    } catch (error) {
      for (const restore of undo.reverse()) restore();
      throw new Failure(`\`${relativePath(cwd, file)}\` cannot be written: ${reasonOf(error)}. No file was changed.`);
    }
  }
}
