/**
 * Which functions may lead to a word, told by the texts alone. It may say yes where the summaries would say no. Most calls lead nowhere,
 * and their files need not be parsed.
 */

import { onceFor } from '../elixir/facts';
import { type Memo, memoIn, unrecorded } from '../incremental/reads';
import { hasMacro } from './macros';
import { defineQuestion } from './questions';
import type { SourceFile, Sources } from './sources';

/** Whether the word stands in a function of the file, or in one at most `hops` calls away. */
export type MayReach = (source: SourceFile, name: string, word: RegExp, hops: number) => boolean;

/** The clauses of all functions of one name in a file. */
interface Piece {
  readonly source: SourceFile;
  readonly texts: string[];
  /** `Users.get`; `get` where no module stands before it. */
  calls?: readonly string[];
}

interface Outline {
  readonly source: SourceFile;
  readonly pieces: ReadonlyMap<string, Piece>;
  /** The statements that bring names from elsewhere: `import`, `use`, `alias … as:`, `defdelegate` and attributes. */
  readonly shared: string;
  /** The modules in these, by their last parts. */
  readonly sharedNames: readonly string[];
  readonly sharedWords: Map<RegExp, boolean>;
  /** Every part of a module's name in the file. */
  readonly parts: ReadonlySet<string>;
  readonly isMacro: boolean;
  /** The names that it gives with `as:`. */
  readonly renamed: readonly string[];
}

