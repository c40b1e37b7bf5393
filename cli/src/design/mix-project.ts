/** The Mix project in a directory, as a design sees it. */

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
      // What a file in another encoding says still counts. It is never written.
      return decodeLossy(bytes);
    },
    async list(folder) {
      const entries = disk.list(path.join(root, folder));
      return 'kind' in entries ? [] : entries.map(({ name }) => name);
    },
  });
}
