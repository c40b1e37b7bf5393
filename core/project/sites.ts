/** Finds the places where code starts or uses a module, with the arguments and options passed. */

import { nodeListingCallBehind } from '../analysis/nodes/visible-nodes';
import { type Derive, sourceOf } from '../analysis/sources/project-sources';
import { type Find, nameSegmentsOf, type PrefilterWords } from '../analysis/summaries/project-code';
import { branchEndsOf, definitionOf, directDefinitionsOf } from '../analysis/values/data-flow';
import { optionsIn } from '../analysis/values/evaluation/evaluate';
import { originsOf } from '../analysis/values/origins';
import { collect, type FileFacts, functionClauseOf, moduleOf, onceFor, parentOf, textOf } from '../elixir/facts';
import { descendants, type Expr, isAtom, keywordValue, pairsOf, tupleItems } from '../elixir/ir';
import { cacheStart } from '../libraries/cachex';
import { backtickedName } from '../text/markdown';
import { isOneOf } from '../text/one-of';
import { contains, type Place, type Range } from '../text/positions';
import type { ProjectFacts } from './project';

/**
 * An expression that starts a process: `{Module, options}`, `{Module, :start_link, [options]}`, or a call to `start_link`, `child_spec` or
 * `init`.
 */
export interface ProcessStart {
  readonly module: string;
  /** `whole` is the entire tuple or call. `at` is the range of its module name or callee. */
  readonly whole: Expr;
  readonly at: Range;
  readonly args: readonly Expr[];
  /** The second argument, or the only one. */
  readonly options: Expr;
  /**
   * The callback module that this start may belong to, such as one with `use Horde.Registry`. Code that starts that module can pass more
   * options.
   */
  readonly callback: string | undefined;
}

export const startsIn = onceFor((file: FileFacts): readonly ProcessStart[] =>
  collect(file.exprs, (whole): ProcessStart[] => {
    const start = (module: string, at: Range, args: readonly Expr[], callback?: string): ProcessStart[] =>
      args[0] ? [{ module, whole, at, args, options: args[1] ?? args[0], callback }] : [];
    if (whole.kind === 'call' && whole.module !== undefined && /^(?:start_link|child_spec|init)$/.test(whole.name)) {
      const [first, second] = whole.args;
      const callback = whole.name === 'init' ? moduleOf(file, whole) : second && first?.kind === 'alias' ? first : undefined;
      return start(whole.module, whole.callee, whole.args, callback?.name);
    }
    const [module, second, third] = tupleItems(whole);
    if (module?.kind === 'atom' && isAtom(second, 'start_link') && third?.kind === 'list')
      return start(`:${module.value}`, module.range, third.items);
    if (module?.kind !== 'alias' || !second) return [];
    // `{Cachex, [:users, options]}` has the arguments in a list.
    if (module.name === cacheStart.module && second.kind === 'list' && second.items[1]?.kind === 'list')
      return start(module.name, module.range, second.items);
    return start(module.name, module.range, !third ? [second] : isAtom(second, 'start_link') && third.kind === 'list' ? third.items : []);
  }),
);

/** An argument or option, as plain data. The place of an option includes its key. */
export interface SiteArgument extends Place {
  /**
   * A short display form, with code in backticks. Context-dependent expressions, such as variables, include their module to stay distinct.
   */
  readonly shown: string;
  /**
   * The constants that conditions match against: those from `constantsOf`, the marker `several nodes`, and keys such as `adapter:` for
   * options chosen by a branch.
   */
  readonly constants: readonly string[];
  /** The range of the `Node.list()` or similar call that the value derives from, if any. */
  readonly visibleNodes: Range | undefined;
}

/** A place that starts, `use`s or calls a module, as plain data. */
export interface Site extends Place {
  /** The module that is started or used, or the function that is called. */
  readonly what: string;
  /** The enclosing module, or the file path if there is none. */
  readonly within: string;
  /** Arguments by their index, options by their key. */
  readonly given: Readonly<Record<string, SiteArgument>>;
  /** Whether `given` has every option that the process runs with, from its start or from `init` in its callback module. */
  readonly hasAllOptions?: boolean;
}