const definition = /def(?<=(?:^|\n|;|\bdo:?)[ \t]{0,40}def)(?:p|delegate)?[ (]+([a-z_]\w*[?!]?)/g;
const sharing =
  /\b(?:import|use|to:)[ (]+[:A-Z_][\w.]*|\b(?:alias|require)[ (][:\w.]+,(?: warn: \w+,)?\s*as: \w+|\n[ \t]*@(?!(?:(?:module|type)?doc|spec|typep?|impl|callback)\b)\w+ +(?:"""[^"]*|.*)/g;
const call =
  /\b(?:[A-Z]\w*\.)?[a-z_]\w*[?!]?(?=[(/])|(?<= {2}|= |do: |-> )[a-z_]\w*[?!]?(?= [\w:"%{[&@])|\b[A-Z]\w*\.[a-z_]\w*[?!]?|(?<=\|> |as: :)[a-z_]\w*[?!]?/g;
const byName = /\b([A-Z]\w*|__MODULE__),\s*:(\w+[?!]?),\s*\[/g;

const prose =
  /(?:@(?:module|type)?doc (?:~[sS])?|~H)"""(?<!# ?@\w{3,9} (?:~[sS])?""")\r?\n[\s\S]*?(?:"""|$)|\n *# (?!.*netsplit)[^\n#"]*(?=\n)/g;

/** Without documentation, templates and lines of comment, in which no call stands. What is addressed to Netsplit stays. */
export const withoutProse = (text: string): string => text.replace(prose, '');

const outlineOf = onceFor((source: SourceFile): Outline => {
  const pieces = new Map<string, Piece>();
  const { text } = source;
  const starts = [...text.matchAll(definition)];
  for (const [at, { 1: name = '', index }] of starts.entries()) {
    const piece = pieces.get(name) ?? { source, texts: [] };
    piece.texts.push(text.slice(index, starts[at + 1]?.index));
    pieces.set(name, piece);
  }
  const shared = text.match(sharing)?.join('\n') ?? '';
  return {
    source,
    pieces,
    shared,
    sharedNames: namesIn(shared),
    sharedWords: new Map(),
    parts: new Set(text.match(/\b[A-Z]\w*/g)),
    renamed: shared.match(/(?<=as: )\w+/g) ?? [],
    isMacro: hasMacro(source.text),
  };
});

const functionText = defineQuestion('function text', (source, name) => outlineOf(source).pieces.get(name)?.texts);

const sharedText = defineQuestion('shared text', (source) => [outlineOf(source).shared, outlineOf(source).isMacro]);

const namesPart = defineQuestion('names part', (source, part) => outlineOf(source).parts.has(part));

function pieceIn({ source, pieces }: Outline, name: string): Piece | undefined {
  source.note?.(functionText, name);
  return pieces.get(name);
}

function hasPart({ source, parts }: Outline, part: string): boolean {
  source.note?.(namesPart, part);
  return parts.has(part);
}

/** Of the linted file. */
export const functionsIn = (source: SourceFile): readonly string[] => [...outlineOf(source).pieces.keys()];

export const defines = (source: SourceFile, name: string): boolean => pieceIn(outlineOf(source), name) !== undefined;

function callsIn(text: string): readonly string[] {
  const named = [...text.matchAll(byName)].map(([, module, name]) => `${module}.${name}`);
  const servers = /GenServer|gen_server/.test(text) ? ['__MODULE__', ...namesIn(text)] : [];
  return [...(text.match(call) ?? []), ...named, ...servers.flatMap((server) => [`${server}.handle_call`, `${server}.handle_cast`])];
}

/** The last parts of the modules that a text names. */
const namesIn = (text: string): readonly string[] => [...new Set(text.match(/\b[A-Z]\w*\b(?!\.[A-Z])/g))];

function holds(piece: Piece, word: RegExp): boolean {
  const { shared, sharedWords } = outlineOf(piece.source);
  if (!sharedWords.has(word)) sharedWords.set(word, word.test(shared));
  return sharedWords.get(word) || piece.texts.some((text) => word.test(text) && word.test(withoutProse(text)));
}

export function outlined(sources: Sources): MayReach {
  const around = new Map<SourceFile, Memo<readonly Outline[]>>();
  /** The files in which a function may stand that this one calls without its module: itself, what it imports, and what its macros do. */
  const outlinesAround = (source: SourceFile): readonly Outline[] =>
    memoIn(around, source, () => {
      const found = new Set([source]);
      for (const each of found) {
        const outline = outlineOf(each);
        each.note?.(sharedText);
        if (each !== source && !outline.isMacro) continue;
        for (const name of outline.sharedNames)
          for (const home of sources.homesEndingIn(name, (part) => hasPart(outline, part))) found.add(home);
      }
      return [...found].map(outlineOf);
    });

  const namedIn = onceFor((_: SourceFile) => new Map<string, Memo<readonly Piece[]>>());
  const piecesOf = (source: SourceFile, name: string): readonly Piece[] =>
    memoIn(namedIn(source), name, () => outlinesAround(source).flatMap((outline) => pieceIn(outline, name) ?? []));

  const homesIn = onceFor((_: SourceFile) => new Map<string, Memo<readonly SourceFile[]>>());
  /** The files that `Users` may mean in this one. */
  const homesFor = (source: SourceFile, last: string): readonly SourceFile[] =>
    memoIn(homesIn(source), last, () => {
      const naming = outlinesAround(source).filter(({ isMacro }, at) => at === 0 || isMacro);
      const isHere = last === '__MODULE__' || naming.some(({ renamed }) => renamed.includes(last));
      return isHere ? [source] : sources.homesEndingIn(last, (part) => naming.some((outline) => hasPart(outline, part)));
    });

  const callees = new Map<Piece, Memo<readonly Piece[]>>();
  const calleesOf = (piece: Piece): readonly Piece[] =>
    memoIn(callees, piece, () => {
      piece.calls ??= [...new Set(piece.texts.map(withoutProse).flatMap(callsIn))];
      return piece.calls.flatMap((written) => {
        const dot = written.indexOf('.');
        const homes = dot < 0 ? [piece.source] : homesFor(piece.source, written.slice(0, dot));
        return homes.flatMap((home) => piecesOf(home, written.slice(dot + 1)));
      });
    });

  /** By hops. */
  const surroundings: Map<Piece, Memo<void>>[] = [];
  /** Reads all that `reaches` may, for any word. One record of that is far smaller than one for each word. */
  function readAround(piece: Piece, hops: number): void {
    if (hops === 0) return;
    memoIn((surroundings[hops] ??= new Map()), piece, () => {
      for (const callee of calleesOf(piece)) readAround(callee, hops - 1);
    });
  }

  /** By word and hops. */
  const answers = new Map<RegExp, Map<Piece, boolean>[]>();
  function reaches(piece: Piece, word: RegExp, hops: number): boolean {
    if (!answers.has(word)) answers.set(word, []);
    const known = ((answers.get(word) as Map<Piece, boolean>[])[hops] ??= new Map());
    const answer =
      known.get(piece) ??
      (hops === 0 ? holds(piece, word) : reaches(piece, word, 0) || calleesOf(piece).some((callee) => reaches(callee, word, hops - 1)));
    known.set(piece, answer);
    return answer;
  }

  return (source, name, word, hops) => {
    // The outline knows only names in ASCII.
    if (/[^\w?!]/.test(name)) return true;
    const pieces = piecesOf(source, name);
    if (!source.note) return pieces.some((piece) => reaches(piece, word, hops));
    for (const piece of pieces) readAround(piece, hops);
    return unrecorded(() => pieces.some((piece) => reaches(piece, word, hops)));
  };
}
