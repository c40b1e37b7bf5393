/** The catalogue of symptoms. Each is a Markdown file in `symptoms`; its log lines are beside it, or in `log/known`. */

import { incompleteReleaseLines } from './log/known/incomplete-release';
import { lostConnectionLines } from './log/known/lost-connection';
import { nodeDownLines } from './log/known/node-down';
import type { Symptom } from './symptom';
import { symptomOf } from './symptom-page';
import appliedTwice from './symptoms/applied-twice.md';
import { callsHang } from './symptoms/calls-hang';
import clusterDropsNodes from './symptoms/cluster-drops-nodes.md';
import clusterIsIncomplete from './symptoms/cluster-is-incomplete.md';
import { consensusGroupStops } from './symptoms/consensus-group-stops';
import counterLosesIncrements from './symptoms/counter-loses-increments.md';
import { discoveryFails } from './symptoms/discovery-fails';
import { distributionDoesNotStart } from './symptoms/distribution-does-not-start';
import duplicateLeaders from './symptoms/duplicate-leaders.md';
import eventsOutOfOrder from './symptoms/events-out-of-order.md';
import expiresAtWrongTime from './symptoms/expires-at-wrong-time.md';
import { functionIsInvalid } from './symptoms/function-is-invalid';
import ghostPresences from './symptoms/ghost-presences.md';
import { globalNameConflict } from './symptoms/global-name-conflict';
import jobsOnEveryNode from './symptoms/jobs-on-every-node.md';
import lockHeldTwice from './symptoms/lock-held-twice.md';
import { memoryGrows } from './symptoms/memory-grows';
import messagesVanish from './symptoms/messages-vanish.md';
import { mnesiaDoesNotStart } from './symptoms/mnesia-does-not-start';
import nodeGoesDown from './symptoms/node-goes-down.md';
import nodeNeverRejoins from './symptoms/node-never-rejoins.md';
import { nodesAreNotAlike } from './symptoms/nodes-are-not-alike';
import { nodesDisagree } from './symptoms/nodes-disagree';
import { nodesDoNotConnect } from './symptoms/nodes-do-not-connect';
import { obanNotifierDegraded } from './symptoms/oban-notifier-degraded';
import { processIsNotRunning } from './symptoms/process-is-not-running';
import { queriesFailUnderLoad } from './symptoms/queries-fail-under-load';
import { remoteCallFails } from './symptoms/remote-call-fails';
import { secondNodeFailsToBoot } from './symptoms/second-node-fails-to-boot';
import { shellCannotAttach } from './symptoms/shell-cannot-attach';

/** All symptoms, the most frequently reported first. */
export const symptoms: readonly Symptom[] = [
  nodesDoNotConnect,
  symptomOf(duplicateLeaders),
  nodesDisagree,
  symptomOf(counterLosesIncrements),
  symptomOf(messagesVanish),
  symptomOf(lockHeldTwice),
  symptomOf(jobsOnEveryNode),
  symptomOf(nodeNeverRejoins),
  symptomOf(clusterDropsNodes, lostConnectionLines),
  memoryGrows,
  symptomOf(ghostPresences),
  callsHang,
  secondNodeFailsToBoot,
  consensusGroupStops,
  symptomOf(appliedTwice),
  symptomOf(expiresAtWrongTime),
  symptomOf(eventsOutOfOrder),
  discoveryFails,
  distributionDoesNotStart,
  shellCannotAttach,
  globalNameConflict,
  mnesiaDoesNotStart,
  functionIsInvalid,
  obanNotifierDegraded,
  symptomOf(clusterIsIncomplete),
  nodesAreNotAlike,
  symptomOf(nodeGoesDown, [...nodeDownLines, ...incompleteReleaseLines]),
  processIsNotRunning,
  remoteCallFails,
  queriesFailUnderLoad,
];

/** Returns the symptoms with a cause that this rule detects, in catalogue order. */
export function symptomsOfRule(rule: string): readonly Symptom[] {
  return symptoms.filter((symptom) => symptom.hypotheses.some((hypothesis) => hypothesis.rules.includes(rule)));
}
