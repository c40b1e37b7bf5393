/**
 * Finds a change that passes a race by doing less. `race --fix` rejects any difference in the serial runs. A person's fix may add a column or
 * reshape an answer, so here only a loss counts, and another difference is a note.
 */
import { shortened } from '../../core/text/words';
import type { History, Side } from '../history/race';
import { sides } from '../oracles/race/outcome';
import { changeOfBehaviour } from '../race/proof/behaviour';
import type { FailureKind } from '../race/scenario';
import { isFalse, isOtherTag, isRefusal, isSuccess } from './answers';
import { type Effect, effectOf } from './race-effects';
import type { Changes, Check, Reason } from './result';

/** One call on one version. A race that only crashes has no second call. */
interface Call {
  readonly alone: Effect;
  readonly second: Effect | undefined;
}

interface Change {
  readonly kind: 'loss' | Reason['kind'];
  readonly message: string;
}

export function raceChanges(old: Check, now: Check): Changes {
  const [before, after] = [old.inTurn, now.inTurn];
  const only = (kind: Reason['kind'], message: string): Changes => ({ losses: [], others: [{ kind, message }] });
  if (typeof before === 'object' && typeof after === 'string') return only('worse', `the calls no longer run alone: ${after}`);
  if (typeof before !== 'object' || typeof after !== 'object') {
    const seemsFixed = old.status === 'failed' && now.status === 'passed' && typeof before !== 'string';
    return seemsFixed
      ? only('unknown', 'the calls did not run alone on both versions, so they may now do less.')
      : { losses: [], others: [] };
  }
  const losses: string[] = [];
  const hangs = old.status === 'inconclusive' ? [] : (now.hangs ?? []).filter((hang) => !old.hangs?.includes(hang));
  const others = hangs.map((hang): Reason => ({ kind: 'worse', message: `${hang}, which did not happen before.` }));
  for (const side of sides) {
    const [was, is] = [callOf(before, side), callOf(after, side)];
    const change = was && is && (changeAlone(side, was, is, old) ?? changeAsSecond(side, was, is, old));
    if (change?.kind === 'loss') losses.push(change.message);
    else if (change) others.push({ kind: change.kind, message: change.message });
  }
  const calling = after.runs.filter(({ order }) => order);
  const difference = losses.length + others.length === 0 && changeOfBehaviour(before, calling, false);
  return difference ? only('note', difference) : { losses, others };
}

function callOf(history: History, side: Side): Call | undefined {
  const alone = effectOf(history, side, false);
  return alone && { alone, second: effectOf(history, side, true) };
}

const failedIn = ({ failures }: Check, kind: FailureKind): boolean => failures.some((each) => 'kind' in each && each.kind === kind);

const shown = ({ answer }: Effect): string => shortened(answer, 80);

function isRefused(was: Effect, is: Effect): boolean {
  if (isRefusal(was.answer) || is.answer === was.answer) return false;
  if (isRefusal(is.answer) || (isFalse(is.answer) && isSuccess(was.answer))) return true;
  // A read that returns another atom is not refused.
  return isOtherTag(is.answer) && !(is.hasState && is.acts) && (was.acts || !isOtherTag(was.answer));
}

function changeAlone(side: Side, { alone: was, second: formerSecond }: Call, { alone: is, second }: Call, old: Check): Change | undefined {
  // Without state to compare, `:acquired` differs from `:busy` only in that a second call gets another answer.
  const isRenamed = !is.hasState && !isRefusal(is.answer) && !isFalse(is.answer) && second !== undefined && isRefused(is, second);
  if (isRefused(was, is) && !isRenamed)
    return { kind: 'loss', message: `call ${side} alone returned ${shown(was)}, and is now refused: ${shown(is)}.` };
  // A call that counts failed attempts returns an error and still writes. Other failed calls may rightly be rolled back now.
  const isWriteRaced = failedIn(old, 'state') && formerSecond?.answer === was.answer && !was.answer.startsWith('** ');
  const lost = isRefusal(was.answer) && !isWriteRaced ? undefined : lostWrite(was, is);
  return lost ? { kind: 'worse', message: `call ${side} alone no longer ${lost}.` } : undefined;
}

