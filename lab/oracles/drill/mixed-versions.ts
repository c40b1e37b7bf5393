/** Finds version clashes: problems of a mixed-version deploy that neither version has on its own. */

import { option } from '../../../core/lab/advice';
import { isOneOf } from '../../../core/text/one-of';
import { truncateLine } from '../../../core/text/words';
import type { DrillEvent, DrillHistory, DrillOutline, EventOf, Label, Timeline } from '../../history/drill';
import type { Place } from '../../history/place';
import { didNotReturn } from '../../history/result';
import type { Version } from '../../history/versions';
import { ruleByProblemKind } from './causes';
import type { ClusterState } from './cluster-state';
import { deliberateExitPattern } from './crashes';
import { type DetectedProblem, examine, type Problem } from './index';
import { isBroken } from './lifecycle';
import { subjectOf } from './names';
import { replay, stateOf } from './state';
import { calledFunctionName, errorKey } from './text';
import { viewText } from './views';

export interface SuspectedClash extends DetectedProblem {
  /** A key for matching this problem against those of the single-version controls. */
  readonly signature: string;
  /** The error, and the version of the node that reported it. Absent for problems other than a crash or a failed call. */
  readonly raised?: { readonly error: string; readonly version: Version; readonly inJob: boolean; readonly message?: string | undefined };
}

export interface MixedVersionVerdict {
  readonly clashes: readonly SuspectedClash[];
  /** The problems that may be clashes, as long as either version has not got through its own restarts. */
  readonly uncompared: readonly SuspectedClash[];
  readonly notes: readonly string[];
  /** Why the deploy is inconclusive. Relevant only if there is no clash. */
  readonly doubt: string | undefined;
}

/**
 * Matches errors that any restart can cause, and that a single-version control may miss by chance. One such error is not a suspected clash,
 * but other oracles still report calls that keep failing.
 */
const restartErrorPattern =
  /:(?:noconnection|nodedown|noproc|already_started|shutdown|timeout|node_not_running)\b|\((?:EXIT|exit)\) (?:normal|killed|shutdown|time out|no process|no connection)|^no answer|ETS table|unknown registry|ConnectionError|cached plan/;
/**
 * Matches the parts of an error that contain user data (the exited call, its message, map keys), which could be mistaken for a restart
 * error.
 */
const userDataPattern = /^.*(?=\(EXIT\))|, given .*|\(KeyError\).*/g;

export const isDeploy = (timeline: Timeline): boolean => stateOf(timeline).versions.size > 0;

function suspectsFromErrors({ drill }: DrillHistory, event: DrillEvent, state: ClusterState): readonly SuspectedClash[] {
  const version = 'node' in event ? state.versions.get(event.node) : undefined;
  if (!version || !('node' in event) || state.nodes.get(event.node) === 'stopping') return [];
  const suspect = (
    kind: Problem['kind'],
    subject: string,
    error: string | undefined,
    place: Place | undefined,
    { inJob = false, message }: { readonly inJob?: boolean; readonly message?: string } = {},
  ): readonly SuspectedClash[] => {
    if (error === undefined || deliberateExitPattern.test(error) || restartErrorPattern.test(error.replace(userDataPattern, ''))) return [];
    const signature = `${subject} ${errorKey(error).slice(0, 160)}`;
    const details = [`${subject} failed on node ${event.node} (${version}): ${truncateLine(error, 400)}`];
    const problem = { kind, key: signature, subject, module: subject, place, nodes: [event.node], details };
    return [
      {
        problem,
        signature,
        raised: { error, version, inJob, message },
        at: event.at,
        scenario: 'deploy',
        fault: state.fault,
        lasting: false,
      },
    ];
  };
  const { write } = drill.expressions;
  if (event.type === 'report' && event.report.kind === 'crash')
    return suspect('crash', event.report.module, event.report.reason, event.report.place, event.report);
  if (event.type === 'write' && write && didNotReturn(event.class))
    return suspect('calls-fail', write.text, event.answer, event.place ?? write.target);
  return (event.type === 'calls' ? event.outcomes : []).flatMap(({ call, error, place }) => {
    const { text = '', target } = drill.calls?.[call] ?? {};
    return suspect('no-longer-works', calledFunctionName(text), error, place ?? target);
  });
}

