/** Inlines one level of wrapper calls in a file's text, and maps ranges between the original and the result. */

import { areAllCallsKnown, localCallsOf } from '../../analysis/values/data-flow';
import { type FileFacts, type FunctionDef, functionClauseOf, groupBy } from '../../elixir/facts';
import { applyEdits, contains, type Range, type TextEdit } from '../../text/positions';
import { withPreamble } from '../edits/leftovers';
import type { CallSite } from './call-site';

/** An inlined call, or the removal of a private wrapper that has no calls left. */
export interface Mapping extends TextEdit {
  /** The range of `newText` in the inlined text. */
  readonly inlined: Range;
  readonly def: FunctionDef;
  /** Absent for a removal. */
  readonly site?: CallSite;
}

export interface SourceMap {
  readonly written: FileFacts;
  readonly text: string;
  /** Sorted by position. */
  readonly mappings: readonly Mapping[];
}

/** Inlines the call sites. Calls inside the arguments or body of another wrapper are left for the next pass. */
export function inlineText(written: FileFacts, all: readonly CallSite[]): SourceMap {
  const wrappers = new Set<FunctionDef | undefined>(all.map(({ def }) => def));
  const sites: CallSite[] = [];
  for (const site of [...all].sort(({ call: a }, { call: b }) => a.range.start - b.range.start || b.range.end - a.range.end)) {
    const isNested = site.call.range.start < (sites.at(-1)?.call.range.end ?? 0);
    if (!isNested && !wrappers.has(functionClauseOf(written, site.call)?.def)) sites.push(site);
  }
  const removals = [...groupBy(sites, ({ def }) => def)].flatMap(([def, calls]) =>
    calls[0]?.home === written && isRemovable(written, def, calls.length)
      ? def.clauses.map(({ clause }) => ({ def, range: withPreamble(written, clause.range), newText: '' }))
      : [],
  );
  const edits = [...sites.map((site) => ({ site, def: site.def, range: site.call.range, newText: site.code })), ...removals];
  let shift = 0;
  const mappings = edits
    .sort((a, b) => a.range.start - b.range.start)
    .map((edit): Mapping => {
      const start = edit.range.start + shift;
      shift += growthOf(edit);
      return { ...edit, inlined: { start, end: start + edit.newText.length } };
    });
  return { written, text: applyEdits(written.text, mappings), mappings };
}

/**
 * Whether a function's only uses are `count` local calls, and no `@doc` or `@decorate` line is right above it. Also searches the text,
 * because templates, `quote` and type specs are not in the IR.
 */
function isRemovable(file: FileFacts, def: FunctionDef, count: number): boolean {
  const clause = def.clauses[0]?.clause;
  if (!clause || !areAllCallsKnown(file, def) || localCallsOf(file, def).length !== count) return false;
  const { start, end } = withPreamble(file, clause.range);
  const [above, below] = [file.text.slice(def.module.range.start, start), file.text.slice(end, def.module.range.end)];
  const mention = new RegExp(String.raw`(?<![\w.:@\x60])${def.name.replace('?', '\\?')}(?:\(|/\d|: ${def.arity}\b)`, 'g');
  const isAnnotated = /^\s*@(?:doc|decorate)\b/.test(above.slice(above.lastIndexOf('\n') + 1));
  return !isAnnotated && ((above + below).match(mention)?.length ?? 0) <= count;
}

/** Whether the wrapper is private, and has no other use than this call. */
export function isOnlyCall({ mappings }: SourceMap, site: CallSite): boolean {
  const others = mappings.filter((each) => each.def === site.def && each.site !== site);
  return others.length === 1 && !others[0]?.site;
}

const growthOf = ({ range, newText }: TextEdit): number => newText.length - (range.end - range.start);

export const totalGrowthOf = (edits: readonly TextEdit[]): number => edits.reduce((sum, edit) => sum + growthOf(edit), 0);

/** Maps an original range to the inlined text. Returns undefined inside a removed wrapper that had several callers. */
export function toInlined({ mappings }: SourceMap, range: Range): Range | undefined {
  const removed = mappings.find((each) => !each.site && contains(each.range, range));
  const [only, other] = mappings.filter(({ site, def }) => site && def === removed?.def);
  if (removed) return other ? undefined : only?.inlined;
  const moved = (side: 'start' | 'end', at = range[side]): number =>
    mappings.find((each) => each.range.start < at && at < each.range.end)?.inlined[side] ??
    at + totalGrowthOf(mappings.filter((each) => each.range.end <= at));
  return { start: moved('start'), end: moved('end') };
}

/** Maps a range of the inlined text to the original. The range must not split a mapping. A removed wrapper at either end is excluded. */
export function toOriginal({ mappings }: SourceMap, { start, end }: Range): Range {
  const last = end - totalGrowthOf(mappings.filter(({ inlined }) => inlined.start < end));
  return { start: Math.min(last, start - totalGrowthOf(mappings.filter(({ inlined }) => inlined.end <= start))), end: last };
}

/** Maps a range of the inlined text to the original, for display. An end within inlined code moves to that end of the call. */
export function toOriginalPlace(map: SourceMap, range: Range): Range {
  const widened = (side: 'start' | 'end', at = range[side]): number =>
    map.mappings.find(({ inlined }) => inlined.start < at && at < inlined.end)?.inlined[side] ?? at;
  return toOriginal(map, { start: widened('start'), end: widened('end') });
}
