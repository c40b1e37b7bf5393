/**
 * Detects a change that passes a race by dropping behaviour, such as refusing a call or skipping a write. `race --fix` rejects any
 * difference in the serial runs, but a person's fix may add a column or reshape a return value. So here only regressions count, and other
 * differences are notes.
 */
import { truncateLine } from '../../core/text/words';
import type { History, Side } from '../history/race';
import { hasRaised, isFailure, isFalse, isSuccess, mayBeRefusal } from '../history/result';
import { sides } from '../oracles/race/outcome';
import { changeOfBehaviour } from '../race/proof/behaviour';
import type { FailureKind } from '../race/scenario';
import { hasBecomeNormal } from './normal-outcome';
import { type Effect, effectOf } from './race-effects';
import type { BehaviourChanges, Check, Loss, VerdictReason } from './result';

/**
 * The effect of one call on one version, when run alone and when run after the other call. `second` is undefined if that order did not run,
 * as in a scenario that only tests crashes.
 */
interface CallEffects {
  readonly alone: Effect;
  readonly second: Effect | undefined;
}

interface BehaviourChange extends Loss {
  readonly kind: 'loss' | VerdictReason['kind'];
}

const normalOutcomeMessage =
  'the change made the outcome that failed the normal one.\n' +
  'The calls now end that way without an overlap or a crash, so the race can no longer fail. If that outcome is right, it was no bug.';

export function raceChanges(old: Check, now: Check): BehaviourChanges {
  const [before, after] = [old.inTurn, now.inTurn];
  const only = (kind: VerdictReason['kind'], message: string): BehaviourChanges => ({ losses: [], others: [{ kind, message }] });
  if (typeof before === 'object' && typeof after === 'string') return only('worse', `the calls no longer run alone: ${after}`);
  if (typeof before !== 'object' || typeof after !== 'object') {
    const seemsFixed = old.status === 'failed' && now.status === 'passed' && typeof before !== 'string';
    return seemsFixed
      ? only('unknown', 'the calls did not run alone on both versions, so they may now do less.')
      : { losses: [], others: [] };
  }
  const losses: Loss[] = [];
  const hangs = old.status === 'inconclusive' ? [] : (now.hangs ?? []).filter((hang) => !old.hangs?.includes(hang));
  const others = hangs.map((hang): VerdictReason => ({ kind: 'worse', message: `${hang}, which did not happen before.` }));
  for (const side of sides) {
    const [was, is] = [callEffectsOf(before, side), callEffectsOf(after, side)];
    const change = was && is && (changeWhenRunAlone(side, was, is, old) ?? changeWhenRunSecond(side, was, is, old));
    if (change?.kind === 'loss') losses.push(change);
    else if (change) others.push({ kind: change.kind, message: change.message });
  }
  const gone = old.failures.filter(({ rule }) => !now.failures.some((failure) => failure.rule === rule));
  if (gone.some((failure) => 'calls' in failure && hasBecomeNormal(failure, before, after)))
    others.push({ kind: 'unknown', message: normalOutcomeMessage });
  const calling = after.runs.filter(({ order }) => order);
  const difference = losses.length + others.length === 0 && changeOfBehaviour(before, calling, false);
  return difference ? only('note', difference) : { losses, others };
}

function callEffectsOf(history: History, side: Side): CallEffects | undefined {
  const alone = effectOf(history, side, false);
  return alone && { alone, second: effectOf(history, side, true) };
}

const hasFailureOfKind = ({ failures }: Check, kind: FailureKind): boolean => failures.some((each) => 'kind' in each && each.kind === kind);

const shortAnswer = ({ answer }: Effect): string => truncateLine(answer, 80);

function isNewlyRefused(was: Effect, is: Effect): boolean {
  if (isFailure(was.class) || is.answer === was.answer) return false;
  if (isFailure(is.class) || (isFalse(is.class) && isSuccess(was.class))) return true;
  // An ambiguous result such as `:busy` is a refusal only if the call is not seen to change state. Even then it is none if the old call
  // also changed nothing and returned such a tag.
  return mayBeRefusal(is.class) && !(is.hasState && is.acts) && (was.acts || !mayBeRefusal(was.class));
}

function changeWhenRunAlone(
  side: Side,
  { alone: was, second: formerSecond }: CallEffects,
  { alone: is, second }: CallEffects,
  old: Check,
): BehaviourChange | undefined {
  // A new atom may be a renamed success (`:acquired`) or a refusal (`:busy`). With no state to compare, take it as a success if the call is
  // refused with a different result when it runs second.
  const isRenamed = !is.hasState && !isFailure(is.class) && !isFalse(is.class) && second !== undefined && isNewlyRefused(is, second);
  if (isNewlyRefused(was, is) && !isRenamed) {
    const isCrash = hasRaised(is.class);
    const now = isCrash ? 'now crashes' : 'is now refused';
    return { kind: 'loss', isCrash, message: `call ${side} alone returned ${shortAnswer(was)}, and ${now}: ${shortAnswer(is)}.` };
  }
  // If the old call returned an error, a missing write is usually fine: the fix may now roll it back. Report it only if the race seems to
  // have been about that write, such as a counter of failed logins.
  const isWriteRaced = hasFailureOfKind(old, 'state') && formerSecond?.answer === was.answer && !hasRaised(was.class);
  const lost = isFailure(was.class) && !isWriteRaced ? undefined : lostWrite(was, is);
  return lost ? { kind: 'worse', message: `call ${side} alone no longer ${lost}.` } : undefined;
}

