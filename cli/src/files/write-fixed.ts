/** Writing a fixed file. */
import type { Encoding } from '../../../core/text/encoding';
import { bytesOf, reasonOf } from '../../../host/disk';
import { Failure } from '../failure';
import { writeFile } from './atomic-write';

/** Writes a fixed text; only if the file still is what was linted, else a Failure and nothing is written. */
export function writeFixed(file: string, before: string, after: string, encoding: Encoding | undefined, cwd: string): void {
  try {
    if (writeFile(file, bytesOf(after, encoding), bytesOf(before, encoding), cwd)) return;
  } catch (error) {
    throw new Failure(`cannot be written: ${reasonOf(error)}; not fixed`);
  }
  throw new Failure('has changed since it was linted; not fixed, run again');
}
