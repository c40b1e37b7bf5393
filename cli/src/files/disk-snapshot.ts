/** A consistent view of the disk for one run: caches each directory and file on first read, and allows in-memory overrides. */

import type { ReadResult } from '../../../core/workspace/files';
import { type Disk, disk } from '../../../host/disk';

export interface CachingDisk extends Disk {
  /** Overrides a file's content in memory, for standard input or a fixed file. */
  put(file: string, source: ReadResult): void;
  /** Frees the text of a file that the run is done with. */
  release?(file: string): void;
}

export function createCachingDisk(): CachingDisk {
  const listings = new Map<string, ReturnType<Disk['list']>>();
  const sources = new Map<string, ReadResult>();
  return {
    ...disk,
    list(directory) {
      const listing = listings.get(directory) ?? disk.list(directory);
      listings.set(directory, listing);
      return listing;
    },
    read(file) {
      const source = sources.get(file) ?? disk.read(file);
      sources.set(file, source);
      return source;
    },
    release: (file) => void sources.delete(file),
    put: (file, source) => void sources.set(file, source),
  };
}