/**
 * The rules that assume that running the calls one after the other gives the correct result. A fix for another kind of failure, such as a
 * crash, may legitimately change what the second call does.
 */
const serialReferenceRules: readonly string[] = ['race-not-serializable', 'race-nodes-differ', 'race-call-fails'];

/**
 * Compares, between the versions, what a call does when it runs after the other call. A race passes if it matches a serial order, so a
 * change that makes the serial orders wrong too would otherwise look like a fix.
 */
function changeWhenRunSecond(side: Side, former: CallEffects, present: CallEffects, old: Check): BehaviourChange | undefined {
  const [was, is] = [former.second, present.second];
  if (!was || !is || !old.failures.every(({ rule }) => serialReferenceRules.includes(rule))) return undefined;
  const change = (kind: BehaviourChange['kind'], predicate: string): BehaviourChange => ({
    kind,
    message: `after the other call, call ${side} ${predicate}`,
  });
  const wasRefused = isFailure(was.class) || isNewlyRefused(former.alone, was);
  const isNowRefused = isFailure(is.class) || isNewlyRefused(present.alone, is);
  // A new refusal counts only if the race failed on the old version. If it passed, every order may have had the same bug, such as inserting
  // a duplicate, and then refusing the second call is the fix.
  const hasFailed = old.status === 'failed';
  if (hasFailed && was.acts && !wasRefused) {
    if (isNowRefused) return change('loss', `returned ${shortAnswer(was)}, and is now refused: ${shortAnswer(is)}.`);
    if (!is.acts) return change('worse', 'succeeds, but no longer changes any state.');
  }
  const onlyRaised = hasRaised(was.class) || (hasFailed && old.failures.every(({ rule }) => rule === 'race-call-fails'));
  const mayBeIdempotent = !is.acts && (old.acceptsAnswers || onlyRaised);
  if (isNowRefused || mayBeIdempotent || was.answer === former.alone.answer) return undefined;

  const isAsAlone = is.answer === present.alone.answer;
  if (wasRefused && (isAsAlone || (is.acts && is.shape === present.alone.shape))) {
    const advice = is.acts || hasFailureOfKind(old, 'answers') ? '' : ' If it is meant to be idempotent, add `accept :answers, "REASON"`.';
    return change('worse', `was refused with ${shortAnswer(was)}. Now both succeed, even without an overlap.${advice}`);
  }
  // Skip answers with a masked value such as `<id>`: they may differ although their texts are equal.
  if (!hasFailed || !isAsAlone || is.answer.includes('<')) return undefined;
  if ([was.answer, former.alone.answer].includes(is.answer))
    return change(
      'worse',
      `now returns ${shortAnswer(is)}, as it does alone. It used to return ${shortAnswer(was)}, and ${shortAnswer(former.alone)} alone.`,
    );
  return is.hasState ? undefined : change('unknown', 'now answers as it does alone, so the race checks nothing. Add `observe`.');
}

function lostWrite(was: Effect, is: Effect): string | undefined {
  if (was.changesObserved && !is.changesObserved) return 'changes what `observe` returns';
  const part = lostObservedPart(was, is);
  if (part) return `changes \`${part}\` of what \`observe\` returns`;
  const tableOf = (column: string) => column.slice(0, column.lastIndexOf('.'));
  const [former, present] = [was.written.map(tableOf), is.written.map(tableOf)];
  // If the call writes to a new table, the work may have moved there, as from sending a mail to enqueuing a job.
  if (present.some((table) => !former.includes(table))) return undefined;
  const lost =
    former.find((table) => !present.includes(table)) ?? was.written.find((each) => is.columns.includes(each) && !is.written.includes(each));
  if (lost) return `writes ${lost}`;
  return was.acts && !is.acts ? 'changes any state' : undefined;
}

/**
 * Returns a part of the observed value that the call no longer changes. Undefined if it now changes a new part, because the work may have
 * moved there.
 */
function lostObservedPart({ parts: former }: Effect, { parts: present }: Effect): string | undefined {
  if ([...present].some(([path, isChanged]) => isChanged && !former.get(path))) return undefined;
  return [...former].find(([path, isChanged]) => isChanged && present.get(path) === false)?.[0];
}
