/** Which failures are counted but not reported, and which are only information. */
import type { Failed, FailureKind } from '../oracles/race/verdict';
import type { Accepted } from './race-file';
import type { Scenario } from './scenario';
import { judgeSuccesses } from './two-successes';

/** Nobody chose the recorded pairs, and most such failures of theirs are a double delete or a unique index at work. */
function acceptedKinds({ accept, a }: Pick<Scenario, 'accept' | 'a'>): readonly FailureKind[] {
  return accept ?? (a.kind === 'recorded' ? ['hangs', 'raises', 'answers'] : []);
}

type Calls = Pick<Scenario, 'accept' | 'a' | 'b' | 'derived'>;

export function isAccepted(scenario: Calls, failed: Failed): boolean {
  return acceptedKinds(scenario).includes(failed.kind) && !answersAre('harmful', scenario, failed) && !failsValidRequest(scenario, failed);
}

/** What a race file for a failure of kind `reported` has to accept. A wrong state cannot be accepted there. */
export function reasonsFor(accepted: readonly Failed[], reported: FailureKind): Accepted {
  const needed = accepted.filter(({ kind }) => kind !== reported && kind !== 'state');
  return new Map(needed.map((failed) => [failed.kind, reasonFor(failed)]));
}

function reasonFor({ kind, bothSucceed, run }: Failed): string {
  if (kind === 'hangs') return 'a call can wait forever in another schedule';
  if (kind === 'answers') return `${bothSucceed ? 'both calls can succeed' : 'the answers can differ'}, but the state is sound`;
  const [name] = Object.values(run.answers).flatMap((answer) => ('raised' in answer ? [answer.raised] : []));
  return `a call can ${name === 'exit' || name === 'throw' ? name : `raise ${name}`}, but the state is sound`;
}

/** An optimistic lock, a serializable transaction and a lock that does not wait raise by design, for the caller to try again. */
const asksForRetry = /stale|serializ|lock_not_available|lock_timeout|query_canceled|\bbusy\b|is locked/i;
/** An interleaving may reach a mock in a way that its test did not. */
const lacksAnswer = /UnexpectedCall|\b(?:mock|stub)s?\b/i;

/** Such as two new rows that get one slug. A double delete or a double submit loses nothing: any serial order leaves the rows of one call too. */
function failsValidRequest({ accept }: Calls, { losesRequest, run }: Failed): boolean {
  const exceptions = Object.values(run.answers).flatMap((answer) => ('raised' in answer ? [`${answer.raised} ${answer.message}`] : []));
  return accept === undefined && losesRequest === true && exceptions.some((text) => !asksForRetry.test(text) && !lacksAnswer.test(text));
}

/** Undefined unless recorded calls both succeed where any serial order refuses one. */
export function twoSuccesses({ a, b, derived }: Calls, { bothSucceed, excuse }: Failed): ReturnType<typeof judgeSuccesses> | undefined {
  return bothSucceed && a.kind === 'recorded' && b.kind === 'recorded'
    ? judgeSuccesses(a, b, derived, bothSucceed, excuse === 'record')
    : undefined;
}

/** An explicit `accept` says for itself what becomes of two successes. */
export const answersAre = (judgement: ReturnType<typeof judgeSuccesses>, scenario: Calls, failed: Failed): boolean =>
  scenario.accept === undefined && failed.kind === 'answers' && twoSuccesses(scenario, failed) === judgement;

/** Whether recorded calls leave a wrong state that does no harm. Whoever wrote a race down wants it to fail. */
export function isExcused(scenario: Calls, failed: Failed): boolean {
  return failed.excuse !== undefined && scenario.a.kind === 'recorded' && twoSuccesses(scenario, failed) !== 'harmful';
}
