/**
 * Checks that calls which worked before the first fault work again after recovery. A call that raises or exits is a failure; one that hangs
 * is inconclusive.
 */
import type { DrillEvent, DrillHistory, Label, Timeline } from '../../history/drill';
import type { CallOutcome, CallOutline } from '../../history/traffic';
import type { ClusterState } from './cluster-state';
import type { LookOracle, Problem } from './problem';
import { applyEvent, emptyState, incrementalFold, stateOf, upNodes } from './state';
import { calledFunctionName, errorKey, linesByAnswer } from './text';

interface PreFaultOutcomes {
  readonly state: ClusterState;
  readonly worked: Set<number>;
  /** The errors seen, as `failureKey` strings. */
  readonly errors: Set<string>;
}

export const failureKey = ({ call, error = '' }: CallOutcome): string => `${call} ${errorKey(error)}`;

/** Collects the call outcomes up to the first fault after the setup. */
const preFaultOutcomesOf = incrementalFold<PreFaultOutcomes>(
  () => ({ state: emptyState(), worked: new Set(), errors: new Set() }),
  ({ state, worked, errors }: PreFaultOutcomes, event: DrillEvent) => {
    applyEvent(state, event);
    if (event.type !== 'calls' || (state.fault?.at ?? 0) > (state.setupAt ?? Infinity)) return;
    for (const outcome of event.outcomes) outcome.error === undefined ? worked.add(outcome.call) : errors.add(failureKey(outcome));
  },
);

/** The calls that have worked in a cluster without a fault. */
export function workingCalls({ clusters }: DrillHistory): ReadonlySet<number> {
  return new Set(clusters.flatMap((timeline) => [...preFaultOutcomesOf(timeline).worked]));
}

/**
 * Whether this error also occurs without a fault. The control is ignored if the call never works there, since it may just lack a quorum.
 */
export function occursWithoutFault({ control, clusters }: DrillHistory, outcome: CallOutcome): boolean {
  const timelines = preFaultOutcomesOf(control).worked.has(outcome.call) ? [control, ...clusters] : clusters;
  return timelines.some((timeline) => preFaultOutcomesOf(timeline).errors.has(failureKey(outcome)));
}

/**
 * Whether the drill retries the call while it fails. Failed `start` and `remove` calls are not retried, so their errors cannot be shown to
 * persist.
 */
export const isRepeatedCall = (call: CallOutline | undefined): boolean => call?.role === 'change' || call?.role === 'read';

type FailingCall = CallOutcome & { readonly node: Label };

/** Returns the calls that used to work and now fail. Empty without a running majority, when calls may fail by design. */
function failingCallsInState(history: DrillHistory, state: ClusterState): readonly FailingCall[] {
  if (upNodes(state).length * 2 <= history.drill.nodes) return [];
  const worked = workingCalls(history);
  const counts = (outcome: CallOutcome) =>
    worked.has(outcome.call) && isRepeatedCall(history.drill.calls?.[outcome.call]) && !occursWithoutFault(history, outcome);
  return [...state.failedCalls].flatMap(([node, outcomes]) => outcomes.filter(counts).map((outcome) => ({ ...outcome, node })));
}

export const failingCalls = (history: DrillHistory, timeline: Timeline): readonly FailingCall[] =>
  failingCallsInState(history, stateOf(timeline));

export const failingCallsOracle: LookOracle = ({ history, state }) => {
  const failing = failingCallsInState(history, state);
  return (history.drill.calls ?? []).flatMap(({ text, target }, call): readonly Problem[] => {
    const own = failing.filter((each) => each.call === call);
    const errors = new Map(own.map(({ node, error }) => [node, `${text} fails with ${error}`]));
    if (own.length === 0) return [];
    return [
      {
        kind: own.every((outcome) => outcome.class?.kind === 'unanswered') ? 'unknown' : 'no-longer-works',
        key: `no-longer-works ${call}`,
        subject: calledFunctionName(text),
        place: own[0]?.place ?? target ?? history.drill.place,
        nodes: [...errors.keys()].sort(),
        details: linesByAnswer([...errors].sort()),
        doubtful: true,
      },
    ];
  });
};
