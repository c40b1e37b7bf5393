import { clockReads } from '../../analysis/values/known-functions';
import type { Rule } from '../../lint/rule';
import { outsideWords } from './analysis/lease-words';
import { localChecksIn, recordedAt } from './analysis/local-checks';
import { purposeOf } from './analysis/purposes';
import { recordedTimeOf } from './analysis/time-checks';
import { monotonicSuggestions } from './edits/monotonic';

export default {
  id: 'clock-wall-local-deadline',
  summary: 'A deadline that only this VM uses is kept in wall-clock time.',
  category: 'time',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    When the wall clock is stepped forward, every entry expires at once. When it is stepped back, nothing expires until it has caught up. Monotonic
    time has neither problem.

    Reported once for each time that the module itself records and later compares with the wall clock, in a variable, an argument, process state, a
    map, an Agent or an ETS table. It is a warning in a failure detector, where events refresh the time and its expiry removes or stops something, or
    marks it down.

    A deadline that leaves the module is not reported, because other code may need the date. That covers a deadline that is sent, persisted, passed to
    another module or to a dynamic call, or returned from the module's storage to another module. Also not reported: deadlines computed elsewhere,
    certificates, tokens, replay windows, and queries that return dated rows.

    The suggestion changes both the readings that set the deadline and those that check it. Where the date is also shown or returned, it records
    monotonic time in a second field.`,
  references: ['https://hexdocs.pm/elixir/System.html#module-time'],
  examples: [
    {
      title: 'A retry loop',
      bad: `
        defmodule Retry do
          def run(fun), do: loop(fun, System.system_time(:millisecond) + 5_000)

          defp loop(fun, deadline) do
            if System.system_time(:millisecond) < deadline do
             # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              fun.() || loop(fun, deadline)
            else
              :timeout
            end
          end
        end`,
      good: `
        defmodule Retry do
          def run(fun), do: loop(fun, System.monotonic_time(:millisecond) + 5_000)

          defp loop(fun, deadline) do
            if System.monotonic_time(:millisecond) < deadline do
              fun.() || loop(fun, deadline)
            else
              :timeout
            end
          end
        end`,
      suggested: [
        `
        defmodule Retry do
          def run(fun), do: loop(fun, System.monotonic_time(:millisecond) + 5_000)

          defp loop(fun, deadline) do
            if System.monotonic_time(:millisecond) < deadline do
              fun.() || loop(fun, deadline)
            else
              :timeout
            end
          end
        end`,
      ],
    },
    {
      title: 'A column of a local table',
      bad: `
        defmodule Cache do
          def new, do: :ets.new(:cache, [:named_table, :public])

          def put(key, value) do
            :ets.insert(:cache, {key, value, System.system_time(:second) + 30})
          end

          def get(key) do
            case :ets.lookup(:cache, key) do
              [{_, value, expires}] ->
                if expires > System.system_time(:second), do: value
                #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              [] -> nil
            end
          end
        end`,
    },
    {
      title: 'The deadline is sent to other nodes, which share only the wall clock',
      good: `
        defmodule Breaker do
          def open(key) do
            until = System.system_time(:second) + 30
            :ets.insert(:breakers, {key, until})
            :erpc.multicast(Node.list(), __MODULE__, :opened, [key, until])
          end

          def open?(key) do
            [{_, until}] = :ets.lookup(:breakers, key)
            until > System.system_time(:second)
          end
        end`,
    },
    { title: 'The deadline is set elsewhere', good: `if token.expires_at > System.system_time(:second), do: :valid` },
  ],
  triggers: {
    calls: clockReads.wall,
    pattern:
      /\.(?:diff|compare|after\?|before\?)|(?:system|os)_time|to_unix|:(?:os|erlang|calendar)\.|now(?:\(\))? *[<>]|[<>]=? *(?:\w+\.)?\w*now/,
  },

  *check(file, { project }) {
    for (const check of localChecksIn(file, project)) {
      if (check.isEscaping || (check.isDifference && check.trace.shifts.size === 0) || outsideWords(file, check.time)) continue;
      const { isLiveness } = check;
      yield {
        range: check.expr.range,
        message: isLiveness
          ? 'Liveness checked against the wall clock: a clock step (such as from NTP) fires the timeout early or late. Use `System.monotonic_time/1`.'
          : 'Local deadline in wall-clock time: a clock step makes it expire early or late. Use `System.monotonic_time/1`.',
        ...(isLiveness && { severity: 'warning' }),
        ...(purposeOf(file, check.expr) === 'shown' && { strict: true }),
        about: recordedTimeOf(file, check),
        related: recordedAt(check),
        suggestions: () => monotonicSuggestions(file, check, project),
      };
    }
  },
} satisfies Rule;
