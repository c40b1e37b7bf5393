/** Maps edits of the inlined text back to edits of the original source. */

import { canSubstituteArgument } from '../../analysis/solver/inline';
import { bindingOf } from '../../analysis/values/bindings';
import { enclosing, type FileFacts, type FunctionDef, firstFound, textOf } from '../../elixir/facts';
import { calledName, children, containsKind, type Expr } from '../../elixir/ir';
import { applyEdits, contains, indentationAt, overlaps, type Range, type TextEdit } from '../../text/positions';
import { replace } from '../edits/basic';
import { replaceCode } from '../edits/code';
import { withBlankMarkers, withTabStopsAround } from '../edits/markers';
import type { SuggestedEdit } from '../rule';
import type { CallSite, CodePiece } from './call-site';
import { isOnlyCall, type Mapping, type SourceMap, toOriginal, totalGrowthOf } from './source-map';

/** The inlined text after the edits. `text` contains tab stop markers; `file` is parsed from it with spaces in their place. */
interface EditedInlinedText {
  readonly written: FileFacts;
  readonly file: FileFacts;
  readonly text: string;
}

/**
 * Maps edits back to the original source. Each inlined call that they touch is handled by the first case that applies:
 * 1. The wrapper's code is intact, though perhaps moved or with other arguments: turn it back into a call.
 * 2. The wrapper is private and has one caller: put the new code into the wrapper.
 * 3. The wrapper is in the caller's module and does nothing else: replace the call with the new code.
 *
 * Returns undefined if no case applies.
 */
export function mapEdits(
  map: SourceMap,
  edits: readonly SuggestedEdit[],
  parse: (text: string) => FileFacts,
): readonly SuggestedEdit[] | undefined {
  const { written, mappings } = map;
  const own = edits.filter(({ path = written.path }) => path === written.path);
  const text = applyEdits(map.text, own);
  const edited = { written, text, file: parse(withBlankMarkers(text)) };
  if (edited.file.broken) return undefined;
  const inCallers = edits.filter((edit) => !own.includes(edit));
  const inHelpers: TextEdit[] = [];
  const replaced = new Set<CallSite>();
  let shift = 0;
  for (const region of regionsOf(own, mappings)) {
    const start = region.range.start + shift;
    shift += totalGrowthOf(region.edits);
    const range = { start, end: region.range.end + shift };
    const exprs = edited.file.byId.filter((e) => contains(range, e.range)).reverse();
    const calls: TextEdit[] = [];
    for (const { site, inlined } of mappings.filter(({ inlined }) => overlaps(inlined, region.range))) {
      if (!site) return undefined;
      const free = exprs.filter((e) => !calls.some((call) => overlaps(call.range, e.range)));
      const same = free.filter((e) => isSameCode(textOf(edited.file, e.range), site.code));
      const call = firstFound([...same, ...free], (e) => restoreWrapperCall(edited, site, e, exprs));
      const whole = contains(inlined, region.range) ? range : undefined;
      const moved = call || !isOnlyCall(map, site) ? undefined : firstFound(free, (e) => moveIntoWrapper(edited, site, e, whole));
      if (call) calls.push(call);
      else if (moved) {
        calls.push(moved.call);
        inHelpers.push(moved.body);
      } else if (site.isReplaceable) replaced.add(site);
      else return undefined;
    }
    inCallers.push(replace(toOriginal(map, region.range), sliceWithEdits(text, range, calls)));
  }
  if (mappings.some(({ site }) => site && inCallers.some((edit) => changesWrapper(site, edit, written)))) return undefined;
  const isUnused = (def: FunctionDef): boolean => mappings.every(({ site }) => site?.def !== def || replaced.has(site));
  const removals = mappings.flatMap(({ site, def, range }) => (!site && isUnused(def) ? replace(range, '') : []));
  return [...inCallers, ...inHelpers, ...removals];
}

/**
 * Whether an edit changes the wrapper's definition. That is unsafe, because the rule could not see the wrapper's callers after inlining.
 */
const changesWrapper = ({ home, def }: CallSite, { path, range }: SuggestedEdit, written: FileFacts): boolean =>
  (path ?? written.path) === home.path && def.clauses.some(({ clause }) => overlaps(clause.range, range));

interface EditedRegion {
  readonly range: Range;
  readonly edits: readonly TextEdit[];
}

/**
 * Whether an edit affects inlined code. An adjacent insertion counts if the code has an operator: `a - b` followed by ` * 2` multiplies
 * only `b`.
 */
function touchesInlinedCode({ range, newText }: TextEdit, { inlined, site }: Mapping): boolean {
  const hasOperator = site?.result.kind === 'binary' || (site?.result.kind === 'call' && site.result.piped);
  return overlaps(inlined, range) || (hasOperator && contains(inlined, range) && !/^\r?\n/.test(newText));
}

/** Widens the edits to the whole of each inlined call that they touch, and joins those that then overlap. */
function regionsOf(edits: readonly TextEdit[], mappings: readonly Mapping[]): readonly EditedRegion[] {
  const spanning = (all: readonly Range[]): Range => ({
    start: Math.min(...all.map(({ start }) => start)),
    end: Math.max(...all.map(({ end }) => end)),
  });
  const regions: EditedRegion[] = [];
  for (const edit of [...edits].sort((a, b) => a.range.start - b.range.start || a.range.end - b.range.end)) {
    const range = spanning([edit.range, ...mappings.flatMap((each) => (touchesInlinedCode(edit, each) ? each.inlined : []))]);
    const joined = range.start < (regions.at(-1)?.range.end ?? 0) ? regions.pop() : undefined;
    regions.push({ range: spanning([range, joined?.range ?? range]), edits: [...(joined?.edits ?? []), edit] });
  }
  return regions;
}

