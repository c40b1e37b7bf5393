/** Which file a release loads its settings from, and how development and tests get them if Mix does not load that file. */
import { isAtom } from '../../core/elixir/ir';
import { readMix } from '../../core/project/mix';
import { backtickedName } from '../../core/text/markdown';
import { lineAt, lineStarts } from '../../core/text/positions';
import type { Draft } from './draft';
import { mentionsAtom, mixFactsIn } from './mix-file';
import { withoutGuards } from './release-guard';
import { factsIn, importsOf } from './syntax';
import type { GeneratedCode, MixProjectReader, ProjectFacts } from './types';

export const localConfigName = 'dev_and_test.exs';

/**
 * Keeps the file that `runtime_config_path` names for the application's releases, in its mix.exs or else in its umbrella's, and returns its
 * path. Undefined if none sets it, and `false` if they differ, compute it or turn it off.
 */
export async function readRuntimeConfig(
  root: string,
  app: string,
  read: MixProjectReader['read'],
  keep: typeof read,
): Promise<ProjectFacts['runtimeConfigPath']> {
  for (const folder of new Set(['', root])) {
    const mix = (await read(`${folder}mix.exs`)) ?? '';
    if (!mentionsAtom(mix, 'runtime_config_path')) continue;
    const releases = readMix(mixFactsIn(mix))?.releaseOptions ?? [];
    const own = releases.filter(({ applications }) => applications?.includes(app));
    const paths = (own.length > 0 ? own : releases).map(({ runtimeConfigPath = '' }) => /^(?:\.\/)?(\w.*)/.exec(runtimeConfigPath)?.[1]);
    return new Set(paths).size === 1 && paths[0] !== undefined && (await keep(folder + paths[0])) !== undefined && folder + paths[0];
  }
  return undefined;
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
    const { text, exprs } = mixFactsIn(project.files.get('mix.exs') ?? '');
    const line = lineAt(lineStarts(text), exprs.find((e) => isAtom(e, 'runtime_config_path'))?.range.start ?? 0);
    const message = `With \`runtime_config_path\`, a release may not load ${backtickedName(runtime)}. Copy the new settings to the file that it loads.`;
    draft.withhold(runtime, { path: 'mix.exs', line, message });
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
  if (!importsOf(factsIn(text, main)).some((name) => name.endsWith(localConfigName)))
    draft.edit(main, `${text.trimEnd()}\n\n${load}\n`, `Loads ${localConfigName}.`);
}
