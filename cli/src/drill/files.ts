/** Reads and writes a drill's history file, and writes its HTML timeline. */
import { mkdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { limits } from '../../../core/text/limits';
import { writeFile } from '../../../host/atomic-write';
import { readValidText } from '../../../host/disk';
import { removeOldest, userCacheFolder } from '../../../host/user-folder';
import type { DrillHistory, HistoryFile } from '../../../lab/history/drill';
import type * as Lab from '../../../lab/index';
import { Failure } from '../failure';
import type { Problem } from '../lab/command';
import type { ParsedArguments } from '../options/arguments';
import { outputNameByFlag, writeOrFail } from '../options/output-paths';
import type { Host } from '../terminal/host';

/**
 * Writes the file for `--history` or `--html`, if the flag is given. A write error is returned as a problem, so that the run is still
 * reported.
 */
export function writeFileForFlag(parsed: ParsedArguments, flag: 'history' | 'html', textOf: () => string, cwd: string): readonly Problem[] {
  const file = parsed.value(flag);
  if (file === undefined) return [];
  const text = textOf();
  try {
    writeOrFail(outputNameByFlag[flag], file, cwd, (absolute) => writeFile(absolute, text, 'anything', cwd));
    return [];
  } catch (error) {
    return [{ message: (error as Failure).message }];
  }
}

export function historyText(drills: readonly DrillHistory[]): string {
  return `${JSON.stringify({ format: 'netsplit-drill-history', version: 6, drills } satisfies HistoryFile)}\n`;
}

export async function readHistory(file: string, cwd: string, lab: typeof Lab): Promise<readonly DrillHistory[]> {
  const source = readValidText(path.resolve(cwd, file), limits.history.most);
  if (source.kind !== 'text') throw new Failure(`the history \`${file}\` cannot be read: ${source.reason}.`);
  const { parseHistoryFile } = await lab.loadHistoryFile();
  try {
    return parseHistoryFile(source.text).drills;
  } catch (error) {
    throw error instanceof lab.LabError ? new Failure(`${file}: ${error.message}`) : error;
  }
}

/** Writes an HTML timeline to the cache folder, and evicts the oldest. Returns its path, or undefined if the cache is not writable. */
export function writeTimelineToCache(html: string, root: string, env: Host['env']): string | undefined {
  try {
    const named = path.join(userCacheFolder(env), 'pictures');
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
