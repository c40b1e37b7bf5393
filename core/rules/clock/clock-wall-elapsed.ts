import { resultsOf, sameValue } from '../../analysis/values/data-flow';
import { clockReads } from '../../analysis/values/known-functions';
import { allOrigins, originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, parentOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Context, Finding, Related, Rule } from '../../lint/rule';
import {
  type Difference,
  differencesIn,
  differenceText,
  directReading,
  isWallElapsed,
  leaves,
  readersOf,
  readingOf,
} from './analysis/clocks';
import { decidesLease } from './analysis/lease-words';
import { decidesLiveness } from './analysis/liveness';
import { purposeOf } from './analysis/purposes';
import { timeCheckAt } from './analysis/time-checks';
import { elapsedSuggestions, helperSuggestions } from './edits/elapsed';
import { useMonotonicTime } from './edits/monotonic-fix';

const message =
  'Elapsed time measured with the wall clock: a clock step between the readings makes it wrong. Use `System.monotonic_time/1`.';

const keptMessage =
  'Elapsed time measured with the wall clock: a clock step makes it wrong. Keep the date, and measure with `System.monotonic_time/1`.';

const timeOfDayMessage =
  'Elapsed time measured with `Time`: it has no date, so the difference is negative across midnight. Use `System.monotonic_time/1`.';

/** A public function that only reads the clock: the difference may be taken in another file. */
const handsOutTime = /\bdef \w+(?:\(\))?,? do:?\s+[\w.:]*(?:time|timestamp|now)\b/;

