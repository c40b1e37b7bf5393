import { fieldWritesIn, patternIds } from '../../analysis/summaries/field-writes';
import { bindingOf, type Path, type PathStep, pathInPatternOf } from '../../analysis/values/bindings';
import { definitionOf, dependenciesOf, resultsOf } from '../../analysis/values/data-flow';
import { type Flow, parameterAt, traceBack } from '../../analysis/values/flow/backward';
import { returnedBy } from '../../analysis/values/flow/containers';
import { withPath } from '../../analysis/values/flow/parts';
import { comesOnlyFrom } from '../../analysis/values/origins';
import { resultOccurrencesOf } from '../../analysis/values/result-branches';
import {
  ancestorPairsOf,
  callsTo,
  exprsIn,
  type FileFacts,
  functionClauseOf,
  type ModuleDef,
  moduleOf,
  onceFor,
  parentOf,
} from '../../elixir/facts';
import { type Call, calledName, type Expr, tupleItems } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { RelatedPlace, Rule } from '../../lint/rule';
import { sinksIn } from '../../project/usage/sinks';
import { comparisonsIn, isClockReading, readingOf, type TimeOperation } from './analysis/clocks';
import { wallReadingIn } from './analysis/time-flow';
import { hybridClockSuggestions } from './edits/hybrid-clock';

