import { bindingAt, usesOf } from '../../analysis/values/bindings';
import { callSitesOf, resultsOf } from '../../analysis/values/data-flow';
import { clockOf } from '../../analysis/values/known-functions';
import { originsOf } from '../../analysis/values/origins';
import { exprsIn, type FileFacts, type FunctionClause, functionClauseOf, type ModuleDef, parentOf } from '../../elixir/facts';
import { type Call, descendants, type Expr } from '../../elixir/ir';
import { clients, doesAny, libraryFunctionOf } from '../../libraries/functions';
import { idFunctions } from '../../libraries/uuid';
import { replace } from '../../lint/fix';
import type { Fix, Rule } from '../../lint/rule';
import { appliedCallsBy, machinesIn } from './analysis/ra';
import { determinismSuggestions } from './edits/ra-meta';

const changing = 'can differ per node and on replay';

/** Calls whose result differs from node to node, or from one replay to the next; and what to say of them. */
const differing: readonly { readonly call: RegExp; readonly why: string }[] = [
  { call: /^:rand\.|^Enum\.(?:random|shuffle|take_random)$|^:crypto\.strong_rand_bytes$|^:random\./, why: 'is random' },
  { call: /^Kernel\.make_ref$|^:erlang\.(?:make_ref|unique_integer)$|^System\.unique_integer$/, why: 'differs per node' },
  { call: idFunctions, why: 'differs per node' },
  { call: /^Kernel\.self$|^:erlang\.self$/, why: 'differs per node' },
  { call: /^Kernel\.node$|^Node\.\w+$|^:erlang\.nodes?$|^:net_kernel\./, why: 'differs per node' },
  { call: /^Process\.get$|^:erlang\.get$/, why: 'reads process-local state' },
  {
    call: /^(?:Application\.(?:get_env|fetch_env!?)|System\.(?:get_env|fetch_env!?)|:application\.get_env|:os\.getenv)$/,
    why: 'can be set differently per node',
  },
  {
    call: /^:persistent_term\.get$|^:ets\.(?:lookup\w*|member|match\w*|select\w*|foldl|tab2list|first|next)$/,
    why: 'is node-local',
  },
  { call: /(?:^|\.)Repo\.(?:get|all|one|exists|aggregate)\w*[?!]?$|^(?:GenServer|:gen_server)\.call$|^Agent\.get$/, why: changing },
  { call: /^File\.(?:read|stat|ls|exists\?)\w*!?$/, why: changing },
];

