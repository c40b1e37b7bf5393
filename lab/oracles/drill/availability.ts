/**
 * Checks that writes succeed on healthy nodes during a deploy, and on all nodes after recovery from a fault. Errors that also occur without
 * a fault are ignored, and a brief outage only gets a note.
 */

import { option } from '../../../core/lab/advice';
import { groupBy } from '../../../core/text/collections';
import { countWithNoun, formatSeconds, truncateLine } from '../../../core/text/words';
import {
  type DrillEvent,
  type DrillHistory,
  type EventOf,
  type Label,
  noReplyAnswer,
  type ScenarioName,
  type Timeline,
} from '../../history/drill';
import { isUnhandledFailure } from '../../history/result';
import type { ClusterState } from './cluster-state';
import { targetOf } from './observed';
import type { Problem } from './problem';
import { applyEvent, emptyState, incrementalFold, upNodes } from './state';
import { errorKey, nodesText } from './text';

/** How long writes may fail while work moves to another node (a handover), from the start of the first failed write to that of the last. */
const handoverMs = 2000;
/** An outage is over when no call has failed for this long. */
const outageGapMs = 1500;
/** With fewer failed calls than this, an outage is treated as stray errors, unless one of them hung. */
const minFailures = 6;

type Write = EventOf<'write'>;

/** The time between consecutive faults or `judged` events. `sound` means that no fault has occurred since the writes began. */
interface Period {
  readonly kind: 'sound' | 'deploy' | 'fault' | 'recovered';
  readonly since: number;
  readonly scenario: ScenarioName | undefined;
  readonly fault: ClusterState['fault'];
  /** The nodes that have been up since the cluster was last judged. */
  readonly healthy: readonly Label[];
  readonly up: number;
  /** Whether a killed node is still down. Its lease or lock may not have expired yet, so the application may rightly refuse writes. */
  readonly awaitsKilled: boolean;
}

interface WriteInPeriod {
  readonly write: Write;
  readonly period: Period;
}

interface AvailabilityState {
  readonly state: ClusterState;
  readonly periods: Period[];
  /** The writes that had to succeed: made on a continuously healthy node, during a deploy or after recovery. */
  readonly due: WriteInPeriod[];
  /** The errors that occurred before any fault, by `errorKey`. */
  readonly usual: Set<string>;
  readonly looks: EventOf<'look'>[];
  hasQuorumStore: boolean;
}

const availabilityStateOf = incrementalFold<AvailabilityState>(
  () => ({ state: emptyState(), periods: [], due: [], usual: new Set(), looks: [], hasQuorumStore: false }),
  updateAvailability,
);

function updateAvailability(calls: AvailabilityState, event: DrillEvent): void {
  const { state, periods } = calls;
  applyEvent(state, event);
  if (event.type === 'judged' || event === state.fault) periods.push(periodAfter(event, periods.at(-1), state));
  if (event.type === 'look') {
    calls.looks.push(event);
    calls.hasQuorumStore ||= Object.values(event.changed).some(({ views }) => views.some(({ kind }) => kind === 'ra' || kind === 'mnesia'));
  }
  if (event.type !== 'write' || event.answer === noReplyAnswer) return;
  const first = periods.filter(({ since }) => since <= event.since).length - 1;
  const spanned = periods.slice(Math.max(0, first));
  const period = spanned.at(-1);
  if (!period || spanned.some(({ kind }) => kind === 'fault')) return;
  if (period.kind === 'sound') {
    if (event.outcome !== 'acknowledged') calls.usual.add(errorKey(event.answer));
  } else if (spanned.every(({ healthy }) => healthy.includes(event.node))) calls.due.push({ write: event, period });
}

