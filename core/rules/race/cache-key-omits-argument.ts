import {
  type CodeUnit,
  callsTo,
  exprsIn,
  type FileFacts,
  type FunctionClause,
  functionClauseOf,
  type ModuleDef,
  textOf,
} from '../../elixir/facts';
import { type Call, descendants, type Expr, keywordValue } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import type { Finding, Rule } from '../../lint/rule';
import { parameterNamesBehind, partMissingFromKey, queryFilterValues, variableNamesIn } from './analysis/cache-keys';

/** Cache functions that look up an entry and compute it with a callback on a miss. */
const readThroughFunctions = functionsWhere(({ onMiss }) => onMiss === true);

export default {
  id: 'cache-key-omits-argument',
  summary: 'A cache key omits an argument that the cached query depends on.',
  category: 'consistency',
  severity: 'warning',
  whyNoEdit: 'Every place that writes or evicts the entry must use the new key too, and Netsplit may not see them all.',
  triggers: { words: ['cacheable'], calls: readThroughFunctions },

  *check(file) {
    for (const call of callsTo(file, readThroughFunctions)) {
      const [key, make] = call.args.slice((libraryFunctionOf(call)?.value ?? 1) - 1);
      const clause = functionClauseOf(file, call);
      if (!key || make?.kind !== 'fn' || !clause) continue;
      yield* omittedArgumentFindings(file, clause, key, parameterNamesBehind(file, clause, key), [...descendants(make)]);
    }
    for (const module of file.modules) {
      for (const { key, clause } of cacheableClausesIn(module))
        yield* omittedArgumentFindings(file, clause, key, variableNamesIn(key), exprsIn(file, clause as CodeUnit));
    }
  },
} satisfies Rule;

function* omittedArgumentFindings(
  file: FileFacts,
  clause: FunctionClause,
  key: Expr,
  known: ReadonlySet<string>,
  code: readonly Expr[],
): Iterable<Finding> {
  for (const asked of code.flatMap(queryFilterValues)) {
    if ([...parameterNamesBehind(file, clause, asked)].every((name) => known.has(name))) continue;
    const missing = partMissingFromKey(file, clause, asked, key);
    if (!missing) continue;
    yield {
      range: key.range,
      message: `Incomplete cache key: the query depends on \`${textOf(file, missing.range)}\` but the key does not, so one caller can get another's result. Add it to the key.`,
      related: [{ message: 'The query uses the argument here.', range: asked.range }],
    };
    return;
  }
}

/** Yields each clause annotated with `@decorate cacheable(key: …)`, and its key. */
function* cacheableClausesIn(module: ModuleDef): Iterable<{ readonly key: Expr; readonly clause: FunctionClause }> {
  const clauses = module.functions.flatMap((def) => def.clauses);
  for (const decorator of module.attributes.get('decorate') ?? []) {
    const key = decorator.kind === 'call' && decorator.name === 'cacheable' ? keyOf(decorator) : undefined;
    const [clause] = clauses
      .filter(({ clause: { range } }) => range.start > decorator.range.end)
      .sort((a, b) => a.clause.range.start - b.clause.range.start);
    if (key && clause) yield { key, clause };
  }
}

const keyOf = ({ args }: Call): Expr | undefined => keywordValue(args.at(-1), 'key');
