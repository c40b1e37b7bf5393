/** Keeps the whole text of a report that the terminal shows in part, so that reading the rest needs no second run. */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../core/text/attempt';
import { checksum } from '../../../core/text/checksum';
import { writeFile } from '../../../host/atomic-write';
import { removeOldest, userCacheFolder } from '../../../host/user-folder';
import type { Host } from '../terminal/host';

/** Returns the file's path, or undefined if it cannot be written. Only the user can read it, since it has values of rows. */
export function keepFullReport(text: string, env: Host['env'], extension: 'txt' | 'patch' = 'txt'): string | undefined {
  const folder = path.join(userCacheFolder(env), 'reports');
  const file = path.join(folder, `race-${checksum(text)}.${extension}`);
  return tryOrUndefined(() => {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFile(file, text, 'anything', folder, 0o600);
    removeOldest(folder, new RegExp(`^race-.*\\.${extension}$`));
    return file;
  });
}
