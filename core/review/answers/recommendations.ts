/** The "Recommendations" answer. It never presents a lack of findings as proof that the project is safe. */

import { fullMeshLimit } from '../../libraries/erlang';
import { countWithNoun, lowercaseFirst } from '../../text/words';
import { concernOf } from '../concerns';
import type { ReviewFacts, ReviewFinding } from '../facts';
import { labelOf, labelsOf } from '../labels';
import { type Answer, formatFindingCounts, type Point, placeOf, pointOf, pointsByRule } from '../points';
import { outgrowsMesh } from './clustering';
import { hazardsIn, isCoveredByFindings } from './split-brain';

export interface SortedFindings {
  readonly causes: readonly ReviewFinding[];
  /** The other serious findings: errors, warnings and, in a cluster, those whose severity was lowered for lack of cluster evidence. */
  readonly others: readonly ReviewFinding[];
  readonly minor: readonly ReviewFinding[];
}

export const largeMeshAdvice = `Move to Partisan with HyParView, split into clusters of up to ${fullMeshLimit} nodes, or tune and load-test the mesh.`;

export function recommendationsAnswer(facts: ReviewFacts, { causes, others, minor }: SortedFindings): Answer {
  const advice = facts.cluster.evidence === 'signs' ? adviceOf(facts, causes) : [];
  const lowered = minor.filter(({ inCluster }) => inCluster !== undefined).length;
  const notes = `${countWithNoun(minor.length, 'informational finding')}${lowered > 0 ? `, of which ${lowered} would be more severe in a cluster` : ''}.`;
  return {
    id: 'recommendations',
    title: 'Recommendations',
    brief: briefOf(facts, { causes, others, minor }),
    summary: summaryOf(facts, causes, others),
    points: [...advice, ...pointsByRule(others), ...(minor.length > 0 ? [{ text: notes, items: minor.map(pointOf) }] : [])],
  };
}

function briefOf({ cluster, parts }: ReviewFacts, { causes, others, minor }: SortedFindings): Point {
  const unlisted =
    minor.length > 0
      ? `The rules report only ${countWithNoun(minor.length, 'informational finding')}, which \`netsplit review --evidence\` lists.`
      : 'The enabled rules report nothing in the reviewed code.';
  const rest = causes.length + others.length > 0 ? 'Run `netsplit check`.' : unlisted;
  const election = causes.find(({ rule }) => /^(?:election|quorum|leader)-/.test(rule));
  if (election) return { text: `${rest} Prevent split brain with Raft or a Postgres lock.`, at: [placeOf(election)] };
  if (cluster.evidence !== 'signs') return { text: rest };
  if (outgrowsMesh(cluster)) return { text: `${largeMeshAdvice} ${rest}` };
  const open = labelsOf(parts.filter(concernOf));
  return { text: open ? `Decide whether you can accept what these do in a partition: ${open}. ${rest}` : rest };
}

function summaryOf({ cluster, parts, checks }: ReviewFacts, causes: readonly ReviewFinding[], others: readonly ReviewFinding[]): string {
  const isCluster = cluster.evidence === 'signs';
  if (causes.length > 0 || (isCluster && hazardsIn(parts).length > 0)) return 'Start with the split-brain risk.';
  if (others.length > 0)
    return others.every(({ inCluster }) => inCluster)
      ? `If it runs as a cluster, go through ${countWithNoun(others.length, 'finding')} of the rules.`
      : `Go through what the rules report: ${formatFindingCounts(others)}.`;
  if (isCluster && outgrowsMesh(cluster)) return 'Reconsider the full mesh.';
  return `The enabled rules report no error or warning.${checks.length > 0 ? ' Go through the things to check.' : ''}`;
}

function adviceOf({ cluster, parts }: ReviewFacts, causes: readonly ReviewFinding[]): readonly Point[] {
  const alternatives = parts.find(({ kind, consistency }) => kind === 'decision' || consistency === 'one-per-side')?.alternatives ?? [];
  const choices = alternatives.join('; ').replace(/\bA /g, 'a ');
  return [
    ...(cluster.scale && outgrowsMesh(cluster) ? [{ text: largeMeshAdvice, at: [placeOf(cluster.scale)] }] : []),
    ...parts.flatMap((part) => {
      const concern = concernOf(part);
      return !concern || isCoveredByFindings(part, causes)
        ? []
        : { text: `${labelOf(part)}: ${lowercaseFirst(concern.title)}. ${concern.fix}` };
    }),
    ...(choices ? [{ text: `If two holders are unacceptable and nothing prevents them yet, use one of these: ${choices}.` }] : []),
  ];
}
