/** Lexical scopes, for resolving names through `alias`, `import`, `require` and nested modules. */
import { kernelFunctions } from './kernel';

export interface Scope {
  /** Full name of the enclosing module. */
  readonly module: string | undefined;
  /** Inside an expanded `quote`: the module that defines the macro. */
  readonly quotedIn?: string | undefined;
  /** Maps short names to full names. The map is replaced rather than mutated, so that inner scopes do not affect outer ones. */
  aliases: ReadonlyMap<string, string>;
  imports: readonly Import[];
  /** Functions that the enclosing module defines, by name, with the arities they can be called with. */
  readonly locals: ReadonlyMap<string, ReadonlySet<number>>;
  /** Whether the module has any `use`, which may import names that we cannot see. */
  readonly uses: { any: boolean };
  /** Names bound so far in the enclosing function clause. */
  readonly variables: Set<string>;
  /** Module attributes that hold a module. */
  readonly moduleAttributes: Map<string, string>;
}

/** The aliases, imports, behaviours and functions that a `use` of one of the project's modules injects. */
export interface UseExpansion {
  readonly aliases: readonly (readonly [short: string, full: string])[];
  /** The entries of `only` have the form `name/arity`. */
  readonly imports: readonly { readonly module: string; readonly only?: readonly string[] }[];
  readonly behaviours: readonly string[];
  /** `module` and `which` identify the `use Module, :which` that defines the function. */
  readonly functions: readonly { readonly name: string; readonly module: string; readonly which: string | undefined }[];
}

/** Gives lowering the information that it needs to expand the project's `use` macros. */
export interface MacroContext {
  broughtBy?(module: string, which: string | undefined): UseExpansion | undefined;
  /** Whether a call in `text` runs a function of `Ecto.Repo`, although the module's name does not say so. */
  isRepoFunction?(module: string, name: string, text: string): boolean;
  /** The `quote`s that begin at these offsets are read as code of the module `user`. */
  readonly quotes?: ReadonlySet<number>;
  readonly user?: string;
}

interface Import {
  readonly module: string;
  readonly only?: ReadonlySet<string>;
}

export const rootScope = (): Scope => ({
  module: undefined,
  aliases: new Map(),
  imports: [],
  locals: new Map(),
  uses: { any: false },
  variables: new Set(),
  moduleAttributes: new Map(),
});

/** Creates a nested scope. Its aliases and imports do not leak out, but it shares the function's set of variables. */
export const nestedScope = (scope: Scope): Scope => ({ ...scope });

/** Creates the scope of a function clause, with an empty set of variables. */
export const functionScope = (scope: Scope): Scope => ({ ...scope, variables: new Set() });

/** The full name of a module written as `name` (`Elixir.` is dropped). */
export function expandAlias(scope: Scope, name: string): string {
  if (name.startsWith('Elixir.')) return name.slice('Elixir.'.length);
  const dot = name.indexOf('.');
  const first = dot < 0 ? name : name.slice(0, dot);
  const full = scope.aliases.get(first);
  return full === undefined ? name : full + (dot < 0 ? '' : name.slice(dot));
}

export function addAlias(scope: Scope, full: string, as?: string): void {
  const short = as ?? full.slice(full.lastIndexOf('.') + 1);
  scope.aliases = new Map(scope.aliases).set(short, full);
}

export function addImport(scope: Scope, module: string, only?: ReadonlySet<string>): void {
  scope.imports = [...scope.imports, only ? { module, only } : { module }];
}

/** Returns the module of an unqualified call, or undefined if it cannot be determined. */
export function resolveLocal(scope: Scope, name: string, arity: number): string | undefined {
  if (scope.locals.get(name)?.has(arity)) return scope.module;
  const full = `${name}/${arity}`;
  const imported = scope.imports.find((i) => i.only?.has(full));
  if (imported) return imported.module;
  if (kernelFunctions.has(name)) return 'Kernel';
  const whole = scope.imports.filter((i) => !i.only);
  return whole.length === 1 && !scope.uses.any ? whole[0]?.module : undefined;
}
