// Detects Redis, and names its Debian package.
import { isOnPath } from './path';

export const debianPackages = ['redis-server'];

/** Returns why Redis tests cannot run on this machine, or undefined if they can. */
export function redisMissing(): string | undefined {
  return isOnPath('redis-server') ? undefined : 'there is no `redis-server` on the PATH';
}
