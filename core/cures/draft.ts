/** A candidate before it is laid out and checked, and the private functions that it adds. */
import { type FileFacts, moduleOf, textOf } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { addFunction } from '../lint/edits/definitions';
import { freshName } from '../lint/edits/names';
import type { Callable } from '../rules/race/edits/ecto-query';
import type { TextEdit } from '../text/positions';
import type { Candidate } from './candidate';

export interface FileEdit extends TextEdit {
  readonly path: string;
}

export interface Draft extends Omit<Candidate, 'files' | 'afterDeadlock'> {
  readonly afterDeadlock?: Draft | undefined;
  readonly edits: readonly FileEdit[];
  /** The tables whose rows it locks or updates conditionally. */
  readonly tables?: readonly string[];
  readonly created?: { readonly path: string; readonly text: string };
  /** The sum of its `costs`. The cheapest draft is tried first. */
  readonly cost: number;
}

/** How much less a reviewer wants an edit, or how much less likely it is to hold. */
export const costs = {
  /** The unique index is the one cure that also binds code which the race did not run. */
  index: 0,
  /** A conditional update whose loser is refused in a serial order too. */
  lockFree: 0.5,
  lock: 1,
  /** An index refuses long values that a lock lets through. */
  longValues: 2,
  /** The loser gets an error that its callers have not seen before. */
  conditional: 2,
  /** For each guess before it. */
  laterGuess: 1.5,
  /** One of the two calls is left as it is. */
  partial: 2,
  /** One transaction holds all rounds of a loop. */
  loop: 3,
  /** A call takes a lock that its foreign key may make needless. */
  needless: 0.5,
  /** A mail or a broadcast comes to run before the commit. */
  movesEffect: 4,
} as const;

export const editsIn = ({ path }: FileFacts, edits: readonly TextEdit[]): readonly FileEdit[] => edits.map((edit) => ({ ...edit, path }));

/** Of items with the same key, the last takes the place of the first. */
export function distinctBy<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): readonly Item[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}

/** The name of a private function, and the edit that adds it unless an earlier edit has. */
export function helper(file: FileFacts, near: Expr, wanted: string, define: (name: string) => string): Callable {
  const compact = (code: string) => code.replace(/^[ \t]*#.*/gm, '').replace(/\s/g, '');
  const module = moduleOf(file, near);
  if (module && compact(textOf(file, module.range)).includes(compact(define(wanted)))) return { name: wanted, edits: [] };
  const name = freshName(file, near, wanted);
  const added = addFunction(file, near, define(name));
  return { name, edits: added ? [added] : [] };
}
