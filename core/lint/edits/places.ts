/** Puts a conflict, or the reason why there is no edit, at an expression. */
import { type FileFacts, textOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Range } from '../../text/positions';
import type { Conflict } from '../rule';

/** A call at the end of a pipeline starts on the pipeline's first line, so its name is marked instead. */
const markedRangeOf = (e: Expr): Range => (e.kind === 'call' ? e.callee : e.range);

export const conflictAt = (file: FileFacts, e: Expr, message: string): Conflict => ({ message, path: file.path, range: markedRangeOf(e) });

/** The name of a call as it is written, or the first word of any other expression. */
export const shortNameOf = (file: FileFacts, e: Expr): string => /^[^\s(`]{0,50}/.exec(textOf(file, markedRangeOf(e)))?.[0] ?? '';
