/** All releases of an umbrella load one runtime file. A guard keeps an application's settings out of the releases that lack it. */

import { withMaskedLiterals } from '../../core/elixir/tokens';
import type { Range } from '../../core/text/positions';
import { callbackModuleOf } from './mix-file';
import { namesOf } from './names';
import { factsIn } from './syntax';
import { indented } from './text';
import type { ProjectFacts } from './types';

const guardPattern =
  /^# Only in a release that has this application\.\r?\nif Code\.ensure_loaded\?\(([A-Z][\w.]*)\) do\r?\n((?:(?: .*)?\r?\n)*)end$/gm;

export function isInUmbrella({ configFolder }: ProjectFacts): boolean {
  return configFolder?.startsWith('../') === true;
}

/** Whether runtime settings stop a release that lacks one of their variables. */
export const canStopBoot = (settings: string): boolean => /\braise\b|\bSystem\.fetch_env!/.test(withMaskedLiterals(settings));

/**
 * The module that tells whether a release has this application: its callback module, or the one that it gets with its first child.
 * Undefined outside an umbrella, and for an application that will have none.
 */
export function guardModuleOf(project: ProjectFacts, getsChildren: boolean): string | undefined {
  if (!isInUmbrella(project)) return undefined;
  const { files, supervisors: [main = ''] = [] } = project;
  const [mix, application] = [files.get('mix.exs'), files.get(main)];
  const existing = (mix && callbackModuleOf(mix)) || (application ? factsIn(application, main).modules[0]?.name : undefined);
  return existing ?? (getsChildren ? `${namesOf(project).module}.Application` : undefined);
}

export function guarded(settings: string, module: string): string {
  return `# Only in a release that has this application.\nif Code.ensure_loaded?(${module}) do\n${indented(settings)}\nend`;
}

/** The guarded blocks of a file that are for another application than that of `module`. */
export function otherGuardsIn(text: string, module: string | undefined): readonly Range[] {
  if (module === undefined) return [];
  const others = [...text.matchAll(guardPattern)].filter((match) => match[1] !== module);
  return others.map(({ index, 0: block }) => ({ start: index, end: index + block.length }));
}

/** The settings as they apply in a release that has every application. */
export function withoutGuards(text: string): string {
  return text.replace(guardPattern, (_block, _module, body: string) => body.replace(/^ {2}/gm, '').trimEnd());
}
