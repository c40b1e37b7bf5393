import { isSumOf, type LostUpdate, lostUpdates } from '../../analysis/stores/lost-updates';
import { codeAround } from '../../analysis/summaries/project-code';
import { type Binding, bindingOf, usesOf } from '../../analysis/values/bindings';
import { type FileFacts, functionClauseOf, groupBy, parentOf, textOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { replace } from '../../lint/fix';
import type { Fix, Rule } from '../../lint/rule';
import { usesOfValue } from '../../project/usage/remote';
import type { TextEdit } from '../../text/positions';
import { isCounter, isRate } from './analysis/ets-counters';
import { etsApi, isWritableByMany } from './analysis/stores';
import { unlessOneWriter } from './analysis/writers';
import { lostUpdateSuggestions } from './edits/lost-update';

export default {
  id: 'ets-read-modify-write',
  summary: 'An ETS value is read, changed and written back while other processes can do the same.',
  category: 'consistency',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  rationale: `
    Each ETS operation is atomic, but a sequence of two is not. When two processes read 41 and both insert 42, one increment is lost: a rate limiter
    lets too much through, a quota is never reached, or a balance is wrong. It happens only under load, so tests pass.

    Reported when the inserted value is computed from the one read under the same key, and several processes can write the table: it is public, or it
    is named and any process can call the function. Not reported in callbacks of the single process that owns the table, under a lock, or for
    memoisation, where the inserted value does not depend on the old one.

    It is a warning for a counter or balance that \`:ets.update_counter\` can maintain or whose write is guarded by a check. Other sums, such as token
    buckets and statistics, are information. Other changes, such as appending to a list, are reported only in the strict profile.

    The fix uses \`:ets.update_counter\` where a constant is added and the result of the insert is unused. Otherwise the suggestion is
    \`:ets.update_counter\` where the code only adds, or a compare-and-swap with \`:ets.select_replace\` and a retry. A node-local lock is the last
    resort. It is not offered for token buckets or on request paths, where it would serialize all callers.`,
  references: ['https://www.erlang.org/doc/apps/stdlib/ets.html#update_counter/4', 'https://github.com/ExHammer/hammer/issues/129'],
  examples: [
    {
      title: 'A counter, missing at first',
      bad: `
        defmodule Hits do
          def new, do: :ets.new(:hits, [:named_table, :public])

          def hit(page) do
            case :ets.lookup(:hits, page) do
              [{_, count}] -> :ets.insert(:hits, {page, count + 1})
              #               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              [] -> :ets.insert(:hits, {page, 1})
            end

            :ok
          end
        end`,
      good: `
        defmodule Hits do
          def new, do: :ets.new(:hits, [:named_table, :public])

          def hit(page) do
            :ets.update_counter(:hits, page, {2, 1}, {page, 0})

            :ok
          end
        end`,
    },
    {
      title: 'An existing counter',
      bad: `
        def take(table, id) do
          [{^id, left}] = :ets.lookup(@quota, id)
          :ets.insert(@quota, {id, left - 1})
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          table
        end`,
      good: `
        def take(table, id) do
          :ets.update_counter(@quota, id, {2, -1})
          table
        end`,
    },
    {
      title: 'A list that grows',
      severity: 'info',
      strict: true,
      bad: `
        def subscribe(topic, pid) do
          pids =
            case :ets.lookup(:subscribers, topic) do
              [{_, pids}] -> pids
              [] -> []
            end

          :ets.insert(:subscribers, {topic, [pid | pids]})
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'An amount that is not a constant',
      bad: `
        def add(page, views) do
          count = :ets.lookup_element(:hits, page, 2)
          :ets.insert(:hits, {page, count + views})
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          :ok
        end`,
      suggested: [
        `
        def add(page, views) do
          :ets.update_counter(:hits, page, {2, views})
          :ok
        end`,
        `
        def add(page, views) do
          :global.trans(
            {{:hits, page}, self()},
            fn ->
              count = :ets.lookup_element(:hits, page, 2)
              :ets.insert(:hits, {page, count + views})
            end,
            [node()]
          )

          :ok
        end`,
      ],
    },
    {
      title: 'A token bucket',
      severity: 'info',
      bad: `
        def allow?(key, now, rate) do
          [{_, tokens, last}] = :ets.lookup(:buckets, key)
          available = tokens + (now - last) * rate

          if available >= 1 do
            :ets.insert(:buckets, {key, available - 1, now})
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            true
          else
            false
          end
        end`,
      suggested: [
        `
        def allow?(key, now, rate) do
          [{_, tokens, last} = old_row] = :ets.lookup(:buckets, key)
          available = tokens + (now - last) * rate

          if available >= 1 do
            new_row = {key, available - 1, now}

            if :ets.select_replace(:buckets, [{old_row, [], [{:const, new_row}]}]) == 1 do
              true
            else
              allow?(key, now, rate)
            end
          else
            false
          end
        end`,
      ],
    },
    {
      title: 'Memoisation: the value does not depend on the old one',
      good: `
        def cached(key, fun) do
          case :ets.lookup(:cache, key) do
            [{_, value}] ->
              value

            [] ->
              value = fun.()
              :ets.insert(:cache, {key, value})
              value
          end
        end`,
    },
    {
      title: 'Only the owner writes',
      good: `
        defmodule Counter do
          use GenServer

          def init(_), do: {:ok, :ets.new(:counts, [:named_table, :protected])}

          def handle_call({:hit, key}, _from, table) do
            [{_, n}] = :ets.lookup(:counts, key)
            :ets.insert(:counts, {key, n + 1})
            {:reply, :ok, table}
          end
        end`,
    },
    {
      title: 'Under a lock',
      good: `
        def add(key) do
          :global.trans({{:counts, key}, self()}, fn ->
            [{_, n}] = :ets.lookup(:counts, key)
            :ets.insert(:counts, {key, n + 1})
          end)
        end`,
    },
    { title: 'One operation', good: ':ets.update_counter(:hits, page, {2, 1}, {page, 0})' },
    {
      title: 'Every caller holds a lock',
      project: {
        'lib/shop.ex': 'defmodule Shop do\n  def add(id, item), do: :global.trans({id, self()}, fn -> Carts.add(id, item) end)\nend',
      },
      good: `
        defmodule Carts do
          def add(id, item) do
            [{_, items}] = :ets.lookup(:carts, id)
            :ets.insert(:carts, {id, [item | items]})
          end
        end`,
    },
  ],
  triggers: { calls: [':ets.insert/2', ':ets.update_element/3'] },

  *check(file, { project }) {
    const updates = lostUpdates(file, etsApi(file));
    const shared = updates.filter(({ write }) => write.store && isWritableByMany(file, write.store));
    for (const ofRead of groupBy(shared, ({ read }) => read.call).values()) {
      const counter = ofRead.some((each) => isRate(file, each)) ? undefined : ofRead.find((each) => isCounter(file, each));
      const sum = counter ?? ofRead.find(({ read, write }) => isSumOf(file, write.value, read.call));
      const update = sum ?? (ofRead[0] as LostUpdate);
      const { read, write } = update;
      const fix = useUpdateCounter(file, update);
      const remedy = counter ? '`:ets.update_counter/4`' : '`:ets.select_replace/2` with a retry';
      yield {
        range: write.call.range,
        about: `write ${write.call.id}`,
        message: `Lost update: \`${read.call.name}\` followed by \`${write.call.name}\` is not atomic. Use ${remedy}, or let one process write.`,
        ...(!counter && { severity: 'info' }),
        ...(!sum && { strict: true }),
        related: [{ message: 'The value is looked up here.', range: read.call.range }],
        ...(fix ? { fix } : { suggestions: () => lostUpdateSuggestions(codeAround(file, project), file, update, updates, project) }),
        ...unlessOneWriter(file, write.call, project),
      };
    }
  },
} satisfies Rule;