/** These rules take a serial order as right. The cure of another failure, such as a crash, may well change what a second call does. */
const trustingSerial: readonly string[] = ['race-not-serializable', 'race-nodes-differ', 'race-call-fails'];

/** The oracle compares with the serial orders, so a race also passes once those have the bug. */
function changeAsSecond(side: Side, former: Call, present: Call, old: Check): Change | undefined {
  const [was, is] = [former.second, present.second];
  if (!was || !is || !old.failures.every(({ rule }) => trustingSerial.includes(rule))) return undefined;
  const change = (kind: Change['kind'], predicate: string): Change => ({
    kind,
    message: `after the other call, call ${side} ${predicate}`,
  });
  const wasRefused = isRefusal(was.answer) || isRefused(former.alone, was);
  const isNowRefused = isRefusal(is.answer) || isRefused(present.alone, is);
  // A race that passed may have had the bug in every order, as with a duplicate that a new index refuses.
  const hasFailed = old.status === 'failed';
  if (hasFailed && was.acts && !wasRefused) {
    if (isNowRefused) return change('loss', `returned ${shown(was)}, and is now refused: ${shown(is)}.`);
    if (!is.acts) return change('worse', 'succeeds, but no longer changes any state.');
  }
  const onlyRaised = was.answer.startsWith('** ') || (hasFailed && old.failures.every(({ rule }) => rule === 'race-call-fails'));
  const mayBeIdempotent = !is.acts && (old.acceptsAnswers || onlyRaised);
  if (isNowRefused || mayBeIdempotent || was.answer === former.alone.answer) return undefined;

  const isAsAlone = is.answer === present.alone.answer;
  if (wasRefused && (isAsAlone || (is.acts && is.shape === present.alone.shape))) {
    const advice = is.acts || failedIn(old, 'answers') ? '' : ' If it is meant to be idempotent, add `accept :answers, "REASON"`.';
    return change('worse', `was refused with ${shown(was)}. Now both succeed, even without an overlap.${advice}`);
  }
  // Answers with a masked value, such as `<id>`, may differ in it.
  if (!hasFailed || !isAsAlone || is.answer.includes('<')) return undefined;
  if ([was.answer, former.alone.answer].includes(is.answer))
    return change(
      'worse',
      `now returns ${shown(is)}, as it does alone. It used to return ${shown(was)}, and ${shown(former.alone)} alone.`,
    );
  return is.hasState ? undefined : change('unknown', 'now answers as it does alone, so the race checks nothing. Add `observe`.');
}

function lostWrite(was: Effect, is: Effect): string | undefined {
  if (was.changesObserved && !is.changesObserved) return 'changes what `observe` returns';
  const part = lostPart(was, is);
  if (part) return `changes \`${part}\` of what \`observe\` returns`;
  const tableOf = (column: string) => column.slice(0, column.lastIndexOf('.'));
  const [former, present] = [was.written.map(tableOf), is.written.map(tableOf)];
  // The work may have moved, as from a mail to a job.
  if (present.some((table) => !former.includes(table))) return undefined;
  const lost =
    former.find((table) => !present.includes(table)) ?? was.written.find((each) => is.columns.includes(each) && !is.written.includes(each));
  if (lost) return `writes ${lost}`;
  return was.acts && !is.acts ? 'changes any state' : undefined;
}

/** If another part has begun to change, the work may have moved there. */
function lostPart({ parts: former }: Effect, { parts: present }: Effect): string | undefined {
  if ([...present].some(([path, isChanged]) => isChanged && !former.get(path))) return undefined;
  return [...former].find(([path, isChanged]) => isChanged && present.get(path) === false)?.[0];
}
