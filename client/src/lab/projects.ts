/** Finds the workspace's Mix projects and what can run in each, without executing project code. */
import { RelativePattern, Uri, workspace } from 'vscode';
import { decodeLossy } from '../../../core/text/encoding';
import { isInRepository } from '../drill/deploy';
import { readRegularFile } from '../workspace/files';
import { pathWithin } from '../workspace/folders';
import { type Obstacles, obstaclesOf } from './obstacles';

export interface MixProject {
  readonly root: Uri;
  readonly label: string;
  readonly obstacles: Obstacles;
}

interface Manifest {
  readonly root: Uri;
  readonly text: string;
  readonly apps: string | undefined;
}

export const excludedFoldersGlob = '**/{deps,_build,node_modules,.elixir_ls}/**';

const isManifest = ({ path }: Uri): boolean => path.endsWith('/mix.exs');

/** Whether the file is a `mix.exs` or a config file. Their contents determine what can run. */
export const isManifestOrConfig = (uri: Uri): boolean => isManifest(uri) || /\/config\/.*\.exs$/.test(uri.path);

const textOf = (file: Uri): Promise<string> => readRegularFile(file).then(decodeLossy, () => '');

const isUmbrellaChildOf = ({ root }: Manifest, outer: Manifest): boolean =>
  outer.apps !== undefined && Uri.joinPath(outer.root, outer.apps, 'mix.exs').path === Uri.joinPath(root, '../mix.exs').path;

const isChildOrFixtureOf = (inner: Manifest, outer: Manifest): boolean =>
  isUmbrellaChildOf(inner, outer) || /(?:^|\/)(?:test|priv)\//.test(pathWithin(outer.root, inner.root) ?? '');

/**
 * Returns the Mix projects in which the CLI can be started. Excludes umbrella children, and fixtures or templates inside another project.
 */
export async function projectsAmong(files: readonly Uri[]): Promise<readonly MixProject[]> {
  const all = await Promise.all(files.filter(isManifest).map(readManifest));
  const projects: MixProject[] = [];
  for (const manifest of all.filter((one) => !all.some((outer) => isChildOrFixtureOf(one, outer)))) {
    const { root } = manifest;
    const parts = [manifest, ...all.filter((one) => isUmbrellaChildOf(one, manifest))];
    const configuration = files.filter((file) => parts.some((part) => pathWithin(part.root, file)?.startsWith('config/')));
    // Follow `config_path`, because an umbrella child may be open without its parent.
    const elsewhere = /\bconfig_path: *"([^"]+)"/.exec(manifest.text)?.[1];
    if (elsewhere) configuration.push(Uri.joinPath(root, elsewhere));
    const obstacles = obstaclesOf({
      manifests: parts.map(({ text }) => text),
      configuration: await Promise.all(configuration.map(textOf)),
      hasTests: (await workspace.findFiles(new RelativePattern(root, '**/*_test.exs'), excludedFoldersGlob, 1)).length > 0,
      isInRepository: await isInRepository(root),
    });
    projects.push({ root, label: workspace.asRelativePath(Uri.joinPath(root, 'mix.exs'), true).replace(/\/mix\.exs$/, ''), obstacles });
  }
  return projects;
}

async function readManifest(file: Uri): Promise<Manifest> {
  const text = await textOf(file);
  return { root: Uri.joinPath(file, '..'), text, apps: /\bapps_path: *"([^"]+)"/.exec(text)?.[1] };
}
