/** Summarizes which of a drill's calls were checked, and which functions `--explore` skipped. */
import { bothOptions, option, whichLists } from '../../../core/lab/advice';
import { countWithNoun, truncateLine } from '../../../core/text/words';
import type { DrillHistory } from '../../history/drill';
import type { Exploration, SkippedFunction } from '../../history/traffic';
import { exclusiveReadRecords } from '../../oracles/drill/exclusive-reads';
import { isRepeatedCall, workingCalls } from '../../oracles/drill/no-longer-works';
import { reachesOwnCode } from '../../oracles/drill/own-code';
import { namesWithState } from '../../oracles/drill/reset';
import { stateOf } from '../../oracles/drill/state';
import { calledFunctionName, joinTruncated } from '../../oracles/drill/text';

export interface TrafficCoverage {
  /** The source text of the calls into the user's code that had to work after each fault. */
  readonly checked: readonly string[];
  readonly lines: readonly string[];
  /** Doubts are sentences that say what a pass did not test, such as a call that never worked. */
  readonly doubts: readonly string[];
  /** A warning that `--explore` created no state that could be lost, with the reason. Undefined if it created some, or was not used. */
  readonly caveat: string | undefined;
}

const maxReasons = 4;

/** Lists skipped functions: one line for each of the first few reasons, and one for all the rest. */
function omissionLines(title: string, omissions: readonly SkippedFunction[] = []): readonly string[] {
  const all = [...new Set(omissions.map(({ reason }) => reason))];
  const reasons = all.length > maxReasons + 1 ? all.slice(0, maxReasons) : all;
  const namesOf = (has: (reason: string) => boolean) => omissions.flatMap(({ name, reason }) => (has(reason) ? name : []));
  const others = namesOf((reason) => !reasons.includes(reason));
  return [
    ...reasons.map(
      (reason) =>
        `${title}: ${joinTruncated(
          namesOf((each) => each === reason),
          4,
        )} (${truncateLine(reason, 140)}).`,
    ),
    ...(others.length > 0 ? [`${title}: ${joinTruncated(others, 30)} (other reasons${whichLists('--format json')}).`] : []),
  ];
}

function caveatOf({ functions, leftOut }: Exploration, kept: number): string {
  const advice = `Add a function with ${option('explore-with')}, or write the calls with ${option('setup')} or ${option('write')}.`;
  if (kept > 0)
    return `${option('explore')} wrote nothing: no call was seen to start a process or change state, so no loss could show. ${advice}`;
  if (functions.length > 0) return `${option('explore')} called nothing in the drill: the rehearsal dropped every function. ${advice}`;
  return `${option('explore')} called nothing: ${leftOut.length > 0 ? 'it left out every function' : 'it found no public function that uses a process'}. ${advice}`;
}

export function trafficCoverage(history: DrillHistory): TrafficCoverage {
  const { explored, clusters, drill } = history;
  const { calls = [] } = drill;
  const outcomes = clusters.flatMap(({ events }) => events.flatMap((event) => (event.type === 'calls' ? event.outcomes : [])));
  const worked = workingCalls(history);
  // A call normally counts only if it worked before the first fault. Version-specific and `remove` calls may first be made later, so any
  // success counts for them.
  const works = (index: number) =>
    worked.has(index) ||
    ((calls[index]?.only || calls[index]?.role === 'remove') && outcomes.some(({ call, error }) => call === index && !error));
  const checked = calls.filter((call, index) => works(index) && isRepeatedCall(call) && reachesOwnCode(call)).map(({ text }) => text);
  const broken = calls.flatMap(({ text }, index) => {
    const error = works(index) ? undefined : outcomes.find(({ call }) => call === index)?.error;
    return error ? [`${text} never worked, so it was not checked: ${truncateLine(error, 200)}`] : [];
  });
  const states = namesWithState(history).length;
  const exclusive = calls.flatMap(({ text }, call) =>
    clusters.some((timeline) => exclusiveReadRecords(history, stateOf(timeline), call).length > 0) ? calledFunctionName(text) : [],
  );
  const lines = [
    history.deploy &&
      `Deployed from ${drill.from} (${history.deploy.commit.slice(0, 7)}) to the working tree. Only code that the drill ran was compared.`,
    explored?.functions.length &&
      `Explored ${countWithNoun(explored.functions.length, 'function')} with seed ${explored.seed}, and kept ${countWithNoun(calls.length, 'call')}.`,
    ...omissionLines('Left out', explored?.leftOut),
    ...omissionLines('Dropped in the rehearsal', explored?.dropped),
    checked.length > 0 && `Watched for raises and exits: ${joinTruncated([...new Set(checked.map(calledFunctionName))], 6)}.`,
    exclusive.length > 0 && `Watched for two leaders that outlast a fault: ${joinTruncated(exclusive, 4)}.`,
    outcomes.length > 0 &&
      (states > 0
        ? `Watched for a return to the first state: ${countWithNoun(states, 'cluster-wide name')}. A partial loss needs ${bothOptions('write', 'observe')}.`
        : 'Not watched for lost state: the calls made no lasting change to a process with a cluster-wide name.'),
    outcomes.length > 0 &&
      states === 0 &&
      !drill.expressions.observe &&
      `To check that rows or other state survive each fault, add ${bothOptions('write', 'observe')}.`,
    ...(explored ? broken : []),
  ];
  const hasWritten =
    states > 0 ||
    (explored?.wrote !== false &&
      calls.some(({ role }, index) => (role === 'start' || role === 'change') && (works(index) || outcomes.length === 0)));
  return {
    caveat: explored && !hasWritten ? caveatOf(explored, calls.length) : undefined,
    checked,
    lines: lines.filter((line) => typeof line === 'string'),
    doubts: explored ? [] : broken,
  };
}
