/** Reads the facts that the design wizard needs from a Mix project on disk. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { rules } from '../../../core/rules/index';
import { decodeLossy } from '../../../core/text/encoding';
import { outlookAt, releaseSetupAt } from '../../../core/workspace/wizard';
import { withOutlook } from '../../../design/code/outlook';
import { projectFacts } from '../../../design/code/project';
import type { GeneratedCode, ProjectFacts } from '../../../design/code/types';
import { whatIsMissing } from '../../../doctor/cannot-tell';
import { disk, readRegularFile, withForwardSlashes } from '../../../host/disk';
import { openWorkspace } from '../lint/open-workspace';

export function mixProjectAt(root: string): Promise<ProjectFacts> {
  return projectFacts({
    now: Date.now(),
    setup: async () => releaseSetupAt((await openWorkspace(root, [])).workspace, withForwardSlashes(root), whatIsMissing),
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

/** Adds to the code's notes what `check` and doctor would say once it is written. */
export async function checkedCode(code: GeneratedCode, root: string): Promise<GeneratedCode> {
  const files = code.files.filter((file) => file.edit || !existsSync(path.join(root, file.path)));
  if (files.length === 0 || !existsSync(path.join(root, 'mix.exs'))) return code;
  const { workspace } = await openWorkspace(root, []);
  return withOutlook(code, await outlookAt(workspace, rules, withForwardSlashes(root), files));
}