export default {
  id: 'clock-wall-elapsed',
  summary: 'Elapsed time is computed from two wall-clock readings.',
  category: 'time',
  severity: 'info',
  hasSuggestions: true,
  fixable: 'safe',
  rationale: `
    The wall clock can jump: NTP steps it, a suspended VM resumes minutes later, or an operator sets it. The difference of two readings is then
    negative or hours long. Retries stop immediately or never, a latency alarm fires for a request that took 3 ms, or a rate limiter lets everything
    through.

    Since OTP 26 the runtime no longer smooths such steps by default (\`+C multi_time_warp\`), which exposes code that seemed to work before. On OTP 26
    or later this is a warning where a comparison or a branch depends on the elapsed time, and otherwise information. It is always a warning where it
    decides a lease or whether a peer is dead, and for a difference of \`Time\` values, which is wrong every midnight. A duration used only in a log
    line, a string or a metric is information.

    Only the difference of *two readings in the same run* is reported. A reading minus a database timestamp, a token's expiry or a constant epoch
    needs the wall clock and is not reported. Nor is a stored time that defaults to a reading, as in \`job.failed_at || now\`.

    The fix replaces both readings, and is offered when nothing else uses them. A result in whole seconds may differ by one through rounding. Where
    the readings are in different functions, a suggestion changes them all. Where the start is also stored or sent as a date, it adds a monotonic
    reading next to it. A public function that only reads the wall clock is reported at its definition when other modules measure with it, so one
    change fixes every caller.`,
  references: ['https://hexdocs.pm/elixir/System.html#module-time', 'https://www.erlang.org/doc/apps/erts/time_correction.html'],
  examples: [
    {
      title: 'Two readings of the system time',
      bad: `
        def timed(fun) do
          start = System.os_time(:millisecond)
          fun.()
          Logger.info("took #{System.os_time(:millisecond) - start} ms")
          #                   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      good: `
        def timed(fun) do
          start = System.monotonic_time(:millisecond)
          fun.()
          Logger.info("took #{System.monotonic_time(:millisecond) - start} ms")
        end`,
    },
    {
      title: 'Dates, with the unit of the difference',
      bad: `
        def run(job) do
          started = DateTime.utc_now()
          job.()
          elapsed = DateTime.diff(DateTime.utc_now(), started, :millisecond)
          #         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          elapsed
        end`,
      good: `
        def run(job) do
          started = System.monotonic_time(:millisecond)
          job.()
          elapsed = System.monotonic_time(:millisecond) - started
          elapsed
        end`,
    },
    {
      title: 'Erlang timestamps',
      bad: `
        def call(conn) do
          before = :os.timestamp()
          conn = next(conn)
          micros = :timer.now_diff(:os.timestamp(), before)
          #        ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          {conn, micros}
        end`,
      good: `
        def call(conn) do
          before = System.monotonic_time(:microsecond)
          conn = next(conn)
          micros = System.monotonic_time(:microsecond) - before
          {conn, micros}
        end`,
    },
    {
      title: 'A unit that only Erlang accepts',
      bad: `
        def call(conn) do
          start = :os.system_time(:milli_seconds)
          conn = next(conn)
          {conn, :os.system_time(:milli_seconds) - start}
          #      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      good: `
        def call(conn) do
          start = System.monotonic_time(:millisecond)
          conn = next(conn)
          {conn, System.monotonic_time(:millisecond) - start}
        end`,
    },
    {
      title: 'The time of day, across midnight',
      bad: `
        def poll(state) do
          started = Time.utc_now()
          fetch(state)
          if Time.diff(Time.utc_now(), started) > 60, do: alarm(), else: state
          #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      severity: 'warning',
    },
    {
      title: 'A failure time that is stored in the database',
      good: `
        def disable(sink) do
          now = DateTime.utc_now()
          failed_at = sink.failed_at || now
          if DateTime.diff(now, failed_at, :hour) >= 24, do: disabled(sink), else: failing(sink, failed_at)
        end`,
    },
    {
      title: 'The start is passed to a private function',
      bad: `
        defmodule Poller do
          def poll(url), do: loop(url, System.system_time(:second))

          defp loop(url, started) do
            if System.system_time(:second) - started > 60 do
             # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              :timeout
            else
              fetch(url) || loop(url, started)
            end
          end
        end`,
      suggested: [
        `
        defmodule Poller do
          def poll(url), do: loop(url, System.monotonic_time(:second))

          defp loop(url, started) do
            if System.monotonic_time(:second) - started > 60 do
              :timeout
            else
              fetch(url) || loop(url, started)
            end
          end
        end`,
      ],
    },
    {
      title: 'A private helper reads the clock',
      bad: `
        defmodule Stats do
          def measure(fun) do
            t0 = now()
            fun.()
            now() - t0
          # ^^^^^^^^^^
          end

          defp now, do: System.system_time(:millisecond)
        end`,
      suggested: [
        `
        defmodule Stats do
          def measure(fun) do
            t0 = now()
            fun.()
            now() - t0
          end

          defp now, do: System.monotonic_time(:millisecond)
        end`,
      ],
    },
    {
      title: 'The age of something stored, or the time left of a token, needs the wall clock',
      good: `
        def age(message), do: System.system_time(:second) - message.inserted_at
        def left(token), do: DateTime.diff(token.expires_at, DateTime.utc_now())`,
    },
    { title: 'An epoch is a constant', good: `System.os_time(:microsecond) - @pg_epoch` },
    {
      title: 'Until midnight: one of the two is not a reading',
      good: `
        def until_midnight do
          now = NaiveDateTime.utc_now()
          midnight = NaiveDateTime.new!(Date.add(NaiveDateTime.to_date(now), 1), ~T[00:00:00])
          NaiveDateTime.diff(midnight, now, :millisecond)
        end`,
    },
    {
      title: 'The minute of a date is not a clock reading',
      good: `
        def next_slot do
          minute = DateTime.utc_now().minute
          minutes = ceil(minute / 5) * 5 - minute
          DateTime.add(DateTime.utc_now(), minutes, :minute)
        end`,
    },
    {
      title: 'Monotonic time',
      good: `
        def timed(fun) do
          start = System.monotonic_time()
          fun.()
          System.monotonic_time() - start
        end`,
    },
    {
      title: "The midpoint of two readings, compared with another node's clock",
      good: `
        def skewed?(node) do
          sent = System.system_time(:millisecond)
          theirs = time_of(node)
          back = System.system_time(:millisecond)
          abs(theirs - (sent + div(back - sent, 2))) > 500
        end`,
    },
  ],
  triggers: { calls: clockReads.wall, pattern: differenceText.map(({ source }) => new RegExp(`${source}|${handsOutTime.source}`)) },

  *check(file, context) {
    const jumps = (context.project?.otp?.major ?? 0) >= 26;
    for (const difference of differencesIn(file)) {
      if (!isWallElapsed(file, difference) || isMidpoint(file, difference)) continue;
      const fix = useMonotonicTime(file, difference);
      const purpose = purposeOf(file, difference.expr);
      const check = purpose === 'decides' ? timeCheckAt(file, difference.expr) : undefined;
      const isCritical = check !== undefined && (decidesLease(file, check) || decidesLiveness(file, check));
      const started = readingOf(file, difference.right);
      const related: Related[] =
        started && started.range.start < difference.expr.range.start
          ? [{ message: 'The first reading is taken here.', range: started.range }]
          : [];
      yield {
        range: difference.expr.range,
        message: messageFor(file, difference),
        ...((isCritical || isTimeOfDay(difference) || (purpose === 'decides' && jumps && readsClocks(file, difference))) && {
          severity: 'warning',
        }),
        ...(related.length > 0 && { related }),
        ...(fix ? { fix } : { suggestions: () => elapsedSuggestions(file, difference, context.project) }),
      };
    }
    yield* sharedHelpers(file, context);
  },
} satisfies Rule;