function periodAfter({ type, at }: DrillEvent, last: Period | undefined, state: ClusterState): Period {
  const { scenario, fault, writes, nodes } = state;
  const up = upNodes(state);
  const common = { since: at, scenario, fault, up: up.length, awaitsKilled: [...nodes.values()].includes('killed') };
  if (type === 'judged') return { ...common, kind: writes.length === 0 || last?.kind === 'sound' ? 'sound' : 'recovered', healthy: up };
  const kind = scenario === 'rolling' || scenario === 'replace' || scenario === 'deploy' ? 'deploy' : 'fault';
  return { ...common, kind, healthy: up.filter((label) => last?.healthy.includes(label)) };
}

const isAcknowledged = ({ outcome }: Write) => outcome === 'acknowledged';

/**
 * Whether the control node accepted any write. If not, it presumably lacks a quorum, so its errors are not treated as normal for a cluster.
 */
const controlAcceptsWrites = (history: Pick<DrillHistory, 'control'>): boolean =>
  availabilityStateOf(history.control).state.writes.some(isAcknowledged);

function baselineErrors(history: Pick<DrillHistory, 'control' | 'clusters'>): ReadonlySet<string> {
  return new Set(
    [...(controlAcceptsWrites(history) ? [history.control] : []), ...history.clusters].flatMap((timeline) => [
      ...availabilityStateOf(timeline).usual,
    ]),
  );
}

export interface Outage {
  readonly period: Period;
  readonly failed: readonly [Write, ...Write[]];
  /** When the last failed write ended. */
  readonly until: number;
  /**
   * Whether the outage counts as a failure: it was more than stray errors, and outlasted `handoverMs` or, outside a deploy, the settle
   * time.
   */
  readonly isFailure: boolean;
}

export function outagesOf(history: DrillHistory, timeline: Timeline): readonly Outage[] {
  const { due, looks, hasQuorumStore } = availabilityStateOf(timeline);
  const usual = baselineErrors(history);
  const needsMajority = hasQuorumStore || !controlAcceptsWrites(history);
  const counts = ({ write, period }: WriteInPeriod) => {
    if (isAcknowledged(write) || usual.has(errorKey(write.answer))) return false;
    const hasMajority = period.up * 2 > history.drill.nodes;
    return isUnhandledFailure(write.class) ? hasMajority || !needsMajority : hasMajority && !period.awaitsKilled;
  };
  const runs: { period: Period; failed: [Write, ...Write[]]; until: number }[] = [];
  for (const { write, period } of due.filter(counts)) {
    const run = runs.at(-1);
    const goesOn = run && (run.period === period || (run.period.kind === 'deploy' && period.kind === 'deploy'));
    if (goesOn && write.since - run.until <= outageGapMs) {
      run.failed.push(write);
      run.until = write.at;
    } else runs.push({ period, failed: [write], until: write.at });
  }
  return runs.map((run) => {
    const starts = run.failed.map(({ since }) => since).sort((a, b) => a - b);
    const [first = 0, last = 0] = [starts[0], starts.at(-1)];
    // Allow extra time on a busy machine, measured by the median duration of a look.
    const lookTimes = looks.flatMap(({ since, at }) => (at >= first && since <= run.until ? [at - since] : [])).sort((a, b) => a - b);
    const slackMs = 3 * Math.min(lookTimes[lookTimes.length >> 1] ?? 0, 1000);
    const allowedMs = slackMs + (run.period.kind === 'deploy' ? handoverMs : Math.max(handoverMs, history.settle.ms));
    const isSustained = run.failed.length >= minFailures || run.failed.some(({ since, at }) => at - since >= handoverMs);
    return { ...run, isFailure: isSustained && last - first >= allowedMs };
  });
}

/** Whether calls are failing now, and it is too early to tell whether that is a failure. The drill then keeps calling. */
export function isOutageUndecided(history: DrillHistory, timeline: Timeline): boolean {
  const outages = outagesOf(history, timeline);
  const last = outages.at(-1);
  const { state, periods } = availabilityStateOf(timeline);
  const isLikeNow = ({ period }: Outage) => period.kind === periods.at(-1)?.kind && period.scenario === state.scenario;
  if (!last || !isLikeNow(last) || outages.some((each) => each.isFailure && isLikeNow(each))) return false;
  return state.at - last.until <= outageGapMs;
}