export function siteOf(file: FileFacts, what: string, range: Range, args: readonly Expr[], options = args.at(-1)): Site {
  const { path } = file;
  const within = file.modules.filter((module) => contains(module.range, range)).at(-1)?.name || path;
  const givenOf = (e: Expr): SiteArgument => {
    const pair = parentOf(file, e);
    return {
      path,
      range: pair?.kind === 'pair' ? pair.range : e.range,
      shown: displayNameOf(file, e, within),
      constants: [
        ...constantsOf(definitionOf(file, e)),
        ...(areSeveralNodes(file, e) ? ['several nodes'] : []),
        ...optionalKeysOf(file, e),
      ],
      visibleNodes: nodeListingCallBehind(file, e)?.range,
    };
  };
  const given = [...args.entries(), ...optionsIn(file, options)].map(([key, e]) => [key, givenOf(e)]);
  return { what, path, range, within, given: Object.fromEntries(given) };
}

/** For options chosen by a condition, returns the keys found in any branch, in the form `adapter:`. */
function optionalKeysOf(file: FileFacts, e: Expr): readonly string[] {
  const ends = [definitionOf(file, e), ...directDefinitionsOf(file, definitionOf(file, e))].flatMap((each) => branchEndsOf(each) ?? []);
  return ends.length < 2 ? [] : ends.flatMap(pairsOf).flatMap(({ key }) => (key.kind === 'atom' ? `${key.value}:` : []));
}

function displayNameOf(file: FileFacts, e: Expr, within: string): string {
  const value = e.kind === 'attribute' ? definitionOf(file, e) : e;
  if (value.kind === 'alias') return backtickedName(value.name);
  const text = textOf(file, value.range).replace(/\s+/g, ' ');
  const short = backtickedName(text.length > 60 ? `${text.slice(0, 57)}…` : text);
  return /@|__MODULE__|^[a-z_]\w*[?!]?$/.test(text) ? `${short} in ${backtickedName(within)}` : short;
}

/**
 * Returns an expression's constants in Elixir syntax: an atom, integer, module or function capture. Uses the module of a struct, the first
 * item of a tuple, and every item of a list.
 */
export function constantsOf(e: Expr | undefined): readonly string[] {
  if (e?.kind === 'atom') return [/^(?:true|false|nil)$/.test(e.value) ? e.value : `:${e.value}`];
  if (e?.kind === 'alias') return [e.name];
  if (e?.kind === 'integer') return [String(e.value)];
  if (e?.kind === 'capture') return [`&${e.module}.${e.name}/${e.arity}`];
  if (e?.kind === 'map') return constantsOf(e.struct);
  // A record that names its module: `router(module: Cachex.Router.Ring)`.
  if (e?.kind === 'call') return constantsOf(keywordValue(e.args[0], 'module'));
  if (e?.kind === 'tuple') return constantsOf(e.items[0]);
  return e?.kind === 'list' ? e.items.flatMap(constantsOf) : [];
}

/** Whether the expression suggests more than one node: a list of several, the visible nodes, or a value from config. */
export function areSeveralNodes(file: FileFacts, nodes: Expr): boolean {
  const value = definitionOf(file, nodes);
  if (value.kind === 'list' && !value.tail) return value.items.length > 1;
  return originsOf(file, nodes).some((origin) => origin.kind === 'setting' || (origin.kind === 'nodes' && !origin.counted));
}

export interface StartSite extends Site {
  readonly callback: string | undefined;
  /** Whether the only argument is a non-empty literal keyword list, so that `given` has every option. */
  readonly isComplete: boolean;
  /** Set for `{Module, :atom}` and `{Module, variable}`, which count as a start only inside a child list. */
  readonly mayBeData?: boolean;
  readonly isInit?: boolean;
  /** Where the options come from: a `literal` list, or the unchanged `argument` of `init/1`. */
  readonly source?: 'literal' | 'argument' | undefined;
}

