/** All code of a project, summarised file by file where somebody asks for it. */

import { type FileFacts, groupBy, onceFor, type Part } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { splitName, type Versions } from '../libraries/functions';
import type { Place } from '../text/positions';
import { lastGoodSummary } from './last-good';
import type { Macros } from './macros';
import { defines, type MayReach, outlined } from './outline';
import { aloneIn, type Derive, lastPart, type SourceFile, type Sources } from './sources';
import { type FileSummary, type ModuleSummary, type Summary, summarise } from './summary';

/** What must stand in the text of a file, all of it, for the file to be parsed. The rarest word comes first. */
export type Words = readonly [string | RegExp, ...(string | RegExp)[]];

/** What a function finds in one file. It is kept with the file, so the function must be the same one each time, and depend on nothing else. */
export type Find<Item> = NoInfer<Derive<readonly Plain<Item>[]>> & Derive<readonly Item[]>;

/** Data without IR and without functions. */
type Plain<Data> = Data extends Expr | Part | ((...args: never) => unknown)
  ? never
  : Data extends ReadonlySet<string>
    ? Data
    : Data extends ReadonlyMap<string, infer Item>
      ? ReadonlyMap<string, Plain<Item>>
      : { readonly [Key in keyof Data]: Plain<Data[Key]> };

/** The code that runs: without tests. */
export interface Code {
  /** Of its dependencies, to choose among the rows of a library. */
  readonly versions: Versions | undefined;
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
  /** The files that may call the function: where it stands, and those that name it with its module, however they do. */
  filesCalling(callee: Pick<Summary, 'module' | 'name' | 'isPrivate'>): readonly FileSummary[];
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
  readonly functions: readonly Summary[];
  /** What macros of the project define in it. */
  readonly expansions: readonly FileSummary[];
  readonly byName: ReadonlyMap<string, readonly Summary[]>;
}

