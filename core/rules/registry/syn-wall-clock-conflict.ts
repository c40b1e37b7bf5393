import { bindingOf } from '../../analysis/values/bindings';
import { calledFunction, exprsRunBy } from '../../analysis/values/data-flow';
import { originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, type FunctionClause, parentOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { registries } from '../../libraries/functions';
import { compareVersions } from '../../libraries/versions';
import type { Finding, Rule } from '../../lint/rule';
import { type ProjectFacts, versionOf } from '../../project/project';
import { clusterNameOf, nameOfStart } from '../../project/usage/cluster-names';
import { answersOf, conflictResolvers, decidingOf, endingsOnEveryNode, raisesWhenGone } from './analysis/syn';
import { onOwnNodeSuggestions, stopLoserSuggestions, tieBreakSuggestions } from './edits/syn';

export default {
  id: 'syn-wall-clock-conflict',
  summary: '`:syn` resolves name conflicts by wall-clock time, or with a custom resolver that does not settle the conflict.',
  category: 'partition-tolerance',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    When \`:syn\` finds two processes with the same name after a partition, it keeps the one registered later, according to
    \`erlang:system_time/0\` on each node, and sends \`exit(pid, {:syn_resolve_kill, name, meta})\` to the other. Clock skew makes the
    choice arbitrary, and otherwise the younger process, which has less state, survives. This is reported as information, once per project,
    when names are registered and no module defines \`resolve_registry_conflict/4\`.

    A custom resolver runs on both nodes, with the two processes swapped. It has three requirements, and missing one is a warning:

    - It must make the same choice on both nodes. The choice must not depend on \`node()\`, \`self()\`, randomness, argument order or the
      node's view of the cluster: \`:syn.members/2\`, \`Node.list/0\` and ETS tables can differ between nodes, especially right after a
      netsplit. If only the timestamps are compared, a tie depends on argument order; this is reported as information.
    - It must return one of the two pids. If it returns anything else or raises, the name is unregistered.
    - It must stop the other process, because \`:syn\` no longer does. \`GenServer.stop/1\` and similar functions raise on the node that
      runs second, unless only the process's own node calls them.

    Suggestions break ties and stop the losing process. None chooses which process survives: that is your decision.

    Seen in Supabase's [Realtime](https://github.com/supabase/realtime/pull/1481) and [Supavisor](https://github.com/supabase/supavisor/pull/719), in
    [Logflare](https://github.com/Logflare/logflare/pull/2593), and in a report to [syn](https://github.com/ostinelli/syn/issues/66).`,
  references: ['https://hexdocs.pm/syn/syn_event_handler.html', 'https://hexdocs.pm/syn/syn.html'],
  examples: [
    {
      title: 'The default resolver',
      path: 'lib/my_app/room.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:syn, "~> 3.3"}]]\nend' },
      bad: `
        def init(id) do
          :ok = :syn.register(:rooms, id, self())
          #     ^^^^^^^^^^^^^
          {:ok, id}
        end`,
    },
    {
      title: 'The loser is not stopped',
      severity: 'warning',
      bad: `
        defmodule MyApp.SynHandler do
          @behaviour :syn_event_handler

          def resolve_registry_conflict(_scope, _name, {pid1, _, time1}, {pid2, _, time2}) do
            # ^^^^^^^^^^^^^^^^^^^^^^^^^
            if {time1, node(pid1)} <= {time2, node(pid2)}, do: pid1, else: pid2
          end
        end`,
      suggested: [
        `
          defmodule MyApp.SynHandler do
            @behaviour :syn_event_handler

            def resolve_registry_conflict(_scope, _name, {pid1, _, time1}, {pid2, _, time2}) do
              winner = if {time1, node(pid1)} <= {time2, node(pid2)}, do: pid1, else: pid2
              loser = if winner == pid1, do: pid2, else: pid1
              # A process that traps exits has to stop on this signal.
              if node(loser) == node(), do: Process.exit(loser, {:shutdown, :name_conflict})
              winner
            end
          end`,
      ],
    },
    {
      title: 'Each node keeps its local process',
      severity: 'warning',
      bad: `
        defmodule MyApp.SynHandler do
          @behaviour :syn_event_handler

          def resolve_registry_conflict(_scope, _name, {pid1, _, _}, {pid2, _, _}) do
            {keep, drop} = if node(pid1) == node(), do: {pid1, pid2}, else: {pid2, pid1}
            #                               ^^^^^^
            Process.exit(drop, :shutdown)
            keep
          end
        end`,
    },
    {
      title: 'Decided by argument order',
      severity: 'warning',
      bad: `
        defmodule MyApp.SynHandler do
          @behaviour :syn_event_handler

          def resolve_registry_conflict(_scope, _name, {pid1, _, _}, {pid2, _, _}) do
            Process.exit(pid2, :shutdown)
            pid1
          # ^^^^
          end
        end`,
    },
    {
      title: "Decided by the node's view of the cluster",
      severity: 'warning',
      bad: `
        defmodule Chat.SynHandler do
          @behaviour :syn_event_handler

          def resolve_registry_conflict(_scope, _name, {pid1, _, time1}, {pid2, _, time2}) do
            preferred = Enum.map(:syn.members(:nodes, "primary"), fn {pid, _} -> node(pid) end)
            #                    ^^^^^^^^^^^^

            {keep, drop} =
              case Enum.filter([pid1, pid2], &(node(&1) in preferred)) do
                [pid] -> {pid, if(pid == pid1, do: pid2, else: pid1)}
                _ -> if time1 < time2, do: {pid1, pid2}, else: {pid2, pid1}
              end

            if node(drop) == node(), do: Process.exit(drop, :kill)
            keep
          end
        end`,
    },
    {
      title: 'Equal timestamps',
      severity: 'info',
      bad: `
        defmodule Pool.SynHandler do
          @behaviour :syn_event_handler

          def resolve_registry_conflict(:pools, _name, {pid1, _, time1}, {pid2, _, time2}) do
            {keep, drop} = if time1 < time2, do: {pid1, pid2}, else: {pid2, pid1}
            #                 ^^^^^^^^^^^^^
            if node(drop) == node(), do: Process.exit(drop, :shutdown)
            keep
          end
        end`,
      suggested: [
        `
          defmodule Pool.SynHandler do
            @behaviour :syn_event_handler

            def resolve_registry_conflict(:pools, _name, {pid1, _, time1}, {pid2, _, time2}) do
              {keep, drop} =
                if {time1, node(pid1)} < {time2, node(pid2)}, do: {pid1, pid2}, else: {pid2, pid1}

              if node(drop) == node(), do: Process.exit(drop, :shutdown)
              keep
            end
          end`,
      ],
    },
    {
      title: 'Stopped by both nodes',
      severity: 'warning',
      bad: `
        defmodule Pool.SynHandler do
          @behaviour :syn_event_handler

          def resolve_registry_conflict(_scope, _name, {pid1, _, time1}, {pid2, _, time2}) do
            {keep, drop} = older({time1, node(pid1), pid1}, {time2, node(pid2), pid2})
            stop(drop)
            keep
          end

          defp older({_, _, pid1} = a, {_, _, pid2} = b), do: if(a < b, do: {pid1, pid2}, else: {pid2, pid1})
          defp stop(pid), do: DynamicSupervisor.stop(pid, :shutdown, 30_000)
          #                   ^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          defmodule Pool.SynHandler do
            @behaviour :syn_event_handler

            def resolve_registry_conflict(_scope, _name, {pid1, _, time1}, {pid2, _, time2}) do
              {keep, drop} = older({time1, node(pid1), pid1}, {time2, node(pid2), pid2})
              stop(drop)
              keep
            end

            defp older({_, _, pid1} = a, {_, _, pid2} = b), do: if(a < b, do: {pid1, pid2}, else: {pid2, pid1})

            defp stop(pid) do
              if node(pid) == node() do
                DynamicSupervisor.stop(pid, :shutdown, 30_000)
              end
            end
          end`,
      ],
    },
    {
      title: 'A deterministic choice, stopped by its own node',
      good: `
        defmodule Pool.SynHandler do
          @behaviour :syn_event_handler

          def resolve_registry_conflict(_scope, name, {pid1, _, time1}, {pid2, _, time2}) do
            {keep, drop} = decide(pid1, time1, pid2, time2)

            if node(drop) == node() do
              Logger.warning("stopping one of two pools", name: name)
              spawn(fn -> Supervisor.stop(drop) end)
            end

            keep
          end

          defp decide(pid1, time, pid2, time) do
            if node(pid1) < node(pid2), do: {pid1, pid2}, else: {pid2, pid1}
          end

          defp decide(pid1, time1, pid2, time2) do
            if time1 < time2, do: {pid1, pid2}, else: {pid2, pid1}
          end
        end`,
    },
    {
      title: 'The same choice on both nodes',
      good: `
        defmodule MyApp.SynHandler do
          @behaviour :syn_event_handler

          def resolve_registry_conflict(_scope, _name, {pid1, _, time1}, {pid2, _, time2}) do
            first? = {time1, node(pid1)} <= {time2, node(pid2)}
            {keep, drop} = if first?, do: {pid1, pid2}, else: {pid2, pid1}
            if node(drop) == node(), do: Process.exit(drop, :shutdown)
            keep
          end
        end`,
    },
    {
      title: 'A handler somewhere in the project',
      path: 'lib/my_app/room.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:syn, "~> 3.3"}]]\nend',
        'lib/my_app/syn_handler.ex':
          'defmodule MyApp.SynHandler do\n  @behaviour :syn_event_handler\n\n  def resolve_registry_conflict(_scope, _name, first, second) do\n    MyApp.Choice.settle(first, second)\n  end\nend',
      },
      good: `
        def init(id) do
          :ok = :syn.register(:rooms, id, self())
          {:ok, id}
        end`,
    },
  ],
  triggers: { words: ['syn', 'resolve_registry_conflict'] },

  *check(file, context) {
    for (const resolver of conflictResolvers(file)) for (const clause of resolver.clauses) yield* judged(file, clause);
    const { project } = context;
    const version = versionOf(project, 'syn');
    if (!project || (version !== undefined && compareVersions(version, '3') < 0) || hasResolver(file, project)) return;
    const place = registration(file);
    const isFirst = place && !project.code.gather([/:syn\b/], pathIfRegistering).some((path) => path < file.path);
    if (!place || !isFirst) return;
    yield {
      range: place.kind === 'call' ? place.callee : place.range,
      message:
        'Name conflicts resolved by wall clock: `:syn` keeps the later registration, so clock skew can pick the survivor. Define `resolve_registry_conflict/4`.',
    };
  },
} satisfies Rule;