export default {
  id: 'ra-machine-nondeterministic',
  summary: 'The `apply/3` of a `:ra` machine uses a value that differs between replicas.',
  category: 'consistency',
  severity: 'error',
  fixable: 'safe',
  hasSuggestions: true,
  rationale: `
    Raft makes all members apply the same commands in the same order, but they reach the same state only if the machine is deterministic. A
    clock, a random number, the node name or an ETS lookup gives each member a different state, and yet another when a restarted member
    replays its log. Nothing fails: the replicas diverge silently, and it shows when the leader changes.

    Use values that the leader has fixed for all members, \`meta.system_time\` (milliseconds) and \`meta.index\`, or put the value in the
    command before sending it. Reported in the clauses of \`apply/3\` and in the module's functions that they call. \`init_aux\`,
    \`handle_aux\`, \`tick\`, \`state_enter\`, \`overview\` and functions inside an effect run on one node and need not be deterministic.

    Each cause is reported once per machine, where the value affects a decision, with its other occurrences as related locations. A
    timestamp that is only stored is a warning.

    The fix replaces a millisecond reading of the system time with \`meta.system_time\`.

    Suggestions do the same for other clocks and units, also in private functions, replace a reference with \`meta.index\`, or move the call
    to the senders of the command. A value that depends on the state, or on a node-local table, has to be moved into the state by hand.`,
  references: ['https://github.com/rabbitmq/ra/blob/main/docs/internals/INTERNALS.md', 'https://raft.github.io/raft.pdf'],
  examples: [
    {
      title: 'A clock in the machine',
      severity: 'warning',
      bad: `
        defmodule Locks do
          @behaviour :ra_machine

          def init(_config), do: %{}

          def apply(_meta, {:lock, key}, state) do
            {Map.put(state, key, System.system_time(:millisecond)), :ok}
            #                    ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end

          def apply(_meta, _other, state), do: {state, {:error, :unknown_command}}
        end`,
      good: `
        defmodule Locks do
          @behaviour :ra_machine

          def init(_config), do: %{}

          def apply(meta, {:lock, key}, state) do
            {Map.put(state, key, meta.system_time), :ok}
          end

          def apply(_meta, _other, state), do: {state, {:error, :unknown_command}}
        end`,
    },
    {
      title: 'In a function that it calls',
      bad: `
        defmodule Ids do
          @behaviour :ra_machine

          def init(_config), do: []
          def apply(_meta, :next, ids), do: add(ids)
          def apply(_meta, _other, ids), do: {ids, {:error, :unknown_command}}

          defp add(ids) do
            id = :rand.uniform(1_000_000)
            #    ^^^^^^^^^^^^^^^^^^^^^^^^
            {[id | ids], id}
          end
        end`,
    },
    {
      title: 'Where only one node runs it',
      good: `
        defmodule Kv do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(_meta, {:put, key, value}, state), do: {Map.put(state, key, value), :ok}
          def apply(_meta, _other, state), do: {state, {:error, :unknown_command}}
          def tick(_time, _state), do: [{:mod_call, Metrics, :gauge, [System.system_time()]}]
        end`,
    },
    {
      title: 'The caller puts it into the command',
      good: `
        def reserve(server, sku) do
          :ra.process_command(server, {:reserve, make_ref(), sku, System.system_time()})
        end`,
    },
    {
      title: 'The configuration names the module',
      good: `
        defmodule Wrapper do
          @behaviour :ra_machine

          def init(_config), do: machine().init()
          def apply(meta, command, state), do: machine().apply(meta, command, state)

          defp machine, do: Application.get_env(:shop, :machine)
        end`,
    },
    {
      title: 'Through functions that call each other',
      good: `
        defmodule Wrapper do
          @behaviour :ra_machine

          def init(_config), do: machine(1).init()
          def apply(meta, command, state), do: machine(1).apply(meta, command, state)

          defp machine(0), do: other(1)
          defp machine(_version), do: Application.get_env(:shop, :machine)
          defp other(version), do: machine(version)
        end`,
    },
    {
      title: 'Reported once, where the time affects a decision',
      severity: 'error',
      bad: `
        defmodule Leases do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(_meta, :touch, state), do: {Map.put(state, :seen, DateTime.utc_now()), :ok}

          def apply(_meta, {:take, lease}, state) do
            now = DateTime.utc_now()
            #     ^^^^^^^^^^^^^^^^^^
            if Lease.expired?(state, now), do: {lease, :ok}, else: {state, :taken}
          end
        end`,
      suggested: [
        `
        defmodule Leases do
          @behaviour :ra_machine

          def init(_config), do: %{}

          def apply(meta, :touch, state),
            do: {Map.put(state, :seen, DateTime.from_unix!(meta.system_time * 1000, :microsecond)), :ok}

          def apply(meta, {:take, lease}, state) do
            now = DateTime.from_unix!(meta.system_time * 1000, :microsecond)
            if Lease.expired?(state, now), do: {lease, :ok}, else: {state, :taken}
          end
        end`,
      ],
    },
    {
      title: 'The node of a process is the same everywhere',
      good: `
        defmodule Leases do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(_meta, {:take, pid}, state), do: {Map.put(state, pid, :erlang.node(pid)), :ok}
        end`,
    },
    {
      title: 'A clock in a private function',
      severity: 'warning',
      bad: `
        defmodule Sessions do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(%{index: index}, {:open, user}, state), do: {open(state, user), index}
          def apply(_meta, _other, state), do: {state, {:error, :unknown_command}}

          defp open(state, user), do: Map.put(state, user, now())
          defp now, do: System.os_time(:second)
          #             ^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        defmodule Sessions do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(%{index: index} = meta, {:open, user}, state), do: {open(state, user, meta), index}
          def apply(_meta, _other, state), do: {state, {:error, :unknown_command}}

          defp open(state, user, meta), do: Map.put(state, user, now(meta))
          defp now(meta), do: div(meta.system_time, 1000)
        end`,
      ],
    },
    {
      title: 'A reference as an id',
      bad: `
        defmodule Jobs do
          @behaviour :ra_machine

          def add(server, job), do: :ra.process_command(server, {:add, job})

          def init(_config), do: %{}
          def apply(_meta, {:add, job}, jobs), do: {Map.put(jobs, make_ref(), job), :ok}
          #                                                       ^^^^^^^^^^
          def apply(_meta, _other, jobs), do: {jobs, {:error, :unknown_command}}
        end`,
      suggested: [
        `
        defmodule Jobs do
          @behaviour :ra_machine

          def add(server, job), do: :ra.process_command(server, {:add, job})

          def init(_config), do: %{}
          def apply(meta, {:add, job}, jobs), do: {Map.put(jobs, meta.index, job), :ok}
          def apply(_meta, _other, jobs), do: {jobs, {:error, :unknown_command}}
        end`,
        `
        defmodule Jobs do
          @behaviour :ra_machine

          def add(server, job), do: :ra.process_command(server, {:add, job, make_ref()})

          def init(_config), do: %{}
          def apply(_meta, {:add, job, id}, jobs), do: {Map.put(jobs, id, job), :ok}
          def apply(_meta, _other, jobs), do: {jobs, {:error, :unknown_command}}
        end`,
      ],
    },
    {
      title: 'The sender is in another file',
      project: { 'lib/game.ex': 'defmodule Game do\n  def roll(server), do: :ra.process_command(server, :roll)\nend' },
      bad: `
        defmodule Dice do
          @behaviour :ra_machine

          def init(_config), do: []
          def apply(_meta, :roll, rolls), do: {[:rand.uniform(6) | rolls], :ok}
          #                                     ^^^^^^^^^^^^^^^^
          def apply(_meta, _other, rolls), do: {rolls, {:error, :unknown_command}}
        end`,
      suggested: [
        {
          'lib/example.ex': `
            defmodule Dice do
              @behaviour :ra_machine

              def init(_config), do: []
              def apply(_meta, {:roll, random}, rolls), do: {[random | rolls], :ok}
              def apply(_meta, _other, rolls), do: {rolls, {:error, :unknown_command}}
            end`,
          'lib/game.ex': `
            defmodule Game do
              def roll(server), do: :ra.process_command(server, {:roll, :rand.uniform(6)})
            end`,
        },
      ],
    },
  ],
  triggers: { words: ['apply'], pattern: /\bdef apply\b/ },

  *check(file, context) {
    for (const machine of machinesIn(file, context)) {
      const causeOf = (call: Call) => (reason(call) && !choosesModule(file, call) ? reason(call) : undefined);
      for (const [why, calls] of appliedCallsBy(file, machine, causeOf)) {
        const tested = testedIn(file, machine);
        const call = calls.find((each) => tested.has(each)) ?? calls[0];
        const fix = useMeta(file, machine, calls);
        yield {
          range: call.range,
          message: `Nondeterministic Raft machine: \`${call.local ? '' : `${call.module}.`}${call.name}\` ${why}, so replicas diverge. Use a value from \`meta\` or the command.`,
          ...(clockOf(call) && !tested.has(call) && { severity: 'warning' }),
          related: calls.filter((other) => other !== call).map(({ range }) => ({ message: 'Another nondeterministic call.', range })),
          ...(fix ? { fix } : { suggestions: () => determinismSuggestions(file, context.project, machine, calls) }),
        };
      }
    }
  },
} satisfies Rule;

