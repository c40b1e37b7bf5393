/** Keeps a template's aliases valid when its placeholder names are replaced with the project's. */
import { masked } from './source';

const declaration = /^( *)alias ([\w.]*\w)(?:\.\{([^}]*)\})?\n(\n?)/gm;
const root = /(?<![\w.:])[A-Z]\w*/g;

const lastOf = (module: string) => module.slice(module.lastIndexOf('.') + 1);

/**
 * Rewrites the template's aliases so that they stay valid after `rename`. `alias MyApp.Repo` gets `as: Repo` if the repo has another name.
 * An alias that would shadow another module, such as `alias Shop.System`, is dropped and its uses get the full name.
 */
export function withSafeAliases(template: string, rename: (text: string) => string): string {
  const hiding = new Map<string, string>();
  let used: ReturnType<typeof rootsIn> | undefined;
  const declared = template.replace(declaration, (line, indentation: string, base: string, several: string | undefined, blank: string) => {
    const modules = several?.split(', ').map((name) => `${base}.${name}`) ?? [base];
    const kept = modules.flatMap((module) => {
      const short = rename(lastOf(module));
      const hides = (used ??= rootsIn(template, rename)).some(([other, renamed]) => other !== lastOf(module) && renamed === short);
      if (hides) hiding.set(lastOf(module), module);
      return hides ? [] : [lastOf(rename(module)) === short ? module : `${module}, as: ${lastOf(module)}`];
    });
    if (kept.join() === modules.join()) return line;
    return kept.length === 0 ? '' : `${kept.map((one) => `${indentation}alias ${one}\n`).join('')}${blank}`;
  });
  if (hiding.size === 0) return declared;
  const code = masked(declared);
  // A call also counts within a string, where it may be interpolated.
  const isCode = (name: string, at: number) => code.startsWith(name, at) || /^\.[a-z]/.test(declared.slice(at + name.length));
  return declared.replace(root, (name, at: number) => (isCode(name, at) && hiding.get(name)) || name);
}

/** Returns the first segment of each module name in the template, before and after `rename`. */
function rootsIn(template: string, rename: (text: string) => string): readonly (readonly [string, string | undefined])[] {
  const names = new Set([...(masked(template).match(root) ?? []), 'MyApp.Repo', 'MyApp.PubSub']);
  return [...names].map((name) => [name, rename(name).split('.')[0]]);
}
