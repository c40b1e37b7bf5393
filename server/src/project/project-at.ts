/** The project of a file, for the requests that are about a whole project. */
import { URI } from 'vscode-uri';
import type { ProjectFacts } from '../../../core/project/project';
import { folderOf } from '../../../core/workspace/places';
import type { Workspace } from '../../../core/workspace/workspace';
import { normalizedPathOf } from '../protocol/uris';

export async function projectAt(
  uri: string,
  projects: Workspace['projects'],
): Promise<{ readonly root: string; readonly project: ProjectFacts } | { readonly none: 'noProject' | 'tooLarge' }> {
  const file = normalizedPathOf(URI.parse(uri));
  const root = await projects.rootOf(folderOf(file) ?? file);
  if (root === undefined) return { none: 'noProject' };
  const project = await projects.factsOf(root);
  return project ? { root, project } : { none: 'tooLarge' };
}
