/** Cleans up after a suggestion that replaces code, so that the compiler has no unused variable or function to warn of. */

import { callSiteOf, defineCallSearch, libraryEntryOf } from '../../analysis/calls/call-graph';
import type { Code } from '../../analysis/summaries/project-code';
import { bindingOf, bindingsUsedIn, usesOf } from '../../analysis/values/bindings';
import { areAllCallsKnown, calledFunction, localCallsOf } from '../../analysis/values/data-flow';
import { type FileFacts, type FunctionDef, parentOf } from '../../elixir/facts';
import { type Call, callsBelow, descendants, type Expr } from '../../elixir/ir';
import { contains, type Range, type TextEdit } from '../../text/positions';
import { withConflicts } from '../conflicts';
import type { Suggestion } from '../rule';
import { insertAt, replace } from './basic';
import { removeWithSpaceAfter } from './code';
import { conflictAt } from './places';

/**
 * Returns edits that remove the assignments and private functions used only by `replaced`, and prefix newly unused pattern variables with
 * `_`. `kept` is code that the replacement still contains. Use this only if the removed code has no side effects that matter.
 */
export function removeUnusedCode(file: FileFacts, replaced: readonly Expr[], kept: readonly Expr[] = []): readonly TextEdit[] {
  const gone = new Set(replaced);
  const isIn = (all: Iterable<Expr>, { range }: Expr): boolean => [...all].some((e) => contains(e.range, range));
  const isGone = (e: Expr): boolean => isIn(gone, e) && !isIn(kept, e);
  const edits = new Map<Expr, TextEdit>();
  for (const root of gone) {
    for (const e of descendants(root)) {
      const binding = bindingOf(file, e);
      if (binding && !isIn(gone, binding.at) && usesOf(file, binding).every(isGone)) {
        const match = parentOf(file, binding.at);
        const isStatement = match?.kind === 'match' && match.pattern === binding.at && parentOf(file, match)?.kind === 'block';
        if (isStatement) gone.add(match);
        edits.set(binding.at, isStatement ? removeWithSpaceAfter(file, match.range) : insertAt(binding.at.range.start, '_'));
      }
      const def = e.kind === 'call' ? calledFunction(file, e) : undefined;
      if (!def || !areAllCallsKnown(file, def) || !localCallsOf(file, def).every(isGone)) continue;
      for (const { clause } of def.clauses) {
        gone.add(clause);
        edits.set(clause, replace(withPreamble(file, clause.range), ''));
      }
    }
  }
  const all = [...edits.values()];
  return all.filter(
    (edit) => !all.some((other) => other !== edit && other.range.start < edit.range.start && edit.range.end < other.range.end),
  );
}

const effectPattern = /^(?:(?:inserts|changes|writes|deletes|empties|fills|clears|tells|sends|asks)\b|runs on other nodes)/;

const effectSearch = defineCallSearch(
  /./,
  (code, step) =>
    /^(?:Node\.(?:ping|connect)|:net_adm\.ping|:net_kernel\.connect_node)$/.test(step.calls) ||
    effectPattern.test(libraryEntryOf(code, step)?.does ?? ''),
);

/** For edits that keep none of the code that they replace: adds a conflict at the first removed call with an effect, such as a ping. */
export function withRemovedEffects(code: Code, file: FileFacts, suggestions: readonly Suggestion[]): readonly Suggestion[] {
  return suggestions.flatMap((suggestion) => {
    const removed = file.exprs.find((e) => {
      if ((e.kind !== 'call' && e.kind !== 'capture') || !suggestion.edits.some(({ range }) => contains(range, e.range))) return false;
      const site = callSiteOf(file, e);
      return site !== undefined && effectSearch(code, site) !== undefined;
    });
    const advice = 'The edit removes this call, which has an effect: it may connect nodes, send or write. Keep it if you rely on that.';
    return withConflicts(removed ? [conflictAt(file, removed, advice)] : [], [suggestion]);
  });
}

/** Extends a function's range over the `@spec`, comments and blank lines above it. */
export function withPreamble({ text }: FileFacts, range: Range): Range {
  let start = text.slice(0, range.start).trimEnd().length;
  for (let line = text.lastIndexOf('\n', start - 1); line >= 0 && /^\s*(?:#|@spec )/.test(text.slice(line, start));) {
    start = text.slice(0, line).trimEnd().length;
    line = text.lastIndexOf('\n', start - 1);
  }
  return { start, end: text.slice(0, range.end).trimEnd().length };
}

/** Whether removing `e` leaves a variable without a use, which the compiler warns of. */
export function leavesUnusedVariable(file: FileFacts, e: Expr): boolean {
  return bindingsUsedIn(file, e).some(
    (binding) => !contains(e.range, binding.at.range) && usesOf(file, binding).every(({ range }) => contains(e.range, range)),
  );
}

/** Returns edits that remove the private functions which only `calls` use, unless the new code in `edits` calls them. */
export function removeUnusedHelpers(file: FileFacts, calls: readonly Call[], edits: readonly TextEdit[]): readonly TextEdit[] {
  const [gone, unused] = [new Set(calls), new Set<FunctionDef>()];
  for (const call of gone) {
    const def = calledFunction(file, call);
    if (!def || !areAllCallsKnown(file, def) || !localCallsOf(file, def).every((site) => gone.has(site))) continue;
    if (edits.some(({ newText }) => new RegExp(String.raw`(?<![\w.])${def.name.replace('?', '\\?')}\(`).test(newText))) continue;
    unused.add(def);
    for (const inner of def.clauses.flatMap(({ clause }) => callsBelow(clause))) gone.add(inner);
  }
  const isOfOne = ({ range }: TextEdit): boolean =>
    [...unused].some(({ clauses }) => clauses.some(({ nameRange }) => contains(range, nameRange)));
  return unused.size > 0 ? removeUnusedCode(file, calls).filter(isOfOne) : [];
}
