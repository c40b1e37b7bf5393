import { findIn, libraryOf, onEveryWayTo, searchFor, spotOf } from '../../analysis/calls/call-graph';
import { clientOr } from '../../analysis/calls/external-effects';
import { isInOwnProcess } from '../../analysis/processes/entry-points';
import { definitionOf, exprsRunBy, precedes } from '../../analysis/values/data-flow';
import { constantOf } from '../../analysis/values/evaluation/evaluate';
import { originsOf } from '../../analysis/values/origins';
import { callsIn, callsTo, type FileFacts, type FunctionClause, functionClauseOf, groupBy, onceFor } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { isAtStart } from '../../project/usage/startup';
import { tableOf } from './analysis/stores';
import { refillSuggestions } from './edits/ets';

const reads = [
  'lookup',
  'lookup_element',
  'member',
  'select',
  'select_count',
  'match',
  'match_object',
  'tab2list',
  'foldl',
  'first',
  'last',
].map((name) => `:ets.${name}`);

const inserts = [':ets.insert/2', ':ets.insert_new/2'];

export default {
  id: 'ets-emptied-then-filled',
  summary: 'An ETS table is cleared and refilled while other processes read it.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    ETS has no transactions. Between \`delete_all_objects\` and the last \`insert\`, readers see an empty or partial table and treat it as complete: the
    next train is missing, a muted user can post, or a guest is signed out. This happens on every refresh, and the larger the table, the more readers
    see it.

    Insert the new rows first: they replace old rows with the same key, and \`:ets.insert/2\` accepts a whole list. Then delete the remaining old keys.
    If the rows must be consistent with each other, fill a new table and publish its reference, for example with \`:persistent_term\`.

    The suggestion inserts first and then deletes the stale rows. It needs the insert to be in the same function.`,
  references: ['https://www.erlang.org/doc/apps/stdlib/ets.html#insert/2', 'https://github.com/mbta/realtime_signs/commit/771c138b'],
  examples: [
    {
      title: 'Refreshed by a timer',
      severity: 'info',
      bad: `
        defmodule Harbour.Tides do
          use GenServer

          def next(table \\\\ :tides, port) do
            case :ets.lookup(table, port) do
              [{_, tide}] -> tide
              [] -> nil
            end
          end

          def init(_) do
            :ets.new(:tides, [:named_table, read_concurrency: true])
            {:ok, nil, {:continue, :renew}}
          end

          def handle_info(:renew, state) do
            tides = Harbour.Forecast.fetch()
            :ets.delete_all_objects(:tides)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            :ets.insert(:tides, tides)
            {:noreply, state}
          end
        end`,
      good: `
        defmodule Harbour.Tides do
          use GenServer

          def next(port) do
            case :ets.lookup(:tides, port) do
              [{_, tide}] -> tide
              [] -> nil
            end
          end

          def init(_) do
            :ets.new(:tides, [:named_table, read_concurrency: true])
            {:ok, nil, {:continue, :renew}}
          end

          def handle_info(:renew, state) do
            tides = Harbour.Forecast.fetch()
            :ets.insert(:tides, tides)
            for {port, _} <- :ets.tab2list(:tides), not List.keymember?(tides, port, 0), do: :ets.delete(:tides, port)
            {:noreply, state}
          end
        end`,
      suggested: [
        `
        defmodule Harbour.Tides do
          use GenServer

          def next(table \\\\ :tides, port) do
            case :ets.lookup(table, port) do
              [{_, tide}] -> tide
              [] -> nil
            end
          end

          def init(_) do
            :ets.new(:tides, [:named_table, read_concurrency: true])
            {:ok, nil, {:continue, :renew}}
          end

          def handle_info(:renew, state) do
            tides = Harbour.Forecast.fetch()
            stale = :ets.tab2list(:tides) -- tides
            :ets.insert(:tides, tides)
            Enum.each(stale, fn row -> :ets.delete_object(:tides, row) end)
            {:noreply, state}
          end
        end`,
      ],
    },
    {
      title: 'Row by row, in a function that is given the table',
      severity: 'info',
      bad: `
        defmodule Mail.Blocklist do
          @domains :blocked_domains
          @senders :blocked_senders

          def blocked?(domain), do: :ets.member(@domains, domain)

          def reload do
            load(@domains, "domains.txt")
            load(@senders, "senders.txt")
          end

          defp load(table, path) do
            :ets.delete_all_objects(table)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            for line <- File.stream!(path), do: put(table, line)
          end

          defp put(table, line), do: :ets.insert(table, {String.trim(line), true})
        end`,
    },
    {
      title: 'The first rows of a new table',
      path: 'lib/forum/mutes.ex',
      project: {
        'lib/forum/mutes/loader.ex': `
          defmodule Forum.Mutes.Loader do
            def load, do: Forum.Mutes.replace(Forum.Repo.all(Forum.Mute))
          end`,
      },
      good: `
        defmodule Forum.Mutes do
          use GenServer

          def muted?(name), do: :ets.member(:mutes, name)

          def init(_) do
            :ets.new(:mutes, [:named_table, :public])
            Forum.Mutes.Loader.load()
            {:ok, nil}
          end

          def replace(mutes) do
            :ets.delete_all_objects(:mutes)
            Enum.each(mutes, &:ets.insert(:mutes, {&1.name, &1.until}))
          end
        end`,
    },
    {
      title: 'Only its owner reads it',
      good: `
        defmodule Chess.Board do
          use GenServer

          def init(_), do: {:ok, :ets.new(:board, [:private])}

          def handle_call({:set, pieces}, _from, table) do
            :ets.delete_all_objects(table)
            :ets.insert(table, pieces)
            {:reply, :ok, table}
          end

          def handle_call({:piece, square}, _from, table), do: {:reply, :ets.lookup(table, square), table}
        end`,
    },
    {
      title: 'A read-through cache that is filled on a miss',
      good: `
        defmodule Shop.Prices do
          def price(sku) do
            case :ets.lookup(:prices, sku) do
              [{_, price}] -> price
              [] -> tap(Shop.Repo.get!(Shop.Price, sku), &:ets.insert(:prices, {sku, &1}))
            end
          end

          def clear, do: :ets.delete_all_objects(:prices)

          def warm(prices) do
            :ets.delete_all_objects(:prices)
            Enum.each(prices, &:ets.insert(:prices, {&1.sku, &1}))
          end
        end`,
    },
    {
      title: 'A counter that is reset',
      good: `
        def reset do
          :ets.delete_all_objects(:hits)
          :ets.insert(:hits, {:since, System.system_time()})
        end

        def hits(page), do: :ets.lookup(:hits, page)`,
    },
  ],
  triggers: { calls: [':ets.delete_all_objects/1'] },

  *check(file, { project }) {
    const told = new Set<FunctionClause>();
    const seen = new Map<FunctionClause, Set<string | Call>>();
    for (const clear of callsTo(file, [':ets.delete_all_objects/1'])) {
      const clause = functionClauseOf(file, clear);
      // A test double may stand in `lib`.
      if (!clause || told.has(clause) || clause.def.module.name.endsWith('Test')) continue;
      // What is not filled after the first time is not filled after the second.
      const before = seen.get(clause) ?? new Set();
      const tables = tablesOf(file, clear).filter((table) => !before.has(table));
      seen.set(clause, before);
      for (const table of tables) before.add(table);
      const read = tables.flatMap((table) => readsByOthers(file).get(table) ?? [])[0];
      const fill = read && fillAfter(file, clause, tables, clear);
      const spot = fill && project && spotOf(file, clear);
      // While its process starts, the table was empty before.
      if (!fill || (spot && onEveryWayTo(project.code, spot, isAtStart))) continue;
      told.add(clause);
      const end = functionClauseOf(file, fill) === clause ? fill.range.start : clause.clause.range.end;
      const between = callsIn(file, clause).filter(({ range }) => clear.range.start < range.start && range.start < end);
      yield {
        range: clear.range,
        // From memory the rows are back in microseconds.
        ...(!(project && between.some((call) => findIn(waits, project.code, file, call))) && { severity: 'info' as const }),
        message:
          'Non-atomic ETS refresh: readers see missing rows between this delete and the last insert. Insert the new rows first, then delete the stale ones.',
        suggestions: () => refillSuggestions(file, clear, fill),
        related: [
          { message: 'The table is refilled here.', range: fill.range },
          { message: 'Other processes read the table here.', range: read.range },
        ],
      };
    }
  },
} satisfies Rule;

