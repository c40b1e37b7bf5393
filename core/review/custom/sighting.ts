/** What the finders of this folder return: a place where the project coordinates its nodes with code of its own. */

import { wordsIn } from '../../analysis/values/name-words';
import { type FileFacts, functionClauseOf, moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { PartKind } from '../../libraries/part';
import { code } from '../../text/markdown';
import type { Place } from '../../text/positions';

export interface Sighting extends Place {
  readonly kind: PartKind;
  /** With code in backticks. Sightings of one kind and name are one item. */
  readonly name: string;
  readonly note?: string;
}

/** The function or module around an expression, in backticks. */
export function ownerOf(file: FileFacts, e: Expr): string {
  const def = functionClauseOf(file, e)?.def;
  return code(def ? `${def.module.name}.${def.name}/${def.arity}` : (moduleOf(file, e)?.name ?? file.path));
}

/** The words in the names of the module and the function around an expression. */
export function namesAround(file: FileFacts, e: Expr): readonly string[] {
  return wordsIn(`${moduleOf(file, e)?.name ?? ''} ${functionClauseOf(file, e)?.def.name ?? ''}`);
}
