/** Builds the review's partition table: the cluster split in two, with a row per component. */

import type { Consistency } from '../libraries/part';
import { majority } from '../libraries/quorum';
import type { Tone } from '../picture/look';
import { isOneOf } from '../text/one-of';
import type { FileLine } from './analysed-project';
import { mayRunAlone, scaleText } from './answers/clustering';
import type { ReviewedPart, ReviewFacts } from './facts';
import { labelOf, mainPlacesOf } from './labels';
import { withoutUnusedItems } from './parts';
import { caveatOf } from './prose';
import { hasSeveralReplicas } from './second-node';

export interface PartitionTableRow {
  readonly label: string;
  readonly at: readonly FileLine[];
  /** The behaviour on the larger side, on the smaller side, and after the partition heals. */
  readonly cells: readonly { readonly tone: Tone; readonly text: string }[];
  /** Project-specific notes that qualify the cells. */
  readonly caveats: readonly string[];
}

export interface PartitionTable {
  /** Whether the table belongs with the evidence, because nothing shows that the project can be partitioned. */
  readonly isEvidence: boolean;
  readonly caption: string;
  readonly nodes: readonly [larger: number, smaller: number];
  readonly head: readonly string[];
  readonly rows: readonly PartitionTableRow[];
  /** Node-local components, such as ETS tables and caches, which get no row in the table. */
  readonly others: readonly Pick<PartitionTableRow, 'label' | 'at'>[];
}

/** The example cluster size, used if the files specify none. */
const defaultNodeCount = 3;

const isNodeLocalPart = ({ kind }: ReviewedPart): boolean =>
  isOneOf(kind, 'ets', 'local-cache', 'local-rate-limit', 'node-events', 'sqlite');

/** Whether an application has this part on a single node too, as nearly every Phoenix application has PubSub and a Repo. */
const isOrdinaryPart = (part: ReviewedPart): boolean =>
  isNodeLocalPart(part) || part.consistency === 'outside' || isOneOf(part.kind, 'pubsub', 'tracker', 'oban', 'quantum', 'writing-timer');

type PartsInCluster = Pick<ReviewFacts, 'cluster' | 'parts'>;

export const showsPartition = ({ cluster, parts }: PartsInCluster): boolean =>
  !mayRunAlone(cluster) || hasSeveralReplicas(cluster) || !parts.flatMap(withoutUnusedItems).every(isOrdinaryPart);

export function partitionTableOf({ cluster, parts: all }: PartsInCluster): PartitionTable {
  const { scale } = cluster;
  const known = scale && scale.most > 1 && !scale.isOpen && scale.least === scale.most ? scale : undefined;
  const count = known?.most ?? Math.max(scale?.least ?? 0, scale?.most === 2 && !scale.isOpen ? 2 : defaultNodeCount);
  const larger = Math.min(majority(count), count - 1);
  const isEven = count === 2;
  const premise = mayRunAlone(cluster) ? 'if clustered, ' : '';
  const parts = all.flatMap(withoutUnusedItems);
  // Trackers replicate over PubSub. If PubSub has a custom adapter, which may bypass the partition, they get that adapter's cells.
  const adapter = parts.find(({ kind }) => kind === 'pubsub-adapter');
  return {
    isEvidence: !showsPartition({ cluster, parts: all }),
    caption: `${premise}${known ? scaleText(known) : `e.g. ${count} nodes`}, cut ${larger} | ${count - larger}`,
    nodes: [larger, count - larger],
    head: ['Component', ...(isEven ? ['One side', 'Other side'] : ['Majority side', 'Minority side']), 'Afterwards'],
    rows: parts
      .filter((part) => !isNodeLocalPart(part))
      .map((part) => ({ ...rowOf(part, isEven), ...(adapter && part.kind === 'tracker' && { cells: rowOf(adapter, isEven).cells }) })),
    others: parts.filter(isNodeLocalPart).map((part) => ({ label: labelOf(part), at: mainPlacesOf(part) })),
  };
}

type Tones = readonly [Tone, Tone, Tone];

const degradedTones: Tones = ['caution', 'caution', 'caution'];
const conflictTones: Tones = ['caution', 'bad', 'bad'];
const recoveringTones: Tones = ['caution', 'caution', 'good'];
const unknownTones: Tones = ['neutral', 'neutral', 'neutral'];

const tonesByConsistency: Readonly<Record<Consistency, Tones>> = {
  majority: ['good', 'caution', 'good'],
  outside: ['good', 'good', 'good'],
  lease: ['good', 'good', 'caution'],
  merged: ['good', 'good', 'good'],
  'one-per-side': ['caution', 'bad', 'caution'],
  unmerged: degradedTones,
};

const tonesByKind: Readonly<Record<string, Tones>> = {
  decision: conflictTones,
  'global-lock': conflictTones,
  'visible-election': conflictTones,
  'raft-reformed': conflictTones,
  mnesia: conflictTones,
  'mnesia-healed': ['caution', 'caution', 'caution'],
  'mnesia-majority': ['good', 'caution', 'caution'],
  'mnesia-local': unknownTones,
  'own-consensus': unknownTones,
  'own-election': unknownTones,
  'resynced-copy': degradedTones,
  'expiring-copy': degradedTones,
  'pubsub-adapter': unknownTones,
  'remote-write': degradedTones,
  oban: tonesByConsistency.lease,
  tracker: recoveringTones,
  pg: recoveringTones,
};

function rowOf(part: ReviewedPart, isEven: boolean): PartitionTableRow {
  const { kind, consistency, glance, sides, items } = part;
  const tones = tonesByKind[kind] ?? (consistency ? tonesByConsistency[consistency] : degradedTones);
  // With two nodes neither side has a majority, so both behave like the minority.
  const first = isEven && (sides[1] === 'refuses' || kind === 'guarded-election') ? 1 : 0;
  // The cells assume correct use, so an open finding downgrades `good` to `neutral`.
  const misuse = tones.includes('good') && part.findings.find(({ severity, unused }) => !unused && severity !== 'hint');
  const cell = (index: 0 | 1 | 2) => ({ tone: misuse && tones[index] === 'good' ? 'neutral' : tones[index], text: glance[index] });
  const notes = items.flatMap(({ name, note, isCaveat }) => (isCaveat && note ? caveatOf(name, note) : []));
  return {
    label: labelOf(part),
    at: mainPlacesOf(part),
    cells: [cell(glance[0] === glance[1] ? 1 : first), cell(1), cell(2)],
    caveats: [...(misuse ? [`The table assumes you fix \`${misuse.rule}\`.`] : []), ...notes].slice(0, 2),
  };
}
