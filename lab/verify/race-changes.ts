/**
 * Finds a change that passes a race by doing less. `race --fix` rejects any difference in the serial runs. A person's fix may add a column or
 * reshape an answer, so here only a loss counts, and another difference is a note.
 */
import { shortened } from '../../core/text/words';
import type { History, Run, Side } from '../history/race';
import { type Outcome, outcomesOf, sides } from '../oracles/race/outcome';
import { createHider } from '../oracles/race/secrets';
import { changeOfBehaviour } from '../race/proof/behaviour';
import { isOtherTag, isRefusal } from './answers';
import type { Changes, Check, Reason } from './result';

/** What a call did as the last one of a serial run. */
interface Effect {
  readonly answer: string;
  /** The `table.column`s that it changed, of all `columns`. */
  readonly written: readonly string[];
  readonly columns: readonly string[];
  readonly changesObserved: boolean;
  /** Whether it changes any state. Where no state is compared, its steps tell. */
  readonly acts: boolean;
}

export function raceChanges(old: Check, now: Check): Changes {
  const [before, after] = [old.inTurn, now.inTurn];
  if (typeof before !== 'object' || after === undefined) return { losses: [], others: [] };
  if (typeof after === 'string') return { losses: [], others: [{ kind: 'worse', message: `the calls no longer run alone: ${after}` }] };
  const losses: string[] = [];
  const hangs = old.status === 'inconclusive' ? [] : (now.hangs ?? []).filter((hang) => !old.hangs?.includes(hang));
  const others = hangs.map((hang): Reason => ({ kind: 'worse', message: `${hang}, which did not happen before.` }));
  for (const side of sides) {
    const [was, is] = [effectOf(before, side, false), effectOf(after, side, false)];
    if (!was || !is || isRefusal(was.answer)) continue;
    const lost = lostWrite(was, is);
    if (isRefused(was, is)) losses.push(`call ${side} alone returned ${was.answer}, and is now refused: ${is.answer}.`);
    else if (lost) others.push({ kind: 'worse', message: `call ${side} alone no longer ${lost}.` });
    else if (isOnlyOverlap(old)) others.push(...secondCallChanges(side, was, effectOf(before, side, true), effectOf(after, side, true)));
  }
  const calling = after.runs.filter(({ order }) => order);
  const difference = losses.length + others.length === 0 && changeOfBehaviour(before, calling, false);
  return { losses, others: difference ? [{ kind: 'note', message: difference }] : others };
}

/** The cure of a crash, of an exception or of state on one node may well change what a second call does. */
const isOnlyOverlap = ({ failures }: Check): boolean =>
  failures.length > 0 && failures.every(({ rule }) => rule === 'race-not-serializable');

const isRefused = (was: Effect, is: Effect): boolean =>
  isRefusal(is.answer) ||
  (isOtherTag(is.answer) && is.answer !== was.answer && !is.changesObserved && is.written.length === 0 && isPositive(was));

/** A read that returns another atom is not refused. */
const isPositive = ({ answer, acts }: Effect): boolean => acts || !isOtherTag(answer);

/** The oracle compares with the serial orders, so a race also passes once those have the bug. */
function secondCallChanges(side: Side, alone: Effect, was: Effect | undefined, is: Effect | undefined): readonly Reason[] {
  if (!was || !is || isRefusal(is.answer)) return [];
  const subject = `after the other call, call ${side}`;
  if (isRefused(alone, was) && is.answer === alone.answer)
    return [{ kind: 'worse', message: `${subject} was refused with ${was.answer}. Now both succeed, even without an overlap.` }];
  return was.acts && !is.acts && !isRefused(was, is)
    ? [{ kind: 'worse', message: `${subject} succeeds, but no longer changes any state.` }]
    : [];
}

function lostWrite(was: Effect, is: Effect): string | undefined {
  if (was.changesObserved && !is.changesObserved) return 'changes what `observe` returns';
  const tableOf = (column: string) => column.slice(0, column.lastIndexOf('.'));
  const [former, present] = [was.written.map(tableOf), is.written.map(tableOf)];
  // The work may have moved, as from a mail to a job.
  if (present.some((table) => !former.includes(table))) return undefined;
  const lost =
    former.find((table) => !present.includes(table)) ?? was.written.find((each) => is.columns.includes(each) && !is.written.includes(each));
  if (lost) return `writes ${lost}`;
  return was.acts && !is.acts ? 'changes any state' : undefined;
}

function effectOf(history: History, side: Side, isSecond: boolean): Effect | undefined {
  const other = side === 'a' ? 'b' : 'a';
  const runOf = (wanted: string): Run | undefined => history.runs.find(({ order }) => order === wanted);
  // A call that races with itself runs alone only as `a`, and second only as `b`.
  if (isSecond && side === 'a' && !runOf('b')) return effectOf(history, 'b', true);
  const first = isSecond ? other : '';
  const [base, run] = [runOf(first), runOf(first + side)];
  if (!base || !run) return undefined;
  const { of } = outcomesOf(history);
  const [from, to] = [of(base), of(run)];
  const [former, present] = [columnsOf(from), columnsOf(to)];
  const columns = [...new Set([...former.keys(), ...present.keys()])];
  const written = columns.filter((column) => !column.endsWith('.updated_at') && former.get(column) !== present.get(column));
  const changesObserved = from.observed.join('\n') !== to.observed.join('\n');
  const mayWrite = run.steps.some((step) => step.side === side && (step.effect === 'write' || step.effect === 'message'));
  const acts = columns.length + to.observed.length > 0 ? changesObserved || written.length > 0 : mayWrite;
  return { answer: shortened(createHider(history.runs)(to.answers[side]), 80), written, columns, changesObserved, acts };
}

/** The values of each `table.column`, as one text. */
function columnsOf({ tables }: Outcome): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(tables).flatMap(([table, rows]) =>
      Object.keys(rows[0] ?? {}).map((column) => [`${table}.${column}`, JSON.stringify(rows.map((row) => row[column]).sort())] as const),
    ),
  );
}
