/** Writes race and drill files for `--save`, never overwriting an existing file. */

import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { resolveWriteTarget, writeFile } from '../../../host/atomic-write';
import { relativePath } from '../files/shown-paths';
import { writeOrFail } from '../options/output-paths';
import type { Host } from '../terminal/host';

/** Writes files into `test/netsplit`, and returns the new paths. A name that is taken by different content gets a numeric suffix. */
export function saveFiles(
  kind: 'race' | 'drill',
  files: readonly { readonly name: string; readonly text: string }[],
  root: string,
  host: Host,
): readonly string[] {
  const saved: string[] = [];
  for (const { name, text } of files) {
    const numbered = (n: number) => path.join(root, 'test', 'netsplit', n === 1 ? name : name.replace('.', `_${n}.`));
    writeOrFail(`the ${kind} file`, numbered(1), host.cwd, () => {
      let n = 1;
      while (existsSync(numbered(n)) && readFileSync(numbered(n), 'utf8') !== text) n++;
      mkdirSync(path.dirname(resolveWriteTarget(numbered(n), root)), { recursive: true });
      const shown = relativePath(host.cwd, numbered(n));
      if (writeFile(numbered(n), text, 'nothing', root)) saved.push(shown);
      else if (!saved.includes(shown)) host.note(`${shown} already has this ${kind}.`);
    });
  }
  return saved;
}
