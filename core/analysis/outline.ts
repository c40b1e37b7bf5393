/**
 * Which functions may lead to a word, told by the texts alone. It may say yes where the summaries would say no. Most calls lead nowhere,
 * and their files need not be parsed.
 */

import { onceFor } from '../elixir/facts';
import { hasMacro } from './macros';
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
    pieces,
    shared,
    sharedNames: namesIn(shared),
    sharedWords: new Map(),
    parts: new Set(text.match(/\b[A-Z]\w*/g)),
    renamed: shared.match(/(?<=as: )\w+/g) ?? [],
    isMacro: hasMacro(source.text),
  };
});

export const functionsIn = (source: SourceFile): readonly string[] => [...outlineOf(source).pieces.keys()];

export const defines = (source: SourceFile, name: string): boolean => outlineOf(source).pieces.has(name);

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
  const around = new Map<SourceFile, readonly Outline[]>();
  /** The files in which a function may stand that this one calls without its module: itself, what it imports, and what its macros do. */
  function outlinesAround(source: SourceFile): readonly Outline[] {
    const known = around.get(source);
    if (known) return known;
    const found = new Set([source]);
    for (const each of found) {
      if (each !== source && !outlineOf(each).isMacro) continue;
      for (const name of outlineOf(each).sharedNames)
        for (const home of sources.homesEndingIn(name, (part) => outlineOf(each).parts.has(part))) found.add(home);
    }
    const all = [...found].map(outlineOf);
    around.set(source, all);
    return all;
  }

  function piecesOf(source: SourceFile, name: string): readonly Piece[] {
    const pieces: Piece[] = [];
    for (const outline of outlinesAround(source)) {
      const piece = outline.pieces.get(name);
      if (piece) pieces.push(piece);
    }
    return pieces;
  }

  const homes = new Map<SourceFile, Map<string, readonly SourceFile[]>>();
  /** The files that `Users` may mean in this one. */
  function homesFor(source: SourceFile, last: string): readonly SourceFile[] {
    const known = homes.get(source) ?? new Map<string, readonly SourceFile[]>();
    if (!known.has(last)) {
      const naming = outlinesAround(source).filter(({ isMacro }, at) => at === 0 || isMacro);
      const isHere = last === '__MODULE__' || naming.some(({ renamed }) => renamed.includes(last));
      known.set(last, isHere ? [source] : sources.homesEndingIn(last, (part) => naming.some(({ parts }) => parts.has(part))));
      homes.set(source, known);
    }
    return known.get(last) ?? [];
  }

  const callees = new Map<Piece, readonly Piece[]>();
  function calleesOf(piece: Piece): readonly Piece[] {
    piece.calls ??= [...new Set(piece.texts.map(withoutProse).flatMap(callsIn))];
    const known =
      callees.get(piece) ??
      piece.calls.flatMap((written) => {
        const dot = written.indexOf('.');
        const homes = dot < 0 ? [piece.source] : homesFor(piece.source, written.slice(0, dot));
        return homes.flatMap((home) => piecesOf(home, written.slice(dot + 1)));
      });
    callees.set(piece, known);
    return known;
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

  // The outline knows only names in ASCII.
  return (source, name, word, hops) => /[^\w?!]/.test(name) || piecesOf(source, name).some((piece) => reaches(piece, word, hops));
}
