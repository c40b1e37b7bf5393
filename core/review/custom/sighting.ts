/** What the finders of this folder return: a place where the project coordinates its nodes with code of its own. */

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