/** `count + n` or `count - n` of a looked up column becomes one `:ets.update_counter`. */
function useUpdateCounter(file: FileFacts, { read, write }: LostUpdate): Fix | undefined {
  const row = write.call.args[1];
  if (!write.store || !write.key || row?.kind !== 'tuple' || row.items.length !== 2 || row.items[1] !== write.value) return undefined;
  const step = additionOf(write.value);
  const binding = step && bindingOf(file, step.counter);
  const column = binding?.source.from === 'value' && binding.source.expr === read.call ? binding.source.path[1] : undefined;
  if (!binding || !step || column?.step !== 'tuple' || column.index !== 1 || column.size !== 2 || usesOf(file, binding).length !== 1)
    return undefined;
  const place = `${textOf(file, write.store.range)}, ${textOf(file, write.key.range)}, {2, ${step.by}}`;
  const edits = matchedShape(file, binding, read.call, write.call, place) ?? caseShape(file, read.call, write, step.by, place);
  return edits && { title: 'Use `:ets.update_counter`', edits };
}

function additionOf(value: Expr): { readonly counter: Extract<Expr, { kind: 'variable' }>; readonly by: number } | undefined {
  if (value.kind !== 'binary' || (value.operator !== '+' && value.operator !== '-')) return undefined;
  const { left, right } = value;
  if (left.kind === 'variable' && right.kind === 'integer')
    return { counter: left, by: value.operator === '+' ? right.value : -right.value };
  return right.kind === 'variable' && left.kind === 'integer' && value.operator === '+' ? { counter: right, by: left.value } : undefined;
}

