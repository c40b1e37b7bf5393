import type { FileFacts } from '../../elixir/facts';
import type { ProjectFacts } from '../../project/project';
import { tabStop } from '../suggestion';

/** The OTP application of a file as an atom; a tab stop where it is not known. */
export function appAtomOf(file: FileFacts, project: ProjectFacts | undefined): string {
  const apps = project?.apps.filter(({ root }) => root === '' || file.path.startsWith(`${root}/`)) ?? [];
  const app = apps.find(({ root }) => root !== '') ?? apps[0];
  return app ? `:${app.name}` : tabStop(':my_app');
}

/** Code that reads the nodes of the cluster from the configuration: the project's own setting, or `key`, which the user has to set. */
export function configuredNodes(file: FileFacts, project: ProjectFacts | undefined, key: string): string {
  const app = appAtomOf(file, project);
  const keys = project?.config.filter((entry) => `:${entry.app}` === app && entry.keys.length === 1).flatMap((entry) => entry.keys) ?? [];
  const known = keys.includes(key) ? key : keys.find((name) => /^(?:cluster_)?nodes$/.test(name));
  return `Application.fetch_env!(${app}, ${tabStop(`:${known ?? key}`)})`;
}
