/** Resolves what `use` of one of the project's own modules injects. Macros are not run: their `quote` blocks are read as written. */

import type { Extract } from '../../elixir/extract';
import { type FileFacts, type FunctionClause, type ModuleDef, textOf } from '../../elixir/facts';
import { statementsOf } from '../../elixir/ir';
import type { UseExpansion } from '../../elixir/scope';
import { withBlankProse } from '../../elixir/tokens';
import { type RepoModules, repoModulesOf } from './repo-modules';

export interface Macros {
  /** Lowering depends on these as it does on a `use`. */
  readonly repos: RepoModules;
  readonly isRepoFunction: RepoModules['has'];
  /** Whether the file defines `__using__`, or did in an earlier version. */
  definesMacro(path: string): boolean;
  /** Every `use` that `broughtBy` has been asked about. */
  uses(): readonly UseArguments[];
  /** Returns the aliases, imports, behaviours and functions that a `use` injects. `which` is the atom in `use AppWeb, :controller`. */
  broughtBy(module: string, which: string | undefined): UseExpansion | undefined;
  /**
   * Applies `derive` to the quoted code, lowered as module `user` but located in the macro's file. Always pass the same `derive`: it is not
   * part of the memo key.
   */
  expansionOf<Data>(module: string, which: string | undefined, user: string, derive: (file: FileFacts) => Data): Data | undefined;
  /**
   * Applies changed texts. Returns the same object if `repos` and all `broughtBy` results so far stay the same, so that no file needs to
   * be lowered again. A file that does not parse keeps its last text.
   */
  with(changes: ReadonlyMap<string, string | undefined>): Macros;
}

export type UseArguments = Parameters<Macros['broughtBy']>;

export const hasUsingMacro = (text: string): boolean => text.includes('defmacro __using__');

export function macrosIn(given: ReadonlyMap<string, string>, extract: Extract, repos = repoModulesOf(extract)): Macros {
  let [texts, latestRepos] = [given, repos];

  let last: FileFacts | undefined;
  const plainFacts = (path: string, text: string): FileFacts => (last?.text === text ? last : (last = extract(path, text)));

  /** Lowers the macro's quoted code as module `user`. `depth` counts the nested `use`s that led here. */
  function expand(module: string, which: string | undefined, user: string, depth: number): FileFacts | undefined {
    if (depth >= maxMacroDepth) return undefined;
    for (const path of [...texts.keys()].sort()) {
      const text = texts.get(path) ?? '';
      if (!text.includes(`defmodule ${module} do`) || (which !== undefined && text.split('quote do').length > maxQuotesPerFile)) continue;
      const quotes = quotesOf(plainFacts(path, text), module, which);
      if (quotes.size === 0) continue;
      const file = extract(path, text, { quotes, user, isRepoFunction: repos.has, broughtBy: (...use) => broughtAt(use, depth + 1) });
      // Some facts are getters, so they are inherited, not copied.
      return Object.create(file, { modules: { value: file.modules.filter(({ range }) => quotes.has(range.start)) } });
    }
    return undefined;
  }

  const byDepth = new Map<string, UseExpansion | undefined>();
  function broughtAt(use: UseArguments, depth: number): UseExpansion | undefined {
    const key = [depth, ...use].join(' ');
    if (!byDepth.has(key)) byDepth.set(key, injectedDefinitionsIn(expand(...use, placeholderUserModule, depth), use));
    return byDepth.get(key);
  }

  const known = new Map<string, { readonly use: UseArguments; readonly brought: UseExpansion | undefined }>();
  const expansions = new Map<string, unknown>();
  const macros: Macros = {
    repos,
    isRepoFunction: repos.has,
    definesMacro: (path) => texts.has(path),
    uses: () => [...known.values()].map(({ use }) => use),
    broughtBy(...use) {
      const key = use.join(' ');
      if (!known.has(key)) known.set(key, { use, brought: broughtAt(use, 0) });
      return known.get(key)?.brought;
    },
    expansionOf(module, which, user, derive) {
      const key = `${module} ${which} ${user}`;
      const file = expansions.has(key) ? undefined : expand(module, which, user, 0);
      if (file) expansions.set(key, derive(file));
      return expansions.get(key) as ReturnType<typeof derive> | undefined;
    },
    with(changes) {
      const changed = [...changes].filter(([path, text = '']) => (texts.has(path) ? !extract(path, text).broken : hasUsingMacro(text)));
      const nextRepos = latestRepos.with(changes);
      const hasSameRepos = nextRepos.key === repos.key;
      if (hasSameRepos) latestRepos = nextRepos;
      if (changed.length === 0 && hasSameRepos) return macros;
      const next = new Map([...texts, ...changed.map(([path, text = '']) => [path, hasUsingMacro(text) ? text : ''] as const)]);
      const other = macrosIn(next, extract, nextRepos);
      if (!hasSameRepos) return other;
      if ([...known.values()].some(({ use, brought }) => JSON.stringify(brought) !== JSON.stringify(other.broughtBy(...use)))) return other;
      texts = next;
      expansions.clear();
      byDepth.clear();
      return macros;
    },
  };
  return macros;
}

const placeholderUserModule = '__MODULE__';

/** Bounds the cost of `use Module, :atom`: the macro's file is lowered once for each `quote` that an atom selects. */
const maxQuotesPerFile = 100;

/** The maximum depth of nested `use`s that is expanded. */
const maxMacroDepth = 3;

function injectedDefinitionsIn(file: FileFacts | undefined, [module, which]: UseArguments): UseExpansion | undefined {
  if (!file) return undefined;
  const all = <Item>(of: (quoted: ModuleDef) => readonly Item[]) => [...new Set(file.modules.flatMap(of))];
  return {
    aliases: all(({ aliases }) => aliases).filter(([, full]) => !full.startsWith(placeholderUserModule)),
    imports: all(({ imports }) => imports),
    behaviours: all(({ behaviours }) => behaviours),
    functions: all(({ functions, inherited }) => [...functions.map(({ name }) => ({ name, module, which })), ...inherited]),
  };
}

/**
 * Returns the start offsets of the `quote`s that end `__using__`, the function named `which`, and the helpers that these unquote. A `quote`
 * inside a branch is ignored.
 */
function quotesOf(file: FileFacts, name: string, which: string | undefined): ReadonlySet<number> {
  const functions = file.modules.find((module) => module.name === name)?.functions ?? [];
  const clausesOf = (wanted: string | undefined, arity: number) =>
    functions.find((def) => def.name === wanted && def.arity === arity)?.clauses ?? [];
  const fits = ({ clause: { patterns } }: FunctionClause): boolean => patterns[0]?.kind !== 'atom' || patterns[0].value === which;
  const pending = new Set([...clausesOf('__using__', 1).filter(fits).slice(0, 1), ...clausesOf(which, 0)]);
  const quotes = new Set<number>();
  for (const { clause } of pending) {
    const result = statementsOf(clause.body).at(-1);
    if (result?.kind !== 'quote') continue;
    quotes.add(result.range.start);
    for (const [, helper] of withBlankProse(textOf(file, result.range)).matchAll(/unquote\((\w+)\(\)\)/g))
      for (const each of clausesOf(helper, 0)) pending.add(each);
  }
  return quotes;
}
