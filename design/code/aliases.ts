/** Keeps a template's aliases valid when its placeholder names are replaced with the project's. */
import { withMaskedLiterals } from '../../core/elixir/tokens';

const aliasPattern = /^( *)alias ([\w.]*\w)(?:\.\{([^}]*)\})?\n(\n?)/gm;
const moduleRootPattern = /(?<![\w.:])[A-Z]\w*/g;

const lastSegment = (module: string) => module.slice(module.lastIndexOf('.') + 1);

/**
 * Rewrites the template's aliases so that they stay valid after `rename`. `alias MyApp.Repo` gets `as: Repo` if the repo has another name.
 * An alias that would shadow another module, such as `alias Shop.System`, is dropped and its uses get the full name.
 */
export function withSafeAliases(template: string, rename: (text: string) => string): string {
  const hiding = new Map<string, string>();
  let used: ReturnType<typeof moduleRootsIn> | undefined;
  const declared = template.replace(aliasPattern, (line, indentation: string, base: string, several: string | undefined, blank: string) => {
    const modules = several?.split(', ').map((name) => `${base}.${name}`) ?? [base];
    const kept = modules.flatMap((module) => {
      const short = rename(lastSegment(module));
      const hides = (used ??= moduleRootsIn(template, rename)).some(
        ([other, renamed]) => other !== lastSegment(module) && renamed === short,
      );
      if (hides) hiding.set(lastSegment(module), module);
      return hides ? [] : [lastSegment(rename(module)) === short ? module : `${module}, as: ${lastSegment(module)}`];
    });
    if (kept.join() === modules.join()) return line;
    return kept.length === 0 ? '' : `${kept.map((one) => `${indentation}alias ${one}\n`).join('')}${blank}`;
  });
  if (hiding.size === 0) return declared;
  const code = withMaskedLiterals(declared);
  // A module name followed by `.function` counts as code even within a string, where the call may be interpolated.
  const isCode = (name: string, at: number) => code.startsWith(name, at) || /^\.[a-z]/.test(declared.slice(at + name.length));
  return declared.replace(moduleRootPattern, (name, at: number) => (isCode(name, at) && hiding.get(name)) || name);
}

/** Returns the first segment of each module name in the template, before and after `rename`. */
function moduleRootsIn(template: string, rename: (text: string) => string): readonly (readonly [string, string | undefined])[] {
  const names = new Set([...(withMaskedLiterals(template).match(moduleRootPattern) ?? []), 'MyApp.Repo', 'MyApp.PubSub']);
  return [...names].map((name) => [name, rename(name).split('.')[0]]);
}
