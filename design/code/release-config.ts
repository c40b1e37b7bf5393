/** Which file a release loads its settings from, and how development and tests get them if Mix does not load that file. */
import { backtickedName } from '../../core/text/markdown';
import type { Draft } from './draft';
import { withoutGuards } from './release-guard';
import { listAt, maskLiterals, slice } from './source';
import type { GeneratedCode, ProjectFacts } from './types';

export const localConfigName = 'dev_and_test.exs';

/**
 * The `runtime_config_path` of the releases that have the application, relative to their mix.exs. Undefined if none sets it, and `false` if
 * they differ, compute it or turn it off.
 */
export function runtimeConfigPathIn(mix: string, app: string): string | false | undefined {
  const code = maskLiterals(mix);
  if (!/\bruntime_config_path:/.test(code)) return undefined;
  const head = /\breleases(?:\(\))?(?::|,\s*do:|\s+do)\s*(?=\[)/.exec(code);
  const releases = (head && listAt(code, head.index + head[0].length)?.items) || [];
  const own = releases.filter((release) => new RegExp(`\\b${app}:\\s+:(?:permanent|transient|temporary)`).test(slice(code, release)));
  const paths = (own.length > 0 ? own : releases).map((release) => {
    const at = slice(code, release).search(/\bruntime_config_path:/);
    return at < 0 ? undefined : /^\w+:\s*"(?:\.\/)?(\w[^"#]*)"\s*[,\]#]/.exec(slice(mix, release).slice(at))?.[1];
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
  if (runtimeConfigPath === false)
    draft.note(
      'code',
      `mix.exs sets \`runtime_config_path\`, so a release may not load ${backtickedName(runtime)}. Copy the new settings to the file that it loads.`,
    );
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
