/**
 * Determines whether the majority side stayed available during a partition. An unavailable cluster also satisfies safety invariants, so a
 * passing result must mention unavailability.
 */
import { joinWithAnd } from '../../../core/text/words';
import type { DrillHistory, Label, ScenarioName } from '../../history/drill';
import { invariantCovers, isExclusive, isUnanswered, overlapMs } from './invariants';
import { type Partition, partitionsOf, type Snapshot } from './partitions';
import { nodeOf } from './state';

/** The availability of the majority side. `held` and `acceptedWrites` are undefined if there were too few samples to tell. */
export interface LargerSide {
  readonly scenario: ScenarioName;
  readonly nodes: readonly Label[];
  /** For each `at_most_one` role and `unique_name`, whether a node of this side held it near the end of the partition. */
  readonly roles: readonly { readonly name: string; readonly held: boolean | undefined }[];
  readonly acceptedWrites: boolean | undefined;
}

/** One entry for each partition that was noticed, and in which one side had a running majority without a silent link. */
export function largerSidesOf(history: DrillHistory): readonly LargerSide[] {
  return history.clusters.flatMap(partitionsOf).flatMap((partition) => largerSideIn(history, partition) ?? []);
}

function largerSideIn({ drill }: DrillHistory, partition: Partition): LargerSide | undefined {
  const { scenario, sides, up, firstNoticedAt, until } = partition;
  const nodes = sides.map((side) => side.filter((label) => up.includes(label))).find((side) => side.length * 2 > drill.nodes);
  if (!nodes || firstNoticedAt === Infinity || partition.isBrief) return undefined;
  if (partition.silentLinks.some((link) => link.every((label) => nodes.includes(label)))) return undefined;
  const snapshots = partition.snapshots.filter(({ since }) => since >= firstNoticedAt);
  const end = snapshots.at(-1)?.since ?? firstNoticedAt;
  const hadTime = end - firstNoticedAt >= overlapMs;
  const latest = snapshots.filter(({ at }) => at >= end - 2 * overlapMs);

  const roles = drill.invariants.filter(isExclusive).map((invariant) => {
    const { name } = invariant;
    const isHeld = ({ holders }: Snapshot) =>
      [...holders.values()].flat().some((holder) => invariantCovers(invariant, holder) && nodes.includes(nodeOf(holder.pid)));
    const wasRead = nodes.every((label) => latest.some(({ looks }) => !isUnanswered(looks.get(label), name)));
    return { name, held: latest.some(isHeld) || (hadTime && wasRead ? false : undefined) };
  });
  const writes = partition.writes.filter(({ node, at }) => nodes.includes(node) && at >= firstNoticedAt && at <= until);
  const isAccepted = writes.some(({ outcome }) => outcome === 'acknowledged');
  return { scenario, nodes, roles, acceptedWrites: isAccepted || (hadTime && writes.length > 0 ? false : undefined) };
}

export function largerSideNotes(history: DrillHistory, partition: Partition): readonly string[] {
  const side = largerSideIn(history, partition);
  if (!side) return [];
  const nodes = joinWithAnd(side.nodes);
  const vacant = side.roles.filter(({ held }) => held === false);
  return [
    ...vacant.map(({ name }) => `The larger side had no leader during the cut: none of ${nodes} held "${name}".`),
    ...(side.acceptedWrites === false ? [`The larger side refused every write during the cut: ${nodes} acknowledged none.`] : []),
  ];
}
