/** `Code`: the interface through which rules query other files. Files are parsed and summarised on demand. */

import { type CodeUnit, collect, type FileFacts, onceFor, textOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { withBlankProse } from '../../elixir/tokens';
import { type Memo, memoIn } from '../../incremental/reads';
import { type IsVersionBefore, splitName } from '../../libraries/functions';
import type { Place } from '../../text/positions';
import { type EditCache, type MemoTable, noteEditedFileRead } from '../sources/edit-runs';
import { defineSearch, wholeTextQuestion } from '../sources/file-queries';
import { hasUsingMacro } from '../sources/macros';
import { type Derive, lastPart, type SourceFile, type Sources, singleFileSources } from '../sources/project-sources';
import { createOutlines, definesFunction, type MayReach } from '../sources/text-outline';
import {
  filesContaining,
  filesThatMayCall,
  filesThatMayName,
  filesWithCode,
  isNamedAsValue,
  isNamedElsewhere,
  isNonTestFile,
  nameSegmentsOf,
  type PrefilterWords,
} from '../sources/text-searches';
import type { Shape } from '../values/pattern-matching';
import { type FileSummary, type ModuleSummary, type Summary, summarise } from './summary';
import { functionsNamedIn, functionsOfModule, lazySummaryOf, moduleIn } from './summary-reads';
import { type Wrapper, wrappersIn } from './wrappers';

export { nameSegmentsOf, type PrefilterWords };

/** Extracts plain data from one file. Results are cached per file and function, so define it at the top level, with no other inputs. */
export type Find<Item> = NoInfer<Derive<readonly PlainData<Item>[]>> & Derive<readonly Item[]>;

/** Data without IR and without functions. */
type PlainData<Data> = Data extends Expr | CodeUnit | ((...args: never) => unknown)
  ? never
  : Data extends ReadonlySet<string> | readonly Shape[]
    ? Data
    : Data extends ReadonlyMap<string, infer Item>
      ? ReadonlyMap<string, PlainData<Item>>
      : { readonly [Key in keyof Data]: PlainData<Data[Key]> };

/** Queries over a project's code. Searches skip test files. */
export interface Code {
  /** The dependency versions, which select among version-specific entries of the library tables. */
  readonly versions: IsVersionBefore | undefined;
  readonly typing: EditCache;
  moduleNamed(name: string): ModuleSummary | undefined;
  functionsOf(module: string): readonly Summary[];
  /** Returns the summaries of `Module.function`, one per arity. */
  functionsNamed(name: string): readonly Summary[];
  /** Resolves an unqualified name in module `within` to the full names of project functions, also through `import` or `use`. */
  meaningsOf(name: string, within: string): readonly string[];
  /** Whether `Module.function` may lead to code that matches `word` within `hops` calls. Uses only text, so it parses no file. */
  mayReach(name: string, word: RegExp, hops: number): boolean;
  /** Like `mayReach`, for a function given by its file and unqualified name. */
  readonly mayReachFrom: MayReach;
  /** Returns another file's IR. Do not use it in a rule's `check`: the cached result would depend on that file's whole text. */
  factsAt(path: string): FileFacts | undefined;
  /** Returns the wrappers named `Module.function`, one per arity. */
  wrappersNamed(name: string): readonly Wrapper[];
  /** Whether the file's text suggests a call to another file's wrapper. Unlike `wrappersCalledIn`, parses nothing. */
  mayCallWrappers(source: SourceFile): boolean;
  /** Returns the wrappers in other files that this file may call, judging by its text. */
  wrappersCalledIn(source: SourceFile): readonly Wrapper[];
  /** Returns the files that may call the function: its own, and those that refer to it in any form. */
  filesCalling(callee: Pick<Summary, 'module' | 'name' | 'isPrivate'>): readonly FileSummary[];
  /** The files that may name the module, in the order of their paths. */
  filesNaming(module: string): readonly FileSummary[];
  /** Whether the last segment of the module's name occurs outside a file that defines only that module. Comment lines do not count. */
  isNamedElsewhere(module: string): boolean;
  /** Whether the function may be called by its name: `get "/stock", StockController, :show`, `module.show()`, `{Task, &Stock.load/0}`. */
  isNamedAsValue(module: string, name: string): boolean;
  /** Whether any non-test file contains the word outside comments and documentation. */
  mentions(word: string): boolean;
  /** Returns the files that contain all the words outside comments and documentation, sorted by path. */
  filesWith(words: PrefilterWords): readonly FileSummary[];
  /** Runs `find` on each file that contains all the words, and concatenates the results. */
  gather<Item>(words: PrefilterWords, find: Find<Item>): readonly Item[];
  /** Runs `find` on the files that may define the module. */
  gatherAt<Item>(module: string, find: Find<Item>): readonly Item[];
  /** Runs `find` on the files that call or capture `Module.function`. */
  gatherCalling<Item>(name: string, find: Find<Item>): readonly Item[];
  /** Runs `find` on one file. */
  gatherIn<Item>(path: string, find: Find<Item>): readonly Item[];
  /** Whether the project defines the module, even if only in a test file. */
  defines(module: string): boolean;
  /** Where `Module.function` is called. */
  callsTo(name: string): readonly Place[];
  /** Whether `Module.function` is called, or is mentioned in a file that does not parse. */
  mayCall(name: string): boolean;
  /** Whether code, as opposed to a comment, contains this atom, key or module, such as `inconsistent_database`. */
  names(word: string): boolean;
}

interface ModuleWithFile {
  readonly module: ModuleSummary;
  readonly home: SourceFile;
}

export function codeOf(sources: Sources, versions?: IsVersionBefore): Code {
  const homesOf = (module: string): readonly SourceFile[] => sources.homesOf(module).filter(isNonTestFile);
  const holding = (words: PrefilterWords): readonly SourceFile[] => filesContaining(sources, words);
  const naming = (name: string): readonly SourceFile[] => filesThatMayCall(sources, splitName(name).module, lastPart(name));
  const { reaches, mayWrap, wrappersCalledIn } = createOutlines(sources);
  const { typing } = sources;

  const modules = typing.table<string, ModuleWithFile | undefined>('module');
  const find = (name: string): ModuleWithFile | undefined =>
    memoIn(modules, name, () => {
      for (const home of homesOf(name)) {
        const module = moduleIn(home, name);
        if (module) return { module, home };
      }
      return undefined;
    });

  const expanded = typing.table<string, readonly FileSummary[]>('expansions');
  /** Returns summaries of the functions that the project's macros inject into a module. */
  const expansionsIn = (name: string): readonly FileSummary[] =>
    memoIn(expanded, name, () => {
      const found = find(name);
      return found ? injectedSummariesOf(found, sources) : [];
    });
  const inheritedBy = (module: string): readonly Summary[] => expansionsIn(module).flatMap(({ functions }) => functions);

  const byName = typing.table<string, readonly Summary[]>('functions by name');
  const functionsNamed = (full: string): readonly Summary[] =>
    memoIn(byName, full, () => {
      const [{ module }, name] = [splitName(full), lastPart(full)];
      const found = find(module);
      return found ? [...functionsNamedIn(found.home, `${module}.${name}`), ...inheritedBy(module).filter((fn) => fn.name === name)] : [];
    });

  const byModule = typing.table<string, readonly Summary[]>('functions by module');

  const wrappers = typing.table<string, readonly Wrapper[]>('wrappers');

  return {
    versions:
      versions &&
      ((name, version) => {
        // Versions can change without a source edit, so results that depend on them must not be kept across edits.
        noteEditedFileRead();
        return versions(name, version);
      }),
    typing,
    moduleNamed: (name) => find(name)?.module,
    functionsOf: (module) =>
      memoIn(byModule, module, () => {
        const found = find(module);
        return found ? [...functionsOfModule(found.home, module), ...inheritedBy(module)] : [];
      }),
    functionsNamed,
    mayReach: (name, word, hops) => homesOf(splitName(name).module).some((home) => reaches(home, lastPart(name), word, hops)),
    mayReachFrom: reaches,
    factsAt: (path) => sources.at(path)?.facts(),
    wrappersNamed: (full) =>
      memoIn(wrappers, full, () => {
        const [homes, name] = [homesOf(splitName(full).module), lastPart(full)];
        return homes.flatMap((home) => (mayWrap(home, name) ? wrappersIn(home, name) : [])).filter((wrapper) => wrapper.name === full);
      }),
    mayCallWrappers: (caller) => wrappersCalledIn(caller).length > 0,
    wrappersCalledIn: (caller) =>
      wrappersCalledIn(caller).flatMap(({ source, name }) => (isNonTestFile(source) ? wrappersIn(source, name) : [])),
    meaningsOf(name, within) {
      if (functionsNamed(`${within}.${name}`).length > 0) return [`${within}.${name}`];
      const imports = find(within)?.module.imports.filter(({ only }) => only?.some((each) => each.startsWith(`${name}/`)) ?? true) ?? [];
      return imports.flatMap((from) => (homesOf(from.module).some((home) => definesFunction(home, name)) ? `${from.module}.${name}` : []));
    },
    filesCalling: ({ module, name, isPrivate }) => [
      ...(isPrivate ? homesOf(module) : filesThatMayCall(sources, module, name)).map(lazySummaryOf),
      ...expansionsIn(module),
    ],
    isNamedElsewhere: (module) => isNamedElsewhere(sources, module),
    isNamedAsValue: (module, name) => isNamedAsValue(sources, module, name),
    mentions: (word) => filesWithCode(sources, [word]).length > 0,
    filesNaming: (module) => filesThatMayName(sources, module).map(lazySummaryOf),
    filesWith: (words) => filesWithCode(sources, words).map(lazySummaryOf),
    gatherAt: (module, find) => homesOf(module).flatMap((source) => source.derived(find)),
    gather: (words, find) => collect(holding(words), (source) => source.derived(find)),
    gatherCalling: (name, find) =>
      naming(name).flatMap((source) => {
        const { ranges, captured } = source.derived(calleesIn);
        return ranges[name] || captured.includes(name) ? source.derived(find) : [];
      }),
    gatherIn: (path, find) => sources.at(path)?.derived(find) ?? [],
    defines: (module) => sources.homesOf(module).some((home) => moduleIn(home, module) !== undefined),
    callsTo: (name) =>
      naming(name).flatMap(({ path, derived }) => derived(calleesIn).ranges[name]?.map((range) => ({ path, range })) ?? []),
    mayCall: (name) => naming(name).some(({ derived }) => derived(calleesIn).broken || name in derived(calleesIn).ranges),
    names: (word) => holding(nameSegmentsOf(word)).some((source) => source.derived(mentionedNamesIn).has(word)),
  };
}

/** The explicit calls of a file, by name. Unlike a summary's steps, they exclude child specifications, and have captures apart. */
const calleesIn = ({ calls, captures, broken }: FileFacts) => ({
  broken,
  captured: [...captures.keys()],
  ranges: Object.fromEntries([...calls].map(([name, all]) => [name, all.map(({ callee }) => callee)])),
});

const macroFilesSearch = defineSearch('has a macro', () => (source) => hasUsingMacro(source.text));

/** Summarises the functions that a module gets from its `use`s, except those that it overrides. */
function injectedSummariesOf({ module: { name, inherited }, home }: ModuleWithFile, sources: Sources): readonly FileSummary[] {
  if (inherited.length === 0) return [];
  for (const file of home.note ? sources.where(macroFilesSearch) : []) file.note?.(wholeTextQuestion);
  const uses = new Map(inherited.map((use) => [`${use.module} ${use.which}`, use]));
  const isKept = (fn: Summary): boolean =>
    fn.module === name && !functionsNamedIn(home, `${name}.${fn.name}`).some((own) => own.arity === fn.arity);
  return [...uses.values()]
    .flatMap(({ module, which }) => sources.macros.expansionOf(module, which, name, summarise) ?? [])
    .map((file) => ({ ...file, functions: file.functions.filter(isKept) }));
}

/**
 * Returns the atoms, keys and modules that the file mentions; Erlang modules without their colon. In quoted code, which has no IR, and in
 * files that do not parse, every word counts, so that no name is missed.
 */
function mentionedNamesIn(file: FileFacts): ReadonlySet<string> {
  const found = new Set<string>();
  const scan = (text: string): void => {
    for (const [word] of text.matchAll(/[A-Za-z_][\w.]*[\w?!]|[A-Za-z_]/g)) {
      found.add(word);
      if (word.includes('.')) for (const part of word.split('.')) found.add(part);
    }
  };
  for (const e of file.exprs) {
    if (e.kind === 'atom') found.add(e.value);
    else if (e.kind === 'alias') found.add(e.name);
    else if (e.kind === 'call' || e.kind === 'capture') {
      if (e.module !== undefined) found.add(e.module.replace(/^:/, ''));
    } else if (e.kind === 'quote' && !file.broken) scan(withBlankProse(textOf(file, e.range)));
  }
  for (const module of file.modules) {
    found.add(module.name);
    for (const { module: used } of module.uses) found.add(used.replace(/^:/, ''));
    for (const name of [...module.behaviours, ...module.imports.map((from) => from.module)]) found.add(name.replace(/^:/, ''));
  }
  if (file.broken) scan(file.text);
  return found;
}

/** Creates a memo whose entries last for one state of a project. */
export function onceInCode<About, Answer>(): (code: Code, about: About, answer: () => Answer) => Answer {
  const answersFor = onceFor((_: Code) => new Map<About, Memo<Answer>>());
  return (code, about, answer) => memoIn(answersFor(code), about, answer);
}

/**
 * Creates a memo for results that depend only on `name` and the project's code. An entry survives edits to a file that it did not read, so
 * it must not retain `code`.
 */
export function onceForName<Answer>(): (code: Code, name: string, answer: () => Answer) => Answer {
  const answersFor = onceFor((code: Code): MemoTable<string, Answer> => code.typing.table(answersFor));
  return (code, name, answer) => memoIn(answersFor(code), name, answer);
}

/** Like `onceForName`, keyed by a function or file summary. `detail` must encode every other input. */
export function onceForSummary<Answer>(): (code: Code, fn: Summary | FileSummary, detail: string, answer: () => Answer) => Answer {
  const known = onceForName<Answer>();
  return (code, fn, detail, answer) =>
    known(code, `${objectIdOf(fn)} ${detail}`, () => {
      if (fn.path === code.typing.path) noteEditedFileRead();
      return answer();
    });
}

let nextObjectId = 0;
const objectIdOf = onceFor((_: object) => nextObjectId++);

const singleFileCode = onceFor((file: FileFacts) => codeOf(singleFileSources(file)));

/** Returns the project's `Code` or, without a project, one that contains only this file. */
export function codeAround(file: FileFacts, project: { readonly code: Code } | undefined): Code {
  return project?.code ?? singleFileCode(file);
}
