/** Reads `--allow-program` and `--allow-write`, and makes their paths absolute. */
import { homedir } from 'node:os';
import path from 'node:path';
import { Failure } from '../failure';
import type { ParsedArguments } from '../options/arguments';

export function readAllowed(parsed: ParsedArguments, cwd: string): Readonly<Record<'allowPrograms' | 'allowWrites', readonly string[]>> {
  // No shell expands the `~` of a setting, or of `--flag=~/path`.
  const absolute = (value: string) => path.resolve(cwd, value.replace(/^~(?=\/|$)/, homedir));
  return {
    allowPrograms: parsed.values('allow-program').map((value) => {
      if (value.includes('/')) return absolute(value);
      if (/^\S+$/.test(value)) return value;
      throw new Failure(`\`--allow-program\` must be the name or path of one program, such as git; got \`${value}\`.`);
    }),
    allowWrites: parsed.values('allow-write').map((value) => {
      if (value !== '' && absolute(value) !== '/') return absolute(value);
      throw new Failure(`\`--allow-write\` must be a file or a folder below the root, such as /var/uploads; got \`${value}\`.`);
    }),
  };
}
