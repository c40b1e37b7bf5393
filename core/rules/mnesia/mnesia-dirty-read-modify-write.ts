import { spotOf } from '../../analysis/calls/call-graph';
import { entriesOf, isOneOff, isRunByMany } from '../../analysis/processes/entry-points';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import type { FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { isAlone, rowUpdates } from './analysis/mnesia';
import { helperUpdates } from './analysis/mnesia-helper-updates';
import { transactionSuggestions } from './edits/mnesia-transaction';

export default {
  id: 'mnesia-dirty-read-modify-write',
  summary: 'A Mnesia row is read, changed and written back without a transaction around both.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Dirty operations take no locks, on this node or on other replicas. Two processes read the same row, both change it and both write, so one update
    is lost. Replicas on different nodes may even diverge.

    Do both in \`:mnesia.transaction/1\` and read with \`:mnesia.read(table, key, :write)\`, so that the second process waits for the first. For a
    counter, \`:mnesia.dirty_update_counter/3\` is atomic. A dirty operation takes no lock inside a transaction either, and a row read before the
    transaction may be stale when it is written.

    It is information where only server callbacks, a Mix task or a migration run the code, and where a table's only update copies all columns except
    the one it changes.

    Not reported where the written row does not depend on the one that was read, under a lock, or in the callbacks of a single process.

    The suggestion puts the statements from the read to the write into a transaction and keeps the function's return value. Mnesia may run a
    transaction several times, so it is not offered where those statements send a message or have another side effect.`,
  references: [
    'https://www.erlang.org/doc/apps/mnesia/mnesia_chap4.html#dirty-operations',
    'https://www.erlang.org/doc/apps/mnesia/mnesia.html#dirty_update_counter/3',
  ],
  examples: [
    {
      title: 'An account',
      bad: `
        def withdraw(id, amount) do
          [{:accounts, ^id, balance}] = :mnesia.dirty_read(:accounts, id)
          :mnesia.dirty_write({:accounts, id, balance - amount})
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def withdraw(id, amount) do
          {:atomic, result} =
            :mnesia.transaction(fn ->
              [{:accounts, ^id, balance}] = :mnesia.read(:accounts, id, :write)
              :mnesia.write({:accounts, id, balance - amount})
            end)

          result
        end`,
      ],
    },
    {
      title: 'The record is changed in place',
      severity: 'info',
      bad: `
        def hide(id) do
          [row] = :mnesia.dirty_read({:articles, id})
          :mnesia.dirty_write(:articles, put_elem(row, 3, :hidden))
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'In a dirty activity',
      bad: `
        def add(key, item) do
          :mnesia.async_dirty(fn ->
            [{:carts, key, items}] = :mnesia.read(:carts, key)
            :mnesia.write({:carts, key, [item | items]})
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end)
        end`,
      suggested: [
        `
        def add(key, item) do
          :mnesia.activity(:transaction, fn ->
            [{:carts, key, items}] = :mnesia.read(:carts, key, :write)
            :mnesia.write({:carts, key, [item | items]})
          end)
        end`,
      ],
    },
    {
      title: 'Read before the transaction',
      bad: `
        def withdraw(id, amount) do
          [{:accounts, ^id, balance}] = :mnesia.dirty_read(:accounts, id)

          :mnesia.transaction(fn ->
            :mnesia.write({:accounts, id, balance - amount})
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end)
        end`,
      suggested: [
        `
        def withdraw(id, amount) do
          :mnesia.transaction(fn ->
            [{:accounts, ^id, balance}] = :mnesia.read(:accounts, id, :write)
            :mnesia.write({:accounts, id, balance - amount})
          end)
        end`,
      ],
    },
    {
      title: 'Both in a transaction',
      good: `
        def withdraw(id, amount) do
          :mnesia.transaction(fn ->
            [{:accounts, ^id, balance}] = :mnesia.read(:accounts, id, :write)
            :mnesia.write({:accounts, id, balance - amount})
          end)
        end`,
    },
    {
      title: 'A dirty pre-check, repeated in the transaction',
      good: `
        def withdraw(id, amount) do
          [{:accounts, ^id, seen}] = :mnesia.dirty_read(:accounts, id)

          :mnesia.transaction(fn ->
            [{:accounts, ^id, balance}] = :mnesia.wread({:accounts, id})
            if balance == seen, do: :mnesia.write({:accounts, id, seen - amount})
          end)
        end`,
    },
    {
      title: 'A new value, and a counter',
      good: `
        def rename(id, name) do
          case :mnesia.dirty_read(:users, id) do
            [] -> {:error, :unknown}
            [_user] -> :mnesia.dirty_write({:users, id, name})
          end
        end

        def hit(page), do: :mnesia.dirty_update_counter(:hits, page, 1)`,
    },
    {
      title: 'A different key is a different row',
      good: `
        def move(from, to) do
          [row] = :mnesia.dirty_read({:connections, from})
          :mnesia.dirty_write(put_elem(row, 1, to))
          :mnesia.dirty_delete({:connections, from})
        end`,
    },
    {
      title: 'One process',
      good: `
        defmodule Ledger do
          use GenServer

          def init(_opts), do: {:ok, nil}

          def handle_call({:withdraw, id, amount}, _from, state) do
            [{:accounts, ^id, balance}] = :mnesia.dirty_read(:accounts, id)
            {:reply, :mnesia.dirty_write({:accounts, id, balance - amount}), state}
          end
        end`,
    },
    {
      title: 'What follows the write stays outside',
      bad: `
        def take(sku) do
          [{:stock, ^sku, count}] = :mnesia.dirty_read({:stock, sku})
          left = count - 1
          :mnesia.dirty_write(:stock, {:stock, sku, left})
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          send(Shop.Shelf, {:left, sku, left})
          {:ok, left}
        end`,
      suggested: [
        `
        def take(sku) do
          {:atomic, left} =
            :mnesia.transaction(fn ->
              [{:stock, ^sku, count}] = :mnesia.wread({:stock, sku})
              left = count - 1
              :mnesia.write(:stock, {:stock, sku, left}, :write)
              left
            end)

          send(Shop.Shelf, {:left, sku, left})
          {:ok, left}
        end`,
      ],
    },
    {
      title: 'A retry would send the message twice',
      bad: `
        def take(sku) do
          [{:stock, ^sku, count}] = :mnesia.dirty_read(:stock, sku)
          send(Shop.Shelf, {:taken, sku})
          :mnesia.dirty_write({:stock, sku, count - 1})
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [],
    },
    {
      title: 'The read and the write are in helpers',
      bad: `
        defmodule Scores do
          def award(id) do
            id |> load() |> add_points(10) |> save()
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end

          defp load(id), do: hd(:mnesia.dirty_read(:scores, id))
          defp add_points(row, n), do: put_elem(row, 2, elem(row, 2) + n)
          defp save(row), do: :mnesia.dirty_write(row)
        end`,
      suggested: [
        `
        defmodule Scores do
          def award(id) do
            {:atomic, result} =
              :mnesia.transaction(fn ->
                id |> load() |> add_points(10) |> save()
              end)

            result
          end

          defp load(id), do: hd(:mnesia.read(:scores, id, :write))
          defp add_points(row, n), do: put_elem(row, 2, elem(row, 2) + n)
          defp save(row), do: :mnesia.write(row)
        end`,
      ],
    },
    {
      title: 'A public helper must keep working outside of a transaction',
      bad: `
        defmodule Scores do
          def double(row), do: put_elem(row, 2, elem(row, 2) * 2)
          def load(id), do: hd(:mnesia.dirty_read(:scores, id))

          def boost(id), do: :mnesia.dirty_write(double(load(id)))
          #                  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [],
    },
  ],
  triggers: { calls: [':mnesia.dirty_write', ':mnesia.write'] },

  *check(file, { project }) {
    const updates = [...rowUpdates(file), ...helperUpdates(file)];
    for (const update of updates) {
      const { read, write, kind } = update;
      yield {
        range: write.range,
        ...((isAlone(file, update, updates) || !mayRunConcurrently(codeAround(file, project), file, write)) && {
          severity: 'info' as const,
        }),
        message:
          kind === 'outside'
            ? 'Lost update: the row was read before this transaction, so concurrent writes are overwritten. Read it inside, with `:mnesia.read(table, key, :write)`.'
            : 'Lost update: a dirty read followed by a write is not atomic. Do both in `:mnesia.transaction/1`, with a write lock.',
        related: [{ message: 'The row is read here.', range: read.range }],
        suggestions: () => transactionSuggestions(file, update),
      };
    }
  },
} satisfies Rule;

/** A function that nothing calls yet may get any number of callers. */
function mayRunConcurrently(code: Code, file: FileFacts, write: Call): boolean {
  if (isRunByMany(code, file, write)) return true;
  return !isOneOff(file, write) && entriesOf(code, spotOf(file, write)).some(({ kind }) => kind !== 'callback');
}
