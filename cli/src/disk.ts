/** The disk as one run sees it: each directory and each file as it was first read, and the texts that stand in the place of others. */

import type { Source } from '../../core/workspace/files';
import { type Disk, decode, disk } from '../../server/src/disk.node';
import { createWitness } from './witness';

export interface RunDisk extends Disk {
  /** Puts a text in the place of what the disk holds: standard input, a fixed file. */
  put(file: string, source: Source): void;
  /** Frees the text of a file that the run is done with. */
  release?(file: string): void;
}

export function createDisk(witness = createWitness()): RunDisk {
  const listings = new Map<string, ReturnType<Disk['list']>>();
  const sources = new Map<string, Source>();
  return {
    ...disk,
    list(directory) {
      const listing = listings.get(directory) ?? witness.ask('list', directory);
      listings.set(directory, listing);
      return listing;
    },
    read(file) {
      const known = sources.get(file);
      if (known) return known;
      const bytes = witness.ask('read', file);
      const source = 'kind' in bytes ? bytes : decode(bytes);
      sources.set(file, source);
      return source;
    },
    release: (file) => void sources.delete(file),
    stat: (place) => witness.ask('stat', place),
    put: (file, source) => void sources.set(file, source),
  };
}
