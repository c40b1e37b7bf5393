/** Writes the proven edits. They were proven together, so it writes all files or none. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { checkWritable, writeFile } from '../../../../host/atomic-write';
import { reasonOf } from '../../../../host/disk';
import type { EditedFile, Fix } from '../../../../lab/race/proof/edit';

/** Merges the proven edits per file: `before` is the text before the first edit, and `after` the text after the last. */
export function mergeEditedFiles(fixes: readonly Fix[], withDrafts = false): readonly EditedFile[] {
  const files = new Map<string, EditedFile>();
  const drafts = fixes.flatMap((fix) => (withDrafts && fix.status === 'unproven' && fix.draft) || []);
  const edits = [...fixes.filter((fix) => fix.status === 'proven'), ...drafts].sort((x, y) => x.turn - y.turn);
  for (const file of edits.flatMap(({ edit }) => edit.files))
    files.set(file.path, { ...(files.get(file.path) ?? file), after: file.after });
  return [...files.values()];
}

const fileChangedMessage = 'has changed since the run began';

/** Returns undefined on success. Otherwise rolls back, and returns the file that failed and the reason. */
export function writeEdits(files: readonly EditedFile[], root: string): { readonly path: string; readonly reason: string } | undefined {
  const written: EditedFile[] = [];
  const placeOf = (file: EditedFile) => path.resolve(root, file.path);
  const check = (file: EditedFile) => {
    const place = placeOf(file);
    if ((existsSync(place) ? readFileSync(place, 'utf8') : undefined) !== file.before) return false;
    checkWritable(place, root);
    return true;
  };
  const write = (file: EditedFile) =>
    writeFile(placeOf(file), file.after, file.before === undefined ? 'nothing' : Buffer.from(file.before), root) && written.push(file) > 0;

  for (const step of [check, write])
    for (const file of files) {
      const reason = tryWriteStep(() => step(file));
      if (reason === undefined) continue;
      for (const done of written)
        if (done.before === undefined) rmSync(placeOf(done));
        else writeFile(placeOf(done), done.before, Buffer.from(done.after), root);
      return { path: file.path, reason };
    }
  return undefined;
}

function tryWriteStep(step: () => boolean): string | undefined {
  try {
    return step() ? undefined : fileChangedMessage;
  } catch (error) {
    return `cannot be written: ${reasonOf(error)}`;
  }
}
