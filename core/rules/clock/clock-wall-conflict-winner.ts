import { fieldWritesIn, patternIds } from '../../analysis/summaries/field-writes';
import { bindingOf, type Path, type Step } from '../../analysis/values/bindings';
import {
  ancestorsOf,
  exprsIn,
  type FileFacts,
  functionClauseOf,
  groupBy,
  type ModuleDef,
  moduleOf,
  onceFor,
  parentOf,
} from '../../elixir/facts';
import type { Expr, Tuple } from '../../elixir/ir';
import type { Related, Rule } from '../../lint/rule';
import { contains } from '../../text/positions';
import { type Comparison, comparisonsIn, isReading, readingOf } from './analysis/clocks';
import { hybridClockSuggestions } from './edits/hybrid-clock';

export default {
  id: 'clock-wall-conflict-winner',
  summary: 'A conflict between two copies is resolved by wall-clock timestamps (last write wins).',
  category: 'time',
  severity: 'info',
  hasSuggestions: true,
  onlyInCluster: true,
  triggers: {
    words: ['system_time', 'os_time', 'utc_now', 'timestamp', 'now'],
    pattern: /(?:\bdefp? \w*(?:merge|resolve)|Map\.merge\()(?:(?!\n *defp? )[\s\S]){0,2000}?(?: [<>]=?\s|\.(?:compare|after\?|before\?))/,
  },

  *check(file) {
    const judged = new Set<Expr>();
    for (const comparison of comparisonsIn(file)) {
      const scope = scopeOf(file, comparison.expr);
      const module = moduleOf(file, comparison.expr);
      if (!scope || !module || judged.has(scope)) continue;
      const part = comparedPart(file, comparison, scope);
      const writes = part ? wallWrites(file, module, part) : [];
      const [write] = writes;
      if (!part || !write) continue;
      judged.add(scope);
      const reading = readingOf(file, write);
      yield {
        range: comparison.expr.range,
        message:
          'Last write wins by wall clock: with clock skew, an older write can win, and the newer one is lost. Use a hybrid logical clock or a version vector.',
        ...(reading && { related: [{ message: "The timestamp comes from the writing node's clock.", range: reading.range }] }),
        silencedBy: counterIn(file, module, scope, comparison.expr),
        suggestions: () => hybridClockSuggestions(file, comparison, part, writes),
      };
    }
  },
} satisfies Rule;

/** Functions that choose between two copies of one thing. */
const choosing = /(?:^|_)(?:merge|resolve)(?:_|[?!]|$)/;

/** The function that chooses, when the expression stands in one. */
function scopeOf(file: FileFacts, e: Expr): Expr | undefined {
  for (const ancestor of ancestorsOf(file, e)) {
    if (ancestor.kind !== 'fn') continue;
    const by = parentOf(file, ancestor);
    if (by?.kind === 'call' && by.module === 'Map' && by.name === 'merge' && by.args[2] === ancestor) return ancestor;
  }
  const clause = functionClauseOf(file, e);
  return clause && choosing.test(clause.def.name) ? clause.clause : undefined;
}

/** The part that is compared, when it is the same one of two parameters of the function that chooses. */
function comparedPart(file: FileFacts, { left, right }: Comparison, scope: Expr): Step | undefined {
  const [a, b] = [parameterPart(file, left), parameterPart(file, right)];
  if (a?.of !== scope || b?.of !== scope || a.index === b.index || JSON.stringify(a.path) !== JSON.stringify(b.path)) return undefined;
  return a.path.at(-1);
}

interface ParameterPart {
  /** The clause of a function, or the anonymous function. */
  readonly of: Expr;
  readonly index: number;
  readonly path: Path;
}

function parameterPart(file: FileFacts, e: Expr): ParameterPart | undefined {
  const path: Step[] = e.kind === 'field' ? [{ step: 'key', key: e.name }] : [];
  const subject = e.kind === 'field' ? e.subject : e;
  const source = bindingOf(file, subject)?.source;
  if (source?.from === 'parameter') return { of: source.clause.clause, index: source.index, path: [...source.path, ...path] };
  return source?.from === 'argument' ? { of: source.fn, index: source.index, path: [...source.path, ...path] } : undefined;
}

/** The tuples that a module makes, by their size. */
const tuplesIn = onceFor((module: ModuleDef, file: FileFacts) => {
  const patterns = patternIds(file);
  const tuples = exprsIn(file, module).filter((e) => e.kind === 'tuple' && !patterns.has(e.id));
  return groupBy(tuples as readonly Tuple[], (tuple) => tuple.items.length);
});

const knownWrites = onceFor((_: ModuleDef) => new Map<string, readonly Expr[]>());

/** Where the module sets the part from the wall clock; nowhere if it keeps a hybrid logical clock in it. */
function wallWrites(file: FileFacts, module: ModuleDef, part: Step): readonly Expr[] {
  const [known, key] = [knownWrites(module), JSON.stringify(part)];
  if (!known.has(key)) {
    const written = writtenTo(file, module, part);
    known.set(key, written.some(isHybrid) ? [] : written.filter((value) => isReading(file, value, 'wall')));
  }
  return known.get(key) ?? [];
}

/** What the module puts into the part, a field or a place of a tuple. */
function writtenTo(file: FileFacts, module: ModuleDef, part: Step): readonly Expr[] {
  if (part.step === 'key') return fieldWritesIn(file, module, part.key);
  return part.step === 'tuple' ? (tuplesIn(module, file).get(part.size) ?? []).flatMap(({ items }) => items[part.index] ?? []) : [];
}

/** `max(now, previous + 1)` */
const isHybrid = (e: Expr): boolean => e.kind === 'call' && e.name === 'max';

/** An earlier comparison of another part of the two copies, such as a version: the time only breaks its ties. */
function counterIn(file: FileFacts, module: ModuleDef, scope: Expr, byTime: Expr): Related | undefined {
  const other = comparisonsIn(file, scope).find((comparison) => {
    const part =
      contains({ start: scope.range.start, end: byTime.range.start }, comparison.expr.range) && comparedPart(file, comparison, scope);
    return part && wallWrites(file, module, part).length === 0;
  });
  return other && { message: 'The copies are also ordered by this.', range: other.expr.range };
}
