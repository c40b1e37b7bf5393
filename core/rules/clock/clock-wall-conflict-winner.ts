import { fieldWritesIn, patternIds } from '../../analysis/summaries/field-writes';
import { bindingOf, type Path, type Step } from '../../analysis/values/bindings';
import { wordsOf } from '../../analysis/values/name-words';
import {
  ancestorsOf,
  exprsIn,
  type FileFacts,
  functionClauseOf,
  groupBy,
  type ModuleDef,
  moduleOf,
  onceFor,
  parentOf,
} from '../../elixir/facts';
import type { Expr, Tuple } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { type Comparison, comparisonsIn, isReading, readingOf } from './analysis/clocks';
import { hybridClockSuggestions } from './edits/hybrid-clock';

/** Functions that choose between two copies of one thing. */
const choosing = /(?:^|_)(?:merge|resolve)(?:_|[?!]|$)/;

export default {
  id: 'clock-wall-conflict-winner',
  summary: 'A conflict between two copies is resolved by wall-clock timestamps (last write wins).',
  category: 'time',
  severity: 'info',
  hasSuggestions: true,
  onlyInCluster: true,
  rationale: `
    The two timestamps come from different nodes, whose clocks can differ by milliseconds or by minutes. A node whose clock is ahead wins every
    conflict until the other clocks catch up: newer writes from its peers are dropped without an error, and a value with a future timestamp cannot be
    overwritten. NTP does not prevent this, because it can step the clock.

    Reported in functions whose name says that they merge or resolve, and in the function passed to \`Map.merge/3\`, where the same field of both copies
    is compared and the module sets that field from the wall clock. Not reported where a \`version\` or a tuple such as \`{version, node}\` is also
    compared, or in projects that show no sign of a cluster.

    Store a version vector or a hybrid logical clock with the value, give the value a single writer, or keep both values and let the reader merge
    them.

    The suggestion makes the timestamp a hybrid logical clock: a write is always later than the copy it replaces, regardless of clock skew. One of two
    concurrent writes is still discarded.`,
  references: [
    'https://aphyr.com/posts/294-jepsen-cassandra',
    'https://cse.buffalo.edu/tech-reports/2014-04.pdf',
    'https://hexdocs.pm/elixir/System.html#module-time',
  ],
  examples: [
    {
      title: 'The later timestamp wins',
      bad: `
        defmodule Profile do
          def put(profile, name), do: %{profile | name: name, updated_at: System.system_time()}

          def merge(ours, theirs) do
            if ours.updated_at > theirs.updated_at, do: ours, else: theirs
            #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
        defmodule Profile do
          def put(profile, name),
            do: %{profile | name: name, updated_at: max(System.system_time(), profile.updated_at + 1)}

          def merge(ours, theirs) do
            if {ours.updated_at, ours} > {theirs.updated_at, theirs}, do: ours, else: theirs
          end
        end`,
      ],
    },
    {
      title: 'With dates',
      bad: `
        defmodule Profile do
          def put(profile, name), do: %{profile | name: name, changed: DateTime.utc_now()}

          def resolve_conflict(%{changed: first} = a, %{changed: second} = b) do
            case DateTime.compare(first, second) do
              #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              :lt -> b
              _ -> a
            end
          end
        end`,
    },
    {
      title: 'Key by key',
      bad: `
        defmodule Registry.Sync do
          def put(entries, key, value), do: Map.put(entries, key, {value, System.os_time()})

          def sync(local, remote) do
            Map.merge(local, remote, fn _key, {_, t1} = a, {_, t2} = b -> if t1 >= t2, do: a, else: b end)
            #                                                                ^^^^^^^^
          end
        end`,
    },
    {
      title: 'Versions',
      good: `
        defmodule Profile do
          def put(profile, name), do: %{profile | name: name, version: profile.version + 1}

          def merge(a, b), do: if({a.version, a.node} > {b.version, b.node}, do: a, else: b)
        end`,
    },
    {
      title: 'The clock only breaks ties',
      good: `
        defmodule Profile do
          def put(profile, name) do
            %{profile | name: name, version: profile.version + 1, updated_at: System.system_time()}
          end

          def merge(a, b) do
            cond do
              a.version > b.version -> a
              a.version < b.version -> b
              a.updated_at > b.updated_at -> a
              true -> b
            end
          end
        end`,
    },
    {
      title: 'A list sorted by time',
      good: `
        defmodule Timeline do
          def add(list, text), do: [%{text: text, at: System.system_time()} | list]
          def newest_first(list), do: Enum.sort(list, fn a, b -> a.at > b.at end)
        end`,
    },
    {
      title: 'The writer does not see the copy that it replaces',
      bad: `
        defmodule Cell do
          def new(value), do: %{value: value, at: System.os_time(), node: node()}
          def merge(a, b), do: if(a.at > b.at, do: a, else: b)
          #                       ^^^^^^^^^^^
        end`,
      suggested: [
        `
        defmodule Cell do
          # previous_at: the timestamp of the copy being replaced, or the Unix epoch for a first write.
          def new(value, previous_at),
            do: %{value: value, at: max(System.os_time(), previous_at + 1), node: node()}

          def merge(a, b), do: if({a.at, a.node} > {b.at, b.node}, do: a, else: b)
        end`,
      ],
    },
  ],
  triggers: {
    words: ['system_time', 'os_time', 'utc_now', 'timestamp', 'now'],
    pattern: /(?:\bdefp? \w*(?:merge|resolve)|Map\.merge\()(?:(?!\n *defp? )[\s\S]){0,2000}?(?: [<>]=?\s|\.(?:compare|after\?|before\?))/,
  },

  *check(file) {
    const judged = new Set<Expr>();
    for (const comparison of comparisonsIn(file)) {
      const scope = scopeOf(file, comparison.expr);
      const module = moduleOf(file, comparison.expr);
      if (!scope || !module || judged.has(scope)) continue;
      const part = comparedPart(file, comparison, scope);
      const writes = part && !hasVersion(scope) ? wallWrites(file, module, part) : [];
      const [write] = writes;
      if (!part || !write) continue;
      judged.add(scope);
      const reading = readingOf(file, write);
      yield {
        range: comparison.expr.range,
        message:
          'Last write wins by wall clock: with clock skew, an older write can win, and the newer one is lost. Use a hybrid logical clock or a version vector.',
        ...(reading && { related: [{ message: "The timestamp comes from the writing node's clock.", range: reading.range }] }),
        suggestions: () => hybridClockSuggestions(file, comparison, part, writes),
      };
    }
  },
} satisfies Rule;

