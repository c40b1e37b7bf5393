/** Reads the facts that the design wizard needs from a Mix project on disk. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { once } from '../../../core/incremental/reads';
import type { ReleaseSetup } from '../../../core/libraries/release-setup';
import { decodeLossy } from '../../../core/text/encoding';
import type { Workspace } from '../../../core/workspace/workspace';
import { withOutlook } from '../../../design/code/outlook';
import { projectFacts } from '../../../design/code/project';
import { withRequirements } from '../../../design/code/requirements/needs';
import { useParser } from '../../../design/code/syntax';
import type { CodeFile, GeneratedCode, MixProjectReader, ProjectFacts } from '../../../design/code/types';
import { type CacheStore, openWizardStorage } from '../../../host/cache-files';
import { withForwardSlashes } from '../../../host/disk';
import { createDiskMemo, type DiskMemo } from '../../../host/disk-memo';
import { createCachingDisk } from '../files/disk-snapshot';

/** A workspace that opens, and loads the analysis, on first use. It reads each file once, so open another after writing. */
export interface LazyWorkspace extends DiskMemo {
  open(): Promise<Workspace>;
}

/**
 * An umbrella's releases are built two folders above its applications, also where no repository shows that they belong together. With a
 * `store`, the results are kept for later runs.
 */
export function workspaceAround(root: string, store?: CacheStore): LazyWorkspace {
  const umbrella = path.resolve(root, '../..');
  const folder = existsSync(path.join(umbrella, 'mix.exs')) ? umbrella : root;
  const memo = createDiskMemo(store && openWizardStorage(store, JSON.stringify([folder, root])));
  const open = once(async () => {
    const [{ openCache }, { openWorkspace }] = await Promise.all([import('../cache/index'), import('../lint/open-workspace')]);
    // The cache of `check` is only read: the wizard's findings are about a project that does not exist yet.
    const cache = store && openCache(store(), folder);
    return (await openWorkspace(folder, [], { cache, disk: createCachingDisk(memo.disk) })).workspace;
  });
  return { ...memo, open };
}

/** The application and its deployment, as they would be with these files. */
function setupAt(root: string, workspace: LazyWorkspace, files: readonly CodeFile[] = []): Promise<ReleaseSetup | undefined> {
  const texts = files.map(({ path, text }) => ({ path, text }));
  return workspace.remember(['setup', root, texts], async () => {
    const { releaseSetupAt } = await import('../../../core/workspace/wizard');
    return releaseSetupAt(await workspace.open(), withForwardSlashes(root), texts);
  });
}

export async function mixProjectAt(root: string, workspace = workspaceAround(root)): Promise<ProjectFacts> {
  const { createExtractor } = await import('../../../core/elixir/extract');
  const { loadLayout } = await import('../../../core/elixir/layout/layout');
  useParser({ extract: await createExtractor(), layout: await loadLayout() });
  const reader: MixProjectReader = {
    now: Date.now(),
    async read(file) {
      const bytes = workspace.bytesOf(path.join(root, file));
      if ('kind' in bytes) return undefined;
      // Decode lossily: a file in another encoding still provides facts, and is never written back.
      return decodeLossy(bytes);
    },
    async list(folder) {
      const entries = workspace.disk.list(path.join(root, folder));
      return 'kind' in entries ? [] : entries.map(({ name }) => name);
    },
  };
  // The cache gets only the paths of the files, because their texts hold the secrets of the configuration.
  const { paths, ...facts } = await workspace.remember(['facts', root], async () => {
    const { applicationIn } = await import('../../../core/workspace/wizard');
    const application = existsSync(path.join(root, 'mix.exs'))
      ? await applicationIn(await workspace.open(), withForwardSlashes(root))
      : undefined;
    const { files, ...rest } = await projectFacts({ ...reader, application, setup: application && (await setupAt(root, workspace)) });
    return { ...rest, paths: [...files].map(([file, text]) => ({ file, hasText: text !== '' })) };
  });
  const files = new Map<string, string>();
  for (const { file, hasText } of paths) files.set(file, (hasText && (await reader.read(file))) || '');
  return { ...facts, files, now: reader.now };
}

const filesToWrite = ({ files }: GeneratedCode, root: string) =>
  files.filter((file) => file.edit || !existsSync(path.join(root, file.path)));

/** Judges the code's requirements on the project as it is once the code is written. */
export async function judgedCode(code: GeneratedCode, root: string, workspace = workspaceAround(root)): Promise<GeneratedCode> {
  if (!code.needs || !existsSync(path.join(root, 'mix.exs'))) return code;
  // A migration does not change the deployment, and has another name each second.
  const files = filesToWrite(code, root).filter((file) => !file.path.includes('/migrations/'));
  return withRequirements(code, await setupAt(root, workspace, files));
}

/** Adds to the code's notes what `check` and doctor would say about it once it is written. */
export async function checkedCode(code: GeneratedCode, root: string, workspace = workspaceAround(root)): Promise<GeneratedCode> {
  const files = filesToWrite(code, root);
  if (files.length === 0 || !existsSync(path.join(root, 'mix.exs'))) return code;
  const [{ rules }, { outlookAt }] = await Promise.all([import('../../../core/rules/index'), import('../../../core/workspace/wizard')]);
  return withOutlook(code, await outlookAt(await workspace.open(), rules, withForwardSlashes(root), files));
}