function sliceWithEdits(text: string, { start, end }: Range, edits: readonly TextEdit[]): string {
  const moved = edits.map(({ range, newText }) => replace({ start: range.start - start, end: range.end - start }, newText));
  return applyEdits(text.slice(start, end), moved);
}

const isSameCode = (a: string, b: string): boolean => a.replace(/\n\s*/g, '\n') === b.replace(/\n\s*/g, '\n');

/** The range of `e`, with the parentheses that inlining put around it. */
function withParentheses(text: string, { pieces }: CallSite, { range }: Expr): Range {
  const isGrouped = pieces[0] === '(' && /^[^\w.?!]\($/.test(text.slice(range.start - 2, range.start)) && text[range.end] === ')';
  return isGrouped ? { start: range.start - 1, end: range.end + 1 } : range;
}

/** Turns `e` back into a call of the wrapper, if `e` equals the wrapper's body with some arguments substituted. */
function restoreWrapperCall({ written, text }: EditedInlinedText, site: CallSite, e: Expr, exprs: readonly Expr[]): TextEdit | undefined {
  const range = withParentheses(text, site, e);
  const skipBlanks = (at: number): number => at + text.slice(at, range.end).search(/\S|$/);

  /** Returns the code of each argument, by its index. */
  function match([piece, ...rest]: readonly CodePiece[], from: number): ReadonlyMap<number, string> | undefined {
    if (piece === undefined) return from === range.end ? new Map() : undefined;
    const at = skipBlanks(from);
    if (typeof piece === 'string') return text.startsWith(piece, at) ? match(rest, at + piece.length) : undefined;
    return firstFound(exprs, (argument) => {
      const { start, end } = withTabStopsAround(text, argument.range);
      const others = start === at ? match(rest, end) : undefined;
      if (!others || !canSubstituteArgument(argument, site.parameters[piece] as string, site.result)) return undefined;
      const needsBrackets = argument.kind === 'list' && argument.bare && piece < site.call.args.length - 1;
      const code = needsBrackets ? `[${text.slice(start, end)}]` : text.slice(start, end);
      return (others.get(piece) ?? code) === code ? new Map(others).set(piece, code) : undefined;
    });
  }

  const tokens = site.pieces.flatMap((piece): CodePiece[] => (typeof piece === 'string' ? (piece.match(/\w+|\S/g) ?? []) : [piece]));
  const found = match(tokens, range.start);
  if (!found) return undefined;
  const args = site.call.args.map((arg, at) => replace(arg.range, found.get(at) ?? textOf(written, arg.range)));
  if (site.isGuarded && args.some((arg) => !isSameCode(arg.newText, textOf(written, arg.range)))) return undefined;
  return replace(range, sliceWithEdits(written.text, site.call.range, args));
}

/**
 * Moves `e` into the wrapper as its new result, if it uses exactly the call's arguments. `e` must call the same function as before, or
 * cover `whole`, the edited range of the inlined code.
 */
function moveIntoWrapper(
  { written, file, text }: EditedInlinedText,
  site: CallSite,
  e: Expr,
  whole: Range | undefined,
): { call: TextEdit; body: TextEdit } | undefined {
  const { call, result, parameters } = site;
  if (call.args.length < site.def.arity || e.kind !== result.kind) return undefined;
  const isSameFunction = e.kind === 'call' && result.kind === 'call' && calledName(e) === calledName(result);
  if (!isSameFunction && !(whole && contains(withParentheses(text, site, e), whole))) return undefined;
  const uses: TextEdit[] = [];
  const isBoundInside = (part: Expr): boolean => contains(e.range, (bindingOf(file, part)?.at ?? part).range);
  const useCount = (at: number): number => uses.filter(({ newText }) => newText === parameters[at]).length;

  /**
   * Replaces argument expressions with parameter names. Returns false if the code cannot move, as when it uses another of the caller's
   * variables.
   */
  function abstract(part: Expr): boolean {
    if (part.kind === 'variable' && !part.name.startsWith('&') && isBoundInside(part)) return !parameters.includes(part.name);
    const equal = call.args.flatMap(({ range }, at) => (isSameCode(textOf(written, range), textOf(file, part.range)) ? at : []));
    const at = equal.find((each) => useCount(each) === 0) ?? equal[0];
    if (at === undefined) return part.kind !== 'variable' && children(part).every(abstract);
    uses.push(replace(part.range, parameters[at] as string));
    // An argument is evaluated once, before the wrapper runs.
    const isDeferred = enclosing(file, part, 'clause', 'try') !== enclosing(file, e, 'clause', 'try');
    return part.kind === 'variable' || !containsKind(part, 'call', 'apply', 'variable') || (!isDeferred && useCount(at) === 1);
  }

  if (!abstract(e) || site.pieces.some((piece) => typeof piece === 'number' && useCount(piece) === 0)) return undefined;
  const range = withTabStopsAround(text, e.range);
  const code = sliceWithEdits(text, range, uses).replaceAll(`\n${indentationAt(text, range.start)}`, '\n');
  return {
    call: replace(withTabStopsAround(text, withParentheses(text, site, e)), textOf(written, call.range)),
    body: replaceCode(written, result.range, code),
  };
}
