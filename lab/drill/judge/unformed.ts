/** Explains why a new cluster was unfit for a scenario. */
import type { DrillHistory, Timeline } from '../../history/drill';
import { causesOf } from '../../oracles/drill/causes';
import { examine, type Problem } from '../../oracles/drill/index';
import { stateOf } from '../../oracles/drill/state';
import { nodesText } from '../../oracles/drill/text';

function awaitedText({ kind, subject, nodes, details }: Problem): string {
  switch (kind) {
    case 'boot-fails':
    case 'boot-hangs':
    case 'application-exits':
      return `the application to run on ${nodesText(nodes)}`;
    case 'no-mesh':
      return 'all nodes to connect';
    case 'mnesia-split':
    case 'views-differ':
    case 'name-unknown':
    case 'state-differs':
    case 'key-differs':
      return `the nodes to agree on ${subject}`;
    case 'key-lost':
    case 'key-stuck':
      return `the nodes to return what was written to ${subject}`;
    case 'never-true':
      return `${subject} to be true`;
    default:
      return `this to end: ${(details[0] ?? subject).replace(/\.$/, '')}`;
  }
}

export function whyUnformed(history: DrillHistory, timeline: Timeline | undefined): string {
  // The drill does not wait for these to end.
  const passing: readonly Problem['kind'][] = ['crash', 'always-false', 'overlap', 'not-linearizable'];
  const sightings = timeline ? examine(history, timeline).sightings.filter(({ problem }) => !passing.includes(problem.kind)) : [];
  const cause = causesOf(sightings)[0]?.sightings[0] ?? sightings[0];
  return `No healthy cluster formed: the drill waited for ${cause ? awaitedText(cause.problem) : 'the nodes to boot, connect and agree'}.`;
}

/** Older releases gave up a cluster that only its setup would have joined. Such a run is no pass. */
export function missedSetupDoubt({ drill }: DrillHistory, timeline: Timeline): string | undefined {
  const isMissed = drill.expressions.setup && stateOf(timeline).setupAt === undefined;
  return isMissed && timeline.events.some((event) => event.type === 'judged' && !event.settled) ? 'The setup did not run.' : undefined;
}
