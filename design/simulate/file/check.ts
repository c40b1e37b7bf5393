/** Checks the run of a scenario file. Such a file declares no specific guarantee, so every anomaly is a failure. */

import { formatSeconds } from '../../../core/text/words';
import { type CheckResult, describeFaults, describeValues, finalReplicas, joinSentences, nodeAndTime } from '../checks';
import { listOf } from '../describe';
import type { Frame, NodeName, Operation, Scenario, Trace } from '../types';
import { historyOf, type WriteFate } from './history';

/** A period in which several nodes each acted as the only leader or holder. */
export interface Overlap {
  readonly from: number;
  readonly to: number;
  readonly nodes: readonly NodeName[];
  readonly claim: string;
}

/**
 * Finds the periods with several active leaders or holders. In Raft only leaders of the same term count, since one of an earlier term
 * cannot commit.
 */
export function overlapsOf({ frames, until }: Trace): readonly Overlap[] {
  const overlaps: Overlap[] = [];
  for (const [index, { at, nodes: all }] of frames.entries()) {
    const to = frames[index + 1]?.at ?? until;
    const active = all.filter((node) => node.active && !node.frozen);
    for (const term of new Set(active.map(({ details }) => details?.term))) {
      const rivals = active.filter(({ details }) => details?.term === term);
      if (rivals.length < 2 || to === at) continue;
      const nodes = rivals.map(({ name }) => name);
      const claim =
        term !== undefined ? `the leader of term ${term}` : rivals[0]?.role === 'leader' ? 'the leader' : 'the holder of the name';
      const last = overlaps.at(-1);
      if (last?.to === at && last.claim === claim)
        overlaps[overlaps.length - 1] = { ...last, to, nodes: [...new Set([...last.nodes, ...nodes])] };
      else overlaps.push({ from: at, to, nodes, claim });
    }
  }
  return overlaps;
}

export function checkScenarioFileRun(scenario: Scenario, trace: Trace): CheckResult {
  const { fates, stale } = historyOf(scenario, trace);
  const confirmed = trace.operations.filter(({ outcome }) => outcome === 'yes');
  const withFate = (fate: WriteFate): readonly Operation[] => confirmed.filter(({ id }) => fates.get(id) === fate);
  const cite = (operation: Operation): string => `“${operation.request.text}” (${nodeAndTime(operation)})`;
  const ending = ({ request: { key } }: Operation): string =>
    `at the end ${describeValues(finalReplicas(trace), ({ data }) => (Object.hasOwn(data, key) ? `${key} = ${data[key]}` : `no ${key}`))}`;
  const { cut, nodes: last } = trace.frames.at(-1) as Frame;
  const isSettled = cut.length === 0 && !last.some(({ frozen }) => frozen);
  const anomalies: readonly Required<Pick<CheckResult, 'failure' | 'facts'>>[] = [
    ...withFate('lost').map((write) => ({
      failure: `A confirmed write to ${write.request.key} was lost.`,
      facts: joinSentences(`${cite(write)} was confirmed, but ${ending(write)}.`, describeFaults(trace, write.request.at)),
    })),
    ...(isSettled ? withFate('divergent') : []).map((write) => ({
      failure: `The copies of ${write.request.key} have diverged.`,
      facts: `${cite(write)} was confirmed, but ${ending(write)}.`,
    })),
    ...stale.map(({ read, missed }) => ({
      failure: `${read.request.node} returned a stale value of ${read.request.key}.`,
      facts: joinSentences(
        `${cite(read)} returned ${read.value} and missed the confirmed ${cite(missed)}.`,
        describeFaults(trace, read.request.at),
      ),
    })),
    ...overlapsOf(trace).map(({ nodes, claim, from, to }) => ({
      failure: `${listOf(nodes)} acted as ${claim} at the same time.`,
      facts: `${listOf(nodes)} acted as ${claim} ${to - from < 100 ? `for ${to - from} ms at ${formatSeconds(from)}` : `from ${formatSeconds(from)} to ${formatSeconds(to)}`}.`,
    })),
  ];
  const [first] = anomalies;
  if (first) {
    const more = anomalies.length > 3 ? `And ${anomalies.length - 3} more.` : '';
    return { failure: first.failure, facts: joinSentences(...anomalies.slice(0, 3).map(({ facts }) => facts), more) };
  }
  const reads = confirmed.filter(({ request }) => request.do === 'read').length;
  const keys = new Map(trace.operations.map((operation) => [operation.request.key, operation]));
  const endings = [...keys.values()].slice(0, 3).map((operation) => `A${ending(operation).slice(1)}.`);
  const counts = `Writes confirmed: ${confirmed.length - reads}. Reads answered: ${reads}. Requests failed: ${trace.operations.length - confirmed.length}.`;
  return { facts: joinSentences(counts, ...endings), copiesDiffer: withFate('divergent').length > 0 };
}
