/** The files that a run writes: their paths are checked before it starts, and `--save` never replaces one. */
import { accessSync, constants, existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { reasonOf } from '../../../server/src/disk.node';
import { Failure } from '../failure';
import type { Host } from '../host';
import { relativePath } from '../paths';
import { placeOf, writeFile } from '../write';
import { ignoreFilterAdvice } from './ignore-filter';

/** Turns what `write` throws into a Failure. `what` is the file for people: `the history`. */
export function writing<T>(what: string, file: string, cwd: string, write: (absolute: string) => T): T {
  const absolute = path.resolve(cwd, file);
  try {
    return write(absolute);
  } catch (error) {
    throw new Failure(`${what} cannot be written to \`${relativePath(cwd, absolute)}\`: ${reasonOf(error)}.`);
  }
}

/** Throws the Failure that writing the file would, and changes nothing. */
export function checkWritable(what: string, file: string, cwd: string): void {
  writing(what, file, cwd, (absolute) => {
    const place = placeOf(absolute, cwd);
    const before = statSync(place, { throwIfNoEntry: false });
    if (before && !before.isFile()) throw new Error(before.isDirectory() ? 'is a directory' : 'not a regular file');
    if (before) accessSync(place, constants.W_OK);
    accessSync(path.dirname(place), constants.W_OK);
  });
}

/** Writes files into `test/netsplit`. A name that another text has gets a number. */
export function saveFiles(
  kind: 'race' | 'drill',
  files: readonly { readonly name: string; readonly text: string }[],
  root: string,
  host: Host,
): void {
  let hasSaved = false;
  for (const { name, text } of files) {
    const numbered = (n: number) => path.join(root, 'test', 'netsplit', n === 1 ? name : name.replace('.', `_${n}.`));
    writing(`the ${kind} file`, numbered(1), host.cwd, () => {
      let n = 1;
      while (existsSync(numbered(n)) && readFileSync(numbered(n), 'utf8') !== text) n++;
      mkdirSync(path.dirname(placeOf(numbered(n), root)), { recursive: true });
      if (!writeFile(numbered(n), text, 'nothing', root)) return;
      host.note(`saved ${relativePath(host.cwd, numbered(n))}.`);
      hasSaved = true;
    });
  }
  const advice = hasSaved && ignoreFilterAdvice(root, kind);
  if (advice) host.note(advice);
}
