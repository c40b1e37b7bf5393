/** Validates output paths up front, so that a wrong one is not discovered after a long run. */
import path from 'node:path';
import { reasonOf } from '../../../host/disk';
import { Failure } from '../failure';
import { checkWritable, placeOf } from '../files/atomic-write';
import { relativePath } from '../files/shown-paths';
import type { Parsed } from './arguments';

/** The name of each flag's output in error messages. */
export const writtenBy = { history: 'the history', html: 'the picture', 'write-baseline': 'the baseline', 'output-file': 'the report' };

/** Throws a `Failure` if an output file is not writable, or is also another input or output of the command. */
export function checkOutputFiles(parsed: Parsed, cwd: string): void {
  if (!Object.keys(writtenBy).some(parsed.has)) return;
  const named = new Map(parsed.positionals.map((file) => [realPlace(path.resolve(cwd, file), cwd), 'an argument']));
  for (const flag of ['render', 'baseline', 'config'])
    for (const file of parsed.values(flag)) named.set(realPlace(path.resolve(cwd, file), cwd), `\`--${flag}\``);
  for (const [flag, what] of Object.entries(writtenBy)) {
    for (const value of parsed.values(flag)) {
      const file = flag === 'output-file' ? value.slice(value.indexOf(':') + 1) : value;
      writing(what, file, cwd, (absolute) => checkWritable(absolute, cwd));
      const place = realPlace(path.resolve(cwd, file), cwd);
      if (named.has(place)) throw new Failure(`${named.get(place)} and \`--${flag}\` name the same file, \`${file}\`.`);
      named.set(place, `\`--${flag}\``);
    }
  }
}

function realPlace(file: string, cwd: string): string {
  try {
    return placeOf(file, cwd);
  } catch {
    return file;
  }
}

/** Calls `write`, and converts any error to a `Failure`. `what` names the file in the message, such as `the history`. */
export function writing<T>(what: string, file: string, cwd: string, write: (absolute: string) => T): T {
  const absolute = path.resolve(cwd, file);
  try {
    return write(absolute);
  } catch (error) {
    throw new Failure(`${what} cannot be written to \`${relativePath(cwd, absolute)}\`: ${reasonOf(error)}.`);
  }
}
