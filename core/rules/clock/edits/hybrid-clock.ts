/** Turns a last-write-wins timestamp into a hybrid logical clock: a write is always later than the copy that it replaces. */

import { bindingOf, type PathStep } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { nameInPattern } from '../../../analysis/values/pattern-matching';
import { enclosing, exprsIn, type FileFacts, functionClauseOf, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Expr, keywordValue } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { insertAt, replace } from '../../../lint/edits/basic';
import { suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { canAppendParameter } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { tabStop } from '../../../lint/suggestion';
import type { TextEdit } from '../../../text/positions';
import type { TimeOperation } from '../analysis/clocks';
import { wallReadingIn } from '../analysis/time-flow';
import { commentAbove } from './monotonic';
import { integerUnitOf } from './monotonic-rewrite';

const title = 'Use a hybrid logical clock';
/** The suggestion is not offered for more writes than this. */
const writeLimit = 20;

/**
 * Suggests making each write's timestamp later than that of the copy it replaces. `part` is the field or tuple element that holds the
 * timestamp, and `writes` are the wall-clock values written to it.
 */
export function hybridClockSuggestions(file: FileFacts, comparison: TimeOperation, part: PathStep, writes: readonly Expr[]): Attempt {
  if (writes.length > writeLimit) return [];
  // Two replicas that overwrite the same copy can both compute `previous + 1`. Without a tie-breaker they would never agree.
  const other = otherComparisonOf(file, comparison, part);
  if (other) return noEdit('This also compares the timestamps, and would decide a tie differently.', other);
  const tieBreak = breakTies(file, comparison, writes);
  if (tieBreak.length === 0)
    return noEdit('Hybrid timestamps can be equal, and the edit cannot add a tie-breaker to this comparison.', comparison.expr);
  const updates = writes.flatMap((write) => {
    const previous = previousTimestampOf(file, write, part);
    return previous === undefined ? [] : [hybridClockEdit(file, write, previous)];
  });
  // If some writes update an existing copy, assume the others create the first version, and leave them unchanged.
  if (updates.length > 0) return suggestFix(title, ...updates, ...tieBreak);
  const [write] = writes;
  const own = write && functionClauseOf(file, write);
  const last = own?.clause.patterns.at(-1);
  if (!write) return [];
  if (!own || !last || writes.length > 1 || !canAppendParameter(file, own))
    return noEdit('A hybrid clock needs the time of the copy that this write replaces, which is not in scope.', write);
  const name = freshName(file, write, `previous_${part.step === 'key' ? part.key : 'time'}`);
  return suggestTemplate(
    { title, caveat: `Pass the time of the replaced copy to \`${own.def.name}\`.` },
    commentAbove(file, own.clause, `${tabStop(name)}: the timestamp of the copy being replaced, or the Unix epoch for a first write.`),
    insertAt(last.range.end, `, ${tabStop(name)}`),
    hybridClockEdit(file, write, { code: tabStop(name), mayBeNil: false }),
    ...tieBreak,
  );
}

interface PreviousTimestamp {
  readonly code: string;
  readonly mayBeNil: boolean;
}

/** Returns code that reads the timestamp of the copy being overwritten, if that copy is accessible at the write. */
function previousTimestampOf(file: FileFacts, write: Expr, part: PathStep): PreviousTimestamp | undefined {
  const holder = parentOf(file, write);
  const outer = holder && parentOf(file, holder);
  if (part.step === 'key') {
    const base = holder?.kind === 'call' ? holder.args[0] : outer?.kind === 'map' ? outer.base : undefined;
    const struct = moduleOf(file, write)?.struct;
    if (base?.kind === 'variable' || base?.kind === 'field') {
      const [copy, initial] = [textOf(file, base.range), struct?.get(part.key)];
      if (holder?.kind === 'call') return { code: `Map.get(${copy}, :${part.key})`, mayBeNil: true };
      return { code: `${copy}.${part.key}`, mayBeNil: struct?.has(part.key) === true && initial?.kind !== 'integer' };
    }
  }
  const put = holder?.kind === 'pair' && outer ? parentOf(file, outer) : outer;
  const [map, key] = put?.kind === 'call' && put.module === 'Map' && put.name === 'put' ? put.args : [];
  if (!map || !key || map.kind === 'call' || key.kind === 'call') return undefined;
  const [entries, name] = [textOf(file, map.range), textOf(file, key.range)];
  if (part.step === 'key') return { code: `get_in(${entries}, [${name}, Access.key(:${part.key})])`, mayBeNil: true };
  return part.step === 'tuple' ? { code: `get_in(${entries}, [${name}, Access.elem(${part.index})])`, mayBeNil: true } : undefined;
}

function hybridClockEdit(file: FileFacts, write: Expr, { code, mayBeNil }: PreviousTimestamp): TextEdit | undefined {
  const reading = wallReadingIn(file, write.kind === 'variable' ? definitionOf(file, write, 1) : write);
  const now = textOf(file, write.range);
  if (!reading) return undefined;
  if (integerUnitOf(file, reading) !== undefined) return replace(write.range, `max(${now}, ${mayBeNil ? `(${code} || 0)` : code} + 1)`);
  const { module = '', args } = reading;
  if (!/^(?:Naive)?DateTime$/.test(module) || args.length > 0) return undefined;
  const epoch = module === 'DateTime' ? '~U[1970-01-01 00:00:00Z]' : '~N[1970-01-01 00:00:00]';
  return replace(write.range, `Enum.max([${now}, ${module}.add(${mayBeNil ? `${code} || ${epoch}` : code}, 1, :microsecond)], ${module})`);
}

/**
 * Adds a tie-breaker to a comparison such as `a.time > b.time`, so that all nodes pick the same copy when timestamps are equal: the `node`
 * field if every write sets one, otherwise the rest of the copy. Empty if that cannot be written.
 */
function breakTies(file: FileFacts, { expr, left, right }: TimeOperation, writes: readonly Expr[]): readonly TextEdit[] {
  if (expr.kind !== 'binary') return [];
  const hasNode = writes.every((write) => keywordValue(parentOf(file, parentOf(file, write) ?? write), 'node'));
  const copies = [left, right].map((time) => copyCodeOf(file, time));
  const breakers = copies.every(Boolean)
    ? copies.map((copy) => (hasNode ? `${copy}.node` : copy))
    : [left, right].map((time) => otherItemsCodeOf(file, time));
  return breakers.every(Boolean)
    ? [left, right].map(({ range }, side) => replace(range, `{${textOf(file, range)}, ${breakers[side]}}`))
    : [];
}

/** Returns `copy` for `copy.time`, and for the `time` of the pattern `%{time: time} = copy` or `{_, time} = copy`. */
function copyCodeOf(file: FileFacts, time: Expr): string | undefined {
  if (time.kind === 'field') return textOf(file, time.subject.range);
  const bound = bindingOf(file, time)?.at;
  const copy = bound && enclosing(file, bound, 'map', 'tuple');
  const match = copy && parentOf(file, copy);
  return match?.kind === 'match' ? nameInPattern(match) : undefined;
}

/** Returns `value` for the `time` of the parameter `{value, time}`. Undefined unless every item has a name. */
function otherItemsCodeOf(file: FileFacts, time: Expr): string | undefined {
  const bound = bindingOf(file, time)?.at;
  const tuple = bound && parentOf(file, bound);
  if (tuple?.kind !== 'tuple' || parentOf(file, tuple)?.kind !== 'clause') return undefined;
  const names = tuple.items.filter((item) => item !== bound).map(nameInPattern);
  return names.every(Boolean) ? names.join(', ') : undefined;
}

/** Finds another comparison of two such timestamps, which would still decide a tie in its own way. */
function otherComparisonOf(file: FileFacts, { expr }: TimeOperation, part: PathStep): Expr | undefined {
  const isTimestamp = (e: Expr): boolean => {
    if (e.kind === 'field') return part.step === 'key' && e.name === part.key;
    const source = bindingOf(file, e)?.source;
    return source !== undefined && 'path' in source && JSON.stringify(source.path.at(-1)) === JSON.stringify(part);
  };
  return exprsIn(file, moduleOf(file, expr) ?? file).find((e) => {
    const operands = e.kind === 'binary' ? [e.left, e.right] : e.kind === 'call' && e.name !== 'max' ? e.args : [];
    return e !== expr && operands.filter(isTimestamp).length > 1;
  });
}
