/** Edits that pass a value through one more function, as a nested call or a pipe stage to match the existing style. */

import { type FileFacts, textOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { indentationAt, type TextEdit } from '../../text/positions';
import { insertAt } from './basic';
import { codeOf, replaceCode } from './code';

/** Turns `e` into `name(e, rest)`, or appends `|> name(rest)` if `e` is a pipeline. */
export function wrapInCall(file: FileFacts, e: Expr, name: string, rest = ''): TextEdit {
  const code = codeOf(file, e.range);
  if (e.kind !== 'call' || !e.piped) return replaceCode(file, e.range, `${name}(${code}${rest && `, ${rest}`})`);
  return insertAt(e.range.end, `${gapBefore(file, e)}|> ${name}(${rest})`);
}

/** Like `wrapInCall`, for the call's argument at `index`, which may be piped in. */
export function wrapArgumentInCall(file: FileFacts, call: Call, index: number, name: string, rest = ''): TextEdit | undefined {
  const argument = call.args[index];
  if (!argument || call.applied) return undefined;
  if (index > 0 || !call.piped) return wrapInCall(file, argument, name, rest);
  return insertAt(call.callee.start, `${name}(${rest})${gapBefore(file, call)}|> `);
}

/** Returns the whitespace before a call's `|>`: a line break with indentation, or a space. */
function gapBefore(file: FileFacts, { callee: { start } }: Call): string {
  const startsLine = /\n[ \t]*\|>\s*$/.test(textOf(file, { start: Math.max(0, start - 200), end: start }));
  return startsLine ? `\n${indentationAt(file.text, start)}` : ' ';
}
