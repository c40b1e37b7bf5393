/** Recognises a key that each process makes for itself, so that no two of them write one row. */

import { collect, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Expr, isAtom, pairsOf } from '../../elixir/ir';
import { defineFlow } from '../solver/flow';
import type { Code } from '../summaries/project-code';
import { withPath } from '../values/flow/parts';
import { makesUniqueValue } from '../values/known-functions';

/** Whether the key can only be a unique value that a LiveView has made and kept in its assigns. */
export function isKeyOfOnePage(code: Code, file: FileFacts, key: Expr): boolean {
  const { verdict, ends } = uniqueKeyFlow.into(file, key, code);
  return verdict === 'yes' && ends.size === 0;
}

const uniqueKeyFlow = defineFlow('keys that a page makes', {
  crosses: ['argument', 'caller'],
  from: (file, e) => makesUniqueValue(e) && functionClauseOf(file, e)?.def.name === 'mount',
  through(file, _e, [holder, field, ...rest]) {
    if (holder !== '.assigns' || !field) return undefined;
    const values = collect(file.exprs, (e) => (e.kind === 'call' && e.name === 'assign' ? e : []))
      .flatMap(({ args: [, key, value] }) => (key && value ? { key, value } : pairsOf(key)))
      .flatMap(({ key, value }) => (isAtom(key, field.slice(1)) ? value : []));
    return values.length > 0 ? withPath(values, rest) : undefined;
  },
});
