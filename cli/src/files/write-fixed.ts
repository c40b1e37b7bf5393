import { replaceText } from '../../../host/atomic-write';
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
