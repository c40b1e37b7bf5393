/** All code of a project, summarised file by file where somebody asks for it. */

import { collect, type FileFacts, onceFor, type Part } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { type Memo, memoIn } from '../../incremental/reads';
import { splitName, type Versions } from '../../libraries/functions';
import type { Place } from '../../text/positions';
import { noteFleeting, type Table, type Typing } from '../sources/edit-runs';
import { defineSearch, wholeText } from '../sources/file-queries';
import { hasMacro } from '../sources/macros';
import { aloneIn, type Derive, lastPart, type SourceFile, type Sources } from '../sources/project-sources';
import { defines, type MayReach, outlined } from '../sources/text-outline';
import {
  filesHolding,
  filesThatMayCall,
  filesThatMayName,
  isNamedAsValue,
  isNamedElsewhere,
  partsOf,
  runs,
  type Words,
} from '../sources/text-searches';
import type { Shape } from '../values/pattern-matching';
import { type FileSummary, type ModuleSummary, type Summary, summarise } from './summary';
import { functionsCalled, functionsOfModule, moduleIn, summaryIn } from './summary-reads';
import { type Wrapper, wrappersIn } from './wrappers';

export { partsOf, type Words };

/** What a function finds in one file. It is kept with the file, so the function must be the same one each time, and depend on nothing else. */
export type Find<Item> = NoInfer<Derive<readonly Plain<Item>[]>> & Derive<readonly Item[]>;

/** Data without IR and without functions. */
type Plain<Data> = Data extends Expr | Part | ((...args: never) => unknown)
  ? never
  : Data extends ReadonlySet<string> | readonly Shape[]
    ? Data
    : Data extends ReadonlyMap<string, infer Item>
      ? ReadonlyMap<string, Plain<Item>>
      : { readonly [Key in keyof Data]: Plain<Data[Key]> };

/** The code that runs: without tests. */
export interface Code {
  /** Of its dependencies, to choose among the rows of a library. */
  readonly versions: Versions | undefined;
  readonly typing: Typing;
  moduleNamed(name: string): ModuleSummary | undefined;
  functionsOf(module: string): readonly Summary[];
  /** The functions of that name: one, or several with different arities. */
  functionsNamed(name: string): readonly Summary[];
  /** The full names of the functions of the project that a name may stand for in a module, through `import` or `use`. */
  meaningsOf(name: string, within: string): readonly string[];
  /** Whether `Module.function` may get to a word within so many calls: told by the texts alone, so that no file is parsed for it. */
  mayReach(name: string, word: RegExp, hops: number): boolean;
  /** The same of a function in a file. */
  readonly mayReachFrom: MayReach;
  /** Not for a rule's `check`: for the linter, on the other side of a wrapper, and for edits. Whoever reads it depends on the whole text of that file. */
  factsAt(path: string): FileFacts | undefined;
  /** The wrappers `Module.function`: one, or several with different arities. */
  wrappersNamed(name: string): readonly Wrapper[];
  /** Whether `wrappersCalledIn` has to parse another file. */
  mayCallWrappers(source: SourceFile): boolean;
  /** The wrappers of other files that a file may call, told by its text. */
  wrappersCalledIn(source: SourceFile): readonly Wrapper[];
  /** The files that may call the function: where it stands, and those that name it with its module, however they do. */
  filesCalling(callee: Pick<Summary, 'module' | 'name' | 'isPrivate'>): readonly FileSummary[];
  /** The files that may name the module, in the order of their paths. */
  filesNaming(module: string): readonly FileSummary[];
  /** Whether another file names the module, in comments aside. */
  isNamedElsewhere(module: string): boolean;
  /** Whether the function may be called by its name: `get "/stock", StockController, :show`, `module.show()`, `{Task, &Stock.load/0}`. */
  isNamedAsValue(module: string, name: string): boolean;
  /** Whether the word stands in the text of any file. */
  mentions(word: string): boolean;
  /** The files in whose text all the words stand, in the order of their paths. */
  filesWith(words: Words): readonly FileSummary[];
  /** What a function finds in each of these files. */
  gather<Item>(words: Words, find: Find<Item>): readonly Item[];
  /** The same of the files that may define a module. */
  gatherAt<Item>(module: string, find: Find<Item>): readonly Item[];
  /** The same of the files that call `Module.function`. */
  gatherCalling<Item>(name: string, find: Find<Item>): readonly Item[];
  /** The same of one file. */
  gatherIn<Item>(path: string, find: Find<Item>): readonly Item[];
  /** Whether the project has the module, be it only for tests. */
  defines(module: string): boolean;
  /** Where `Module.function` is called. */
  callsTo(name: string): readonly Place[];
  /** Whether it is called, or stands in a file that does not parse. */
  mayCall(name: string): boolean;
  /** Whether code has this atom, key or module, in comments aside: `inconsistent_database`. */
  names(word: string): boolean;
}

