/** The result type of this folder's searches: a place where the project coordinates nodes with its own code. */

import { type FileFacts, functionClauseOf, moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { PartKind } from '../../libraries/part';
import { backtickedName } from '../../text/markdown';
import type { Place } from '../../text/positions';
import type { CopyDrill } from './copy-drill';

export interface CustomComponent extends Place {
  readonly kind: PartKind;
  /** The display name, with code in backticks. Results with the same kind and name are listed as one item. */
  readonly name: string;
  readonly note?: string;
  /** For a copy that never heals: the drill that shows the loss. */
  readonly drill?: CopyDrill;
  /** For a copy: where its store is changed, which may be far from the message. */
  readonly changedAt?: Place;
}

/** The function or module around an expression, in backticks. */
export function enclosingNameOf(file: FileFacts, e: Expr): string {
  const def = functionClauseOf(file, e)?.def;
  return backtickedName(def ? `${def.module.name}.${def.name}/${def.arity}` : (moduleOf(file, e)?.name ?? file.path));
}
