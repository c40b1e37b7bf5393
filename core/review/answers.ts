/** The five answers that a review begins with. Each states only what the facts show. */

import { clustering } from './answers/clustering';
import { consistency } from './answers/consistency';
import { failureModes } from './answers/failure-modes';
import { recommendations } from './answers/recommendations';
import { isSplitBrainCause, splitBrain } from './answers/split-brain';
import type { ReviewedPart, ReviewFacts, ReviewFinding } from './facts';
import { type Answer, bySeverity } from './points';

/** The part without what is unused; nothing where that is all of it. */
function inUse(part: ReviewedPart): readonly ReviewedPart[] {
  const items = part.items.filter(({ unused }) => !unused);
  return part.unused || (items.length === 0 && part.findings.every(({ unused }) => unused)) ? [] : [{ ...part, items }];
}

/** Without a sign of a cluster, only what is there and what to do. */
export function answersOf(all: ReviewFacts): readonly Answer[] {
  const facts = { ...all, parts: all.parts.flatMap(inUse) };
  const findings = bySeverity([...all.clusterFindings, ...all.parts.flatMap((part) => part.findings), ...all.otherFindings]);
  const ofUnused = new Set(all.parts.flatMap((part) => (part.unused ? part.findings : [])));
  const isCause = (finding: ReviewFinding): boolean => isSplitBrainCause(finding) && !finding.unused && !ofUnused.has(finding);
  const isCluster = facts.cluster.evidence === 'signs';
  const isSerious = ({ severity, inCluster }: ReviewFinding): boolean =>
    severity === 'error' || severity === 'warning' || (isCluster && inCluster !== undefined);
  const serious = findings.filter(isSerious);
  const causes = isCluster ? serious.filter(isCause) : [];
  const minor = findings.filter((finding) => !isSerious(finding));
  const recommended = recommendations(facts, { causes, others: serious.filter((finding) => !causes.includes(finding)), minor });
  if (!isCluster) return [clustering(facts), recommended];
  return [
    consistency(
      facts,
      all.parts.some(({ unused }) => unused),
    ),
    clustering(facts),
    failureModes(facts, findings),
    splitBrain(facts, causes, minor.filter(isCause), all.parts),
    recommended,
  ];
}
