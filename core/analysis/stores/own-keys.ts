/** Recognises a key that each process makes for itself, so that no two of them write one row. */

import { collect, type FileFacts, findFunction, functionClauseOf, onceFor } from '../../elixir/facts';
import { type Expr, labelOf, pairsOf } from '../../elixir/ir';
import { defineFlow } from '../solver/flow';
import type { Code } from '../summaries/project-code';
import { dependsOn } from '../values/data-flow';
import { withPath } from '../values/flow/parts';
import { makesUniqueValue } from '../values/known-functions';

/** Whether the key can only be a unique value that a LiveView has made and kept in its assigns. */
export function isKeyOfOnePage(code: Code, file: FileFacts, key: Expr): boolean {
  const { sources, ends } = uniqueKeyFlow.into(file, key, code);
  return sources.length > 0 && ends.size === 0 && sources.every(({ found }) => !code.gather([found], keysOfHelpersIn).includes(found));
}

/** Returns what the file assigns. `key` is absent if it may be any. The `value` of an `update` is its function. */
const assignsIn = onceFor((file: FileFacts) =>
  collect(file.exprs, (e) => (e.kind === 'call' && /^(?:assign|assign_new|update)$/.test(e.name) ? e : []))
    .flatMap(({ args: [, key, value] }) => (!key ? [] : value || pairsOf(key).length === 0 ? { key, value: value ?? key } : pairsOf(key)))
    .map(({ key, value }) => ({ key: key.kind === 'atom' ? labelOf(key) : undefined, value })),
);

/** A module that is no page, such as a login helper, may assign to the socket of any page. */
const keysOfHelpersIn = (file: FileFacts): readonly string[] =>
  file.modules.every((module) => findFunction(module, 'mount', 3)) ? [] : assignsIn(file).flatMap(({ key }) => key ?? []);

/** Gives the name of the assign that holds the unique value. */
const uniqueKeyFlow = defineFlow<string>('keys that a page makes', {
  crosses: ['argument', 'caller'],
  from: (file, e) =>
    makesUniqueValue(e) &&
    functionClauseOf(file, e)?.def.name === 'mount' &&
    assignsIn(file).find(({ value }) => dependsOn(file, value, e))?.key,
  through(file, _e, [holder, field, ...rest]) {
    const assigns = holder === '.assigns' && field ? assignsIn(file).filter(({ key }) => !key || `.${key}` === field) : [];
    const values = assigns.map(({ value }) => value);
    return assigns.length > 0 && assigns.every(({ key, value }) => key && value.kind !== 'fn') ? withPath(values, rest) : undefined;
  },
});
