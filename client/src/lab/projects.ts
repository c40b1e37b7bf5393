/** Finds what can run in each of the workspace's Mix projects, without executing project code. */
import { RelativePattern, Uri, workspace } from 'vscode';
import { isInRepository } from '../drill/deploy';
import { pathWithin } from '../workspace/folders';
import { excludedFoldersGlob, isUmbrellaChildOf, labelOf, readManifest, topLevelOf } from '../workspace/projects';
import { outlineAt } from '../workspace/scripts';
import { type Obstacles, obstaclesOf } from './obstacles';

export interface MixProject {
  readonly root: Uri;
  readonly label: string;
  readonly obstacles: Obstacles;
}

const isManifest = ({ path }: Uri): boolean => path.endsWith('/mix.exs');

/** Whether the file is a `mix.exs` or a config file. Their contents determine what can run. */
export const isManifestOrConfig = (uri: Uri): boolean => isManifest(uri) || /\/config\/.*\.exs$/.test(uri.path);

/**
 * Returns the Mix projects in which the CLI can be started. Excludes umbrella children, and fixtures or templates inside another project.
 */
export async function projectsAmong(files: readonly Uri[]): Promise<readonly MixProject[]> {
  const all = await Promise.all(files.filter(isManifest).map(readManifest));
  const projects = topLevelOf(all).map(async (manifest) => {
    const { root, outline } = manifest;
    const parts = [manifest, ...all.filter((one) => isUmbrellaChildOf(one, manifest))];
    const configuration = files.filter((file) => parts.some((part) => pathWithin(part.root, file)?.startsWith('config/')));
    // Follow `config_path`, because an umbrella child may be open without its parent.
    if (outline?.configPath) configuration.push(Uri.joinPath(root, outline.configPath));
    const obstacles = obstaclesOf({
      scripts: [...parts.map((part) => part.outline), ...(await Promise.all(configuration.map(outlineAt)))],
      hasTests: (await workspace.findFiles(new RelativePattern(root, '**/*_test.exs'), excludedFoldersGlob, 1)).length > 0,
      isInRepository: await isInRepository(root),
    });
    return { root, label: labelOf(root), obstacles };
  });
  return Promise.all(projects);
}