/**
 * Returns how many writes a cluster had made when an outage began, including its first few failures; the maximum over all clusters. If the
 * control also fails after that many, the cause is a limit such as a quota, not the fault.
 */
export function writesBeforeOutages(history: DrillHistory): number {
  if (!controlAcceptsWrites(history)) return 0;
  const counts = history.clusters.flatMap((timeline) => {
    const { writes } = availabilityStateOf(timeline).state;
    const outage = outagesOf(history, timeline).find(({ isFailure }) => isFailure);
    return outage ? [writes.indexOf(outage.failed.slice(0, minFailures).at(-1) ?? outage.failed[0]) + 1] : [];
  });
  return Math.max(0, ...counts);
}

/** Returns how many writes had to succeed, and their errors that were ignored because they also occur without a fault. */
export function availabilityOf(history: DrillHistory): { readonly calls: number; readonly usual: readonly string[] } {
  const usual = baselineErrors(history);
  const writes = history.clusters.flatMap((timeline) => availabilityStateOf(timeline).due.map(({ write }) => write));
  const excused = writes.filter((write) => !isAcknowledged(write) && usual.has(errorKey(write.answer)));
  return { calls: writes.length, usual: groupByError(excused).map(([first]) => first.answer ?? '') };
}

/** Groups the writes by error, most frequent first. */
function groupByError(writes: readonly Write[]): readonly (readonly [Write, ...Write[]])[] {
  return [...groupBy(writes, ({ answer }) => errorKey(answer)).values()].sort((a, b) => b.length - a.length);
}

const writingNodesOf = (writes: readonly Write[]): readonly Label[] => [...new Set(writes.map(({ node }) => node))].sort();

export function outageProblem(history: DrillHistory, timeline: Timeline, { period, failed, until }: Outage): Problem {
  const { since } = failed[0];
  const made = availabilityStateOf(timeline).due.filter(({ write }) => write.at >= failed[0].at && write.at <= until).length;
  const errors = groupByError(failed);
  const kind = period.kind === 'deploy' ? 'calls-fail' : 'calls-keep-failing';
  return {
    kind,
    key: `${kind} ${since}`,
    subject: history.drill.expressions.write?.text ?? '',
    place: errors[0]?.[0].place ?? targetOf({ history }, 'write'),
    nodes: writingNodesOf(failed),
    count: failed.length,
    writes: failed.map(({ value }) => value),
    since,
    until,
    // Only a warning if the application itself returned every error, since it may refuse writes on purpose.
    doubtful: !failed.some((write) => isUnhandledFailure(write.class)),
    details: [
      `${failed.length} of ${countWithNoun(made, 'call')} failed within ${formatSeconds(until - since)}, from ${formatSeconds(since)} on.`,
      ...errors.slice(0, 3).map((same) => `${countWithNoun(same.length, 'call')} on ${nodesText(writingNodesOf(same))}: ${same[0].answer}`),
      ...(period.kind === 'deploy' ? [] : [`They still failed when the time to settle was over. Use ${option('settle')} to wait longer.`]),
    ],
  };
}

/** One sentence for the brief outages of a scenario. */
export function handoverNote(outages: readonly Outage[]): string {
  const failed = outages.flatMap((outage) => outage.failed);
  const longest = Math.max(...outages.map(({ failed: [first], until }) => until - first.since));
  const answer = truncateLine(groupByError(failed)[0]?.[0].answer ?? '', 160);
  return `${countWithNoun(failed.length, 'call')} on ${nodesText(writingNodesOf(failed))} failed briefly, for at most ${formatSeconds(longest)}: ${answer}`;
}
