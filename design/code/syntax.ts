/**
 * A project's Elixir as core reads it. The language server and the command line supply the parser. The editor's own bundle has none, and
 * plans only for a project without files, for which nothing is read.
 */

import type { Extract } from '../../core/elixir/extract';
import { type FileFacts, onceFor, parentOf } from '../../core/elixir/facts';
import { type Expr, labelOf, valueOfPair } from '../../core/elixir/ir';
import type { Layout } from '../../core/elixir/layout/layout';
import { defaultWidth, literalRangesIn } from '../../core/elixir/tokens';
import { getOrCreate } from '../../core/text/collections';
import { contains, type Range } from '../../core/text/positions';

let parser: { readonly extract: Extract; readonly layout: Layout } | undefined;

export function useParser(given: typeof parser): void {
  parser = given;
}

const longLine = new RegExp(`^.{${defaultWidth + 1},}`, 'gm');

/** The lines of code that are too long for `mix format`, except those of `original`, which are the user's. */
export function longLinesIn(text: string, original = ''): readonly Range[] {
  const long = [...text.matchAll(longLine)].filter(([line]) => !original.includes(line.trim().replace(/,$/, '')));
  const literals = long.length > 0 ? literalRangesIn(text) : [];
  return long
    .map(({ index, 0: line }) => ({ start: index + line.search(/\S/), end: index + line.length }))
    .filter((line) => !literals.some((literal) => contains(literal, line)));
}

/** Breaks the lines that a project's names have made too long, if there is a parser. */
export function withLineBreaks(text: string, original = ''): string {
  const changed = longLinesIn(text, original);
  return parser && changed.length > 0 ? parser.layout.layOut({ text, changed, marks: [] }, defaultWidth).text : text;
}

/** A plan asks many questions of a few files. */
const recent = new Map<string, FileFacts>();
const maxRecent = 64;

export function factsIn(text: string, path = ''): FileFacts {
  if (!parser) throw new Error('Code for a project is planned only where the parser is.');
  const { extract } = parser;
  if (recent.size > maxRecent) recent.clear();
  return getOrCreate(recent, `${path}\0${text}`, () => extract(path, text));
}

/** The expressions of a file, without the modules that only qualify a call or stand in a directive. */
export const exprsOf = onceFor((file: FileFacts): readonly Expr[] => file.exprs.filter((e) => !nameCodeOf(e) || parentOf(file, e)));

/** The values of `key: value` among expressions. */
export const valuesOf = (exprs: Iterable<Expr>, key: string): readonly Expr[] => [...exprs].flatMap((e) => valueOfPair(e, key) ?? []);

/** The file names of the `import_config` calls of a file. An interpolation is `#{}`, and a name that is no string is empty. */
export const importsOf = ({ exprs }: FileFacts): readonly string[] =>
  exprs.flatMap((e) =>
    e.kind === 'call' && e.name === 'import_config' ? e.args.map((arg) => (arg.kind === 'string' ? labelOf(arg) : '')) : [],
  );

/** A module or an atom as it is written in full. */
export const nameCodeOf = (e: Expr | undefined): string | undefined =>
  e?.kind === 'alias' ? e.name : e?.kind === 'atom' ? `:${e.value}` : undefined;

/** Whether `e` is a call such as `Application.get_env` or `fetch_env!`. */
export const readsSetting = (e: Expr): boolean => e.kind === 'call' && /_env!?$/.test(e.name);
