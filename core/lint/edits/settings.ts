import { type FileFacts, firstFound } from '../../elixir/facts';
import { insertSettings, productionEndIn, settingsEndIn } from '../../project/additions/settings';
import { appAt, type ProjectFacts } from '../../project/project';
import type { SuggestedEdit } from '../rule';
import { tabStop } from '../suggestion';

const runtimeConfigPath = 'config/runtime.exs';

/** The OTP application of a file as an atom; a tab stop where it is not known. */
export function appAtomOf(file: FileFacts, project: ProjectFacts | undefined): string {
  const app = appAt(project?.apps ?? [], file.path);
  return app ? `:${app.name}` : tabStop(':my_app');
}

/** A value that the user must fill in: its placeholder `code`, and the `request` to add to the suggestion's caveat. */
export interface PlaceholderValue {
  readonly code: string;
  readonly request: string;
}

/** A tab stop that, unless the user types over it, reads a setting and raises if that is missing. `what` is like "the timeout in milliseconds". */
export function placeholderValue(file: FileFacts, project: ProjectFacts | undefined, key: string, what: string): PlaceholderValue {
  const app = appAt(project?.apps ?? [], file.path)?.name ?? 'my_app';
  return {
    code: tabStop(`Application.fetch_env!(:${app}, :${key})`),
    request: `Fill in ${what}, or set \`:${key}\` in the configuration.`,
  };
}

/** The default of `GenServer.call/2`, and the only value that an edit may guess. */
export const defaultTimeout: PlaceholderValue = {
  code: tabStop('5_000'),
  request: 'Calls slower than 5 seconds now fail: adjust the timeout.',
};

/**
 * Whether an edit may introduce a setting for the number of nodes. False for a published package, whose users would lack the setting, and
 * if an autoscaler can vary the number.
 */
export function allowsStaticClusterSize(project: ProjectFacts | undefined): boolean {
  const limits = project?.replicas.filter(({ kind }) => kind === 'HorizontalPodAutoscaler') ?? [];
  return !project?.package && new Set(limits.map(({ count }) => count)).size < 2;
}

/** Adds a production `config` call to `config/runtime.exs` or `config/releases.exs`. Returns undefined if neither exists. */
export function addRuntimeSetting({ sources }: ProjectFacts, setting: string): SuggestedEdit | undefined {
  const file = firstFound([runtimeConfigPath, 'config/releases.exs'], (path) => sources.at(path)?.facts());
  if (!file) return undefined;
  const { path, text } = file;
  const end = productionEndIn(file);
  const alone = path === runtimeConfigPath ? `if config_env() == :prod do\n  ${setting}\nend` : setting;
  return { ...insertSettings(text, end ?? settingsEndIn(file), end === undefined ? alone : `  ${setting}`), path };
}
