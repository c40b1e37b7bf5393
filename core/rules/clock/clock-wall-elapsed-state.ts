import { clockReads } from '../../analysis/known-functions';
import { type FileFacts, moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Finding, Rule } from '../../lint/rule';
import { clockField, differencesIn, differenceText, fieldReads, isReading, leaves, readingOf } from './shared/clocks';
import { leaseWordsAround } from './shared/lease-words';
import { livesInThisRun } from './shared/persisted-fields';
import { type Purpose, purposeOf } from './shared/purposes';

export default {
  id: 'clock-wall-elapsed-state',
  summary: 'A field of a process or struct keeps a wall-clock reading to measure elapsed time with.',
  category: 'time',
  severity: 'info',
  rationale: `
    When the wall clock is stepped between the two readings, the heartbeat looks hours old and the connection is torn down, or it looks younger than
    zero and is never checked again. Both readings are made by the same process, so monotonic time serves it better.

    Reported when every place of the module that sets the field sets it to a wall-clock reading, and nothing sends, stores or shows the
    field: then the date itself is wanted, and a second, monotonic field is the way. A time that only ends in a log line, a text or a metric is
    for the strict profile. Silent where the struct begins with a number, for names that a schema of the project declares, which are dates of the database, and, outside of processes, for fields
    that other modules set, too.

    There is no fix: whoever else reads the field has to change with it.`,
  references: ['https://hexdocs.pm/elixir/System.html#module-time', 'https://www.erlang.org/doc/apps/erts/time_correction.html'],
  examples: [
    {
      title: 'A connection keeps its last heartbeat',
      bad: `
        defmodule Connection do
          use GenServer

          def init(_), do: {:ok, %{last_seen: System.system_time(:second)}}

          def handle_cast(:heartbeat, state) do
            {:noreply, %{state | last_seen: System.system_time(:second)}}
          end

          def handle_info(:tick, state) do
            if System.system_time(:second) - state.last_seen > 30 do
             # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              {:stop, :timeout, state}
            else
              {:noreply, state}
            end
          end
        end`,
      good: `
        defmodule Connection do
          use GenServer

          def init(_), do: {:ok, %{last_seen: System.monotonic_time(:second)}}

          def handle_cast(:heartbeat, state) do
            {:noreply, %{state | last_seen: System.monotonic_time(:second)}}
          end

          def handle_info(:tick, state) do
            if System.monotonic_time(:second) - state.last_seen > 30 do
              {:stop, :timeout, state}
            else
              {:noreply, state}
            end
          end
        end`,
    },
    {
      title: 'Bound by a pattern, set with assign',
      bad: `
        defmodule DeviceSocket do
          def connected(socket), do: assign(socket, :last_ping, DateTime.utc_now())

          defp due?(%{assigns: %{last_ping: last_ping}}) do
            DateTime.diff(DateTime.utc_now(), last_ping) > 60
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
    },
    {
      title: 'The date itself is published',
      good: `
        defmodule Job do
          use GenServer

          def init(_), do: {:ok, %{started_at: DateTime.utc_now()}}

          def handle_info(:report, state) do
            Phoenix.PubSub.broadcast(App.PubSub, "jobs", {:running_since, state.started_at})
            {:noreply, Map.put(state, :age, DateTime.diff(DateTime.utc_now(), state.started_at))}
          end
        end`,
    },
    {
      title: 'A column of the database',
      path: 'lib/shop/phones.ex',
      project: {
        'lib/shop/phone.ex':
          'defmodule Shop.Phone do\n  use Ecto.Schema\n\n  schema "phones" do\n    field :last_attempt_at, :utc_datetime\n  end\nend',
      },
      good: `
        defmodule Shop.Phones do
          def attempt(phone), do: Repo.update(Phone.changeset(phone, %{last_attempt_at: DateTime.utc_now()}))
          def due?(phone), do: DateTime.diff(DateTime.utc_now(), phone.last_attempt_at) > 60
        end`,
    },
    {
      title: 'What another module makes',
      path: 'lib/shop/errors_controller.ex',
      project: {
        'lib/shop/errors.ex': 'defmodule Shop.Errors do\n  def note(error), do: %{error: error, at: DateTime.utc_now()}\nend',
      },
      good: `
        defmodule Shop.ErrorsController do
          def recent?(error), do: DateTime.diff(DateTime.utc_now(), error.at) < 3600
          def health, do: %{status: :ok, at: DateTime.utc_now()}
        end`,
    },
    {
      title: 'The field comes from outside',
      good: `
        defmodule Session do
          use GenServer

          def init(row), do: {:ok, %{created: row.created}}
          def handle_call(:age, _from, s), do: {:reply, System.system_time(:second) - s.created, s}
        end`,
    },
  ],
  triggers: { calls: clockReads.wall, pattern: differenceText },

  *check(file, context) {
    const reported = new Set<number>();
    for (const { expr, left, right } of differencesIn(file)) {
      for (const [now, then] of [
        [left, right],
        [right, left],
      ] as const) {
        if (reported.has(expr.id) || moduleOf(file, expr)?.schema) continue;
        if (!isReading(file, now, 'wall') && !clockField(file, now, 'wall', false)) continue;
        const field = clockField(file, then, 'wall', false);
        if (!field || leaseWordsAround(file, expr, then) || !livesInThisRun(file, then, field.name, context.project)) continue;
        const reads = fieldReads(file, then, field.name);
        if (reads.some((read) => leaves(file, read)) || !startsEmpty(file, then, field.name)) continue;
        reported.add(expr.id);
        yield {
          range: expr.range,
          ...weight([expr, ...reads].map((e) => purposeOf(file, e))),
          message: message(field.name),
          related: field.writes
            .slice(0, 3)
            .map((w) => ({ message: `\`${field.name}\` is set here.`, range: readingOf(file, w)?.range ?? w.range })),
        };
      }
    }
  },
} satisfies Rule;

/** Whether the struct begins without a time: a default of 0 is long ago for the wall clock, and may be in the future of the monotonic one. */
function startsEmpty(file: FileFacts, e: Expr, name: string): boolean {
  const initial = moduleOf(file, e)?.struct?.get(name);
  return initial === undefined || (initial.kind === 'atom' && initial.value === 'nil');
}

/** Only for the strict profile where all is shown to people. */
const weight = (purposes: readonly (Purpose | undefined)[]): Pick<Finding, 'strict'> =>
  purposes.every((purpose) => purpose === 'shown') ? { strict: true } : {};

function message(fields: string): string {
  return `If the clock jumps, this elapsed time is wrong. Measure it with \`System.monotonic_time/1\`, not with the date in \`${fields}\`.`;
}
