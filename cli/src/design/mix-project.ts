/** Reads the facts that the design wizard needs from a Mix project on disk. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { once } from '../../../core/incremental/reads';
import { rules } from '../../../core/rules/index';
import { decodeLossy } from '../../../core/text/encoding';
import { outlookAt, releaseSetupAt } from '../../../core/workspace/wizard';
import type { Workspace } from '../../../core/workspace/workspace';
import { withOutlook } from '../../../design/code/outlook';
import { projectFacts } from '../../../design/code/project';
import { withRequirements } from '../../../design/code/requirements/needs';
import type { GeneratedCode, ProjectFacts } from '../../../design/code/types';
import { disk, readRegularFile, withForwardSlashes } from '../../../host/disk';
import type { Cache } from '../cache/index';
import { openWorkspace } from '../lint/open-workspace';

/** A workspace that opens on first use. It reads each file once, so open another after writing. */
export type LazyWorkspace = () => Promise<Workspace>;

/** An umbrella's releases are built two folders above its applications, also where no repository shows that they belong together. */
export function workspaceAround(root: string, cache?: Cache): LazyWorkspace {
  const umbrella = path.resolve(root, '../..');
  const folder = existsSync(path.join(umbrella, 'mix.exs')) ? umbrella : root;
  return once(async () => (await openWorkspace(folder, [], { cache })).workspace);
}

export function mixProjectAt(root: string, workspace = workspaceAround(root)): Promise<ProjectFacts> {
  return projectFacts({
    now: Date.now(),
    setup: async () => releaseSetupAt(await workspace(), withForwardSlashes(root)),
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

const filesToWrite = ({ files }: GeneratedCode, root: string) =>
  files.filter((file) => file.edit || !existsSync(path.join(root, file.path)));

/** Judges the code's requirements on the project as it is once the code is written. */
export async function judgedCode(code: GeneratedCode, root: string, workspace = workspaceAround(root)): Promise<GeneratedCode> {
  if (!code.needs || !existsSync(path.join(root, 'mix.exs'))) return code;
  return withRequirements(code, await releaseSetupAt(await workspace(), withForwardSlashes(root), filesToWrite(code, root)));
}

/** Adds to the code's notes what `check` and doctor would say about it once it is written. */
export async function checkedCode(code: GeneratedCode, root: string, workspace = workspaceAround(root)): Promise<GeneratedCode> {
  const files = filesToWrite(code, root);
  if (files.length === 0 || !existsSync(path.join(root, 'mix.exs'))) return code;
  return withOutlook(code, await outlookAt(await workspace(), rules, withForwardSlashes(root), files));
}