/** Calls that take long: another system or the database is asked for the new rows. */
const waits = searchFor(clientOr('Repo'), (code, step) => /^(?:asks another system|reads rows)$/.test(libraryOf(code, step)?.does ?? ''));

/** The tables that a call may be for: by their names where they are written in the file, else by where they are created. */
function tablesOf(file: FileFacts, { args: [table] }: Call): readonly (string | Call)[] {
  const names = table ? namesOf(file, table) : [];
  const created = table && names.length === 0 ? tableOf(file, table) : undefined;
  return created ? [created] : names;
}

const namesOf = (file: FileFacts, table: Expr): readonly string[] =>
  originsOf(file, table).flatMap((origin) => {
    if (origin.kind === 'parameter') {
      const usual = origin.path.length === 0 ? origin.clause.defaults.get(origin.index) : undefined;
      return usual ? namesOf(file, usual) : [];
    }
    return (origin.kind === 'constant' && constantOf(file, origin.at)) || [];
  });

/** By the table: where a process reads it that is not its only one, in a function that does not fill it with what it misses. */
const readsByOthers = onceFor((file: FileFacts): ReadonlyMap<string | Call, Call> => {
  const found = new Map<string | Call, Call>();
  const filling = groupBy(callsTo(file, inserts), (insert) => functionClauseOf(file, insert));
  const looked = new Set<string | Call>();
  for (const read of callsTo(file, reads)) {
    const fresh = tablesOf(file, read).filter((table) => !looked.has(table));
    if (fresh.length === 0 || isInOwnProcess(file, read)) continue;
    const filled = new Set(filling.get(functionClauseOf(file, read))?.flatMap((insert) => tablesOf(file, insert)));
    for (const table of fresh) {
      looked.add(table);
      if (!filled.has(table)) found.set(table, read);
    }
  }
  return found;
});

/** Where rows are put into one of the tables after a call: in the same function, or in one that it calls then. */
function fillAfter(file: FileFacts, clause: FunctionClause, tables: readonly (string | Call)[], clear: Call): Call | undefined {
  const later = callsIn(file, clause).filter((call) => precedes(file, clear, call));
  const run = new Set(exprsRunBy(file, later));
  return callsTo(file, inserts).find(
    (insert) => run.has(insert) && hasMany(file, insert) && tablesOf(file, insert).some((table) => tables.includes(table)),
  );
}

/** Several rows, or one in a loop. */
function hasMany(file: FileFacts, insert: Call): boolean {
  const rows = insert.args[1] && definitionOf(file, insert.args[1]);
  return rows?.kind !== 'tuple' || runInLoops(file).has(insert);
}

const runInLoops = onceFor((file: FileFacts) => {
  const loops = file.exprs.filter(({ kind }) => kind === 'fn' || kind === 'for');
  return new Set(exprsRunBy(file, loops));
});
