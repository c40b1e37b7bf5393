/** Moves a read, a computation and a write into the function that an atomic `update` or `get_and_update` runs. */

import { isPureCall } from '../../../analysis/stores/backing';
import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingAt } from '../../../analysis/values/bindings';
import { branchesOf } from '../../../analysis/values/data-flow';
import type { FileFacts } from '../../../elixir/facts';
import { type Expr, isAtom, isVariable, statementsOf } from '../../../elixir/ir';
import { assigned, codeOf, commentLinesIn, fnOf, replaceCode } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { exportsOf, exprsOf, isKnownBefore, type Section, withResult } from '../../../lint/edits/sections';
import type { Suggestion } from '../../../lint/rule';
import { contains, type TextEdit } from '../../../text/positions';

export interface UpdateFunctions {
  /** Both return what the write returns, or else what their function does. */
  readonly update?: string | undefined;
  readonly getAndUpdate?: string | undefined;
  /** The arguments before the function. */
  readonly place: readonly Expr[];
  /** The code for what was read, given the function's argument, where that is not the argument itself. */
  read?(argument: string): string;
  readonly caveat?: string;
}

/** Withheld where the code would block or crash the process that then runs it. */
export function updateFunctionSuggestion(
  code: Code,
  file: FileFacts,
  { read, write }: LostUpdate,
  given: Section,
  how: UpdateFunctions,
): Suggestion | undefined {
  const section = withResult(file, given);
  const { statements, range } = section;
  const [first, last] = [statements[0] as Expr, statements.at(-1) as Expr];
  const exprs = exprsOf(section);
  const isForeign = (e: Expr) =>
    e.kind === 'call' && e !== read.call && e !== write.call && (!isPureCall(code, e) || /^(?:raise|throw|exit|self)$/.test(e.name));
  if (exprs.some(isForeign) || !how.place.every((e) => isKnownBefore(file, e, section))) return undefined;

  // `n = Store.get(key)` names the argument.
  const named = first.kind === 'match' && first.value === read.call && first.pattern.kind === 'variable' ? first.pattern.name : undefined;
  const isBoundOnce = exprs.filter((e) => isVariable(e, named) && bindingAt(file, e)).length === 1;
  const next = named && isBoundOnce && !how.read ? statements[1] : undefined;
  const argument = next && named ? named : freshName(file, read.call, 'current');
  const [current, written] = [how.read?.(argument) ?? argument, codeOf(file, write.value.range)];
  const stored = written.replace(codeOf(file, read.call.range), () => current);

  const commentsIn = (from: Expr, to: Expr): string => commentLinesIn(file, { start: from.range.end, end: to.range.start });
  const isWrite = (e: Expr): boolean => e === write.call || (e.kind === 'match' && e.value === write.call && isAtom(e.pattern, 'ok'));
  const isPlain = isWrite(last) && section.exports.length === 0 && how.update !== undefined;
  const results = isWrite(last)
    ? [replaceCode(file, last.range, isPlain ? stored : `{${section.exports.length > 0 ? exportsOf(section) : ':ok'}, ${stored}}`)]
    : section.exports.length === 0 && resultEdits(statements);
  const name = isPlain ? how.update : how.getAndUpdate;
  if (!results || !name) return undefined;

  /** Each way out returns its result together with the new value, or with the old one. */
  function resultEdits(body: readonly Expr[]): readonly TextEdit[] | undefined {
    const [end, before] = [body.at(-1) as Expr, body.at(-2)];
    const pair = (value: string) => `{${codeOf(file, end.range)}, ${value}}`;
    if (isWrite(end)) return [replaceCode(file, end.range, `{:ok, ${stored}}`)];
    if (before && isWrite(before))
      return [replaceCode(file, { start: before.range.start, end: end.range.end }, commentsIn(before, end) + pair(stored))];
    if (!body.some((e) => contains(e.range, write.call.range))) return [replaceCode(file, end.range, pair(argument))];
    const branches =
      end.kind === 'if' ? [end.consequent, end.alternative] : /^(?:case|cond)$/.test(end.kind) ? branchesOf(end) : [undefined];
    const edits = branches.map((branch) => branch && resultEdits(statementsOf(branch)));
    return contains(end.range, write.call.range) && edits.every(Boolean) ? edits.flatMap((each) => each ?? []) : undefined;
  }
  const reads = next || contains(write.call.range, read.call.range) ? [] : [replaceCode(file, read.call.range, current)];
  const body =
    (next ? commentsIn(first, next) : '') + codeOf(file, { start: (next ?? first).range.start, end: range.end }, [...reads, ...results]);
  const args = [...how.place.map((e) => codeOf(file, e.range)), fnOf(argument, body)];
  const call = `${name}(${args.join(', ')})`;
  const bound = section.exports.length === 0 ? call : assigned(exportsOf(section), call);
  return {
    title: `Read and write in one ${name.replace(/^.*\./, '')}`,
    caveat: how.caveat,
    class: 'fix',
    edits: [replaceCode(file, range, bound)],
  };
}
