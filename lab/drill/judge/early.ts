/** Judges one scenario of a drill that is still running, with what the control and the other clusters have shown so far. */
import { isOneOf } from '../../../core/text/one-of';
import { baselineOf } from '../../oracles/drill/baseline';
import { causesOf, ruleByProblemKind } from '../../oracles/drill/causes';
import { examine, type Problem } from '../../oracles/drill/index';
import { judgeMixedVersions } from '../../oracles/drill/mixed-versions';
import type { EarlyResult, ScenarioSoFar } from '../result';
import { coverageOf } from './coverage';
import { describeFailure } from './failure';
import { failuresOf, outcomeOf, runsOf } from './judge';

export function judgeEarly({ history, cluster, scenario }: ScenarioSoFar): EarlyResult {
  const timeline = history.clusters[cluster];
  if (!timeline) throw new RangeError(`The drill has no cluster ${cluster}.`);
  const baseline = baselineOf(history);
  const examination = examine(history, timeline, baseline);
  // Until each version has run alone, whatever went wrong in a deploy counts as its failure.
  const uncompared = scenario === 'deploy' ? causesOf(judgeMixedVersions(history, timeline).uncompared) : [];
  const suspected = uncompared.map((cause) => ({ ...describeFailure(history, timeline, cause), rule: 'drill-versions-clash', cluster }));
  const runs = runsOf(history, timeline, cluster, examination).flatMap((run) =>
    run.scenario === scenario ? { ...run, failures: [...run.failures, ...suspected] } : [],
  );
  const covered = coverageOf(history, baseline, [examination]);
  const failures = failuresOf(runs);
  // Until the scenario ends, an access that the fence blocks can still make it inconclusive.
  const hasEnded = timeline.events.some((event) => event.type === 'scenario-end' && event.scenario === scenario);
  const certain = hasEnded && scenario !== 'deploy' ? examination.sightings.filter(({ problem }) => isCertain(problem)) : [];
  return {
    outcome: outcomeOf(history, scenario, runs, covered, false),
    failures,
    certain: failures.filter(({ rule, at }) =>
      certain.some(({ problem: { kind }, at: seenAt }) => seenAt === at && kind !== 'unknown' && ruleByProblemKind[kind] === rule),
    ),
    ...(covered.caveat && { caveat: covered.caveat }),
  };
}

/**
 * Whether the problem breaks what the user has stated, whatever a single node does. Writes that no running node has may come back with the
 * restart of a `dead` one.
 */
function isCertain({ kind, dead }: Problem): boolean {
  if (isOneOf(kind, 'overlap', 'always-false', 'never-true', 'assertion-fails', 'not-linearizable')) return true;
  return isOneOf(kind, 'write-lost', 'write-missing', 'write-duplicated') && dead === undefined;
}