/** Whether somebody sees the value: `:ets.insert` answers `true`, `:ets.update_counter` the new count. */
function isAnswer(file: FileFacts, e: Expr): boolean {
  return usesOfValue(file, e).some((use) => use.kind !== 'unused');
}

/** `[{_, n}] = :ets.lookup(…)` on a line of its own, then the insert. */
function matchedShape(file: FileFacts, binding: Binding, read: Expr, insert: Expr, place: string): readonly TextEdit[] | undefined {
  const match = parentOf(file, read);
  if (isAnswer(file, insert)) return undefined;
  if (match?.kind !== 'match' || match.value !== read || parentOf(file, match)?.kind !== 'block' || binding.clause) return undefined;
  const start = file.text.lastIndexOf('\n', match.range.start - 1) + 1;
  const end = file.text.indexOf('\n', match.range.end) + 1;
  if (end === 0 || file.text.slice(start, match.range.start).trim() !== '' || file.text.slice(match.range.end, end).trim() !== '')
    return undefined;
  return [replace({ start, end }, ''), replace(insert.range, `:ets.update_counter(${place})`)];
}

/** `case :ets.lookup(…) do [{_, n}] -> insert n + 1; [] -> insert 1 end`. */
function caseShape(file: FileFacts, read: Expr, write: LostUpdate['write'], by: number, place: string): readonly TextEdit[] | undefined {
  const branch = parentOf(file, read);
  if (branch?.kind !== 'case' || branch.subject !== read || branch.clauses.length !== 2 || isAnswer(file, branch)) return undefined;
  const other = branch.clauses.find((c) => c.body !== write.call);
  const first = other?.body;
  const [pattern] = other?.patterns ?? [];
  if (
    pattern?.kind !== 'list' ||
    pattern.items.length > 0 ||
    other?.guard ||
    !branch.clauses.some((c) => c.body === write.call && !c.guard)
  )
    return undefined;
  if (first?.kind !== 'call' || `${first.module}.${first.name}` !== ':ets.insert') return undefined;
  const row = first.args[1];
  const initial = row?.kind === 'tuple' && row.items.length === 2 ? row.items[1] : undefined;
  if (initial?.kind !== 'integer' || !write.key || functionClauseOf(file, branch) === undefined) return undefined;
  const key = textOf(file, write.key.range);
  return [replace(branch.range, `:ets.update_counter(${place}, {${key}, ${initial.value - by}})`)];
}
