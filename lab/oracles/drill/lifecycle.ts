/** Checks that each node boots, keeps its applications running, and stops on request. */

import { truncateLine } from '../../../core/text/words';
import { consoleLabel, type DrillEvent, type EventOf, type Label, type NodeReport, type NodeState } from '../../history/drill';
import type { Baseline, Crash } from './baseline';
import { deliberateExitPattern } from './crashes';
import type { Problem, ProblemKind } from './problem';

const problemKindByState: Readonly<Partial<Record<NodeState, ProblemKind>>> = {
  exited: 'application-exits',
  'boot-failed': 'boot-fails',
  'boot-hung': 'boot-hangs',
  'stop-hung': 'stop-hangs',
};

export const isBroken = (state: NodeState): boolean => state in problemKindByState;

/** Returns the problem for a failed boot, an exit or a hung stop. `before` holds the events that precede `event`. */
export function lifecycleProblem(event: DrillEvent, before: readonly DrillEvent[], baseline: Baseline): Problem | undefined {
  if (event.type !== 'node' || event.node === consoleLabel) return undefined;
  const kind = problemKindByState[event.state];
  if (!kind) return undefined;
  const recent = kind === 'stop-hangs' ? [] : recentReports(event.node, event.at, before);
  const reports = recent.map(({ report }) => report);
  const exit = reports.find((report) => report.kind === 'application-exit');
  // The application's exit reason is just `:shutdown`. The innermost supervisor gives up first, and its report names the failing child.
  const gaveUp = reports.filter((report) => report.kind === 'supervisor-gave-up');
  const culprit = gaveUp.find(({ place }) => place) ?? gaveUp[0];
  const crashes = reports.filter((report) => report.kind === 'crash').reverse();
  const crash = crashes.find(({ module, place }) => place && (culprit ? module === culprit.module : kind === 'boot-fails'));
  const judgedAt = before.filter(({ type }) => type === 'judged').at(-1)?.at ?? 0;
  const origin =
    kind === 'application-exits'
      ? rootCrashOf(
          recent.filter(({ at }) => at >= judgedAt),
          culprit?.module,
          baseline,
        )
      : undefined;
  const first = reports
    .filter((report) => report.kind === 'crash' || report.kind === 'child-exit')
    .find((each) => each === origin || (isAbsentFromControl(each, baseline) && !(origin && deliberateExitPattern.test(each.reason))));
  const isRepeated = first?.module === crash?.module && first?.reason === crash?.reason;
  const reason = event.reason ?? exit?.reason;
  return {
    kind,
    key: `${kind} ${event.node}`,
    subject: exit ? `:${exit.application.replace(/^:/, '')}` : '',
    module: culprit?.module ?? crash?.module ?? [...(reason ?? '').matchAll(/failed to start child: ([A-Z][\w.]*)/g)].at(-1)?.[1],
    place: origin?.place ?? crash?.place ?? culprit?.place ?? event.place ?? exit?.place,
    nodes: [event.node],
    details: [
      ...(first && !isRepeated
        ? [
            `${first.module} ${first.kind === 'crash' ? 'crashed' : 'exited'} first on node ${event.node}: ${truncateLine(first.reason, 300)}`,
          ]
        : []),
      ...(crash ? [`${crash.module} crashed on node ${event.node}: ${truncateLine(crash.reason, 300)}`] : []),
      ...(reason && !/^:?shutdown$/.test(reason) ? [`node ${event.node}: ${shortenExitReason(reason)}`] : []),
    ],
  };
}

/**
 * A crash of another process can be the root cause if it came at most this long before the first failure of the child that exceeded the
 * restart limit.
 */
const triggerCrashWindowMs = 500;

/**
 * Returns the crash in the user's code that started the cascade. `culprit` is the module that exceeded the restart limit. Later crashes are
 * often just restarts that fail on state left by the first.
 */
function rootCrashOf(recent: readonly EventOf<'report'>[], culprit: string | undefined, baseline: Baseline): Crash | undefined {
  const began = recent.find(
    ({ report }) =>
      'module' in report && report.module === culprit && (report.kind === 'supervisor-gave-up' || isAbsentFromControl(report, baseline)),
  );
  return recent
    .flatMap(({ at, report }) => (began && at >= began.at - triggerCrashWindowMs && report.kind === 'crash' ? [{ at, report }] : []))
    .find(
      ({ at, report }) =>
        report.place &&
        isAbsentFromControl(report, baseline) &&
        (report.module === culprit || (at <= (began?.at ?? 0) && !deliberateExitPattern.test(report.reason))),
    )?.report;
}

/** Whether the control run had no crash or exit with the same module and line. */
export function isAbsentFromControl(
  { module, place }: Extract<NodeReport, { kind: 'crash' | 'child-exit' }>,
  { controlCrashes, controlExits }: Baseline,
): boolean {
  return ![...controlCrashes, ...controlExits].some((other) => other.module === module && other.place?.line === place?.line);
}

/** Describes a supervisor that exceeded its restart limit. OTP calls one with neither a name nor a module `Supervisor.Default`. */
export function restartLimitText({ supervisor, child, module }: Extract<NodeReport, { kind: 'supervisor-gave-up' }>): string {
  return `${supervisor === 'Supervisor.Default' ? 'an unnamed supervisor' : supervisor} shuts down after too many restarts of ${child ?? module}`;
}

/** Shortens a long exit reason by dropping the outer supervisors, since the root cause comes last. */
function shortenExitReason(reason: string): string {
  const innermost = reason.lastIndexOf('failed to start child: ');
  return truncateLine(reason.length > 500 && innermost > 0 ? `… ${reason.slice(innermost)}` : reason, 1500);
}

/**
 * How long before an exit a crash may have caused it: a supervisor's default restart period is five seconds, and its tree then has to shut
 * down.
 */
export const crashCascadeMs = 15_000;

function recentReports(node: Label, at: number, events: readonly DrillEvent[]): readonly EventOf<'report'>[] {
  let reports: EventOf<'report'>[] = [];
  for (const event of events) {
    if (event.type === 'node' && event.node === node && event.state === 'booting') reports = [];
    if (event.type === 'report' && event.node === node && at - event.at <= crashCascadeMs) reports.push(event);
  }
  return reports;
}
