/** Keeps cache files in memory, for a long-lived process that must write nothing. */
import { deserialize, serialize } from 'node:v8';
import { tryOrUndefined } from '../core/text/attempt';
import type { CacheStore } from './cache-files';

/** Stores bytes, so that runs share no objects, and no result keeps the sources of its run alive. */
export function createMemoryCacheStore(): CacheStore {
  const files = new Map<string, Buffer>();
  return (prefix = '') => ({
    read(key) {
      const bytes = files.get(prefix + key);
      return bytes && deserialize(bytes);
    },
    write: (key, stored) => void tryOrUndefined(() => files.set(prefix + key, serialize(stored))),
    evict: () => undefined,
  });
}