/** `first + div(second - first, 2)` is a time of the wall clock again. */
function isMidpoint(file: FileFacts, { expr, right: first }: Difference): boolean {
  const part = parentOf(file, expr);
  const sum = part && parentOf(file, part);
  return sum?.kind === 'binary' && sum.operator === '+' && [sum.left, sum.right].some((side) => sameValue(file, side, first));
}

/** Whether both ends are read here: a date that is stored may be one of them by default only. */
function readsClocks(file: FileFacts, { left, right }: Difference): boolean {
  return [left, right].every((end) => allOrigins(originsOf(file, end), ({ kind }) => kind === 'clock'));
}

/** Wrong every night, and not only when the clock is set. */
const isTimeOfDay = ({ expr }: Difference): boolean => expr.kind === 'call' && expr.module === 'Time';

function messageFor(file: FileFacts, difference: Difference): string {
  if (isTimeOfDay(difference)) return timeOfDayMessage;
  return [difference.left, difference.right].some((side) => isKept(file, side)) ? keptMessage : message;
}

/** Whether the reading is also stored, sent or shown as the date that it is. */
function isKept(file: FileFacts, side: Expr): boolean {
  const reading = directReading(file, side);
  const readers = reading && reading !== side ? readersOf(file, reading) : [];
  return readers?.some((reader) => leaves(file, reader)) ?? false;
}

const sharedMessage =
  'Elapsed time measured with the wall clock: callers subtract these readings, so a clock step makes the result wrong. Use `System.monotonic_time/1`.';

/** Public functions that only read the wall clock, where another module of the project measures with them. */
function* sharedHelpers(file: FileFacts, context: Context): Iterable<Finding> {
  if (!context.project) return;
  for (const module of file.modules) {
    for (const def of module.functions) {
      const result =
        def.kind === 'def' && def.arity === 0 && def.clauses.length === 1
          ? resultsOf((def.clauses[0] as (typeof def.clauses)[0]).clause.body)
          : [];
      const reading = result.length === 1 ? result[0] : undefined;
      if (!reading || !originsOf(file, reading).every((o) => o.kind === 'clock' && o.clock === 'wall' && !o.shifted)) continue;
      const name = `${module.name}.${def.name}`;
      const related = context.project.code
        .gatherCalling(name, measurementsIn)
        .filter(({ clock, path }) => clock === name && path !== file.path)
        .map(({ path, range }) => ({ message: 'The elapsed time is computed here.', range, path }));
      if (related.length === 0) continue;
      yield { range: reading.range, message: sharedMessage, related, suggestions: () => helperSuggestions(file, reading, name) };
    }
  }
}

/** The differences of two results of one function. */
function measurementsIn(file: FileFacts) {
  return differencesIn(file).flatMap(({ expr, left, right }) => {
    const origins = [...originsOf(file, left), ...originsOf(file, right)];
    const [clock, ...others] = new Set(origins.map((o) => (o.kind === 'call' && o.path.length === 0 ? `${o.at.module}.${o.at.name}` : '')));
    return clock && others.length === 0 && callsTo(file, [`${clock}/0`]).length > 1 ? { clock, path: file.path, range: expr.range } : [];
  });
}
