/** Derives the review's verdict, top actions and five answers from its facts. */

import { isOneOf } from '../text/one-of';
import { type Action, prioritiesOf } from './actions';
import { clusteringAnswer } from './answers/clustering';
import { consistencyAnswer } from './answers/consistency';
import { failureModesAnswer } from './answers/failure-modes';
import { recommendationsAnswer } from './answers/recommendations';
import { isSplitBrainCause, splitBrainAnswer } from './answers/split-brain';
import type { ReviewFacts, ReviewFinding } from './facts';
import { withoutUnusedItems } from './parts';
import { type Answer, sortBySeverity } from './points';
import { checklistsOf, isStateOnOneNode, type NodeChecklists } from './second-node';
import { type Verdict, verdictOf } from './verdict';

export interface Conclusions extends NodeChecklists {
  readonly verdict: Verdict;
  readonly actions: readonly Action[];
  readonly answers: readonly Answer[];
}

/** A project with no sign of a cluster gets only the clustering and recommendations answers, and that on a split brain that was found. */
export function conclusionsOf(all: ReviewFacts): Conclusions {
  const facts = { ...all, parts: all.parts.flatMap(withoutUnusedItems) };
  const findings = sortBySeverity([...all.clusterFindings, ...all.parts.flatMap((part) => part.findings), ...all.otherFindings]);
  const ofUnused = new Set(all.parts.flatMap((part) => (part.unused ? part.findings : [])));
  const isCause = (finding: ReviewFinding): boolean => isSplitBrainCause(finding) && !finding.unused && !ofUnused.has(finding);
  const isCluster = facts.cluster.evidence === 'signs';
  const checklists = checklistsOf(facts, findings);
  const { secondNode } = checklists;
  const isSerious = (finding: ReviewFinding): boolean =>
    isOneOf(finding.severity, 'error', 'warning') ||
    (isCluster && finding.inCluster !== undefined && !(secondNode && isStateOnOneNode(finding)));
  const serious = findings.filter(isSerious);
  // Replicas have their own state whether or not they connect.
  const causes = serious.filter((finding) => isCause(finding) && (isCluster || isStateOnOneNode(finding)));
  const minor = findings.filter((finding) => !isSerious(finding));
  const sorted = { causes, others: serious.filter((finding) => !causes.includes(finding)), minor };
  const recommended = recommendationsAnswer(facts, sorted);
  const priorities = prioritiesOf(facts, sorted);
  const first = {
    verdict: verdictOf(facts, priorities[0], secondNode),
    actions: priorities.map(({ action }) => action),
    ...checklists,
  };
  const splitBrain = () => splitBrainAnswer(facts, causes, minor.filter(isCause), all.parts);
  if (!isCluster) return { ...first, answers: [clusteringAnswer(facts), ...(causes.length > 0 ? [splitBrain()] : []), recommended] };
  const answers = [
    consistencyAnswer(
      facts,
      all.parts.some(({ unused }) => unused),
    ),
    clusteringAnswer(facts),
    failureModesAnswer(facts, findings),
    splitBrain(),
    recommended,
  ];
  return { ...first, answers };
}
