/** Reads the facts that the design wizard needs from a Mix project on disk. */

import path from 'node:path';
import { decodeLossy } from '../../../core/text/encoding';
import { projectFacts } from '../../../design/code/project';
import type { ProjectFacts } from '../../../design/code/types';
import { disk, readRegularFile } from '../../../host/disk';

export function mixProjectAt(root: string): Promise<ProjectFacts> {
  return projectFacts({
    now: Date.now(),
    async read(file) {
      const bytes = readRegularFile(path.join(root, file));
      if ('kind' in bytes) return undefined;
      // Decode lossily: a file in another encoding still provides facts, and is never written back.
      return decodeLossy(bytes);
    },
    async list(folder) {
      const entries = disk.list(path.join(root, folder));
      return 'kind' in entries ? [] : entries.map(({ name }) => name);
    },
  });
}
