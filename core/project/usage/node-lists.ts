/** Finds the expression to edit when code uses the visible nodes but should use a configured list. */

import { unfilteredNodeListBehind } from '../../analysis/nodes/visible-nodes';
import { calledFunction, definitionOf, localCallsOf } from '../../analysis/values/data-flow';
import { usesOfValue } from '../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';

/**
 * Returns the expression to replace so that `list` holds the configured nodes. Returns undefined if `list` does not come from the visible
 * nodes, or if other code may need that value to see which nodes are up.
 */
export function replaceableNodeList(file: FileFacts, list: Expr): Expr | undefined {
  const visible = unfilteredNodeListBehind(file, list);
  if (!visible) return undefined;
  const isTested = usesOfValue(file, visible).some(
    (use) =>
      (use.kind === 'matched' && use.at.kind !== 'arrow') ||
      (use.kind === 'operand' && (use.by.kind === 'call' ? livenessTestPattern.test(use.by.name) : use.by.kind === 'binary')),
  );
  if (isTested) return undefined;
  const home = functionClauseOf(file, visible);
  if (!home || home === functionClauseOf(file, list) || (home.def.kind === 'defp' && localCallsOf(file, home.def).length === 1))
    return visible;
  // The helper that lists the nodes may have other callers, so replace this call instead of its body.
  return list.kind === 'call' && list.args.length === 0 && calledFunction(file, list) && definitionOf(file, list) === visible
    ? list
    : undefined;
}

const livenessTestPattern = /^(?:length|count|empty\?|member\?|hd)$/;
