/** A consistent view of the disk for one run: caches each directory and file on first read, and allows in-memory overrides. */

import { getOrCreate } from '../../../core/text/collections';
import type { ReadResult } from '../../../core/workspace/files';
import { type Disk, disk as localDisk } from '../../../host/disk';

export interface CachingDisk extends Disk {
  /** Overrides a file's content in memory, for standard input or a fixed file. */
  put(file: string, source: ReadResult): void;
  /** Frees the text of a file that the run is done with. */
  release?(file: string): void;
}

export function createCachingDisk(disk: Disk = localDisk): CachingDisk {
  const listings = new Map<string, ReturnType<Disk['list']>>();
  const sources = new Map<string, ReadResult>();
  return {
    ...disk,
    list: (directory) => getOrCreate(listings, directory, () => disk.list(directory)),
    read: (file) => getOrCreate(sources, file, () => disk.read(file)),
    release: (file) => void sources.delete(file),
    put: (file, source) => void sources.set(file, source),
  };
}