/** The function that chooses, when the expression stands in one. */
function scopeOf(file: FileFacts, e: Expr): Expr | undefined {
  for (const ancestor of ancestorsOf(file, e)) {
    if (ancestor.kind !== 'fn') continue;
    const by = parentOf(file, ancestor);
    if (by?.kind === 'call' && by.module === 'Map' && by.name === 'merge' && by.args[2] === ancestor) return ancestor;
  }
  const clause = functionClauseOf(file, e);
  return clause && choosing.test(clause.def.name) ? clause.clause : undefined;
}

/** The part that is compared, when it is the same one of two parameters of the function that chooses. */
function comparedPart(file: FileFacts, { left, right }: Comparison, scope: Expr): Step | undefined {
  const [a, b] = [parameterPart(file, left), parameterPart(file, right)];
  if (a?.of !== scope || b?.of !== scope || a.index === b.index || JSON.stringify(a.path) !== JSON.stringify(b.path)) return undefined;
  return a.path.at(-1);
}

interface ParameterPart {
  /** The clause of a function, or the anonymous function. */
  readonly of: Expr;
  readonly index: number;
  readonly path: Path;
}

function parameterPart(file: FileFacts, e: Expr): ParameterPart | undefined {
  const path: Step[] = e.kind === 'field' ? [{ step: 'key', key: e.name }] : [];
  const subject = e.kind === 'field' ? e.subject : e;
  const source = subject.kind === 'variable' ? bindingOf(file, subject)?.source : undefined;
  if (source?.from === 'parameter') return { of: source.clause.clause, index: source.index, path: [...source.path, ...path] };
  return source?.from === 'argument' ? { of: source.fn, index: source.index, path: [...source.path, ...path] } : undefined;
}

/** The tuples that a module makes, by their size. */
const tuplesIn = onceFor((module: ModuleDef, file: FileFacts) => {
  const patterns = patternIds(file);
  const tuples = exprsIn(file, module).filter((e) => e.kind === 'tuple' && !patterns.has(e.id));
  return groupBy(tuples as readonly Tuple[], (tuple) => tuple.items.length);
});

const knownWrites = onceFor((_: ModuleDef) => new Map<string, readonly Expr[]>());

/** Where the module sets the part from the wall clock; nowhere if it keeps a hybrid logical clock in it. */
function wallWrites(file: FileFacts, module: ModuleDef, part: Step): readonly Expr[] {
  const [known, key] = [knownWrites(module), JSON.stringify(part)];
  if (!known.has(key)) {
    const written = writtenTo(file, module, part);
    known.set(key, written.some(isHybrid) ? [] : written.filter((value) => isReading(file, value, 'wall')));
  }
  return known.get(key) ?? [];
}

/** What the module puts into the part, a field or a place of a tuple. */
function writtenTo(file: FileFacts, module: ModuleDef, part: Step): readonly Expr[] {
  if (part.step === 'key') return fieldWritesIn(file, module, part.key);
  return part.step === 'tuple' ? (tuplesIn(module, file).get(part.size) ?? []).flatMap(({ items }) => items[part.index] ?? []) : [];
}

/** `max(now, previous + 1)` */
const isHybrid = (e: Expr): boolean => e.kind === 'call' && e.name === 'max';

const hasVersion = onceFor((scope: Expr) => wordsOf(scope).has('version'));
