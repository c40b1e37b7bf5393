/** The result of the analysis in this folder: lines that rely on a room and its callers being on one node. */

import { type CallSite, placeOf } from '../../../../analysis/calls/call-graph';
import type { Code } from '../../../../analysis/summaries/project-code';
import { callsAt, type FileFacts } from '../../../../elixir/facts';
import type { Call, Expr } from '../../../../elixir/ir';
import type { Place } from '../../../../text/positions';

export interface Tie extends Place {
  /** One sentence that says what to do there. */
  readonly message: string;
  /**
   * - `rename`: the call or name moves to the cluster registry.
   * - `widen`: so may the listing, if it is not meant for one node. Only the user can tell.
   * - `accept`: the start accepts a process that runs already.
   */
  readonly cure?: 'rename' | 'widen' | 'accept' | undefined;
  /** The store or library that the line uses. Lines with the same cause need one decision, so only the first is shown. */
  readonly cause?: string | undefined;
  /** The other lines with that cause. */
  readonly alike?: readonly Tie[];
  /** What would make the cure wrong. */
  readonly doubts?: readonly Tie[];
  /** Set if the line works only for a pid of its own node. */
  readonly needsLocalPid?: boolean;
  /** Set if the code shows only that the line may rely on one node, not that it does. */
  readonly isUncertain?: boolean;
}

/** An expression with its file. */
export interface At<E extends Expr = Expr> {
  readonly file: FileFacts;
  readonly e: E;
}

export type Located = At | CallSite | Place;

/** The place of a call is its name. */
export function placeAt(where: Located): Place {
  const { path, range } =
    'e' in where
      ? { path: where.file.path, range: where.e.kind === 'call' ? where.e.callee : where.e.range }
      : 'function' in where
        ? placeOf(where)
        : where;
  return { path, range: { start: range.start, end: range.end } };
}

export function keyAt(where: Located): string {
  const { path, range } = placeAt(where);
  return `${path} ${range.start}`;
}

export const tie = (where: Located, message: string, cure?: Tie['cure']): Tie => ({ ...placeAt(where), message, cure });

export const possibleTie = (where: Located, message: string): Tie => ({ ...tie(where, message), isUncertain: true });

export function callAt(code: Code, where: CallSite | Place): At<Call> | undefined {
  const { path, range } = placeAt(where);
  const file = code.factsAt(path);
  const calls = file ? callsAt(file, range.start) : [];
  // Both calls of `store().save(x)` start at the same place.
  const e = calls.find(({ callee }) => callee.end === range.end) ?? calls[0];
  return file && e && { file, e };
}