function hasResolver(file: FileFacts, { code }: ProjectFacts): boolean {
  const functions = code.filesWith(['resolve_registry_conflict']).flatMap((each) => each.functions);
  return conflictResolvers(file).length > 0 || functions.some(({ name, arity }) => name === 'resolve_registry_conflict' && arity === 4);
}

const pathIfRegistering = (file: FileFacts) => (registration(file) ? [file.path] : []);

/** The first place of the file that registers a name with `:syn`. */
function registration(file: FileFacts): Expr | undefined {
  const [call] = callsTo(file, [':syn.register']);
  if (call || !file.text.includes(':syn')) return call;
  for (const calls of file.calls.values()) {
    for (const start of calls) {
      const name = nameOfStart(file, start);
      if (name?.registry === ':syn') return name.at;
    }
  }
  return file.exprs.find(
    (e) => e.kind === 'tuple' && e.items.length === 3 && clusterNameOf(file, e)?.registry === ':syn' && isNameOption(file, e),
  );
}

function isNameOption(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  return parent?.kind === 'pair' && parent.key.kind === 'atom' && parent.key.value === 'name';
}

function* judged(file: FileFacts, clause: FunctionClause): Iterable<Finding> {
  const severity = 'warning' as const;
  const answers = [...answersOf(file, clause)];
  const deciding = [...decidingOf(file, clause)];
  const own = deciding.find(isOfThisNode);
  const view = own ? undefined : deciding.find(isView);
  const time = own || view ? undefined : comparedTimes(file, clause, deciding);
  if (own)
    yield {
      range: own.range,
      severity,
      message:
        'Nondeterministic `:syn` resolver: this value differs between the two nodes, so each keeps a different process. Compare values that are the same on both.',
    };
  if (view)
    yield {
      range: view.kind === 'call' ? view.callee : view.range,
      severity,
      message:
        '`:syn` resolver depends on node-local state: the two nodes can keep different processes. Decide from the arguments and `node(pid)` only.',
    };
  if (time)
    yield {
      range: time.range,
      severity: 'info',
      message:
        'No tie-breaker in `:syn` resolver: with equal timestamps, the two nodes keep different processes. Break ties by `node(pid)`.',
      suggestions: () => tieBreakSuggestions(file, clause, time),
    };
  const [only] = answers;
  if (answers.length === 1 && only?.kind === 'variable' && bindingOf(file, only)?.source.from === 'parameter') {
    yield {
      range: only.range,
      severity,
      message:
        '`:syn` resolver depends on argument order, which is swapped on the other node: each keeps a different process. Compare metadata or `node(pid)`.',
    };
  }
  for (const answer of answers) {
    if (answer.kind !== 'atom') continue;
    yield {
      range: answer.range,
      severity,
      message: '`:syn` resolver returns neither pid: the name is unregistered and both processes keep running. Return one of the two pids.',
    };
  }
  if (!exprsRunBy(file, [clause.clause]).some((e) => e.kind === 'call' && mayStop(e))) {
    yield {
      range: clause.nameRange,
      severity,
      message:
        '`:syn` resolver never stops the losing process: `:syn` leaves that to a custom resolver, so both keep running. Stop the loser here.',
      suggestions: () => stopLoserSuggestions(file, clause),
    };
  }
  const endings = endingsOnEveryNode(file, clause);
  const raising = endings.find(({ call, contained }) => raisesWhenGone(call) && !contained);
  // Two signals do no harm; where the nodes do not agree, more than that is wrong.
  const agree = !own && !view && answers.length !== 1;
  const ending = raising ?? (agree ? endings[0] : undefined);
  if (!ending) return;
  yield {
    range: ending.call.callee,
    severity: raising ? severity : 'info',
    message: raising
      ? '`:syn` resolver stops the loser on both nodes: the second stop raises, and `:syn` unregisters the name there. Check `node(pid) == node()` first.'
      : '`:syn` resolver runs on both nodes, so the losing process is stopped twice. Check `node(pid) == node()` first, so that only its own node stops it.',
    suggestions: () => onOwnNodeSuggestions(file, ending.call),
  };
}

