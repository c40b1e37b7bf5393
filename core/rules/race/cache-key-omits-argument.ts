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
  rationale: `
    The first caller fills the cache for everyone with the same key. If the query also depends on a secret, an account or a language that the key
    omits, later callers get the first caller's result: another user's row, or a login that accepts any password.

    Reported where a function argument is compared in a query or passed to \`get_by\`, and no part of the key depends on it. Other arguments, such as
    options and preloads, are ignored.

    Seen in an event relay that cached API keys without their secret: for an hour after one valid request, any secret was accepted.

    The suggestion adds the arguments to the key. It is not offered where the function that fills the cache receives the key.`,
  references: ['https://hexdocs.pm/nebulex/Nebulex.Caching.html', 'https://hexdocs.pm/cachex/Cachex.html#fetch/4'],
  examples: [
    {
      title: 'A key without its secret',
      bad: `
        defmodule Relay.Accounts do
          use Nebulex.Caching
          import Ecto.Query

          @decorate cacheable(cache: Relay.Cache, key: {ApiKey, key}, opts: [ttl: 3_600_000])
          #                                            ^^^^^^^^^^^^^
          def api_key(key, secret) do
            from(k in ApiKey, where: k.key == ^key and k.secret == ^secret) |> Relay.Repo.one()
          end
        end`,
      good: `
        defmodule Relay.Accounts do
          use Nebulex.Caching
          import Ecto.Query

          @decorate cacheable(cache: Relay.Cache, key: {ApiKey, key, secret}, opts: [ttl: 3_600_000])
          def api_key(key, secret) do
            from(k in ApiKey, where: k.key == ^key and k.secret == ^secret) |> Relay.Repo.one()
          end
        end`,
    },
    {
      title: "One shop's price is returned for all shops",
      bad: `
        defmodule Market.Prices do
          def price(shop_id, sku) do
            Cachex.fetch(:prices, "price:#{sku}", fn -> Market.Repo.get_by(Price, shop_id: shop_id, sku: sku) end)
            #                     ^^^^^^^^^^^^^^
          end
        end`,
      good: `
        defmodule Market.Prices do
          def price(shop_id, sku) do
            Cachex.fetch(:prices, "price:#{shop_id}:#{sku}", fn -> Market.Repo.get_by(Price, shop_id: shop_id, sku: sku) end)
          end
        end`,
      suggested: [
        `
        defmodule Market.Prices do
          def price(shop_id, sku) do
            Cachex.fetch(:prices, {"price:#{sku}", shop_id}, fn ->
              Market.Repo.get_by(Price, shop_id: shop_id, sku: sku)
            end)
          end
        end`,
      ],
    },
    {
      title: 'The key covers all query arguments, under other names',
      good: `
        defmodule School.Classes do
          import Ecto.Query

          def of(%{id: teacher_id} = teacher, term) do
            key = cache_key(teacher, term)
            ConCache.get_or_store(:classes, key, fn ->
              School.Repo.all(from(c in Class, where: c.teacher_id == ^teacher_id and c.term == ^term))
            end)
          end

          defp cache_key(teacher, term), do: {teacher.id, term}
        end`,
    },
    {
      title: 'Options do not choose the row',
      good: `
        defmodule Shop.Users do
          def get(id, preloads) do
            Cachex.fetch(:users, id, fn -> Shop.User |> Shop.Repo.get_by(id: id) |> Shop.Repo.preload(preloads) end)
          end
        end`,
    },
  ],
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
    if (e.kind !== 'variable' || bindingOf(file, e)?.source.from !== 'parameter') return [];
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