/** Where the values come from that the machine compares or branches on. */
function testedIn(file: FileFacts, machine: ModuleDef): ReadonlySet<Expr> {
  const parts = exprsIn(file, machine).flatMap((e) => {
    if (e.kind === 'if') return [...descendants(e.condition)];
    if (e.kind === 'case') return [...descendants(e.subject)];
    return e.kind === 'binary' && /^(?:[<>]=?|[=!]==?|and|or)$/.test(e.operator) ? [...descendants(e)] : [];
  });
  return new Set(parts.flatMap((part) => [part, ...originsOf(file, part).flatMap((origin) => ('at' in origin ? origin.at : []))]));
}

/** Whether all that is done with the value is to call it: a module from the configuration, as much a part of the release as the code is. */
function choosesModule(file: FileFacts, e: Expr, seen = new Set<number>()): boolean {
  if (seen.has(e.id)) return true;
  seen.add(e.id);
  const parent = parentOf(file, e);
  if (parent?.kind === 'call') return parent.receiver === e;
  if (parent?.kind === 'match' && parent.value === e && parent.pattern.kind === 'variable') {
    const binding = bindingAt(file, parent.pattern);
    return binding !== undefined && usesOf(file, binding).every((use) => choosesModule(file, use, seen));
  }
  const clause = functionClauseOf(file, e);
  if (!clause || !resultsOf(clause.clause.body).includes(e)) return false;
  const callers = callSitesOf(file, clause.def);
  return callers.length > 0 && callers.every((caller) => choosesModule(file, caller, seen));
}