export function codeOf(sources: Sources, versions?: Versions): Code {
  const homesOf = (module: string): readonly SourceFile[] => sources.homesOf(module).filter(runs);
  const holding = (words: Words): readonly SourceFile[] =>
    sources.where(`has ${words.join('\n')}`, (source) => runs(source) && words.every(source.has));

  const reaches = outlined(sources);

  /** The files in which a call of the function may stand, however it is written. */
  function calling(module: string, name: string): readonly SourceFile[] {
    const [last, called] = [escaped(lastPart(module)), String.raw`${escaped(name)}(?![\w?!])`];
    const directly = new RegExp(String.raw`(?<!\w)${last}(?:\.|,\s*:)${called}`);
    const renamed = new RegExp(String.raw`${last},(?: warn: \w+,)?\s*as:|(?:import|to:|@\w+)[ (]+(?:[\w.]*\.)?${last}(?![\w.])`);
    const parts = partsOf(module);
    const isNamedIn = (source: SourceFile): boolean => parts.every(source.has);
    const macros = holding(['defmacro __using__', ...parts]);
    const isEverywhere = macros.some((source) => source.has(renamed) || source.has('import unquote'));
    const word = new RegExp(String.raw`\b${called}`);
    return sources.where(`calls ${module}.${name} ${macros.length > 0} ${isEverywhere}`, (source) => {
      if (!runs(source) || !source.has(name) || !(macros.length > 0 || isNamedIn(source))) return false;
      return source.has(directly) || ((isEverywhere || homesOf(module).includes(source) || source.has(renamed)) && source.has(word));
    });
  }
  const naming = (name: string): readonly SourceFile[] => calling(splitName(name).module, lastPart(name));

  const modules = new Map<string, Module | undefined>();
  const find = (name: string): Module | undefined => {
    if (modules.has(name)) return modules.get(name);
    let found: Module | undefined;
    for (const home of homesOf(name)) {
      const file = lastGoodSummary(home);
      const module = file.modules.find((each) => each.name === name);
      if (!module) continue;
      const own = file.functions.filter((each) => each.module === name);
      const expansions = expansionsOf(module, own, sources.macros);
      const functions = [...own, ...expansions.flatMap((expansion) => expansion.functions)];
      found = { module, functions, expansions, byName: groupBy(functions, (each) => each.name) };
      break;
    }
    modules.set(name, found);
    return found;
  };

  return {
    versions,
    moduleNamed: (name) => find(name)?.module,
    functionsOf: (module) => find(module)?.functions ?? [],
    functionsNamed: (name) => find(splitName(name).module)?.byName.get(lastPart(name)) ?? [],
    mayReach: (name, word, hops) => homesOf(splitName(name).module).some((home) => reaches(home, lastPart(name), word, hops)),
    mayReachFrom: reaches,
    meaningsOf(name, within) {
      const { byName, module } = find(within) ?? {};
      if (byName?.has(name)) return [`${within}.${name}`];
      const imports = module?.imports.filter(({ only }) => only?.some((each) => each.startsWith(`${name}/`)) ?? true) ?? [];
      return imports.flatMap((from) => (homesOf(from.module).some((home) => defines(home, name)) ? `${from.module}.${name}` : []));
    },
    filesCalling: ({ module, name, isPrivate }) => [
      ...(isPrivate ? homesOf(module) : calling(module, name)).map(lastGoodSummary),
      ...(find(module)?.expansions ?? []),
    ],
    isNamedElsewhere(module) {
      const last = lastPart(module);
      const own = new Set(homesOf(module));
      const named = new RegExp(String.raw`^(?![ \t]*(?:#|defmodule\b)).*\b${escaped(last)}\b`, 'm');
      const hasOthers = ({ text }: SourceFile): boolean => text.split('defmodule ').length > 2;
      return holding([last]).some((source) => (!own.has(source) || hasOthers(source)) && named.test(source.text));
    },
    isNamedAsValue(module, name) {
      const last = lastPart(module);
      const own = new Set(homesOf(module));
      const asValue = new RegExp(String.raw`(?::|&(?:[\w.]+\.)?|(?:\b[a-z_]\w*|[)\]])\.)${escaped(name)}(?![\w?!])`);
      const inQuote = /\bquote\b/;
      return holding([name]).some(
        (source) =>
          (own.has(source) || source.has(last) || source.has('apply(')) &&
          (asValue.test(source.text) || (own.has(source) && inQuote.test(source.text))),
      );
    },
    mentions: (word) => holding([word]).length > 0,
    filesWith: (words) => holding(words).map(lastGoodSummary),
    gatherAt: (module, find) => homesOf(module).flatMap((source) => source.derived(find)),
    gather: (words, find) => holding(words).flatMap((source) => source.derived(find)),
    gatherCalling: (name, find) => naming(name).flatMap((source) => (source.derived(calleesIn).ranges[name] ? source.derived(find) : [])),
    gatherIn: (path, find) => sources.at(path)?.derived(find) ?? [],
    defines: (module) => sources.homesOf(module).some((home) => lastGoodSummary(home).modules.some(({ name }) => name === module)),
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

/** Without the functions that the module overrides. */
function expansionsOf({ name, inherited }: ModuleSummary, own: readonly Summary[], macros: Macros): readonly FileSummary[] {
  const uses = new Map(inherited.map((use) => [`${use.module} ${use.which}`, use]));
  const isKept = (by: Summary): boolean => by.module === name && !own.some((other) => other.name === by.name && other.arity === by.arity);
  return [...uses.values()]
    .flatMap(({ module, which }) => macros.expansionOf(module, which, name, summarise) ?? [])
    .map((file) => ({ ...file, functions: file.functions.filter(isKept) }));
}

const escaped = (name: string): string => name.replace(/\W/g, '\\$&');

const runs = ({ role }: SourceFile): boolean => role !== 'test';

/** However a name is written, through aliases or imports, its parts stand in the file. */
export const partsOf = (name: string): Words => [lastPart(name), ...name.split('.').slice(0, -1)];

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
  const answersFor = onceFor((_: Code) => new Map<About, { readonly answer: Answer }>());
  return (code, about, answer) => {
    const answers = answersFor(code);
    let before = answers.get(about);
    if (!before) answers.set(about, (before = { answer: answer() }));
    return before.answer;
  };
}

const alone = onceFor((file: FileFacts) => codeOf(aloneIn(file)));

/** The code of the project; of the file where that is all there is. */
export function codeAround(file: FileFacts, project: { readonly code: Code } | undefined): Code {
  return project?.code ?? alone(file);
}
