import { codeAround } from '../../analysis/summaries/project-code';
import { callsTo, type FileFacts, textOf } from '../../elixir/facts';
import { type Call, type Expr, keywordValue } from '../../elixir/ir';
import { crdtModules, mapOperations } from '../../libraries/delta-crdt';
import { basisOf, forVersion } from '../../lint/coverage';
import { replace } from '../../lint/fix';
import type { Context, Finding, Fix, Rule } from '../../lint/rule';
import { isBefore } from '../../project/project';
import { startSiteOf, startsIn, startsOf } from '../../project/sites';
import { usesOfValue } from '../../project/usage/remote';
import { isUnknownCrdtCall, isUnknownCrdtType } from './analysis/known-mistakes';
import { addTypeSuggestions, dropOkSuggestions, mapTypeSuggestions, mutateSuggestions, typeCallSuggestions } from './edits/crdt-api';

export default {
  id: 'crdt-unknown-type-or-op',
  summary: 'A CRDT type or operation that `delta_crdt` does not have.',
  category: 'correctness',
  severity: 'error',
  fixable: 'safe',
  hasSuggestions: true,
  rationale: `
    \`delta_crdt\` has one type, the map \`DeltaCrdt.AWLWWMap\`. It has no counters, sets or registers, although most writing on CRDTs
    describes them. \`DeltaCrdt.start_link(DeltaCrdt.PNCounter)\` compiles, because a module name is only an atom, and fails at run
    time.

    The map supports \`:add\` with a key and a value, and \`:remove\` with a key. Any other operation crashes the replica, and the data
    is lost unless a neighbour has a copy. This includes \`mutate(crdt, :clear, [])\`, which the documentation shows but which crashes
    in 0.6. \`put\`, \`merge\`, \`delete\` and \`drop\` return the CRDT, not \`:ok\`.

    Operations are not checked if a replica may use a type that the project defines. Releases before 0.5, which had more types, are
    not checked. If the version may be newer than 0.6.4, only misspellings and common mistakes are reported; from 0.7, only
    misspellings. \`mutate\` with \`:add\` or \`:remove\` is deprecated and reported as information; the fix calls \`put\` or \`delete\`.

    Suggestions rewrite the code to the intended call. A counter becomes one key per replica, and its value is the sum of those
    keys.`,
  references: ['https://hexdocs.pm/delta_crdt/DeltaCrdt.html', 'https://hexdocs.pm/delta_crdt/DeltaCrdt.AWLWWMap.html'],
  examples: [
    {
      title: 'A counter type that does not exist',
      bad: `
        def start_link(_opts) do
          DeltaCrdt.start_link(DeltaCrdt.PNCounter, name: Visits)
          #                    ^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def start_link(_opts) do
          DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, name: Visits)
        end`,
      ],
    },
    {
      title: 'As a child',
      bad: `
        children = [
          {DeltaCrdt, crdt: DeltaCrdt.ORSet, name: Carts},
          #                 ^^^^^^^^^^^^^^^
          {DeltaCrdt, name: Visits}
        # ^^^^^^^^^^^^^^^^^^^^^^^^^
        ]`,
    },
    {
      title: 'The map is data, not a process',
      bad: `
        alias DeltaCrdt.AWLWWMap

        def start do
          {:ok, map} = AWLWWMap.start_link()
          #            ^^^^^^^^^^^^^^^^^^^
          map
        end`,
      suggested: [
        `
        alias DeltaCrdt.AWLWWMap

        def start do
          {:ok, map} = DeltaCrdt.start_link(AWLWWMap)
          map
        end`,
      ],
    },
    {
      title: 'Unsupported operations',
      bad: `
        def reset(crdt) do
          DeltaCrdt.mutate(crdt, :clear, [])
          #                      ^^^^^^
        end

        def seen(crdt) do
          DeltaCrdt.mutate(crdt, :increment)
        # ^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def reset(crdt) do
          DeltaCrdt.drop(crdt, Map.keys(DeltaCrdt.to_map(crdt)))
          :ok
        end

        def seen(crdt) do
          DeltaCrdt.mutate(crdt, :increment)
        end`,
      ],
    },
    {
      title: 'Deprecated `mutate`',
      severity: 'info',
      strict: true,
      bad: `
        def store(crdt, key, value) do
          DeltaCrdt.mutate(crdt, :add, [key, value])
          #                      ^^^^
          :ok
        end`,
      good: `
        def store(crdt, key, value) do
          DeltaCrdt.put(crdt, key, value)
          :ok
        end`,
    },
    {
      title: '`put` returns the CRDT',
      bad: `
        def store(crdt, key, value) do
          :ok = DeltaCrdt.put(crdt, key, value)
        # ^^^
        end`,
      suggested: [
        `
        def store(crdt, key, value) do
          DeltaCrdt.put(crdt, key, value)
          :ok
        end`,
      ],
    },
    {
      title: 'A type that the project defines',
      good: `
        defmodule Shop.Flags do
          def new, do: %{}
          def join(a, b, _keys), do: Map.merge(a, b)
        end

        defmodule Shop.Replica do
          def start_link(_opts), do: DeltaCrdt.start_link(Shop.Flags, name: __MODULE__)
          def enable(flag), do: DeltaCrdt.mutate(__MODULE__, :enable, [flag])
        end`,
    },
    {
      title: 'The built-in map',
      good: `
        def start_link(_opts) do
          DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, name: Shop.Carts, sync_interval: 100)
        end

        def put(key, value) do
          DeltaCrdt.put(Shop.Carts, key, value)
          :ok
        end`,
    },
    {
      title: 'A counter is decremented',
      bad: `
        def sell(counter) do
          DeltaCrdt.mutate(counter, :decrement)
        # ^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def sell(counter) do
          add_to_counter(counter, :count, -1)
          :ok
        end

        def counter_value(crdt, key) do
          Enum.sum(for {{^key, _replica}, count} <- DeltaCrdt.to_map(crdt), do: count)
        end

        # Each replica writes only its own key; the node-local lock orders its callers.
        defp add_to_counter(crdt, key, amount) do
          own = {key, GenServer.whereis(crdt)}

          :global.trans(
            {own, self()},
            fn -> DeltaCrdt.put(crdt, own, (DeltaCrdt.get(crdt, own) || 0) + amount) end,
            [node()]
          )
        end`,
      ],
    },
  ],
  triggers: { words: ['DeltaCrdt'] },

  check: (file, context) => forVersion(context.project, 'delta_crdt', findingsIn(file, context)),
} satisfies Rule;

