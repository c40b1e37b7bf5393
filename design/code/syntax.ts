/**
 * A project's Elixir as core reads it. The language server and the command line supply the parser. The editor's own bundle has none, and
 * plans only for a project without files, for which nothing is read.
 */
import type { Extract } from '../../core/elixir/extract';
import { type FileFacts, onceFor, parentOf } from '../../core/elixir/facts';
import { type Expr, valueOfPair } from '../../core/elixir/ir';

let extract: Extract | undefined;

export function useParser(given: Extract): void {
  extract = given;
}

/** A plan asks many questions of a few files. */
const recent = new Map<string, FileFacts>();
const maxRecent = 64;

export function factsIn(text: string, path = ''): FileFacts {
  if (!extract) throw new Error('Code for a project is planned only where the parser is.');
  const key = `${path}\0${text}`;
  const file = recent.get(key) ?? extract(path, text);
  recent.delete(key);
  recent.set(key, file);
  if (recent.size > maxRecent) recent.delete(recent.keys().next().value ?? '');
  return file;
}

/** The expressions of a file, without the modules that only qualify a call or stand in a directive. */
export const exprsOf = onceFor((file: FileFacts): readonly Expr[] => file.exprs.filter((e) => !nameCodeOf(e) || parentOf(file, e)));

/** The values of `key: value` among expressions. */
export const valuesOf = (exprs: Iterable<Expr>, key: string): readonly Expr[] => [...exprs].flatMap((e) => valueOfPair(e, key) ?? []);

/** A module or an atom as it is written in full. */
export const nameCodeOf = (e: Expr | undefined): string | undefined =>
  e?.kind === 'alias' ? e.name : e?.kind === 'atom' ? `:${e.value}` : undefined;

/** Whether `e` is a call such as `Application.get_env` or `fetch_env!`. */
export const readsSetting = (e: Expr): boolean => e.kind === 'call' && /_env!?$/.test(e.name);
