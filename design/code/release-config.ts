/** Which file a release loads its settings from, and how development and tests get them if Mix does not load that file. */
import { definitionOf, dependenciesInFileOf } from '../../core/analysis/values/data-flow';
import { pairsOf, stringValue } from '../../core/elixir/ir';
import { listWithin, mixOptionOf } from '../../core/project/additions/mix-options';
import { backtickedName } from '../../core/text/markdown';
import type { Draft } from './draft';
import { mentionsAtom, mixFactsIn } from './mix-file';
import { withoutGuards } from './release-guard';
import { nameCodeOf, valuesOf } from './syntax';
import type { GeneratedCode, ProjectFacts } from './types';

export const localConfigName = 'dev_and_test.exs';

/**
 * The `runtime_config_path` of the releases that have the application, relative to their mix.exs. Undefined if none sets it, and `false` if
 * they differ, compute it or turn it off.
 */
export function runtimeConfigPathIn(mix: string, app: string): string | false | undefined {
  if (!mentionsAtom(mix, 'runtime_config_path')) return undefined;
  const file = mixFactsIn(mix);
  const releases = pairsOf(listWithin(file, mixOptionOf(file, 'project', 'releases'))).map(({ value }) =>
    dependenciesInFileOf(file, value),
  );
  const own = releases.filter((release) =>
    valuesOf(release, app).some((e) => /^:(?:permanent|transient|temporary)$/.test(nameCodeOf(e) ?? '')),
  );
  const paths = (own.length > 0 ? own : releases).map((release) => {
    const [path] = valuesOf(release, 'runtime_config_path');
    return /^(?:\.\/)?(\w.*)/.exec(stringValue(path && definitionOf(file, path)) ?? '')?.[1];
  });
  return (new Set(paths).size === 1 && paths[0]) || false;
}

/** The file for runtime settings. Mix ignores releases.exs as soon as runtime.exs exists. */
export function runtimeConfigOf({ runtimeConfigPath, configFolder = 'config', files }: ProjectFacts): string {
  const [runtime, releases] = [`${configFolder}/runtime.exs`, `${configFolder}/releases.exs`];
  return runtimeConfigPath || (files.has(releases) && !files.has(runtime) ? releases : runtime);
}

const productionOnly = /^(?:#.*\n)*if config_env\(\) (?:not in \[:dev, :test\]|== :prod).* do\n(?:(?: .*)?\n)*end$/gm;

/** Makes new runtime settings reach every environment, or says where they may not. */
export function completeRuntimeSettings(added: GeneratedCode['configuration'], project: ProjectFacts, draft: Draft): void {
  const { configFolder = 'config', runtimeConfigPath } = project;
  const runtime = runtimeConfigOf(project);
  if (!draft.files.some(({ path }) => path === runtime)) return;
  if (runtimeConfigPath === false) {
    const line = (project.files.get('mix.exs') ?? '').split('\n').findIndex((text) => text.includes('runtime_config_path'));
    const message = `With \`runtime_config_path\`, a release may not load ${backtickedName(runtime)}. Copy the new settings to the file that it loads.`;
    draft.withhold(runtime, { path: 'mix.exs', line: Math.max(line, 0), message });
  }
  if (runtime === `${configFolder}/runtime.exs`) return;

  const [local, main] = [`${configFolder}/${localConfigName}`, `${configFolder}/config.exs`];
  const before = draft.read(local) ?? `# Only a release loads ${runtime}. These settings are for development and tests.\nimport Config\n`;
  // Mix reads the copy before it compiles, when a guard's module does not exist yet.
  const blocks = added
    .flatMap(({ path, text }) => (path === runtime ? withoutGuards(text).replace(productionOnly, '').trim() : []))
    .filter((block) => !before.includes(block));
  draft.note('code', `The new settings are in ${backtickedName(runtime)}, which your release loads. They need Elixir 1.11 or later.`);
  if (blocks.length === 0) return;
  draft.edit(local, `${[before.trimEnd(), ...blocks].join('\n\n')}\n`, 'Repeats the settings for development and tests.');
  const text = draft.read(main) ?? 'import Config\n';
  const load = `if Mix.env() in [:dev, :test], do: import_config("${localConfigName}")`;
  if (!text.includes(localConfigName)) draft.edit(main, `${text.trimEnd()}\n\n${load}\n`, `Loads ${localConfigName}.`);
}