interface Module {
  readonly module: ModuleSummary;
  readonly home: SourceFile;
}

export function codeOf(sources: Sources, versions?: Versions): Code {
  const homesOf = (module: string): readonly SourceFile[] => sources.homesOf(module).filter(runs);
  const holding = (words: Words): readonly SourceFile[] => filesHolding(sources, words);
  const naming = (name: string): readonly SourceFile[] => filesThatMayCall(sources, splitName(name).module, lastPart(name));
  const { reaches, mayWrap, wrappersCalledIn } = outlined(sources);
  const { typing } = sources;

  const modules = typing.table<string, Module | undefined>('module');
  const find = (name: string): Module | undefined =>
    memoIn(modules, name, () => {
      for (const home of homesOf(name)) {
        const module = moduleIn(home, name);
        if (module) return { module, home };
      }
      return undefined;
    });

  const expanded = typing.table<string, readonly FileSummary[]>('expansions');
  /** What macros of the project define in a module. */
  const expansionsIn = (name: string): readonly FileSummary[] =>
    memoIn(expanded, name, () => {
      const found = find(name);
      return found ? expansionsOf(found, sources) : [];
    });
  const inheritedBy = (module: string): readonly Summary[] => expansionsIn(module).flatMap(({ functions }) => functions);

  const byName = typing.table<string, readonly Summary[]>('functions by name');
  const functionsNamed = (full: string): readonly Summary[] =>
    memoIn(byName, full, () => {
      const [{ module }, name] = [splitName(full), lastPart(full)];
      const found = find(module);
      return found ? [...functionsCalled(found.home, `${module}.${name}`), ...inheritedBy(module).filter((fn) => fn.name === name)] : [];
    });

  const byModule = typing.table<string, readonly Summary[]>('functions by module');

  const wrappers = typing.table<string, readonly Wrapper[]>('wrappers');

  return {
    versions:
      versions &&
      ((name, version) => {
        // They can change while the sources stay.
        noteFleeting();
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
    wrappersCalledIn: (caller) => wrappersCalledIn(caller).flatMap(({ source, name }) => (runs(source) ? wrappersIn(source, name) : [])),
    meaningsOf(name, within) {
      if (functionsNamed(`${within}.${name}`).length > 0) return [`${within}.${name}`];
      const imports = find(within)?.module.imports.filter(({ only }) => only?.some((each) => each.startsWith(`${name}/`)) ?? true) ?? [];
      return imports.flatMap((from) => (homesOf(from.module).some((home) => defines(home, name)) ? `${from.module}.${name}` : []));
    },
    filesCalling: ({ module, name, isPrivate }) => [
      ...(isPrivate ? homesOf(module) : filesThatMayCall(sources, module, name)).map(summaryIn),
      ...expansionsIn(module),
    ],
    isNamedElsewhere: (module) => isNamedElsewhere(sources, module),
    isNamedAsValue: (module, name) => isNamedAsValue(sources, module, name),
    mentions: (word) => holding([word]).length > 0,
    filesNaming: (module) => filesThatMayName(sources, module).map(summaryIn),
    filesWith: (words) => holding(words).map(summaryIn),
    gatherAt: (module, find) => homesOf(module).flatMap((source) => source.derived(find)),
    gather: (words, find) => collect(holding(words), (source) => source.derived(find)),
    gatherCalling: (name, find) => naming(name).flatMap((source) => (source.derived(calleesIn).ranges[name] ? source.derived(find) : [])),
    gatherIn: (path, find) => sources.at(path)?.derived(find) ?? [],
    defines: (module) => sources.homesOf(module).some((home) => moduleIn(home, module) !== undefined),
    callsTo: (name) =>
      naming(name).flatMap(({ path, derived }) => derived(calleesIn).ranges[name]?.map((range) => ({ path, range })) ?? []),
    mayCall: (name) => naming(name).some(({ derived }) => derived(calleesIn).broken || name in derived(calleesIn).ranges),
    names: (word) => holding(partsOf(word)).some((source) => source.derived(namesIn).has(word)),
  };
}

/** The calls as they are written. The steps of a summary also have captures and child specifications. */
const calleesIn = ({ calls, broken }: FileFacts) => ({
  broken,
  ranges: Object.fromEntries([...calls].map(([name, all]) => [name, all.map(({ callee }) => callee)])),
});

const withMacro = defineSearch('has a macro', () => (source) => hasMacro(source.text));

/** Without the functions that the module overrides. */
function expansionsOf({ module: { name, inherited }, home }: Module, sources: Sources): readonly FileSummary[] {
  if (inherited.length === 0) return [];
  for (const file of home.note ? sources.where(withMacro) : []) file.note?.(wholeText);
  const uses = new Map(inherited.map((use) => [`${use.module} ${use.which}`, use]));
  const isKept = (fn: Summary): boolean =>
    fn.module === name && !functionsCalled(home, `${name}.${fn.name}`).some((own) => own.arity === fn.arity);
  return [...uses.values()]
    .flatMap(({ module, which }) => sources.macros.expansionOf(module, which, name, summarise) ?? [])
    .map((file) => ({ ...file, functions: file.functions.filter(isKept) }));
}

/**
 * Atoms, keys and modules that the file mentions; atoms of Erlang modules without their colon. In quoted code, which has no facts,
 * and in files that do not parse, every word counts: what is not here is not in the file.
 */
function namesIn(file: FileFacts): ReadonlySet<string> {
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
    } else if (e.kind === 'quote' && !file.broken) scan(file.text.slice(e.range.start, e.range.end));
  }
  for (const module of file.modules) {
    found.add(module.name);
    for (const { module: used } of module.uses) found.add(used.replace(/^:/, ''));
    for (const name of [...module.behaviours, ...module.imports.map((from) => from.module)]) found.add(name.replace(/^:/, ''));
  }
  if (file.broken) scan(file.text);
  return found;
}

