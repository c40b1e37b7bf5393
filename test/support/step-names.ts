/** Looks up the functions and attributes that a step of the wizard names. */
import { createExtractor } from '../../core/elixir/extract';
import { findFunction, type ModuleDef } from '../../core/elixir/facts';
import type { GeneratedCode } from '../../design/code/types';

const extract = await createExtractor();

/** `name` is written as `put/3`, `put(key, value)` or `@limit`. */
function defines(module: ModuleDef, name: string): boolean {
  if (name.startsWith('@')) return module.attributes.has(name.slice(1));
  if (name === 'list/1' && module.uses.some((use) => use.module === 'Phoenix.Presence')) return true;
  const [, bare, arity, parameters] = /^(.*)(?:\/(\d)|\((.*)\))$/.exec(name)!;
  return findFunction(module, bare!, arity ? Number(arity) : parameters!.split(',').filter(Boolean).length) !== undefined;
}

/** A reader looks for a name in the main module, and in a submodule only if the step mentions it. */
export function missingNames(steps: readonly string[], { files, module: main }: GeneratedCode): readonly string[] {
  const modules = files.filter(({ path }) => path.endsWith('.ex')).flatMap(({ path, text }) => extract(path, text).modules);
  return steps.flatMap((step) => {
    const meant = modules.filter(({ name }) => name === main || new RegExp(`\\b${name.split('.').at(-1)}\\b`, 'i').test(step));
    const names = step.match(/(?<=`)(?:[a-z_]\w*[?!]?(?:\/\d|\([\w, ]*\))|@\w+)(?=`)/g) ?? [];
    return names.filter((name) => !meant.some((module) => defines(module, name)));
  });
}
