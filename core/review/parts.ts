/** The parts of one kind as a review lists them, and what the project's own code changes about a partition. */

import { groupBy } from '../elixir/facts';
import type { PartKind } from '../libraries/part';
import { definerOf, filled, holds, type Part } from '../project/parts';
import type { ProjectFacts } from '../project/project';
import { continued } from './prose';

/** Several places of one name are one item. They are in the order of the files. */
export function itemsOf(parts: readonly Part[], project: ProjectFacts) {
  const sorted = [...parts].sort((a, b) => (a.path === b.path ? a.range.start - b.range.start : a.path < b.path ? -1 : 1));
  return [...groupBy(sorted, ({ name }) => name)].map(([name, all]) => {
    const [note] = all.flatMap((part) => filled(caseOf(part, project)?.note ?? '', part) || []);
    const places = [...new Map(all.map((part) => [`${part.path} ${part.range.start}`, part])).values()];
    return { name, places, ...(note && { note }) };
  });
}

const caseOf = (part: Part, project: ProjectFacts) => part.kind.cases?.find(({ when }) => holds(when, part, { project }));

/** The behaviour of a kind, in this project. */
export function inPartition(
  { partition, glance }: PartKind,
  parts: readonly Part[],
  project: ProjectFacts,
): Pick<PartKind, 'partition' | 'glance'> {
  const cases = parts.map((part) => caseOf(part, project));
  const own = cases.find((each) => each?.heal);
  if (!own?.heal) return { partition, glance };
  const heal = own.heal[0].replace('{definer}', ('defines' in own.when && definerOf(own.when.defines, project.code)) || '');
  const isForAll = cases.every((each) => each === own);
  return {
    partition: { ...partition, heal: isForAll ? heal : `${heal} For the others: ${partition.heal}` },
    glance: [glance[0], glance[1], isForAll ? own.heal[1] : `${own.heal[1]}, or ${continued(glance[2])}`],
  };
}
