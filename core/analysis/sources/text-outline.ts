/**
 * An approximate call graph built with regular expressions, to check whether a function may lead to a word. It may give false positives.
 * Most calls lead to nothing relevant, so this saves parsing their files.
 */

import { collect, onceFor } from '../../elixir/facts';
import { kernelFunctions } from '../../elixir/kernel';
import { answerOf, type Memo, memoIn, withoutRecording } from '../../incremental/reads';
import { operationPattern } from '../../libraries/operations';
import { getOrCreate } from '../../text/collections';
import { type MemoTable, noteEditedFileRead } from './edit-runs';
import { defineQuestion } from './file-queries';
import { hasUsingMacro } from './macros';
import type { SourceFile, Sources } from './project-sources';

/** Whether `word` may occur in the file's function `name`, or in a function at most `hops` calls away. */
export type MayReach = (source: SourceFile, name: string, word: RegExp, hops: number) => boolean;

/** The clauses of all functions of one name in a file. */
interface OutlinedFunction {
  readonly source: SourceFile;
  readonly name: string;
  readonly texts: string[];
  /** The called names, computed lazily: `Users.get`, or `get` for an unqualified call. */
  calls?: readonly string[];
}

interface Outline {
  /** Unique among outlines, for use in memo keys. */
  readonly id: number;
  readonly source: SourceFile;
  readonly pieces: ReadonlyMap<string, OutlinedFunction>;
  /** The statements that bring names from elsewhere: `import`, `use`, `alias … as:`, `defdelegate` and attributes. */
  readonly shared: string;
  /** The last segments of the module names in `shared`. */
  readonly sharedNames: readonly string[];
  readonly sharedWords: Map<RegExp, boolean>;
  /** Every capitalised word in the file: the possible segments of module names. */
  readonly parts: ReadonlySet<string>;
  readonly isMacro: boolean;
  /** The aliases defined with `as:`. */
  readonly renamed: readonly string[];
}

