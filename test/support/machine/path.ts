import { existsSync } from 'node:fs';
import path from 'node:path';

/** Whether the program is on the PATH, checked without running it. */
export function isOnPath(program: string): boolean {
  return (process.env.PATH ?? '').split(path.delimiter).some((folder) => existsSync(path.join(folder, program)));
}
