/** Lists of visible nodes that stand where a configured list belongs. */

import { visibleListBehind } from '../../analysis/nodes/visible-nodes';
import { calledFunction, definitionOf, localCallsOf } from '../../analysis/values/data-flow';
import { usesOfValue } from '../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';

/** The expression to replace so that `list` is made of configured nodes. Undefined where other code relies on it to tell who is up. */
export function replaceableNodeList(file: FileFacts, list: Expr): Expr | undefined {
  const visible = visibleListBehind(file, list);
  if (!visible) return undefined;
  const isTested = usesOfValue(file, visible).some(
    (use) =>
      (use.kind === 'matched' && use.at.kind !== 'arrow') ||
      (use.kind === 'operand' && (use.by.kind === 'call' ? asksWhoIsUp.test(use.by.name) : use.by.kind === 'binary')),
  );
  if (isTested) return undefined;
  const home = functionClauseOf(file, visible);
  if (!home || home === functionClauseOf(file, list) || (home.def.kind === 'defp' && localCallsOf(file, home.def).length === 1))
    return visible;
  // The function that lists them has other callers, so only this call can be replaced.
  return list.kind === 'call' && list.args.length === 0 && calledFunction(file, list) && definitionOf(file, list) === visible
    ? list
    : undefined;
}

const asksWhoIsUp = /^(?:length|count|empty\?|member\?|hd)$/;
