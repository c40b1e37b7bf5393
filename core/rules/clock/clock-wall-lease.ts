import { dependenciesOf } from '../../analysis/values/data-flow';
import { clockReads } from '../../analysis/values/known-functions';
import { wordsOf } from '../../analysis/values/name-words';
import type { FileFacts } from '../../elixir/facts';
import { functionClauseOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { ectoFunctions } from '../../libraries/ecto';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { isReading } from './analysis/clocks';
import { escapes } from './analysis/escapes';
import { decidesLease } from './analysis/lease-words';
import { isStoredByProject } from './analysis/persisted-fields';
import { purposeOf } from './analysis/purposes';
import { recordedTimeOf, type TimeCheck, timeChecksIn } from './analysis/time-checks';
import { traceAll } from './analysis/time-flow';
import { monotonicSuggestions } from './edits/monotonic';
import { skewSuggestions } from './edits/skew';

export default {
  id: 'clock-wall-lease',
  summary: 'The expiry of a lease, lock or leadership is checked against the wall clock.',
  category: 'time',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    A lease guarantees that no other node acts until it expires. If the wall clock decides that, one NTP step breaks the guarantee. After a step back,
    the holder keeps using a lease that has been granted to another node, so there are two leaders. After a step forward, a healthy leader loses its
    lease in the middle of its work.

    The holder should measure with its own monotonic clock, from the moment it *sent* the request, with a margin for drift. The grantor measures with
    its own. Send a duration, never a deadline, because neither clock is meaningful on the other node. Attach a fencing token to every write under the
    lease, because a paused holder does not notice that time has passed.

    Tokens, sessions and user accounts expire on dates set elsewhere. They are not leases and are not reported, nor is a comparison that only affects
    what is displayed or how often something is logged.

    This is a warning unless the code shows that the deadline is set elsewhere or leaves the module: it is sent, persisted, passed to another module
    or to a dynamic call, or returned from the module's storage to another module. The suggestion changes both the readings that set the deadline and
    those that check it, because a wall-clock deadline compared with monotonic time never expires. Where the deadline is set in another file, the
    suggested code reads a new field, such as \`expiry_monotonic\`, and raises until that field is set.

    A lease that several nodes read must stay in wall-clock time. It is reported as information, as is a lease whose deadline other modules pass in.
    The suggestions there add a margin for clock skew, which helps only while the skew stays within it. A shared lease that has such a margin is not
    reported.`,
  references: [
    'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html',
    'https://hexdocs.pm/elixir/System.html#module-time',
  ],
  examples: [
    {
      title: 'A lease is valid until its expiry',
      bad: `
        defmodule Inventory.Lease do
          def grant(holder, ttl) do
            %{holder: holder, expiry: System.system_time(:millisecond) + ttl}
          end

          def valid?(lease) do
            now = System.system_time(:millisecond)
            now < lease.expiry
          # ^^^^^^^^^^^^^^^^^^
          end
        end`,
      good: `
        defmodule Inventory.Lease do
          def grant(holder, ttl) do
            %{holder: holder, expiry: System.monotonic_time(:millisecond) + ttl}
          end

          def valid?(lease) do
            now = System.monotonic_time(:millisecond)
            now < lease.expiry
          end
        end`,
      suggested: [
        `
        defmodule Inventory.Lease do
          def grant(holder, ttl) do
            %{holder: holder, expiry: System.monotonic_time(:millisecond) + ttl}
          end

          def valid?(lease) do
            now = System.monotonic_time(:millisecond)
            now < lease.expiry
          end
        end`,
      ],
    },
    {
      title: 'The expiry is set elsewhere',
      bad: `
        defmodule Lease do
          def valid?(lease) do
            now = System.system_time(:millisecond)
            now < lease.expiry
          # ^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
        defmodule Lease do
          def valid?(lease) do
            now = System.monotonic_time(:millisecond)
            # Set expiry_monotonic on this node: System.monotonic_time(:millisecond) + ttl
            now < lease.expiry_monotonic
          end
        end`,
      ],
    },
    {
      title: 'A lease in Mnesia needs the wall clock, and a margin',
      severity: 'info',
      bad: `
        def lease_held?(name) do
          [{:lease, ^name, expiry}] = :mnesia.dirty_read(:lease, name)
          System.os_time(:millisecond) < expiry
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def lease_held?(name) do
          [{:lease, ^name, expiry}] = :mnesia.dirty_read(:lease, name)
          max_clock_skew_ms = 1_000
          System.os_time(:millisecond) + max_clock_skew_ms < expiry
        end`,
        `
        def lease_held?(name) do
          [{:lease, ^name, expiry}] = :mnesia.dirty_read(:lease, name)
          max_clock_skew_ms = 1_000
          System.os_time(:millisecond) - max_clock_skew_ms < expiry
        end`,
      ],
    },
    {
      title: 'Recognized by the name of the value',
      bad: `
        def leader?(state) do
          DateTime.compare(DateTime.utc_now(), state.leader_until) == :lt
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'A page displays the remaining time',
      good: `
        def describe(lease) do
          if System.system_time(:millisecond) < lease.expiry, do: "held until #{lease.expiry}", else: "free"
        end`,
    },
    {
      title: 'The owner of a lock limits how often it logs',
      good: `
        defmodule Shop.LockOwner do
          require Logger

          def standby(state) do
            if DateTime.diff(DateTime.utc_now(), state.last_notice) > 60 do
              Logger.info("Another node is active")
              %{state | last_notice: DateTime.utc_now()}
            else
              state
            end
          end
        end`,
    },
    {
      title: 'Credentials expire on dates',
      good: `
        defmodule App.Session do
          def valid?(token), do: System.system_time(:second) < token.expires_at
        end`,
    },
    {
      title: 'A locked user account is not a lock',
      good: `
        def locked?(user), do: DateTime.compare(DateTime.utc_now(), user.locked_until) == :lt`,
    },
    {
      title: "Renewed by another node, with that node's timestamp",
      severity: 'info',
      bad: `
        def lease_held?(lease) do
          {:ok, renewed_at, 0} = DateTime.from_iso8601(lease["renewTime"])
          expires_at = DateTime.add(renewed_at, lease["leaseDurationSeconds"])
          DateTime.compare(expires_at, DateTime.utc_now()) == :gt
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'The holder uses its own monotonic clock',
      good: `
        defmodule Inventory.Lease do
          def valid?(lease), do: System.monotonic_time(:millisecond) < lease.expires_at - lease.margin
        end`,
    },
    {
      title: 'Another module passes in the deadline',
      severity: 'info',
      path: 'lib/shop/lease.ex',
      project: { 'lib/shop/sweeper.ex': 'defmodule Shop.Sweeper do\n  def held?(row), do: Shop.Lease.valid?(row.expires_at)\nend' },
      bad: `
        defmodule Shop.Lease do
          def valid?(expires_at), do: System.system_time(:second) < expires_at
          #                           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
  ],
  triggers: {
    calls: clockReads.wall,
    pattern: /(?:(?<![a-z])(?:lease|leader|lock|mutex)|Lease|Leader|Lock|Mutex)(?:s|er|ship)?(?![a-z])/,
  },

  *check(file, { project }) {
    const reported = new Set<Expr>();
    const checks = timeChecksIn(file).filter((check) => {
      const { expr, time } = check;
      if (isReading(file, time, 'wall') || !decidesLease(file, check) || inDatabase(file) || purposeOf(file, expr) === 'shown')
        return false;
      if ([...dependenciesOf(file, expr)].some((e) => reported.has(e))) return false;
      reported.add(expr);
      return true;
    });
    for (const check of checks.sort((a, b) => a.expr.range.start - b.expr.range.start)) {
      const { expr } = check;
      const about = recordedTimeOf(file, check);
      const isLocal = !needsWallClock(file, check, project);
      if (isLocal && !isSetByCallers(file, check, project)) {
        yield { range: expr.range, about, message: localMessage, suggestions: () => monotonicSuggestions(file, check, project) };
      } else if (![...wordsOf(...dependenciesOf(file, expr))].some((word) => word === 'skew' || word === 'drift')) {
        const suggestions = () => [...skewSuggestions(file, check), ...(isLocal ? monotonicSuggestions(file, check, project) : [])];
        yield { range: expr.range, about, severity: 'info', message: isLocal ? givenMessage : sharedMessage, suggestions };
      }
    }
  },
} satisfies Rule;

const localMessage =
  'Lease checked against the wall clock: a clock step can extend it, so two nodes hold it. Time this node’s own deadline with `System.monotonic_time/1`.';
const sharedMessage =
  'Shared lease checked against the local wall clock: with clock skew two nodes can hold it. Allow a margin for skew, and use a fencing token.';

const givenMessage =
  'Lease checked against the wall clock: a clock step makes it expire early or late. Use monotonic time if it stays on this node, or add a skew margin.';

/** Whether other files pass in a deadline that this module never sets. It may then come from a database or from another node. */
function isSetByCallers(file: FileFacts, { expr, trace }: TimeCheck, project: ProjectFacts | undefined): boolean {
  const def = functionClauseOf(file, expr)?.def;
  if (!def || !project || trace.readings.size > 0) return false;
  return project.code.callsTo(`${def.module.name}.${def.name}`).some(({ path }) => path !== file.path);
}

/** Whether the deadline is stored, shared or comes from outside. */
function needsWallClock(file: FileFacts, { expr, trace }: TimeCheck, project: ProjectFacts | undefined): boolean {
  if (trace.isExternal || escapes(file, expr, trace, project) || traceAll(file, [...trace.fields.values()]).isExternal) return true;
  return isStoredByProject(file, expr, [...trace.fields.keys()], project);
}

/** A lease kept in a database is compared with the clock of the database's clients: another matter, and often the only clock there is. */
function inDatabase(file: FileFacts): boolean {
  return [...file.calls.keys()].some((name) => ectoFunctions.test(name));
}
