import { type FileFacts, firstFound } from '../../elixir/facts';
import { bothOrders, type Expr, isAtom, statementsOf } from '../../elixir/ir';
import { isInProduction } from '../../project/environment';
import { formationOf } from '../../project/formation/formation';
import { appAt, type ProjectFacts } from '../../project/project';
import type { SuggestedEdit, Suggestion } from '../rule';
import { tabStop } from '../suggestion';
import { insertAt } from './basic';
import { elixir } from './code';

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

/** Whether an edit may introduce a setting that lists the nodes. Discovered nodes have no stable names, except in a StatefulSet. */
function allowsStaticNodeList(project: ProjectFacts | undefined): boolean {
  if (!project || !allowsStaticClusterSize(project)) return !project;
  const isDiscovered = formationOf(project).deployments.some(({ discovery }) =>
    discovery.some(({ mechanism, enabled }) => mechanism !== 'hosts' && enabled.kind !== 'unknown' && enabled.value),
  );
  return !isDiscovered || project.replicas.some(({ kind }) => kind === 'StatefulSet');
}

/**
 * Returns code that reads the cluster's nodes from an existing setting, or else from a new one named `key`. Returns undefined if a fixed
 * list does not suit the project.
 */
export function configuredNodesCode(file: FileFacts, project: ProjectFacts | undefined, key: string): string | undefined {
  const app = appAtomOf(file, project);
  const keys = project?.config.filter((entry) => `:${entry.app}` === app && entry.keys.length === 1).flatMap((entry) => entry.keys) ?? [];
  const known = keys.includes(key) ? key : keys.find((name) => /^(?:cluster_)?nodes$/.test(name));
  // The configuration of a package is not shipped with it.
  if (project?.package || (!known && !allowsStaticNodeList(project))) return undefined;
  return `Application.fetch_env!(${app}, ${tabStop(`:${known ?? key}`)})`;
}

const isProductionTest = (e: Expr): boolean =>
  e.kind === 'binary' &&
  e.operator === '==' &&
  bothOrders(e).some(([a, b]) => a.kind === 'call' && a.name === 'config_env' && isAtom(b, 'prod'));

/**
 * Returns where to insert a production setting: at the end of an `if config_env() == :prod` that has no `else`, or otherwise of the file.
 */
function productionEndIn({ script, text }: FileFacts) {
  const statements = statementsOf(script);
  const branch = statements.find((e) => e.kind === 'if' && !e.unless && isProductionTest(e.condition) && text.endsWith('end', e.range.end));
  const isInBranch = branch?.kind === 'if' && !branch.alternative;
  return [{ isInBranch, at: text.slice(0, isInBranch ? branch.range.end - 'end'.length : undefined).trimEnd().length }];
}

/** Adds a production `config` call to `config/runtime.exs` or `config/releases.exs`. Returns undefined if neither exists. */
export function addRuntimeSetting({ code }: ProjectFacts, setting: string): SuggestedEdit | undefined {
  return firstFound([runtimeConfigPath, 'config/releases.exs'], (path) => {
    const [end] = code.gatherIn(path, productionEndIn);
    const text = end?.isInBranch
      ? `  ${setting}`
      : path.endsWith('runtime.exs')
        ? `if config_env() == :prod do\n  ${setting}\nend`
        : setting;
    return end && { ...insertAt(end.at, `\n\n${text}`), path };
  });
}

/** A setting that production takes from an environment variable. */
export interface NewSetting {
  readonly key: string;
  /** Code for the value, given the code that reads the variable. */
  parse(text: string): string;
  /** Code for the value on a node without distribution, in development and tests. */
  readonly local: string;
}

/**
 * Adds an edit that defines the setting to each suggestion that reads it, unless production already sets it. Without a
 * `config/runtime.exs`, the caveat asks the user to define it instead.
 */
export function withSetting(
  file: FileFacts,
  project: ProjectFacts | undefined,
  { key, parse, local }: NewSetting,
  suggestions: readonly Suggestion[],
): readonly Suggestion[] {
  const [app, variable, path] = [appAtomOf(file, project), key.toUpperCase(), runtimeConfigPath];
  if (project?.config.some((entry) => `:${entry.app}` === app && entry.keys[0] === key && isInProduction(entry))) return suggestions;
  const end = app.startsWith(':') ? project?.textOf(path)?.trimEnd().length : undefined;
  const code = elixir`
    if config_env() == :prod or Node.alive?() do
      # The eval command of a release also runs this file, and may lack the variable.
      if ${key} = System.get_env("${variable}") do
        config ${app}, ${key}: ${parse(key)}
      end
    else
      config ${app}, ${key}: ${local}
    end`;
  const added = end === undefined ? [] : [{ ...insertAt(end, `\n\n${code}`), path }];
  const request = end === undefined ? `Set \`:${key}\` in the configuration.` : `Set \`${variable}\` on every node.`;
  return suggestions.map((one) =>
    one.edits.some(({ newText }) => newText.includes(`:${key}`))
      ? { ...one, caveat: `${request} ${one.caveat ?? ''}`.trim(), edits: [...one.edits, ...added] }
      : one,
  );
}

/** The setting that `configuredNodesCode` reads. */
export const nodesSetting = (key: string): NewSetting => ({
  key,
  parse: (text) => `Enum.map(String.split(${text}, ","), &String.to_atom/1)`,
  local: '[node()]',
});
