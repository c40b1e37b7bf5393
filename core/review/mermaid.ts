/** Renders a review as a Mermaid flowchart of each part's behaviour on both sides of a partition. */

import { lowercaseFirst } from '../text/words';
import type { ReviewedPart } from './facts';
import type { Review } from './review';

/** Renders the flowchart from each part's short `glance` texts. */
export function reviewMermaid({ project, cluster, parts }: Review): string {
  const { size } = cluster;

  const titleOf = (side: string, count: number | undefined): string =>
    !size
      ? `${side} of the nodes`
      : size.decides
        ? `${side}: ${count} of ${size.nodes} nodes`
        : `${count} of ${size.nodes} nodes, no majority`;
  const halves = size !== undefined && size.nodes > 1 && !size.decides;
  const subgraph = (side: string, id: string, count: number | undefined, column: 0 | 1): readonly string[] => [
    `  subgraph ${side}["${label(`${project.name}, ${titleOf(side, count)}`)}"]`,
    ...(parts.length > 0 ? parts : ['no distributed component was found']).map((part, i) => `    ${id}${i}["${label(part, column)}"]`),
    '  end',
  ];
  const sides = [...subgraph('majority', 'a', size?.split[0], halves ? 1 : 0), ...subgraph('minority', 'b', size?.split[1], 1)];
  return ['flowchart LR', ...sides, '  majority x--x|partition| minority', ''].join('\n');
}

function label(of: string | ReviewedPart, side?: 0 | 1): string {
  const text = typeof of === 'string' ? of : `${of.heading}: ${lowercaseFirst(of.glance[side ?? 0])}`;
  return text.replace(/[`\r\n]/g, '').replace(/["<>&#;]/g, (unit) => `#${unit.charCodeAt(0)};`);
}