/** Identifies a change/read pair. Uses only the change's function name, since its arguments may differ between versions. */
const propagationKey = ({ calls }: DrillOutline, { change, call }: EventOf<'spread'>): string =>
  `${calledFunctionName(calls?.[change]?.text ?? '')} ${call}`;

/**
 * Finds `change` calls that were tried at least twice, and whose effect no node of the other version ever saw. Tries are counted separately
 * for each read, and for each version that made the change.
 */
function unpropagatedChanges({ drill }: DrillHistory, timeline: Timeline): readonly SuspectedClash[] {
  const tries = new Map<string, { event: EventOf<'spread'>; from: Version | undefined; node: Label; fault: DetectedProblem['fault'] }[]>();
  for (const [event, { versions, fault }] of replay(timeline)) {
    if (event.type !== 'spread') continue;
    const from = versions.get(event.from);
    const others = [...event.seen, ...event.unseen].filter((node) => versions.get(node) !== from);
    const key = `${event.change} ${event.call} ${from}`;
    tries.set(key, [...(tries.get(key) ?? []), ...others.map((node) => ({ event, from, node, fault }))]);
  }
  return [...tries.values()].flatMap((all): readonly SuspectedClash[] => {
    const [first] = all;
    const count = new Set(all.map(({ event }) => event)).size;
    if (!first || count < 2 || all.some(({ event, node }) => event.seen.includes(node))) return [];
    const { event, from, node, fault } = first;
    const { text = '', target } = drill.calls?.[event.change] ?? {};
    const details = [
      `In ${count} of ${count} tries, ${drill.calls?.[event.call]?.text} showed the change on the ${from} node that made it, and on no node of the other version.`,
    ];
    const problem: Problem = {
      kind: 'change-unheard',
      key: `${event.call} ${from}`,
      subject: calledFunctionName(text),
      place: target,
      nodes: [node],
      details,
      doubtful: true,
    };
    return [{ problem, signature: propagationKey(drill, event), at: event.at, scenario: 'deploy', fault, lasting: false }];
  });
}

/**
 * Returns a key for comparing problems across runs. A state reset counts as a missing holder, since a lost process may appear as either.
 */
function signatureOf({ kind, module, subject }: Problem): string {
  return `${kind === 'unknown' ? kind : ruleByProblemKind[kind === 'state-reset' ? 'no-holder' : kind]} ${module ?? errorKey(subject)}`;
}

function deployProblemsIn(history: DrillHistory, timeline: Timeline): readonly SuspectedClash[] {
  const raised = new Map<string, SuspectedClash>();
  for (const [event, state] of replay(timeline))
    for (const each of suspectsFromErrors(history, event, state))
      if (!raised.has(each.signature + each.raised?.version)) raised.set(each.signature + each.raised?.version, each);
  const others = examine(history, timeline).sightings.filter(({ problem: { kind } }) => kind !== 'crash' && kind !== 'unknown');
  return [
    ...raised.values(),
    ...others.map((each) => ({ ...each, signature: signatureOf(each.problem) })),
    ...unpropagatedChanges(history, timeline),
  ];
}

/** Returns the problems that appeared only after the deploy began. */
export function suspectedClashesOf(history: DrillHistory, timeline: Timeline): readonly SuspectedClash[] {
  const all = isDeploy(timeline) ? deployProblemsIn(history, timeline) : [];
  return all.filter(({ signature }) => !all.some((other) => other.signature === signature && !other.fault));
}