/** Something whose value differs between the nodes: `node()`, `self()`, chance. */
function isOfThisNode(e: Expr): boolean {
  if (e.kind !== 'call') return false;
  return (/^(?:node|self)$/.test(e.name) && e.args.length === 0) || e.module === ':rand' || e.name === 'random';
}

/** A question for what this node knows of the cluster, or keeps for itself. */
function isView(e: Expr): boolean {
  if (e.kind !== 'call') return false;
  return (
    [...registries, ':ets', ':pg', 'Registry', 'Process'].includes(e.module ?? '') ||
    /^(?:Node\.list|:erlang\.nodes)$/.test(`${e.module}.${e.name}`)
  );
}

/** The comparison of the two times, where nothing else decides, not even for equal ones. */
function comparedTimes(file: FileFacts, clause: FunctionClause, deciding: readonly Expr[]): Expr | undefined {
  const isTimeOf = (e: Expr, index: number): boolean =>
    originsOf(file, e).some(
      (o) => o.kind === 'parameter' && o.clause === clause && o.index === index && o.path[0]?.step === 'tuple' && o.path[0].index === 2,
    );
  const comparisons = deciding.filter((e) => e.kind === 'binary' && /^[<>]=?$/.test(e.operator));
  const others = deciding.some(
    (e) => (e.kind === 'binary' && /^[=!]==?$/.test(e.operator)) || (e.kind === 'call' && !calledFunction(file, e)) || e.kind === 'apply',
  );
  const [only] = comparisons;
  if (comparisons.length !== 1 || others || only?.kind !== 'binary') return undefined;
  const [left, right] = [only.left, only.right];
  const isOfBoth = (isTimeOf(left, 2) && isTimeOf(right, 3)) || (isTimeOf(left, 3) && isTimeOf(right, 2));
  return isOfBoth ? only : undefined;
}

/** Whether the call may end a process: by a signal, a message or another process, or because it is not known. */
function mayStop(call: Call): boolean {
  if (/^(?:exit|send|spawn)/.test(call.name)) return true;
  const harmless = /^(?:Kernel|Logger|Map|Keyword|Enum|String|IO|Node|DateTime|System|:telemetry|:erlang|Process)$/;
  return call.module === undefined || !harmless.test(call.module);
}