export function startSiteOf(file: FileFacts, { module, whole, at, args, options, callback }: ProcessStart): StartSite {
  const list = definitionOf(file, options);
  const isWritten = list.kind === 'list' && !list.tail && list.items.every((item) => item.kind === 'pair' && item.key.kind === 'atom');
  const mayBeData = whole.kind === 'tuple' && whole.items.length === 2 && isOneOf(list.kind, 'atom', 'variable');
  const isComplete = isWritten && args.length === 1 && list.items.length > 0;
  const owner = functionClauseOf(file, whole);
  const [parameter] = owner?.def.name === 'init' ? owner.clause.patterns : [];
  const isArgument =
    owner &&
    parameter?.kind === 'variable' &&
    textOf(file, options.range) === parameter.name &&
    [...descendants(owner.clause.body)].filter((e) => e.kind === 'variable' && e.name === parameter.name).length === 1;
  return {
    ...siteOf(file, module, at, args, options),
    callback,
    mayBeData,
    source: isWritten ? 'literal' : isArgument ? 'argument' : undefined,
    isComplete,
    hasAllOptions: isComplete,
    isInit: whole.kind === 'call' && whole.name === 'init',
  };
}

const startSitesIn = (file: FileFacts): readonly StartSite[] => startsIn(file).map((start) => startSiteOf(file, start));

const useSitesIn = (file: FileFacts): readonly Site[] =>
  file.modules.flatMap(({ nameRange, uses, behaviours }) =>
    [...new Set([...uses.map(({ module }) => module), ...behaviours])].map((used) =>
      siteOf(file, used, nameRange, [], uses.find(({ module }) => module === used)?.options),
    ),
  );

/** Returns the modules that name this module in `use` or `@behaviour`. */
export const usesOf = (module: string, around: SearchScope): readonly Site[] =>
  gatherInScope(around, nameSegmentsOf(module), useSitesIn).filter(({ what }) => what === module);

/**
 * Returns the places that start the module. Each callback module that `use`s it counts once, with its own options overridden by those
 * passed when it is started.
 */
export function startSitesOfModule(module: string, around: SearchScope): readonly StartSite[] {
  const written = (of: string) => gatherInScope(around, nameSegmentsOf(of), startSitesIn).filter(({ what }) => what === of);
  const [starts, users] = [written(module), usesOf(module, around)];
  const merged = users.map((user): StartSite => {
    const own = starts.filter(({ callback }) => callback === user.within);
    const given = Object.assign({}, ...[...written(user.within), ...own].reverse().map((start) => start.given));
    const inits = own.filter(({ isInit }) => isInit);
    const links = own.filter(({ isInit }) => !isInit);
    const isArgumentKnown = links.length > 0 && links.every(({ source }) => source === 'literal');
    const hasAllOptions =
      inits.length > 0 && inits.every(({ isComplete, source }) => isComplete || (source === 'argument' && isArgumentKnown));
    return { ...(own[0] ?? user), given, callback: user.within, isComplete: false, hasAllOptions };
  });
  return [...starts.filter(({ callback }) => !users.some(({ within }) => within === callback)), ...merged];
}

/** The scope of a search: a project, the current file, or both. */
export interface SearchScope {
  readonly project: ProjectFacts | undefined;
  readonly file?: FileFacts;
}

/** Like `code.gather`, but uses the current `file` instead of the project's possibly stale copy. */
export function gatherInScope<Item extends Place>(
  { project, file }: SearchScope,
  words: PrefilterWords,
  find: Find<Item>,
): readonly Item[] {
  const others = project?.code.gather(words, find).filter(({ path }) => path !== file?.path) ?? [];
  if (!file) return others;
  // Bypass the source's cache if `file` is a copy with wrapper calls expanded, which can have more matches.
  const derive: Derive<readonly Item[]> = find;
  return [...(sourceOf(file).facts() === file ? sourceOf(file).derived(derive) : derive(file)), ...others];
}