export default {
  id: 'clock-wall-conflict-winner',
  summary: 'A conflict between two copies is resolved by wall-clock timestamps (last write wins).',
  category: 'time',
  severity: 'info',
  hasSuggestions: true,
  onlyInCluster: true,
  whyNoEdit:
    'A hybrid clock needs the replaced copy’s time at each write, and a tie-breaker in each comparison; the edit cannot add them here.',
  triggers: {
    words: ['system_time', 'os_time', 'utc_now', 'timestamp', 'now'],
    pattern: [
      /(?:\bdefp? \w*(?:merge|resolve)|Map\.merge\()(?:(?!\n *defp? )[\s\S]){0,2000}?(?:(?<![-|=<>~])[<>](?![-<>])|\.(?:compare|after\?|before\?|(?:max|min|sort)_by))|abcast|broadcast|multi_?ca|Node\.list/,
      /merge|resolve|def handle_(?:cast|call|info)/,
      /(?<![-|=<>~])[<>](?![-<>])|\.(?:compare|after\?|before\?|(?:max|min|sort)_by)/,
    ],
  },

  *check(file) {
    const judged = new Set<Expr>();
    for (const comparison of comparisonsIn(file)) {
      const merge = enclosingMergeFunction(file, comparison.expr);
      const scope = merge ?? functionClauseOf(file, comparison.expr)?.clause;
      const module = moduleOf(file, comparison.expr);
      if (!scope || !module || judged.has(scope)) continue;
      const part = merge && comparedPart(file, comparison, merge);
      const writes = part ? wallClockWritesTo(file, module, part) : [];
      const write = writes[0] ?? replicatedStampOf(file, comparison);
      if (!write) continue;
      judged.add(scope);
      yield {
        range: comparison.expr.range,
        message,
        ...relatedReadingOf(file, write),
        silencedBy: earlierVersionComparison(file, scope, comparison.expr),
        ...offering(() =>
          part && writes.length > 0
            ? hybridClockSuggestions(file, comparison, part, writes)
            : noEdit('This time is taken without the copy that it replaces, and a hybrid clock needs that copy’s time.', write),
        ),
      };
    }
    for (const call of callsTo(file, ['Enum.max_by', 'Enum.min_by', 'Enum.sort_by'])) {
      const [merge, module] = [enclosingMergeFunction(file, call), moduleOf(file, call)];
      const part = merge && !judged.has(merge) && picksOneCopy(file, call) && rankedPart(file, call);
      const [write] = part && module ? wallClockWritesTo(file, module, part) : [];
      if (merge && write)
        yield { range: call.callee, message, ...relatedReadingOf(file, write), silencedBy: earlierVersionComparison(file, merge, call) };
    }
  },
} satisfies Rule;

const message =
  'Last write wins by wall clock: with clock skew, an older write can win, and the newer one is lost. Use a hybrid logical clock or a version vector.';

function relatedReadingOf(file: FileFacts, write: Expr): { related?: readonly RelatedPlace[] } {
  const reading = readingOf(file, write);
  return reading ? { related: [{ message: "The timestamp comes from the writing node's clock.", range: reading.range }] } : {};
}

/** Whether only the best-ranked item is kept. The rows of a query are not copies of one value. */
function picksOneCopy(file: FileFacts, call: Call): boolean {
  const takesOne = (e: Expr) => /^(?:Kernel\.hd|List\.(?:first|last)|Enum\.at)$/.test(calledName(parentOf(file, e) ?? e));
  const isQueried = [...dependenciesOf(file, call)].some((e) => e.kind === 'call' && hasAnyEffect(e, 'reads rows'));
  return !isQueried && (call.name !== 'sort_by' || resultOccurrencesOf(file, call).some(takesOne));
}

/** Returns the field or tuple element by which the call ranks first: `at` for `& &1.at` and for `&{&1.at, &1.node}`. */
function rankedPart(file: FileFacts, { args: [, ranking] }: Call): PathStep | undefined {
  const [result] = ranking ? returnedBy(file, ranking).flatMap(resultsOf) : [];
  const first = tupleItems(result)[0] ?? result;
  const key = first?.kind === 'call' && first.name === 'to_unix' ? first.args[0] : first;
  return key?.kind === 'field' ? { step: 'key', key: key.name } : key && pathInPatternOf(file, key).at(-1);
}

/** Matches the names of functions that resolve a conflict between two copies. */
const mergeFunctionName = /(?:^|_)(?:merge|resolve)(?:_|[?!]|$)/;

/** Returns the `Map.merge` callback or the merge/resolve function clause that contains `e`. */
function enclosingMergeFunction(file: FileFacts, e: Expr): Expr | undefined {
  for (const [by, fn] of ancestorPairsOf(file, e)) if (fn.kind === 'fn' && calledName(by) === 'Map.merge') return fn;
  const clause = functionClauseOf(file, e);
  return clause && mergeFunctionName.test(clause.def.name) ? clause.clause : undefined;
}

/** Returns the compared field or tuple element, if the operands are the same part of two different parameters of `scope`. */
function comparedPart(file: FileFacts, { left, right }: TimeOperation, scope: Expr): PathStep | undefined {
  const [a, b] = [parameterPart(file, left), parameterPart(file, right)];
  if (a?.of !== scope || b?.of !== scope || a.index === b.index || JSON.stringify(a.path) !== JSON.stringify(b.path)) return undefined;
  return a.path.at(-1);
}

interface ParameterPart {
  /** The function clause or anonymous function that declares the parameter. */
  readonly of: Expr;
  readonly index: number;
  readonly path: Path;
}

function parameterPart(file: FileFacts, e: Expr): ParameterPart | undefined {
  const path: PathStep[] = e.kind === 'field' ? [{ step: 'key', key: e.name }] : [];
  const subject = e.kind === 'field' ? e.subject : e;
  const source = bindingOf(file, subject)?.source;
  if (source?.from === 'parameter') return { of: source.clause.clause, index: source.index, path: [...source.path, ...path] };
  return source?.from === 'argument' ? { of: source.fn, index: source.index, path: [...source.path, ...path] } : undefined;
}

const wallClockWritesCache = onceFor((_: ModuleDef) => new Map<string, readonly Expr[]>());

/** Returns the wall-clock values that the module writes to a field or tuple element. Empty if any write there is a hybrid logical clock. */
function wallClockWritesTo(file: FileFacts, module: ModuleDef, part: PathStep): readonly Expr[] {
  const key = JSON.stringify(part);
  const known = wallClockWritesCache(module).get(key);
  if (known) return known;
  const itemOf = (e: Expr) => (part.step === 'tuple' && !patternIds(file).has(e.id) && tupleItems(e, part.size)[part.index]) || [];
  const written = part.step === 'key' ? fieldWritesIn(file, module, part.key) : exprsIn(file, module).flatMap(itemOf);
  const writes = written.some(isHybridClockUpdate) ? [] : written.filter((value) => isClockReading(file, value, 'wall'));
  wallClockWritesCache(module).set(key, writes);
  return writes;
}

/** If one operand arrives from another node and the other is stored, returns the wall-clock call that both are traced to. */
function replicatedStampOf(file: FileFacts, comparison: TimeOperation): Expr | undefined {
  const [received, stored] = receivedAndStoredTraces(file, comparison) ?? [];
  return received?.sources.find(({ found }) => stored?.sources.some((other) => other.found === found))?.found;
}

function receivedAndStoredTraces(file: FileFacts, { left, right }: TimeOperation) {
  const sent = replicationMessagesIn(file);
  const sides = sent.length > 0 ? [left, right].map((e) => traceBack(file, timestampFlow, [[tupleItems(e)[0] ?? e, []]])) : [];
  const [stored, alsoStored] = sides.filter(({ ends }) => ends.some(({ kind }) => kind === 'stored'));
  const received = sides.find((side) => side !== stored && side.visits.some(({ e }) => sent.includes(e)));
  return received && stored && !alsoStored ? [received, stored] : undefined;
}

/**
 * Returns the messages to other nodes that carry data. Excludes heartbeats, which hold only a sender and a time, and so overwrite nothing.
 */
const replicationMessagesIn = onceFor((file: FileFacts): readonly Expr[] => {
  const isValue = (e: Expr): boolean => e.kind !== 'atom' && !comesOnlyFrom(file, e, 'clock', 'this-node', 'self');
  return sinksIn(file).flatMap(({ data, what }) =>
    (what.includes('node') ? data : []).filter((e) => tupleItems(definitionOf(file, e)).some(isValue)),
  );
});

const timestampFlow: Flow<Expr> = {
  stopAt: (_file, e) => isHybridClockUpdate(e),
  from: (file, e, path) => path.length === 0 && wallReadingIn(file, e) && e,
  besides(file, e, path) {
    const { owner, index } = parameterAt(file, e) ?? {};
    return index === 0 && owner?.def.name.startsWith('handle_') ? withPath(replicationMessagesIn(file), path) : [];
  },
};

/** Whether `e` looks like a hybrid logical clock update, such as `max(now, previous + 1)`. */
const isHybridClockUpdate = (e: Expr): boolean => e.kind === 'call' && e.name === 'max';

/** Finds an earlier comparison of another part of the two copies, such as a version. The timestamp is then only a tie-breaker. */
function earlierVersionComparison(file: FileFacts, scope: Expr, byTime: Expr): RelatedPlace | undefined {
  const earlier = comparisonsIn(file, scope).filter(({ expr }) => expr.range.end <= byTime.range.start);
  const other = earlier.find((comparison) => comparedPart(file, comparison, scope) ?? receivedAndStoredTraces(file, comparison));
  return other && { message: 'The copies are also ordered by this.', range: other.expr.range };
}
