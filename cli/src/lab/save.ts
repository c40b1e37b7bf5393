/** Writes race and drill files for `--save`, never overwriting an existing file. */

import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { LabFile } from '../../../core/workspace/protocol';
import { resolveWriteTarget, writeFile } from '../../../host/atomic-write';
import { relativePath } from '../files/shown-paths';
import { writeOrFail } from '../options/output-paths';
import type { Host } from '../terminal/host';
import { holdsSecret } from './secrets';

type LabFileKind = 'race' | 'drill';

/** Writes files into `test/netsplit`, and returns the display paths of the new ones. */
export function saveFiles(kind: LabFileKind, files: readonly LabFile[], root: string, host: Host): readonly string[] {
  const saved: string[] = [];
  for (const file of files) {
    if (holdsSecret(file)) {
      host.note(`the ${kind} was not saved, because its file would hold a secret. Read the value with \`System.fetch_env!/1\` instead.`);
      continue;
    }
    const { shown, isNew } = saveFile(kind, file, root, host);
    if (isNew) saved.push(shown);
    else if (!saved.includes(shown)) host.note(`${shown} already has this ${kind}.`);
  }
  return saved;
}

/** A name that is taken by different content gets a numeric suffix. */
export function saveFile(
  kind: LabFileKind,
  { name, text }: LabFile,
  root: string,
  { cwd }: Host,
): { readonly file: string; readonly shown: string; readonly isNew: boolean } {
  const numbered = (n: number) => path.join(root, 'test', 'netsplit', n === 1 ? name : name.replace('.', `_${n}.`));
  let [n, isNew] = [1, false];
  writeOrFail(`the ${kind} file`, numbered(1), cwd, () => {
    while (existsSync(numbered(n)) && readFileSync(numbered(n), 'utf8') !== text) n++;
    mkdirSync(path.dirname(resolveWriteTarget(numbered(n), root)), { recursive: true });
    isNew = writeFile(numbered(n), text, 'nothing', root);
  });
  return { file: numbered(n), shown: relativePath(cwd, numbered(n)), isNew };
}
