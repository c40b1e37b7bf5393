/** Traces whether a value derives from the currently visible nodes, across functions and modules. */

import { shrinkageSpec } from '../../analysis/nodes/visible-nodes';
import { defineFlow } from '../../analysis/solver/flow';
import type { Code } from '../../analysis/summaries/project-code';
import { everything } from '../../analysis/values/flow/parts';
import { hasAnyEffect } from '../../libraries/functions';

const visibleNodes = defineFlow('visible nodes', {
  isComputed: true,
  from: (file, e, path) =>
    path.every((part) => !part.startsWith('.')) && /^(?:listed|probed|removed)$/.test(`${shrinkageSpec.from(file, e, [])}`),
  // Mapping or iterating over a list derives from that list.
  besides: (file, e, path) => [...shrinkageSpec.besides(file, e, path), ...(shrinkageSpec.through(file, e, []) ?? [])],
  // The result of a remote call is not a node list, even if its arguments are.
  stopAt: (_file, e) => e.kind === 'call' && hasAnyEffect(e, 'runs on other nodes'),
});

/** Whether the expression with this `id`, in the file at `path`, may derive from the visible nodes. */
export const isMadeOfVisibleNodes = (code: Code, path: string, id: number): boolean =>
  visibleNodes.at(code, path, id, [everything]).length > 0;