const functionHeadPattern = /def(?<=(?:^|\n|;|\bdo:?)[ \t]{0,40}def)(?:p|delegate)?[ (]+([a-z_]\w*[?!]?)/g;
const directivePattern =
  /\b(?:import|use|to:)[ (]+[:A-Z_][\w.]*|\b(?:alias|require)[ (][:\w.]+,(?: warn: \w+,)?\s*as: \w+|\n[ \t]*@(?!(?:(?:module|type)?doc|spec|typep?|impl|callback)\b)\w+ +(?:"""[^"]*|.*)/g;
const callPattern =
  /\b(?:[A-Z]\w*\.)?[a-z_]\w*[?!]?(?=[(/])|(?<= {2}|= |do: |-> )[a-z_]\w*[?!]?(?= [\w:"%{[&@])|\b[A-Z]\w*\.[a-z_]\w*[?!]?|(?<=\|> ?|as: :)[a-z_]\w*[?!]?/g;
const mfaPattern = /\b([A-Z]\w*|__MODULE__),\s*:(\w+[?!]?),\s*\[/g;

const prosePattern =
  /(?:@(?:module|type)?doc (?:~[sS])?|~H)"""(?<!# ?@\w{3,9} (?:~[sS])?""")\r?\n[\s\S]*?(?:"""|$)|\n *# (?!.*netsplit)[^\n#"]*(?=\n)/g;

/**
 * Strips heredoc documentation, `~H` templates and comment lines. Keeps comments that contain `netsplit`, a double quote or a second `#`.
 */
export const withoutProse = (text: string): string => text.replace(prosePattern, '');

let nextOutlineId = 0;

const outlineOf = onceFor((source: SourceFile): Outline => {
  const pieces = new Map<string, OutlinedFunction>();
  const text = source.searchText();
  const starts = [...text.matchAll(functionHeadPattern)];
  for (const [at, { 1: name = '', index }] of starts.entries()) {
    getOrCreate(pieces, name, () => ({ source, name, texts: [] })).texts.push(text.slice(index, starts[at + 1]?.index));
  }
  const shared = text.match(directivePattern)?.join('\n') ?? '';
  return {
    id: nextOutlineId++,
    source,
    pieces,
    shared,
    sharedNames: moduleLastSegmentsIn(shared),
    sharedWords: new Map(),
    parts: new Set(text.match(/\b[A-Z]\w*/g)),
    renamed: shared.match(/(?<=as: )\w+/g) ?? [],
    isMacro: hasUsingMacro(source.text),
  };
});

const functionTextQuestion = defineQuestion('function text', (source, name) => outlineOf(source).pieces.get(name)?.texts);

const directivesQuestion = defineQuestion('shared text', (source) => [outlineOf(source).shared, outlineOf(source).isMacro]);

const hasModuleSegmentQuestion = defineQuestion('names part', (source, part) => outlineOf(source).parts.has(part));

function outlinedFunctionIn({ source, pieces }: Outline, name: string): OutlinedFunction | undefined {
  source.note?.(functionTextQuestion, name);
  return pieces.get(name);
}

function hasModuleNameSegment({ source, parts }: Outline, part: string): boolean {
  source.note?.(hasModuleSegmentQuestion, part);
  return parts.has(part);
}

/** Returns the file's function names. Records no cache dependency, so use it only on the linted file. */
export const outlinedFunctionNamesIn = (source: SourceFile): readonly string[] => [...outlineOf(source).pieces.keys()];

export const definesFunction = (source: SourceFile, name: string): boolean => outlinedFunctionIn(outlineOf(source), name) !== undefined;

function calledNamesInText(text: string): readonly string[] {
  const named = [...text.matchAll(mfaPattern)].map(([, module, name]) => `${module}.${name}`);
  const servers = /GenServer|gen_server/.test(text) ? ['__MODULE__', ...moduleLastSegmentsIn(text)] : [];
  return [...(text.match(callPattern) ?? []), ...named, ...servers.flatMap((server) => [`${server}.handle_call`, `${server}.handle_cast`])];
}

/** The last parts of the modules that a text names. */
const moduleLastSegmentsIn = (text: string): readonly string[] => [...new Set(text.match(/\b[A-Z]\w*\b(?!\.[A-Z])/g))];

function containsWord(piece: OutlinedFunction, word: RegExp): boolean {
  const { shared, sharedWords } = outlineOf(piece.source);
  if (!sharedWords.has(word)) sharedWords.set(word, word.test(shared));
  return sharedWords.get(word) || piece.texts.some((text) => word.test(text) && word.test(withoutProse(text)));
}

export interface OutlineQueries {
  readonly reaches: MayReach;
  /**
   * Whether the function may be a wrapper: it has at most three clauses, at least one of them short, and matches `operationPattern` itself
   * or within two calls through such functions.
   */
  mayWrap(source: SourceFile, name: string): boolean;
  /** The functions of other files that this one may call, and that may wrap an operation. */
  wrappersCalledIn(source: SourceFile): readonly { readonly source: SourceFile; readonly name: string }[];
}

/** The maximum length of a possible wrapper, in characters. */
const maxWrapperLength = 700;

export function createOutlines(sources: Sources): OutlineQueries {
  const { typing } = sources;
  /** Memoizes a result about a file. A result about the edited file is not kept across edits. */
  const known = <Key, Answer>(table: MemoTable<Key, Answer>, key: Key, { path }: SourceFile, work: () => Answer): Answer => {
    const memo = table.get(key);
    if (memo) return answerOf(memo);
    return memoIn(table, key, () => {
      if (path === typing.path) noteEditedFileRead();
      return work();
    });
  };

  const around = typing.table<SourceFile, readonly Outline[]>('outlines around');
  /** Returns the outlines in which an unqualified call may resolve: this file, its imports, and those of the macros that it uses. */
  const outlinesAround = (source: SourceFile): readonly Outline[] =>
    known(around, source, source, () => {
      const found = new Set([source]);
      for (const each of found) {
        const outline = outlineOf(each);
        each.note?.(directivesQuestion);
        if (each !== source && !outline.isMacro) continue;
        for (const name of outline.sharedNames)
          for (const home of sources.homesEndingIn(name, (part) => hasModuleNameSegment(outline, part))) found.add(home);
      }
      return [...found].map(outlineOf);
    });

  const named = typing.table<string, readonly OutlinedFunction[]>('pieces');
  const piecesOf = (source: SourceFile, name: string): readonly OutlinedFunction[] =>
    known(named, `${outlineOf(source).id} ${name}`, source, () =>
      collect(outlinesAround(source), (outline) => outlinedFunctionIn(outline, name) ?? []),
    );

  const homes = typing.table<string, readonly SourceFile[]>('homes in a file');
  /** Returns the files that may define a module whose name in `source` ends in the segment `last`, such as `Users`. */
  const homesFor = (source: SourceFile, last: string): readonly SourceFile[] =>
    known(homes, `${outlineOf(source).id} ${last}`, source, () => {
      const naming = outlinesAround(source).filter(({ isMacro }, at) => at === 0 || isMacro);
      const isHere = last === '__MODULE__' || naming.some(({ renamed }) => renamed.includes(last));
      return isHere ? [source] : sources.homesEndingIn(last, (part) => naming.some((outline) => hasModuleNameSegment(outline, part)));
    });

  /** The calls of the edited file, memoized by clause text, since a keystroke changes only one clause. */
  const typed = typing.table<string, readonly string[]>('calls in a clause');
  const callsInClause = (text: string, { path }: SourceFile): readonly string[] =>
    path === typing.path ? memoIn(typed, text, () => calledNamesInText(withoutProse(text))) : calledNamesInText(withoutProse(text));

  const callsOf = (piece: OutlinedFunction): readonly string[] =>
    (piece.calls ??= [...new Set(collect(piece.texts, (text) => callsInClause(text, piece.source)))]);

  const callees = typing.table<OutlinedFunction, readonly OutlinedFunction[]>('callees');
  const calleesOf = (piece: OutlinedFunction): readonly OutlinedFunction[] =>
    known(callees, piece, piece.source, () =>
      collect(callsOf(piece), (written) => {
        const dot = written.indexOf('.');
        if (dot < 0) return piecesOf(piece.source, written);
        return collect(homesFor(piece.source, written.slice(0, dot)), (home) => piecesOf(home, written.slice(dot + 1)));
      }),
    );

  /** The memos of `readAround`, indexed by `hops`. */
  const surroundings: Map<OutlinedFunction, Memo<void>>[] = [];
  /** Records a dependency on everything that `reaches` may read, for any word. That is far smaller than one record per word. */
  function readAround(piece: OutlinedFunction, hops: number): void {
    if (hops === 0) return;
    memoIn((surroundings[hops] ??= new Map()), piece, () => {
      for (const callee of calleesOf(piece)) readAround(callee, hops - 1);
    });
  }

  /** The memos of `reaches` for a word, indexed by `hops`. */
  const answersFor = onceFor((_: RegExp): MemoTable<OutlinedFunction, boolean>[] => []);
  function reaches(piece: OutlinedFunction, word: RegExp, hops: number): boolean {
    const answers = (answersFor(word)[hops] ??= typing.table(`reaches ${hops} ${word}`));
    const memo = answers.get(piece);
    if (memo) return answerOf(memo);
    const work = (): boolean =>
      hops === 0
        ? containsWord(piece, word)
        : reaches(piece, word, 0) || calleesOf(piece).some((callee) => reaches(callee, word, hops - 1));
    if (typing.path !== undefined || !piece.source.note) return known(answers, piece, piece.source, work);
    // `readAround` has already recorded the dependencies.
    const answer = work();
    answers.set(piece, answer ? trueMemo : falseMemo);
    return answer;
  }

  const byHops = [0, 1, 2].map((hops) => typing.table<OutlinedFunction, boolean>(`wraps ${hops}`));
  const wraps = (piece: OutlinedFunction, hops = byHops.length - 1): boolean =>
    known(byHops[hops] as MemoTable<OutlinedFunction, boolean>, piece, piece.source, () => {
      const short = piece.texts.length > 3 ? [] : piece.texts.map(withoutProse).filter(({ length }) => length <= maxWrapperLength);
      if (short.length === 0) return false;
      const isHere =
        short.some((text) => operationPattern.test(text)) ||
        (outlineOf(piece.source).renamed.length > 0 && containsWord(piece, operationPattern));
      return isHere || (hops > 0 && calleesOf(piece).some((callee) => wraps(callee, hops - 1)));
    });

  const calledWrappers = typing.table<SourceFile, readonly OutlinedFunction[]>('called wrappers');

  const mayReach: MayReach = (source, name, word, hops) => {
    // The outline knows only names in ASCII.
    if (/[^\w?!]/.test(name)) return true;
    const pieces = piecesOf(source, name);
    if (!source.note) return pieces.some((piece) => reaches(piece, word, hops));
    for (const piece of pieces) readAround(piece, hops);
    return withoutRecording(() => pieces.some((piece) => reaches(piece, word, hops)));
  };

  return {
    reaches: mayReach,
    mayWrap: (source, name) => [outlinedFunctionIn(outlineOf(source), name)].some((piece) => piece && wraps(piece)),
    wrappersCalledIn: (source) =>
      known(calledWrappers, source, source, () => {
        const { pieces } = outlineOf(source);
        const called = collect([...new Set(collect([...pieces.values()], callsOf))], (written) => {
          const dot = written.indexOf('.');
          if (dot < 0) return pieces.has(written) || kernelFunctions.has(written) ? [] : piecesOf(source, written);
          return collect(
            homesFor(source, written.slice(0, dot)),
            (home) => outlinedFunctionIn(outlineOf(home), written.slice(dot + 1)) ?? [],
          );
        });
        return [...new Set(called)].filter((callee) => callee.source !== source && wraps(callee));
      }),
  };
}

const trueMemo: Memo<boolean> = { answer: true, read: undefined };
const falseMemo: Memo<boolean> = { answer: false, read: undefined };
