/** Places in the project's code, and how a step of the edit says that one of them prevents it. */

import { type CallSite, placeOf } from '../../../../analysis/calls/call-graph';
import type { Code } from '../../../../analysis/summaries/project-code';
import { callsAt, type FileFacts } from '../../../../elixir/facts';
import type { Call, Expr } from '../../../../elixir/ir';
import type { Place } from '../../../../text/positions';

/** An expression with its file. */
export interface At<E extends Expr = Expr> {
  readonly file: FileFacts;
  readonly e: E;
}

export function callAt(code: Code, site: CallSite): At<Call> | undefined {
  const { path, range } = placeOf(site);
  const file = code.factsAt(path);
  const calls = file ? callsAt(file, range.start) : [];
  // Both calls of `store().save(x)` start at the same place.
  const e = calls.find(({ callee }) => callee.end === range.end) ?? calls[0];
  return file && e && { file, e };
}

/** Code that the edit would break, or cannot judge. The message is a sentence about `place`. */
export class Obstacle extends Error {
  readonly place: Place;

  constructor(where: At | Place, message: string) {
    super(message);
    const { path, range } = 'e' in where ? { path: where.file.path, range: where.e.range } : where;
    this.place = { path, range: { start: range.start, end: range.end } };
  }
}
