import { existsSync } from 'node:fs';
import path from 'node:path';

/** Whether there is such a program. It is not started. */
export function isOnPath(program: string): boolean {
  return (process.env.PATH ?? '').split(path.delimiter).some((folder) => existsSync(path.join(folder, program)));
}