/** Answers about a thing that hold for one state of a project. */
export function onceInCode<About, Answer>(): (code: Code, about: About, answer: () => Answer) => Answer {
  const answersFor = onceFor((_: Code) => new Map<About, Memo<Answer>>());
  return (code, about, answer) => memoIn(answersFor(code), about, answer);
}

/**
 * The same for answers that follow from the name and the code alone. These are kept while another file is edited than those that they read, so they
 * must not hold `code`.
 */
export function onceForName<Answer>(): (code: Code, name: string, answer: () => Answer) => Answer {
  const answersFor = onceFor((code: Code): Table<string, Answer> => code.typing.table(answersFor));
  return (code, name, answer) => memoIn(answersFor(code), name, answer);
}

/** The same for answers about a function or a file; `detail` names all else that they depend on. */
export function onceForSummary<Answer>(): (code: Code, fn: Summary | FileSummary, detail: string, answer: () => Answer) => Answer {
  const known = onceForName<Answer>();
  return (code, fn, detail, answer) =>
    known(code, `${numberOf(fn)} ${detail}`, () => {
      if (fn.path === code.typing.path) noteFleeting();
      return answer();
    });
}

let numbered = 0;
const numberOf = onceFor((_: object) => numbered++);

const alone = onceFor((file: FileFacts) => codeOf(aloneIn(file)));

/** The code of the project; of the file where that is all there is. */
export function codeAround(file: FileFacts, project: { readonly code: Code } | undefined): Code {
  return project?.code ?? alone(file);
}