function* findingsIn(file: FileFacts, context: Context): Iterable<Finding> {
  yield* types(file, context);
  for (const calls of file.calls.values()) {
    for (const call of calls) if (isUnknownCrdtCall(file, call, context)) yield unknownCall(file, call, context);
  }
  if (!mayHaveOwnTypes(file, context)) {
    for (const call of callsTo(file, ['DeltaCrdt.mutate/3', 'DeltaCrdt.mutate/4', 'DeltaCrdt.mutate_async/3']))
      yield* operation(file, call, context);
  }
  for (const call of callsTo(file, ['DeltaCrdt.put', 'DeltaCrdt.merge', 'DeltaCrdt.delete', 'DeltaCrdt.drop'])) yield* answer(file, call);
}

function* types(file: FileFacts, context: Context): Iterable<Finding> {
  for (const start of startsIn(file).filter(({ module }) => module === 'DeltaCrdt')) {
    const type = keywordValue(start.options, 'crdt') ?? start.args[0];
    if (start.whole.kind === 'tuple' && type?.kind === 'list' && startSiteOf(file, start).isComplete)
      yield {
        range: start.whole.range,
        message: 'Missing `:crdt` option: this `DeltaCrdt` child raises at startup. Pass `crdt: DeltaCrdt.AWLWWMap`.',
        suggestions: () => addTypeSuggestions(type),
      };
    if (type?.kind !== 'alias' || !isUnknownCrdtType(file, context, type.name)) continue;
    yield {
      basis: basisOfType(type.name),
      range: type.range,
      message: `Unknown CRDT type \`${type.name}\`: the replica fails to start. Use the only type, \`DeltaCrdt.AWLWWMap\` (for a counter, one key per replica).`,
      suggestions: () => mapTypeSuggestions(file, type.range),
    };
  }
}

const basisOfType = (name: string) => basisOf(name, crdtModules, /Counter|Set|SWOT|Reg|Map|Flag/.test(name));

/** Whether a replica may be of a type that the project defines: then its operations are its own. */
function mayHaveOwnTypes(file: FileFacts, { project }: Context): boolean {
  return startsOf('DeltaCrdt', { file, project }).some(({ given }) => {
    const type = (given.crdt ?? given[0])?.constants[0];
    return type === undefined || (!crdtModules.has(type) && codeAround(file, project).moduleNamed(type));
  });
}

