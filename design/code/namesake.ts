/** What to tell a user who names a design after a module of the project, or after anything else that the code would collide with. */
import { backtickedName } from '../../core/text/markdown';
import { camelCase, maxNameLength, namesOf } from './names';
import type { GeneratedCode, ProjectFacts } from './types';

/** Returns `thing_v2`, or the first later version that no module or table of the project starts with. */
export function freeNameFor(thing: string, project: ProjectFacts): string {
  const { modules = {}, tables = {} } = project.defined ?? {};
  const base = thing
    .replace(/_v\d+$/, '')
    .slice(0, maxNameLength - '_v99'.length)
    .replace(/_$/, '');
  const isTaken = (name: string) =>
    Object.keys(modules).some((one) => `${one}.`.startsWith(`${namesOf(project).module}.${camelCase(name)}.`)) ||
    Object.keys(tables).some((one) => `${one}_`.startsWith(`${name}_`));
  let version = 2;
  while (isTaken(`${base}_v${version}`)) version++;
  return `${base}_v${version}`;
}

/** Says that the module called `name` stays as it is, if the code is a new module beside it. `name` may lack the module's namespace. */
export function namesakeNoteOf(name: string, { module, files }: GeneratedCode, { defined }: ProjectFacts): string | undefined {
  const modules = Object.keys(defined?.modules ?? {});
  const existing = modules.includes(name) ? name : modules.find((one) => one.endsWith(`.${name}`));
  const isGenerated = files.some(({ text }) => text.includes(`defmodule ${module} `));
  if (existing === undefined || (existing === module && isGenerated)) return undefined;
  const instead = isGenerated
    ? `It generates ${backtickedName(module)} beside it: move the callers and any data yourself.`
    : 'Move its callers and any data to the new design yourself.';
  return `The wizard does not convert ${backtickedName(existing)}. ${instead}`;
}