function reason(call: Call): string | undefined {
  if (clockOf(call)) return 'differs per node and on replay';
  const name = `${call.module}.${call.name}`;
  if (call.name === 'node' && call.args.length > 0) return undefined;
  const asks = doesAny(call, 'reads cache') || libraryFunctionOf(call)?.onMiss || clients.includes(call.module ?? '');
  return differing.find((d) => d.call.test(name))?.why ?? (asks ? changing : undefined);
}

/** For all readings of the clock at once. */
function useMeta(file: FileFacts, machine: ModuleDef, calls: readonly Call[]): Fix | undefined {
  const fixes = calls.flatMap((call) => useMetaAt(file, machine, call) ?? []);
  const [first] = fixes;
  // Calls in one clause share the edit of its head.
  const edits = new Map(fixes.flatMap((fix) => fix.edits).map((edit) => [edit.range.start, edit]));
  return first && fixes.length === calls.length ? { ...first, edits: [...edits.values()] } : undefined;
}

/** `System.system_time(:millisecond)` in a clause of `apply/3` itself becomes `meta.system_time`. */
function useMetaAt(file: FileFacts, machine: ModuleDef, call: Call): Fix | undefined {
  const clause = functionClauseOf(file, call);
  const [unit] = call.args;
  const millis =
    unit?.kind === 'atom' &&
    unit.value === 'millisecond' &&
    /^(?:System|:os|:erlang)\.(?:system_time|os_time)$/.test(`${call.module}.${call.name}`);
  if (!millis || call.piped || clause?.def.module !== machine || clause.def.name !== 'apply') return undefined;
  const meta = metaOf(clause);
  if (!meta) return undefined;
  const name = meta.name.replace(/^_+/, '') || 'meta';
  const isTaken = [...descendants(clause.clause)].some((e) => e !== meta && e.kind === 'variable' && e.name === name);
  if (name !== meta.name && isTaken) return undefined;
  const edits = [replace(call.range, `${name}.system_time`), ...(name === meta.name ? [] : [replace(meta.range, name)])];
  return { title: `Use \`${name}.system_time\``, edits };
}

function metaOf(clause: FunctionClause): Extract<Expr, { kind: 'variable' }> | undefined {
  const [first] = clause.clause.patterns;
  return first?.kind === 'variable' ? first : undefined;
}
