import { clockReads } from '../../analysis/known-functions';
import { dependenciesOf } from '../../analysis/values';
import { type FileFacts, moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { ectoFunctions } from '../../libraries/ecto';
import type { Rule } from '../../lint/rule';
import { comparisonsIn, differencesIn, isReading } from './shared/clocks';
import { leaseWordsAround, namesOf, outsideWords } from './shared/lease-words';
import { purposeOf } from './shared/purposes';

/** Names of a point in time until which something holds. */
const untilWords = /expir|until|deadline|renew/;

export default {
  id: 'clock-wall-lease',
  summary: 'Whether a lease, lock or leadership still holds is decided by the wall clock.',
  category: 'time',
  severity: 'info',
  rationale: `
    A lease promises that nobody else acts until it has run out, and where the wall clock decides that, one NTP step breaks the promise. Stepped
    back, a holder goes on believing in a lease that the others have given away: two leaders. Stepped forward, a healthy leader loses its lease in
    the middle of the work.

    The holder should count with its own monotonic clock, from the moment at which it *sent* the request, with a margin for drift; the grantor
    with its own. On the wire goes a duration, never a deadline, because neither clock means anything on the other node. And every write under
    the lease carries a fencing token, because a paused holder does not notice that time has passed.

    Tokens, sessions and the accounts of users expire on dates that somebody else sets; those are not leases and not reported. Nor
    is a comparison that only chooses what people are shown.

    There is no fix: it depends on who reads the lease. Monotonic time means nothing in one that several nodes share.`,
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
    },
    {
      title: 'Named by the value',
      bad: `
        def leader?(state) do
          DateTime.compare(DateTime.utc_now(), state.leader_until) == :lt
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'A page tells how long it lasts',
      good: `
        def describe(lease) do
          if System.system_time(:millisecond) < lease.expiry, do: "held until #{lease.expiry}", else: "free"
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
      title: 'Renewed by another node, whose clock it bears',
      bad: `
        def lease_held?(lease) do
          {:ok, renewed_at, 0} = DateTime.from_iso8601(lease["renewTime"])
          expires_at = DateTime.add(renewed_at, lease["leaseDurationSeconds"])
          DateTime.compare(expires_at, DateTime.utc_now()) == :gt
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'The holder counts with its own monotonic clock',
      good: `
        defmodule Inventory.Lease do
          def valid?(lease), do: System.monotonic_time(:millisecond) < lease.expires_at - lease.margin
        end`,
    },
  ],
  triggers: {
    calls: clockReads.wall,
    pattern: [untilWords, /(?:(?<![a-z])(?:lease|leader|lock|mutex)|Lease|Leader|Lock|Mutex)(?:s|ship)?(?![a-z])/],
  },

  *check(file) {
    for (const { expr, left, right } of [
      ...comparisonsIn(file),
      ...differencesIn(file).filter((d) => !isReading(file, d.left, 'wall') || !isReading(file, d.right, 'wall')),
    ]) {
      const [now, until] = isReading(file, left, 'wall') ? [left, right] : isReading(file, right, 'wall') ? [right, left] : [];
      if (!now || !until || isReading(file, until, 'wall') || moduleOf(file, expr)?.schema) continue;
      if (!leaseWordsAround(file, expr, until) || outsideWords(file, until) || !namesTime(file, until) || inDatabase(file)) continue;
      if (purposeOf(file, expr) === 'shown') continue;
      yield { range: expr.range, message: isSetElsewhere(file, until) ? foreignMessage : ownMessage };
    }
  },
} satisfies Rule;

const ownMessage =
  'When a clock jumps, two nodes can hold this lease at once. Let the holder compare `System.monotonic_time/1`, and fence its writes with a number.';
const foreignMessage =
  "Here the holder's clock is compared with this node's: if they differ, two hold the lease. Take it over once it has not changed for its duration.";

/** Whether the time was read from text, and so written by somebody else. */
function isSetElsewhere(file: FileFacts, until: Expr): boolean {
  return [...dependenciesOf(file, until)].some((e) => e.kind === 'call' && e.name === 'from_iso8601' && /DateTime$/.test(e.module ?? ''));
}

function namesTime(file: FileFacts, e: Expr): boolean {
  return namesOf(file, e).some((name) => untilWords.test(name));
}

/** A lease kept in a database is compared with the clock of the database's clients: another matter, and often the only clock there is. */
function inDatabase(file: FileFacts): boolean {
  return [...file.calls.keys()].some((name) => ectoFunctions.test(name));
}
