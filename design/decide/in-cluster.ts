/** Adjusts an option's partition behaviour for clusters of one or two nodes. */
import type { Option } from './option';
import type { Answers } from './questions';
import type { Guarantee } from './types';

/** Whether no partition can affect the option: it depends only on links between nodes, and there is a single node. */
export function isUnsplittable({ connected, decides }: Option, { service, sides }: Guarantee, { nodes }: Answers): boolean {
  return nodes === 1 && connected !== undefined && service === undefined && (sides === undefined || decides === 'majority');
}

/** Describes the option's partition behaviour at this cluster size: one node has no sides, and two voters have no majority side. */
export function partitionOf(option: Option, guarantee: Guarantee, answers: Answers): Option['partition'] {
  if (isUnsplittable(option, guarantee, answers))
    return { majority: 'One node cannot be partitioned.', minority: 'There is no other side.', heal: 'Nothing to do.' };
  return option.decides === 'majority' && answers.nodes === 2
    ? { ...option.partition, majority: 'There is none: each of the two voters is a minority.' }
    : option.partition;
}