function unknownCall(file: FileFacts, call: Call, context: Context): Finding {
  const called = `\`${call.module}.${call.name}/${call.args.length}\``;
  const advice =
    call.module === 'DeltaCrdt'
      ? 'Pass the operation’s arguments as a list, or call `DeltaCrdt.put/3`'
      : call.module === 'DeltaCrdt.AWLWWMap'
        ? 'Start a replica with `DeltaCrdt.start_link/2` and call the functions of `DeltaCrdt`'
        : 'Use the only type, `DeltaCrdt.AWLWWMap`, through the functions of `DeltaCrdt`';
  const suggestions = () => (call.module === 'DeltaCrdt' ? equivalentsOf(file, call, context) : typeCallSuggestions(file, call));
  const basis = call.module && !crdtModules.has(call.module) && call.module !== 'DeltaCrdt' ? basisOfType(call.module) : 'known-mistake';
  return { basis, range: call.callee, message: `Undefined function ${called}: the call raises. ${advice}.`, suggestions };
}

/** `put`, `delete` and `drop` came with 0.6. */
const equivalentsOf = (file: FileFacts, call: Call, { project }: Context) =>
  isBefore(project, 'delta_crdt', '0.6.0') ? [] : mutateSuggestions(file, call);

function* operation(file: FileFacts, call: Call, context: Context): Iterable<Finding> {
  const [crdt, op, args] = call.args;
  if (!crdt || op?.kind !== 'atom') return;
  const takes = mapOperations.get(op.value);
  const given = args?.kind === 'list' && !args.tail ? args.items : undefined;
  if (takes === undefined) {
    const clears = op.value === 'clear' && call.name === 'mutate' && call.args.length === 3;
    yield {
      basis: basisOf(
        op.value,
        mapOperations.keys(),
        /^(?:(?:inc|dec)(?:r|rement)?|put|set|insert|write|update|delete|clear|reset)$/.test(op.value),
      ),
      range: op.range,
      message: `Unsupported operation \`:${op.value}\`: it crashes the \`DeltaCrdt.AWLWWMap\` replica. ${clears ? 'Remove all keys with `DeltaCrdt.drop/2`.' : 'Use `:add` or `:remove`.'}`,
      suggestions: () => equivalentsOf(file, call, context),
    };
  } else if (given && given.length !== takes) {
    yield {
      range: op.range,
      message: `Wrong number of arguments: \`:${op.value}\` takes ${takes === 1 ? 'a key' : 'a key and a value'}, and with ${given.length} ${given.length === 1 ? 'argument' : 'arguments'} the replica crashes. Call \`DeltaCrdt.${takes === 1 ? 'delete/2' : 'put/3'}\`.`,
      suggestions: () => equivalentsOf(file, call, context),
    };
  } else if (given && call.name === 'mutate' && !isBefore(context.project, 'delta_crdt', '0.6.0')) {
    const newer = takes === 1 ? 'delete' : 'put';
    const fix = modern(file, call, newer, [crdt, ...given, ...call.args.slice(3)]);
    yield {
      range: op.range,
      severity: 'info',
      strict: true,
      message: `\`DeltaCrdt.mutate\` is deprecated. Call \`DeltaCrdt.${newer}\`.`,
      ...(fix ? { fix } : { suggestions: () => mutateSuggestions(file, call) }),
    };
  }
}

/** `put` and `delete` answer the CRDT where `mutate` answers `:ok`: only where nobody looks at it. */
function modern(file: FileFacts, call: Call, name: string, args: readonly Expr[]): Fix | undefined {
  if (call.piped || call.applied || !call.parens || usesOfValue(file, call).some((use) => use.kind !== 'unused')) return undefined;
  const edits = [replace(call.range, `${prefix(file, call)}${name}(${args.map((arg) => textOf(file, arg.range)).join(', ')})`)];
  return { title: `Call \`DeltaCrdt.${name}\``, edits };
}

/** The module as it is written, with its dot; nothing for an imported function. */
function prefix(file: FileFacts, call: Call): string {
  return textOf(file, call.callee).slice(0, -call.name.length);
}

/** Patterns that only take `:ok`. */
function* answer(file: FileFacts, call: Call): Iterable<Finding> {
  for (const use of usesOfValue(file, call)) {
    if (use.kind !== 'matched' || use.patterns.some((p) => p.kind === 'variable')) continue;
    const ok = use.patterns.find((p) => p.kind === 'atom' && p.value === 'ok');
    if (ok)
      yield {
        range: ok.range,
        message: `Pattern never matches: \`DeltaCrdt.${call.name}\` returns the CRDT, not \`:ok\`. Remove the match on \`:ok\`.`,
        suggestions: () => dropOkSuggestions(file, call, ok),
      };
  }
}
