/** What to do first. That the rules report nothing is stated as just that. */

import { fullMeshLimit } from '../../libraries/erlang';
import { counted } from '../../text/words';
import type { ReviewFacts, ReviewFinding } from '../facts';
import { type Answer, briefly, countedFindings, type Point, placeOf, pointOf } from '../points';
import { outgrowsMesh } from './clustering';
import { hazardsIn, isTold } from './split-brain';

export interface SortedFindings {
  readonly causes: readonly ReviewFinding[];
  /** The other errors and warnings. */
  readonly others: readonly ReviewFinding[];
  readonly minor: readonly ReviewFinding[];
}

/** By kind, what to do about it where no finding says so. */
const remedies: Readonly<Record<string, string>> = {
  'visible-election': 'If the chosen node leads, let it act only while it sees a majority of the configured nodes.',
  'raft-reformed': 'Check that the Raft cluster is formed only once, from a configured list of members.',
  mnesia:
    'If Mnesia must not lose writes and the code does not refuse them in a minority, set `majority: true` or move the data to a database.',
  'mnesia-local': 'Check on the running nodes which Mnesia tables have copies on several of them.',
  'group-owner': 'If the first member of a group owns state, check that duplicates are stopped after a partition.',
  'synced-copy': 'Check that entries updated by messages expire, or are reloaded when a node reconnects.',
};

export function recommendations(facts: ReviewFacts, { causes, others, minor }: SortedFindings): Answer {
  const advice = facts.cluster.evidence === 'signs' ? adviceOf(facts, causes) : [];
  const lowered = minor.filter(({ inCluster }) => inCluster !== undefined).length;
  const notes = `${counted(minor.length, 'informational finding')}${lowered > 0 ? `, of which ${lowered} would be more severe in a cluster` : ''}.`;
  return {
    id: 'recommendations',
    title: 'Recommendations',
    summary: summaryOf(facts, causes, others),
    points: [...advice, ...briefly(others), ...(minor.length > 0 ? [{ text: notes, items: minor.map(pointOf) }] : [])],
  };
}

function summaryOf({ cluster, parts, checks }: ReviewFacts, causes: readonly ReviewFinding[], others: readonly ReviewFinding[]): string {
  const isCluster = cluster.evidence === 'signs';
  if (causes.length > 0 || (isCluster && hazardsIn(parts).length > 0)) return 'Start with the split-brain risk.';
  if (others.length > 0)
    return others.every(({ inCluster }) => inCluster)
      ? `If it runs as a cluster, go through ${counted(others.length, 'finding')} of the rules.`
      : `Go through what the rules report: ${countedFindings(others)}.`;
  if (isCluster && outgrowsMesh(cluster)) return 'Reconsider the full mesh.';
  return `The enabled rules report no error or warning.${checks.length > 0 ? ' Go through the things to check.' : ''}`;
}

function adviceOf({ cluster, parts }: ReviewFacts, causes: readonly ReviewFinding[]): readonly Point[] {
  const alternatives = parts.find(({ kind, consistency }) => kind === 'decision' || consistency === 'one-per-side')?.alternatives ?? [];
  const choices = alternatives.join('; ').replace(/\bA /g, 'a ');
  const overlay = `Move to Partisan with HyParView, split into clusters of up to ${fullMeshLimit} nodes, or tune and load-test the mesh.`;
  return [
    ...(cluster.scale && outgrowsMesh(cluster) ? [{ text: overlay, at: [placeOf(cluster.scale)] }] : []),
    ...parts.flatMap((part) => {
      const text = remedies[part.kind];
      return text === undefined || isTold(part, causes) ? [] : { text };
    }),
    ...(choices ? [{ text: `If two holders are unacceptable and nothing prevents them yet, use one of these: ${choices}.` }] : []),
  ];
}
