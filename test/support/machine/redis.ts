// What the tests against a real Redis need, and where it comes from.
import { isOnPath } from './path';

/** Debian's packages. */
export const debianPackages = ['redis-server'];

/** Why the tests cannot use Redis here; undefined when they can. */
export function redisMissing(): string | undefined {
  return isOnPath('redis-server') ? undefined : 'there is no `redis-server` on the PATH';
}
