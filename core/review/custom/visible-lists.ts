/** Whether a value is made of the nodes that are visible now, also through functions and parameters of other modules. */

import { shrinking } from '../../analysis/nodes/visible-nodes';
import { defineFlow } from '../../analysis/solver/flow';
import type { Code } from '../../analysis/summaries/project-code';
import { everything } from '../../analysis/values/flow/parts';
import { doesAny } from '../../libraries/functions';

const visibleNodes = defineFlow('visible nodes', {
  isComputed: true,
  from: (file, e, path) =>
    path.every((part) => !part.startsWith('.')) && /^(?:listed|probed|removed)$/.test(`${shrinking.from(file, e, [])}`),
  // A list that is mapped or looped over is made of the original.
  besides: (file, e, path) => [...shrinking.besides(file, e, path), ...(shrinking.through(file, e, []) ?? [])],
  // What other nodes answer is no list of nodes.
  stopAt: (_file, e) => e.kind === 'call' && doesAny(e, 'runs on other nodes'),
});

/** `id` is that of an expression in the file at `path`. */
export const isMadeOfVisibleNodes = (code: Code, path: string, id: number): boolean =>
  visibleNodes.at(code, path, id, [everything]).length > 0;
