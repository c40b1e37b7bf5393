import { bindingOf } from '../../analysis/values/bindings';
import { definitionOf, dependenciesOf } from '../../analysis/values/data-flow';
import { callsTo, exprsIn, type FileFacts, type FunctionClause, functionClauseOf, type ModuleDef, type Part } from '../../elixir/facts';
import { type Call, descendants, type Expr, keywordValue } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { codeOf, replaceCode, suggest } from '../../lint/edits/code';
import type { Finding, Rule, Suggestion } from '../../lint/rule';

/** Look for an entry, and make it with a function where there is none. */
const fetching = functionsWhere(({ onMiss }) => onMiss === true);

export default {
  id: 'cache-key-omits-argument',
  summary: 'A cache key omits an argument that the cached query depends on.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['cacheable'], calls: fetching },

  *check(file) {
    for (const call of callsTo(file, fetching)) {
      const [key, make] = call.args.slice((libraryFunctionOf(call)?.value ?? 1) - 1);
      const clause = functionClauseOf(file, call);
      if (!key || make?.kind !== 'fn' || !clause) continue;
      yield* omitted(file, clause, key, argumentsBehind(file, clause, key), [...descendants(make)]);
    }
    for (const module of file.modules) {
      for (const { key, clause } of decoratedIn(module)) yield* omitted(file, clause, key, namesIn(key), exprsIn(file, clause as Part));
    }
  },
} satisfies Rule;

function* omitted(
  file: FileFacts,
  clause: FunctionClause,
  key: Expr,
  known: ReadonlySet<string>,
  code: readonly Expr[],
): Iterable<Finding> {
  for (const asked of code.flatMap(askedFor)) {
    const [missing] = [...argumentsBehind(file, clause, asked)].filter((name) => !known.has(name));
    if (missing === undefined) continue;
    yield {
      range: key.range,
      message: `Incomplete cache key: the query depends on \`${missing}\` but the key does not, so one caller can get another's result. Add it to the key.`,
      suggestions: () => widerKey(file, clause, key, known, code),
      related: [{ message: 'The query uses the argument here.', range: asked.range }],
    };
    return;
  }
}

/** The key with each argument that the query uses and the key lacks; of `user.id` only that field. */
function widerKey(
  file: FileFacts,
  clause: FunctionClause,
  key: Expr,
  known: ReadonlySet<string>,
  code: readonly Expr[],
): readonly Suggestion[] {
  const [make] = code;
  const takesKey =
    make?.kind === 'fn' && make.clauses.some(({ patterns }) => patterns.some((e) => e.kind !== 'variable' || !e.name.startsWith('_')));
  const inputs = code.flatMap(askedFor).flatMap((asked) => [...dependenciesOf(file, asked)]);
  const missing = inputs.flatMap((e) => {
    if (bindingOf(file, e)?.source.from !== 'parameter') return [];
    const field = inputs.find((each) => each.kind === 'field' && each.subject === e);
    return [...argumentsBehind(file, clause, e)].some((name) => !known.has(name)) ? codeOf(file, (field ?? e).range) : [];
  });
  const added = [...new Set(missing)];
  const parts = (key.kind === 'tuple' ? key.items : [key]).map(({ range }) => codeOf(file, range));
  const title = `Add \`${added.join('`, `')}\` to the key (also where the entry is evicted)`;
  return takesKey || added.length === 0 ? [] : suggest(title, replaceCode(file, key.range, `{${[...parts, ...added].join(', ')}}`));
}

/** What a query compares, and what \`get_by\` is given. */
function askedFor(e: Expr): readonly Expr[] {
  if (e.kind === 'unary' && e.operator === '^') return [e.operand];
  if (e.kind !== 'call' || !/^get_by!?$/.test(e.name)) return [];
  const wanted = e.args.at(-1);
  return wanted?.kind === 'list' ? wanted.items.flatMap((item) => (item.kind === 'pair' ? [item.value] : [])) : [];
}

const namesIn = (e: Expr): ReadonlySet<string> =>
  new Set([...descendants(e)].flatMap((each) => (each.kind === 'variable' ? [each.name] : [])));

/** The names of the function's arguments from which a value is computed; of a pattern all names, since they are parts of one argument. */
function argumentsBehind(file: FileFacts, { clause }: FunctionClause, e: Expr): ReadonlySet<string> {
  const inner = new Set([...dependenciesOf(file, e)].flatMap((each) => [...namesIn(definitionOf(file, each, 0))]));
  return new Set(clause.patterns.map(namesIn).flatMap((names) => ([...names].some((name) => inner.has(name)) ? [...names] : [])));
}

/** Functions with \`@decorate cacheable(key: …)\` above them, and the key. */
function* decoratedIn(module: ModuleDef): Iterable<{ readonly key: Expr; readonly clause: FunctionClause }> {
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
