import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { replaceText, resolveWriteTarget, writeFile } from '../../../host/atomic-write';
import { reasonOf } from '../../../host/disk';
import { Failure } from '../failure';

/** Writes a file's fixed text. Throws a `Failure` without writing if the file has changed since it was linted. */
export function writeFixed(file: string, before: string, after: string, cwd: string): void {
  try {
    if (replaceText(file, before, after, cwd)) return;
  } catch (error) {
    throw new Failure(`cannot be written: ${reasonOf(error)}; not fixed`);
  }
  throw new Failure('has changed since it was linted; not fixed, run again');
}

/** Writes a file that an edit creates. Throws a `Failure` without writing if it exists. */
export function writeCreated(file: string, text: string, cwd: string): void {
  try {
    mkdirSync(path.dirname(resolveWriteTarget(file, cwd)), { recursive: true });
    if (writeFile(file, text, 'nothing', cwd)) return;
  } catch (error) {
    throw new Failure(`cannot be created: ${reasonOf(error)}; not fixed`);
  }
  throw new Failure('exists already, and is not replaced; not fixed');
}
