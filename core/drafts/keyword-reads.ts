/** Finds the keys that code reads from keyword lists. They show what a drafted call must pass. */

import { exprsIn, type FileFacts, functionsIn, parentOf } from '../elixir/facts';
import { calledName, children, type Expr } from '../elixir/ir';

export interface KeywordRead {
  readonly name: string;
  /** Whether the read raises if the key is missing. */
  readonly isRequired: boolean;
}

/** Reads `list[:name]`, `Keyword.fetch!(list, :name)` and their like. */
function keywordReadBy(e: Expr): KeywordRead | undefined {
  const isCall = /^Keyword\.(?:fetch|get|pop)(?:!|_lazy)?$/.test(calledName(e));
  const key = isCall || e.kind === 'access' ? children(e)[1] : undefined;
  return key?.kind === 'atom' ? { name: key.value, isRequired: calledName(e).endsWith('!') } : undefined;
}

export function keywordReadFrom(file: FileFacts, list: Expr): KeywordRead | undefined {
  const parent = parentOf(file, list);
  return parent && children(parent)[0] === list ? keywordReadBy(parent) : undefined;
}

/** Returns the reads of the functions that start a server. */
export const keywordReadsIn = (file: FileFacts): readonly KeywordRead[] =>
  functionsIn(file)
    .filter(({ name }) => /^(?:child_spec|start_link|start|init)$/.test(name))
    .flatMap(({ clauses }) => clauses.flatMap((clause) => exprsIn(file, clause).flatMap((e) => keywordReadBy(e) ?? [])));
