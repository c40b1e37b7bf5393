/** Decides which failures are accepted (counted but not reported) and which are merely informational. */
import type { FailedVerdict, FailureKind } from '../oracles/race/verdict';
import type { AcceptedFailures } from './race-file';
import type { Scenario } from './scenario';
import { judgeSuccesses } from './two-successes';

/**
 * Returns the failure kinds that the scenario tolerates. By default, calls recorded from tests tolerate all but `state`: the user did not
 * choose those pairs, and most such failures are a double delete or a unique index doing its job.
 */
function acceptedKinds({ accept, a }: Pick<Scenario, 'accept' | 'a'>): readonly FailureKind[] {
  return accept ?? (a.kind === 'recorded' ? ['hangs', 'raises', 'answers'] : []);
}

type ScenarioCalls = Pick<Scenario, 'accept' | 'a' | 'b' | 'derived'>;

export function isAccepted(scenario: ScenarioCalls, failed: FailedVerdict): boolean {
  return (
    acceptedKinds(scenario).includes(failed.kind) &&
    !isDoubleSuccessJudged('harmful', scenario, failed) &&
    !failsValidRequest(scenario, failed)
  );
}

/**
 * Returns the `accept` entries for a saved race file, so that the file fails only for the `reported` kind of failure. Omits `state`, which
 * a race file cannot accept.
 */
export function acceptedFailuresFor(accepted: readonly FailedVerdict[], reported: FailureKind): AcceptedFailures {
  const needed = accepted.filter(({ kind }) => kind !== reported && kind !== 'state');
  return new Map(needed.map((failed) => [failed.kind, acceptanceReasonOf(failed)]));
}

function acceptanceReasonOf({ kind, bothSucceed, run }: FailedVerdict): string {
  if (kind === 'hangs') return 'a call can wait forever in another schedule';
  if (kind === 'answers') return `${bothSucceed ? 'both calls can succeed' : 'the answers can differ'}, but the state is sound`;
  const [name] = Object.values(run.answers).flatMap((answer) => ('raised' in answer ? [answer.raised] : []));
  return `a call can ${name === 'exit' || name === 'throw' ? name : `raise ${name}`}, but the state is sound`;
}

/** Matches errors that ask the caller to retry by design: optimistic locks, serialization failures and locks that do not wait. */
const retryableErrorPattern = /stale|serializ|lock_not_available|lock_timeout|query_canceled|\bbusy\b|is locked/i;
/** Matches errors from mocks: an interleaving may call a mock in a way that its test did not set up. */
const mockErrorPattern = /UnexpectedCall|\b(?:mock|stub)s?\b/i;

/**
 * Whether a call raises and so loses a write that every serial order keeps, as when two new rows get the same slug. A double delete or
 * double submit loses no such write. False for retryable or mock errors, and if the scenario sets `accept`.
 */
function failsValidRequest({ accept }: ScenarioCalls, { losesRequest, run }: FailedVerdict): boolean {
  const exceptions = Object.values(run.answers).flatMap((answer) => ('raised' in answer ? [`${answer.raised} ${answer.message}`] : []));
  return (
    accept === undefined &&
    losesRequest === true &&
    exceptions.some((text) => !retryableErrorPattern.test(text) && !mockErrorPattern.test(text))
  );
}

/** Judges the harm when both recorded calls succeed although every serial order rejects one. Returns `undefined` for other failures. */
export function judgeDoubleSuccess(
  { a, b, derived }: ScenarioCalls,
  { bothSucceed, excuse }: FailedVerdict,
): ReturnType<typeof judgeSuccesses> | undefined {
  return bothSucceed && a.kind === 'recorded' && b.kind === 'recorded'
    ? judgeSuccesses(a, b, derived, bothSucceed, excuse === 'record')
    : undefined;
}

/**
 * Whether only the calls' results are wrong (kind `answers`), and `judgeDoubleSuccess` returns `judgement`. False if the scenario sets
 * `accept`, since the user's choice takes precedence.
 */
export const isDoubleSuccessJudged = (
  judgement: ReturnType<typeof judgeSuccesses>,
  scenario: ScenarioCalls,
  failed: FailedVerdict,
): boolean => scenario.accept === undefined && failed.kind === 'answers' && judgeDoubleSuccess(scenario, failed) === judgement;

/**
 * Whether recorded calls leave a wrong but harmless state. Never true for a race that the user wrote, which should fail on any wrong state.
 */
export function isHarmlessFailure(scenario: ScenarioCalls, failed: FailedVerdict): boolean {
  return failed.excuse !== undefined && scenario.a.kind === 'recorded' && judgeDoubleSuccess(scenario, failed) !== 'harmful';
}
