/** The small changes that `--why` makes to a file, one at a time, to find the code that silences a rule. All offsets stay valid. */

import type { FileFacts } from '../../../core/elixir/facts';
import { type Expr, statementsOf } from '../../../core/elixir/ir';
import type { Range } from '../../../core/text/positions';

export interface Mutation {
  /** The mutated code, which may be what prevents the finding. */
  readonly range: Range;
  /** Completes "It would be reported …". */
  readonly change: string;
  /** The whole file after the change. */
  apply(): string;
}

/** Returns the file's mutations, sorted by distance from the line and then by length. */
export function mutationsOf({ exprs, text }: FileFacts, line: Range): readonly Mutation[] {
  // Never remove the only clause of a `fn` or `case`: the result would not compile.
  const needed = new Set(
    exprs.flatMap((e) => ((e.kind === 'fn' || e.kind === 'case') && e.clauses.length === 1 ? e.clauses[0]?.range : [])),
  );
  const all = exprs.flatMap((e) => [...removableRanges(e, text).map((range) => removalMutation(text, range)), ...weakeningsOf(e, text)]);
  return nearestFirst(
    all.filter(({ range }) => !needed.has(range)),
    line,
  );
}

/** For a script or a deployment file: removes each word of the line, then the line. */
export function wordMutationsOf(text: string, line: Range): readonly Mutation[] {
  const words = [...text.slice(line.start, line.end).matchAll(/\S+/g)];
  const ranges = words.map(({ 0: word, index }) => ({ start: line.start + index, end: line.start + index + word.length }));
  return [...ranges, line].map((range) => removalMutation(text, range));
}

function nearestFirst(mutations: readonly Mutation[], line: Range): readonly Mutation[] {
  const distanceOf = ({ start, end }: Range): number => Math.max(0, start - line.end, line.start - end);
  return [...mutations].sort(({ range: a }, { range: b }) => distanceOf(a) - distanceOf(b) || a.end - a.start - (b.end - b.start));
}

const removalMutation = (text: string, range: Range): Mutation => ({
  range,
  change: `without ${quoteCode(text, range)}`,
  apply: () => blankRangeAndComma(text, range),
});

/** Replaces a construct by its weaker form: a branch without its condition, `>=` for `>`, the wall clock for the monotonic one. */
function weakeningsOf(e: Expr, text: string): readonly Mutation[] {
  if (e.kind === 'binary' && text.startsWith('> ', e.operatorRange.start)) {
    const range = e.operatorRange;
    return [{ range, change: 'with `>=` in place of `>`', apply: () => `${text.slice(0, range.end)}=${text.slice(range.end + 1)}` }];
  }
  if (e.kind === 'call' && e.name === 'monotonic_time') {
    // A duration subtracts two clock readings, so replace every call in the file at once.
    const apply = () => text.replace(/(System|:erlang)\.monotonic_time/g, '   $1.system_time');
    return [{ range: e.callee, change: 'with `system_time` in place of `monotonic_time`', apply }];
  }
  if (e.kind !== 'if') return [];
  return [e.consequent, e.alternative]
    .filter((branch) => branch !== undefined)
    .map((branch) => {
      const statements = statementsOf(branch);
      const [start, end] = [(statements[0] ?? branch).range.start, (statements.at(-1) ?? branch).range.end];
      return {
        range: e.condition.range,
        change: `without the condition ${quoteCode(text, e.condition.range)}`,
        apply: () => blankRange(blankRange(text, { start: e.range.start, end: start }), { start: end, end: e.range.end }),
      };
    });
}

function quoteCode(text: string, { start, end }: Range): string {
  const code = text.slice(start, Math.min(end, start + 200)).trim();
  const shown = /^.{0,80}/.exec(code)?.[0];
  return `\`${shown}${shown === code ? '' : ' …'}\``;
}

/** Returns the ranges that a mutation may remove: statements, clauses, guards, operands, pipeline steps, list items and options. */
function removableRanges(e: Expr, text: string): readonly Range[] {
  switch (e.kind) {
    case 'clause':
      return e.guard ? [e.range, { start: text.lastIndexOf('when', e.guard.range.start), end: e.guard.range.end }] : [e.range];
    case 'binary': {
      const right = { start: e.operatorRange.start, end: e.range.end };
      if (e.operator === 'and' || e.operator === '&&') return [right, { start: e.range.start, end: e.operatorRange.end }];
      return e.operator === '+' || e.operator === '-' ? [right] : [];
    }
    case 'block':
      // Remove only calls. Removing a binding leaves its variable undefined, which explains nothing.
      return e.body.flatMap(({ kind, range }) => (kind === 'call' && e.body.length > 1 ? range : []));
    case 'list':
      // Also try removing all options at once: some work only together, like `on_conflict:` and `conflict_target:`.
      return [...e.items, ...(e.items.length > 1 && text[e.range.start] !== '[' ? [e] : [])].map(({ range }) => range);
    case 'call':
      return e.piped ? [{ start: text.lastIndexOf('|>', e.callee.start), end: e.range.end }] : [];
    default:
      return [];
  }
}

/** Replaces a part and its separating comma by spaces. */
function blankRangeAndComma(text: string, part: Range): string {
  let { start, end } = part;
  const before = text.slice(0, start).trimEnd();
  if (text[end] === ',' && !/^(?:\|>|&&|(?:[-+]|and|when)\s)/.test(text.slice(start, end))) end++;
  else if (before.endsWith(',')) start = before.length - 1;
  return blankRange(text, { start, end });
}

const blankRange = (text: string, { start, end }: Range): string =>
  text.slice(0, start) + text.slice(start, end).replace(/[^\r\n]/g, ' ') + text.slice(end);
