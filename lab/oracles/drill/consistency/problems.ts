/** The oracle for `put` and `get`: turns violations and disagreements into the problems of their scenarios. */
import { option } from '../../../../core/lab/advice';
import { formatSeconds, truncateLine } from '../../../../core/text/words';
import type { DrillHistory, EventOf, ScenarioName, Timeline } from '../../../history/drill';
import type { Problem } from '../problem';
import { linesByAnswer, nodesText } from '../text';
import { disagreementIn } from './agreement';
import { type StoreCall, storeCallsOf, valueText } from './calls';
import { type Violation, violationsIn } from './linearizable';

export interface TimedProblem {
  readonly problem: Problem;
  readonly scenario: ScenarioName;
  readonly at: number;
}

const placeOf = ({ drill }: DrillHistory) => drill.expressions.get?.target ?? drill.place;
const doubt = (text: string): Problem => ({ kind: 'unknown', key: text, subject: text, nodes: [], details: [text] });
const lagOf = ({ read, newer }: Violation): number => (newer ? read.since - newer.until : 0);
const durationText = (ms: number): string => (ms < 1000 ? `${ms} ms` : formatSeconds(ms));

function stepsOf(calls: readonly StoreCall[]): NonNullable<Problem['steps']> {
  return calls.map((call) => {
    const { kind, key, node, since, until, isOk, answer, failure } = call;
    const [value, after] = [valueText(call), `after ${durationText(until - since)}`];
    if (kind === 'get') return { at: until, node, text: `get(${key}) returns ${value}, ${after}`, label: `get(${key}) → ${value}` };
    const label = `put(${key}, ${value})`;
    const result = truncateLine(answer ?? failure ?? '', 80);
    return isOk
      ? { at: until, node, text: `${label} is acknowledged${result && ` with ${result}`}, ${after}`, label }
      : { at: since, node, text: `${label} begins, and is never acknowledged${result && `: ${result}`}`, label };
  });
}

function describe(violation: Violation): string {
  const { kind, read, newer } = violation;
  const returned = `Node ${read.node} returned ${valueText(read)}`;
  if (!newer) return `a value from nowhere. ${returned} for key ${read.key}, which no put had written`;
  const shown = `node ${newer.node} had ${newer.kind === 'put' ? 'stored' : 'returned'} ${valueText(newer)}`;
  return `${kind === 'stale' ? 'a stale read' : 'an old value came back'}. ${returned}, ${durationText(lagOf(violation))} after ${shown}`;
}

/** Returns each scenario's clearest violation: the stale read that lags most, or else the first. */
export function violationProblems(history: DrillHistory, timeline: Timeline): readonly TimedProblem[] {
  if (history.drill.consistency !== 'linearizable') return [];
  const weightOf = (violation: Violation) => (violation.kind === 'stale' ? lagOf(violation) : -1);
  const found = new Map<ScenarioName, { readonly worst: Violation; readonly count: number }>();
  for (const violation of violationsIn(storeCallsOf(timeline))) {
    const { scenario } = violation.read;
    const { worst = violation, count = 0 } = found.get(scenario) ?? {};
    found.set(scenario, { worst: weightOf(violation) > weightOf(worst) ? violation : worst, count: count + 1 });
  }
  return [...found].map(([scenario, { worst, count }]) => {
    const steps = stepsOf(worst.calls);
    const problem: Problem = {
      kind: 'not-linearizable',
      key: 'not-linearizable',
      subject: describe(worst),
      place: placeOf(history),
      nodes: [worst.read.node],
      since: (worst.newer?.until ?? worst.read.since) - 1,
      steps,
      details: [
        `${count === 1 ? 'One read contradicts' : `${count} reads contradict`} earlier calls in this scenario.`,
        ...(worst.kind === 'unwritten'
          ? [`If the clusters of this drill share a store outside their nodes, use ${option('serial')}.`]
          : []),
      ],
    };
    return { problem, scenario, at: Math.max(...steps.map(({ at }) => at)) };
  });
}

export function comparisonProblem(history: DrillHistory, timeline: Timeline, event: EventOf<'store-compared'>): Problem | undefined {
  const { kind, put, reads = [] } = disagreementIn(timeline, event.reads) ?? {};
  const [first] = reads;
  if (!first)
    return event.writesFail ? doubt('No `put` succeeded once the cluster was whole again, so its recovery was not checked.') : undefined;
  const nodes = [...new Set(reads.map(({ node }) => node))].sort();
  if (kind === 'unreadable')
    return doubt(
      `\`get\` kept failing on ${nodesText(nodes)}, so the nodes could not be compared: ${truncateLine(first.failure ?? '', 120)}`,
    );
  return {
    kind: kind === 'different' ? 'key-differs' : kind === 'ignored' ? 'key-stuck' : 'key-lost',
    key: 'disagreement',
    subject: `key ${first.key}`,
    place: placeOf(history),
    nodes,
    since: event.since,
    steps: stepsOf(put ? [put, ...reads] : reads),
    details: [
      ...linesByAnswer(reads.map((read) => [read.node, valueText(read)])),
      `The drill waited ${formatSeconds(event.at - event.since)} without writing. Use ${option('settle')} to wait longer.`,
    ],
  };
}

/** Returns why a scenario that has ended shows nothing about consistency. */
export function unmeasuredProblem({ drill }: DrillHistory, timeline: Timeline, scenario: ScenarioName): Problem | undefined {
  if (!drill.consistency) return undefined;
  const calls = storeCallsOf(timeline).filter((call) => call.scenario === scenario);
  const lacking = (['put', 'get'] as const).find((kind) => !calls.some((call) => call.kind === kind && call.isOk));
  if (!lacking) return undefined;
  const failure = calls.find((call) => call.kind === lacking && call.failure)?.failure;
  return doubt(`No \`${lacking}\` succeeded, so consistency was not checked${failure ? `: ${truncateLine(failure, 120)}` : '.'}`);
}
