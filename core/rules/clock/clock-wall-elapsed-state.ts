import { clockReads } from '../../analysis/values/known-functions';
import type { Rule } from '../../lint/rule';
import { differenceText } from './analysis/clocks';
import { localChecksIn, recordedAt } from './analysis/local-checks';
import { recordedTimeOf } from './analysis/time-checks';
import { monotonicSuggestions } from './edits/monotonic';

export default {
  id: 'clock-wall-elapsed-state',
  summary: 'A process or struct stores a wall-clock reading and measures elapsed time from it.',
  category: 'time',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    If the wall clock is stepped between the two readings, a heartbeat looks hours old and the connection is closed, or its age is negative and it
    does not time out. The same process takes both readings, so it can use monotonic time.

    Reported once for each time that the module itself records in process state, a field, a map, a tuple, an Agent or an ETS table. It is a warning in
    a failure detector, where events refresh the time and its expiry removes or stops something, or marks it down. It is information for an age, a
    throttle or a duration that is only logged.

    A time that leaves the module is information and has no suggestion, because other code may need the date. That covers a time passed to another
    module or to a dynamic call, or returned from the module's storage to another module. Not reported: times that are persisted or sent to another
    node, certificates, tokens, replay windows, queries that return dated rows, fields that a schema of the project declares and, outside processes,
    fields that other modules also set.

    The suggestion changes both the readings that record the time and those that check it. Where the date is also shown or returned, it records
    monotonic time in a second field.`,
  references: ['https://hexdocs.pm/elixir/System.html#module-time', 'https://www.erlang.org/doc/apps/erts/time_correction.html'],
  examples: [
    {
      title: 'A connection keeps its last heartbeat',
      severity: 'warning',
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
      suggested: [
        `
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
      ],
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
      title: 'A database column',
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
      title: 'A value that another module builds',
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

  *check(file, { project }) {
    for (const check of localChecksIn(file, project)) {
      const { expr, trace, isLiveness, isEscaping } = check;
      if (!check.isDifference || trace.shifts.size > 0) continue;
      yield {
        range: expr.range,
        message: isLiveness
          ? 'Liveness measured with the wall clock: a clock step (such as from NTP) fires the timeout early or late. Use `System.monotonic_time/1`.'
          : `Elapsed time measured with the wall clock: a clock step makes it negative or far too long. ${isEscaping ? keepDate : 'Use `System.monotonic_time/1`.'}`,
        ...(isLiveness && { severity: 'warning' }),
        about: recordedTimeOf(file, check),
        related: recordedAt(check),
        suggestions: () => (isEscaping ? [] : monotonicSuggestions(file, check, project)),
      };
    }
  },
} satisfies Rule;

const keepDate = 'Keep this date, and add a monotonic reading for the interval.';
