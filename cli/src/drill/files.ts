/** The history and the picture of a drill on disk. */
import { mkdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { decodeText } from '../../../core/text/encoding';
import { limits } from '../../../core/text/limits';
import { readRegularFile } from '../../../host/disk';
import type { DrillHistory, HistoryFile } from '../../../lab/history/drill';
import type * as Lab from '../../../lab/index';
import { folderOf, removeOldest } from '../cache/user-folder';
import { Failure } from '../failure';
import { writeFile } from '../files/atomic-write';
import type { Problem } from '../lab/command';
import type { Parsed } from '../options/arguments';
import { writing, writtenBy } from '../options/output-paths';
import type { Host } from '../terminal/host';

/** Writes the file of a flag, if it is given. A file that cannot be written does not cost the report of the run. */
export function writeAsked(parsed: Parsed, flag: 'history' | 'html', textOf: () => string, cwd: string): readonly Problem[] {
  const file = parsed.value(flag);
  if (file === undefined) return [];
  const text = textOf();
  try {
    writing(writtenBy[flag], file, cwd, (absolute) => writeFile(absolute, text, 'anything', cwd));
    return [];
  } catch (error) {
    return [{ message: (error as Failure).message }];
  }
}

/** The oldest version that can hold the drills, so that earlier releases read what they can. */
function versionOf(drills: readonly DrillHistory[]): HistoryFile['version'] {
  if (drills.some(({ drill }) => drill.script)) return 4;
  if (drills.some(({ drill }) => drill.calls?.some(({ role }) => role === 'remove'))) return 3;
  return drills.some(({ drill }) => drill.calls || drill.from || drill.scenarios.includes('database-cut')) ? 2 : 1;
}

export function historyText(drills: readonly DrillHistory[]): string {
  const version = versionOf(drills);
  return `${JSON.stringify({ format: 'netsplit-drill-history', version, drills } satisfies HistoryFile)}\n`;
}

export function readHistory(file: string, cwd: string, lab: typeof Lab): readonly DrillHistory[] {
  const bytes = readRegularFile(path.resolve(cwd, file), limits.history.most);
  if ('kind' in bytes) throw new Failure(`the history \`${file}\` cannot be read: ${bytes.reason}.`);
  const decoded = decodeText(bytes);
  if ('reason' in decoded) throw new Failure(`the history \`${file}\` cannot be read: it is ${decoded.reason}.`);
  try {
    return lab.parseHistoryFile(decoded.text).drills;
  } catch (error) {
    throw error instanceof lab.LabError ? new Failure(`${file}: ${error.message}`) : error;
  }
}

/** Writes a picture into Netsplit's cache, which keeps the newest ones. Returns its path, or nothing if the cache cannot be written. */
export function cachePicture(html: string, root: string, env: Host['env']): string | undefined {
  try {
    const named = path.join(folderOf(env), 'pictures');
    mkdirSync(named, { recursive: true, mode: 0o700 });
    const folder = realpathSync(named);
    const time = new Date().toISOString().slice(0, 19).replace(/[-:]/g, '');
    const file = path.join(folder, `${path.basename(root).replace(/[^\w.-]/g, '_')}-${time}-${process.pid}.html`);
    writeFile(file, html, 'anything', folder, 0o600);
    removeOldest(folder, /\.html$/);
    return file;
  } catch {
    return undefined;
  }
}
