/** Turns the names of nodes from strings into atoms. */

import { isOnlyUse } from '../../../analysis/values/bindings';
import { directDefinitionsOf } from '../../../analysis/values/data-flow';
import { exprsAt, exprsIn, type FileFacts, isInCapture, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { containsLabel, type Expr } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { insertAt, replace } from '../../../lint/edits/basic';
import { suggestFix } from '../../../lint/edits/code';
import { wrapArgumentInCall, wrapInCall } from '../../../lint/edits/pipes';
import type { TextEdit } from '../../../text/positions';
import type { NodeNameShape, StringOrigin } from '../analysis/string-names';

const title = 'Convert the node names to atoms';

export function atomSuggestions(file: FileFacts, e: Expr, shape: NodeNameShape, { isMixed, source }: StringOrigin): Attempt {
  const literals = atomLiteralEdits(file, e);
  if (literals) return suggestFix(title, ...literals);
  const isCharlist = source?.path === file.path && exprsAt(file, source.range).some(makesCharlist);
  if (isMixed || isCharlist) return noEdit('The names may also be atoms or charlists, on which `String.to_atom/1` raises.', source);
  if (e.kind === 'capture')
    return suggestFix(title, replace(e.range, `&${e.qualifier ? `${textOf(file, e.qualifier)}.` : ''}${e.name}(String.to_atom(&1))`));
  if (shape === 'list' && isInCapture(file, e)) return [];
  const [name, rest] = shape === 'list' ? ['Enum.map', '&String.to_atom/1'] : ['String.to_atom', ''];
  const call = parentOf(file, e);
  return suggestFix(
    title,
    call?.kind === 'call' ? wrapArgumentInCall(file, call, call.args.indexOf(e), name, rest) : wrapInCall(file, e, name, rest),
  );
}

const makesCharlist = (e: Expr): boolean =>
  e.kind === 'charlist' || (e.kind === 'sigil' && e.name.toLowerCase() === 'c') || containsLabel(e, /^to_charlist$/);

/** Returns edits that rewrite string literals as atoms. Undefined if a value is not a literal or has other uses. */
function atomLiteralEdits(file: FileFacts, e: Expr): readonly TextEdit[] | undefined {
  const written = textOf(file, e.range);
  if (e.kind === 'atom' || written.startsWith(':"')) return [];
  if (/^~[wW]/.test(written)) return [replace(e.range, written.replace(/[sc]?$/, 'a'))];
  if (/^"[a-z_][\w@]*"$/i.test(written)) return [replace(e.range, `:${written.slice(1, -1)}`)];
  if (e.kind === 'string') return /^"(?!"")/.test(written) ? [insertAt(e.range.start, ':')] : undefined;
  const reads = (name: string) =>
    exprsIn(file, moduleOf(file, e) ?? file).filter((each) => each.kind === 'attribute' && each.name === name);
  const isOnly = e.kind === 'attribute' ? reads(e.name).length === 1 : isOnlyUse(file, e);
  const parts = e.kind === 'list' && !e.tail ? e.items : isOnly ? directDefinitionsOf(file, e) : [];
  const edits = parts.map((part) => atomLiteralEdits(file, part));
  return parts.length > 0 && edits.every((each) => each !== undefined) ? edits.flat() : undefined;
}
