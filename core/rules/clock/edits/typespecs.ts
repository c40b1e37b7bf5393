/**
 * Updates `@type` and `@spec` when a time becomes monotonic, and so a usually negative integer. Works on the text, because types are not in
 * the IR.
 */

import { parameterBehind } from '../../../analysis/values/bindings';
import { calledFunction, callingClausesOf } from '../../../analysis/values/data-flow';
import { typespecsOf } from '../../../elixir/declarations';
import { type FileFacts, functionClauseOf, type ModuleDef, onceFor, parentOf } from '../../../elixir/facts';
import type { Expr } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import type { Range, TextEdit } from '../../../text/positions';
import type { TimeOperation } from '../analysis/clocks';
import type { TimeTrace } from '../analysis/time-flow';
import { integerUnitOf } from './monotonic-rewrite';

interface TimeType {
  readonly range: Range;
  readonly isDate: boolean;
  /** The function name, if the type occurs in a `@spec`. */
  readonly spec: string | undefined;
  readonly isResult: boolean;
  /**
   * The nearest key before the type: `seen` in `seen: %{node() => DateTime.t()}`. `isDirect` if the type is not nested within the key's
   * value.
   */
  readonly key: { readonly name: string; readonly isDirect: boolean } | undefined;
}

const timeTypePattern =
  /(?:\b(?:Naive)?(?:Date)?Time\.t|:(?:erlang|os)\.timestamp|\b(non_neg|pos)_integer)\b(?:\(\))?|%(?:Naive)?(?:Date)?Time\{\}/g;

const timeTypesIn = onceFor((module: ModuleDef, file: FileFacts): readonly TimeType[] =>
  typespecsOf(file, module).flatMap(({ code: text, keyword, subject, range }) =>
    [...text.matchAll(timeTypePattern)].map(({ 0: type, 1: sign, index }) => {
      const [start, before] = [range.start + index, text.slice(Math.max(0, index - 200), index)];
      const [, key, between = ''] = /\b(\w+): ((?:(?!\w: )[\s\S])*)$/.exec(before) ?? [];
      return {
        range: { start, end: start + type.length },
        isDate: sign === undefined,
        spec: keyword === '@spec' ? subject : undefined,
        isResult: /\)\s*::|^@spec \w+[?!]?\s*::/.test(text.slice(0, index)),
        key: key === undefined ? undefined : { name: key, isDirect: /^(?:[\w:]+\s*\|\s*)*$/.test(between) },
      };
    }),
  ),
);

/**
 * Returns edits that change the type of the time's fields, and in the specs of `helpers`, to `integer()`. Undefined if some other type may
 * also describe the time.
 */
export function typespecEdits(
  file: FileFacts,
  module: ModuleDef,
  operations: readonly TimeOperation[],
  traces: readonly TimeTrace[],
  helpers: readonly string[],
): readonly TextEdit[] | undefined {
  const readings = traces.flatMap((trace) => [...trace.readings]);
  const isDate = readings.some((reading) => integerUnitOf(file, reading) === undefined);
  const isField = (name: string): boolean => traces.some(({ fields }) => fields.has(name));
  const hasFields = traces.some(({ fields }) => fields.size > 0);
  const operands = operations.flatMap(({ left, right }) => [left, right]);
  // `pos_integer` and `non_neg_integer` usually mean a count or duration, so consider them only where the time is a parameter.
  const passing = relatedFunctionNames(file, isDate ? [...readings, ...operands] : operands.filter((e) => parameterBehind(file, e)));
  const isChanged = ({ key, spec }: TimeType): boolean => (key?.isDirect ? isField(key.name) : helpers.includes(spec ?? ''));
  const mayDescribe = (type: TimeType): boolean => {
    if (type.isDate !== isDate || type.key?.isDirect) return false;
    if (type.spec !== undefined) return passing.has(type.spec) && (isDate || !type.isResult);
    return isDate || (type.key ? isField(type.key.name) : !hasFields && traces.length > 0);
  };
  const types = timeTypesIn(module, file);
  if (types.some((type) => !isChanged(type) && mayDescribe(type))) return undefined;
  return types.filter(isChanged).map(({ range }) => replace(range, 'integer()'));
}

/**
 * Returns the names of the functions that contain the expressions, of their callers, and of the functions the expressions are passed to.
 */
function relatedFunctionNames(file: FileFacts, exprs: readonly Expr[]): ReadonlySet<string> {
  const defs = exprs.flatMap((e) => {
    const [own, parent] = [functionClauseOf(file, e)?.def, parentOf(file, e)];
    const callee = parent?.kind === 'call' ? calledFunction(file, parent) : undefined;
    return [own, callee, ...(own ? callingClausesOf(file, own).map(({ def }) => def) : [])];
  });
  return new Set(defs.flatMap((def) => def?.name ?? []));
}