/**
 * Whether the single-version run `alone` has the thing that the suspect reports as broken: the change usually propagates there, or the
 * name, view or process exists. True for other kinds of problem.
 */
function controlHasFeature(
  { drill }: DrillHistory,
  alone: Timeline,
  { problem: { kind, subject, module }, signature }: SuspectedClash,
): boolean {
  if (kind === 'change-unheard') {
    const tries = alone.events.flatMap((event) => (event.type === 'spread' && signature === propagationKey(drill, event) ? [event] : []));
    return tries.filter(({ unseen }) => unseen.length === 0).length > 0.75 * tries.length;
  }
  if (!isOneOf(kind, 'no-holder', 'no-leader', 'runs-nowhere', 'name-unknown', 'views-differ')) return true;
  // The process or group must exist in this version: the deploy may have added or removed it.
  const looks = alone.events.flatMap((event) => (event.type === 'look' ? Object.values(event.changed) : []));
  return looks.some(
    ({ names, views, processes }) =>
      [...names.map(subjectOf), ...views.map(viewText)].some((each) => errorKey(each) === errorKey(subject)) ||
      (kind === 'runs-nowhere' && Object.values(processes).some((process) => process.module === module)),
  );
}

export function judgeMixedVersions(history: DrillHistory, timeline: Timeline): MixedVersionVerdict {
  const suspects = suspectedClashesOf(history, timeline);
  const alone = Object.values(history.deploy?.alone ?? {});
  const hasEnded = ({ events }: Timeline) => events.some((event) => event.type === 'scenario-end' && !event.aborted);
  const hasBroken = (each: Timeline) => [...stateOf(each).nodes.values()].some(isBroken);
  const known = new Set(alone.flatMap((each) => deployProblemsIn(history, each)).map(({ signature }) => signature));
  const isCompared = alone.filter(hasEnded).length === 2;
  // If the two single-version controls observed different values, the result of `observe` depends on the version and cannot be compared.
  const isReshaped = new Set(alone.map((each) => JSON.stringify(stateOf(each).expected))).size > 1;
  const isUntold = ({ problem: { kind } }: SuspectedClash) => isReshaped && (kind === 'state-lost' || kind === 'state-differs');
  const unexplained = suspects.filter(
    (each) => !known.has(each.signature) && alone.every((control) => controlHasFeature(history, control, each)),
  );
  const shared = deployProblemsIn(history, timeline).filter(
    ({ signature, fault, problem, raised }) => (known.has(signature) || !fault) && (!raised || problem.kind === 'crash'),
  );
  const [migration] = timeline.events.flatMap((event) => (event.type === 'migrated' ? (event.error ?? []) : []));
  const [failure] = [timeline, ...alone].flatMap(({ events }) =>
    events.flatMap((event) => (event.type === 'node' && isBroken(event.state) ? [event] : [])),
  );
  const why = failure?.reason ? ` On node ${failure.node}: ${truncateLine(failure.reason, 300)}` : '';
  const doubts = [
    migration && `The new migrations fail on the old version's data: ${truncateLine(migration, 300)}`,
    suspects.length > 0 &&
      !isCompared &&
      `Something failed, and a version alone did not get through the same restarts for comparison.${why}`,
    hasBroken(timeline) && `The deploy did not finish: a node fails with one version alone too. Drill that version first.${why}`,
    unexplained.some(isUntold) && 'Each version alone gives `observe` another value, so it was not compared. Observe what both have.',
  ];
  const [first] = shared;
  return {
    clashes: isCompared ? unexplained.filter((each) => !isUntold(each)) : [],
    uncompared: isCompared ? [] : suspects,
    notes: first
      ? [
          `Not reported, because one version alone has it too (see ${option('scenario', 'rolling')}): ${truncateLine(first.problem.details.slice(0, 2).join('; '), 300)}`,
        ]
      : [],
    doubt: doubts.find((doubt) => typeof doubt === 'string'),
  };
}
