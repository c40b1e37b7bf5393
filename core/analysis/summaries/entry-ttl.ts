/** Finds the time to live that a value gives to one cache entry. */

import { type FileFacts, onceFor } from '../../elixir/facts';
import { type Expr, keywordValue } from '../../elixir/ir';
import { libraryFunctions } from '../../libraries/functions';
import { calledFunction, definitionOf, resultsOf, resultsOfFunction } from '../values/data-flow';
import { returnedBy } from '../values/flow/containers';

export interface WrittenTtl {
  readonly option: string;
  readonly value: Expr;
}

const ttlOptions = [...new Set([...libraryFunctions.values()].flatMap(({ ttl }) => ttl ?? []))];

const mentionsTtl = onceFor(({ text }: FileFacts): boolean => ttlOptions.some((option) => text.includes(`${option}:`)));

/** Looks in a keyword list, in an item such as `%ConCache.Item{}`, at the end of a tuple, and in what a callback or helper returns. */
export const writtenTtlOf = (file: FileFacts, e: Expr): WrittenTtl | undefined => (mentionsTtl(file) ? ttlIn(file, e, 3) : undefined);

function ttlIn(file: FileFacts, written: Expr, hops: number): WrittenTtl | undefined {
  const e = definitionOf(file, written);
  const struct = e.kind === 'map' && e.struct?.kind === 'alias' ? libraryFunctions.get(`${e.struct.name}.__struct__`) : undefined;
  for (const option of e.kind === 'list' || struct?.does === 'sets expiry' ? ttlOptions : []) {
    const value = keywordValue(e, option);
    if (value) return { option, value };
  }
  for (const part of hops > 0 ? partsWithTtl(file, e) : []) {
    const found = ttlIn(file, part, hops - 1);
    if (found) return found;
  }
  return undefined;
}

function partsWithTtl(file: FileFacts, e: Expr): readonly Expr[] {
  if (e.kind === 'tuple') return e.items.slice(-1);
  if (e.kind === 'call') return resultsOfFunction(calledFunction(file, e));
  return (e.kind === 'fn' || e.kind === 'capture' ? returnedBy(file, e) : resultsOf(e)).filter((result) => result !== e);
}
