import { allOrigins, type Origin, originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, textOf } from '../../elixir/facts';
import { type Call, isAtom, tagOf } from '../../elixir/ir';
import { libraryFunctionOf } from '../../libraries/functions';
import type { Context, Finding, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { lookupOf, tellsNodesApart } from '../../project/usage/cluster-names';
import { migrationSuggestions, onOwnNodeSuggestions, scopeSuggestions } from './edits/pg';

const pg2 = ['create', 'delete', 'join', 'leave', 'get_members', 'get_local_members', 'get_closest_pid', 'which_groups'].map(
  (name) => `:pg2.${name}`,
);
/** Functions of `:pg` without a scope: they use the default one. */
const unscoped = [
  ':pg.join/2',
  ':pg.leave/2',
  ':pg.get_members/1',
  ':pg.get_local_members/1',
  ':pg.which_groups/0',
  ':pg.monitor/1',
  ':pg.monitor_scope/0',
];

export default {
  id: 'pg-misuse',
  summary: 'A process group call uses the removed `:pg2`, a scope that is not started, or a remote pid.',
  category: 'correctness',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    \`:pg2\` was removed in OTP 24, so every call raises \`UndefinedFunctionError\`. This is an error. It is not reported if the file falls
    back from one module to the other, or if the project still runs on OTP 23.

    A \`:pg\` scope is a process that has to be started. Without it, \`join\` exits with \`:noproc\` and \`get_members\` returns \`[]\`
    without an error. Start the default scope in a supervisor, with the child \`%{id: :pg, start: {:pg, :start_link, []}}\`. Reported when
    nothing in a Mix project starts it.

    \`config :kernel, start_pg: true\` starts the scope only in a release, and only from build-time configuration such as
    \`config/config.exs\`. Under Mix it has no effect ("Cannot configure base applications"). In \`config/runtime.exs\` it makes the release
    fail at boot, unless the release sets \`reboot_system_after_config: true\`. A setting that cannot take effect does not count as starting
    the scope.

    Only local processes can join or leave. With a remote pid, both raise \`{:nolocal, pid}\`, and if a list contains one, no process
    leaves. \`get_members\` returns the processes on all nodes, and \`get_local_members\` only the local ones. Remote processes have to
    leave from their own node.`,
  references: ['https://www.erlang.org/doc/apps/kernel/pg.html', 'https://www.erlang.org/doc/system/removed.html'],
  examples: [
    {
      title: 'Removed in OTP 24',
      severity: 'error',
      bad: `
        def init(_) do
          :pg2.join(:workers, self())
        # ^^^^^^^^^
          {:ok, nil}
        end`,
      suggested: [
        `
        def init(_) do
          :pg.join(:workers, self())
          {:ok, nil}
        end`,
      ],
      good: `
        def init(_) do
          :pg.join(:workers, self())
          {:ok, nil}
        end`,
    },
    {
      title: 'A scope that is never started',
      project: {
        'lib/shop/application.ex': `
          defmodule Shop.Application do
            use Application

            def start(_type, _args) do
              children = [
                Shop.Repo
              ]

              Supervisor.start_link(children, strategy: :one_for_one)
            end
          end`,
      },
      bad: `
        defmodule Shop.Workers do
          def all, do: :pg.get_members(:workers)
          #            ^^^^^^^^^^^^^^^
        end`,
      suggested: [
        {
          'lib/shop/application.ex': `
            defmodule Shop.Application do
              use Application

              def start(_type, _args) do
                children = [
                  %{id: :pg, start: {:pg, :start_link, []}},
                  Shop.Repo
                ]

                Supervisor.start_link(children, strategy: :one_for_one)
              end
            end`,
        },
      ],
    },
    {
      title: 'A remote process',
      bad: `
        def add do
          pid = :global.whereis_name(Shop.Leader)
          :pg.join(Shop.Groups, :leaders, pid)
          #                               ^^^
        end`,
      suggested: [
        `
        def add do
          pid = :global.whereis_name(Shop.Leader)
          :erpc.call(node(pid), :pg, :join, [Shop.Groups, :leaders, pid], 5_000)
        end`,
      ],
    },
    {
      title: 'Removing the previous members',
      bad: `
        def take_over(device) do
          case :pg.get_members(Fleet.Groups, device) do
            [] -> :ok
            pids -> :pg.leave(Fleet.Groups, device, pids)
            #                                       ^^^^
          end

          for pid <- :pg.get_members(Fleet.Groups, device), do: :pg.leave(Fleet.Groups, device, pid)
          #                                                                                     ^^^
          :pg.join(Fleet.Groups, device, self())
        end`,
      suggested: [
        `
        def take_over(device) do
          case :pg.get_members(Fleet.Groups, device) do
            [] ->
              :ok

            pids ->
              Enum.each(pids, fn member ->
                :erpc.cast(node(member), :pg, :leave, [Fleet.Groups, device, member])
              end)
          end

          for pid <- :pg.get_members(Fleet.Groups, device), do: :pg.leave(Fleet.Groups, device, pid)
          :pg.join(Fleet.Groups, device, self())
        end`,
      ],
    },
    {
      title: 'Only local members',
      good: `
        def drain(room) do
          :pg.leave(Chat.Groups, room, :pg.get_local_members(Chat.Groups, room))
          for pid <- :pg.get_members(Chat.Groups, :all), node(pid) == node(), do: :pg.leave(Chat.Groups, :all, pid)
        end`,
    },
    {
      title: 'A named scope',
      project: {
        'lib/shop/application.ex': `
          defmodule Shop.Application do
            def start(_, _) do
              children = [%{id: :pg, start: {:pg, :start_link, [Shop.Groups]}}]
              Supervisor.start_link(children, strategy: :one_for_one)
            end
          end`,
      },
      good: `
        defmodule Shop.Workers do
          def join, do: :pg.join(Shop.Groups, :workers, self())
          def all, do: :pg.get_members(Shop.Groups, :workers)
        end`,
    },
    {
      title: 'The default scope, started by the kernel of a release',
      project: { 'config/config.exs': 'import Config\n\nconfig :kernel, start_pg: true\n' },
      good: `
        defmodule Shop.Workers do
          def all, do: :pg.get_members(:workers)
        end`,
    },
    {
      title: '`start_pg` in the runtime configuration',
      project: { 'config/runtime.exs': 'import Config\n\nconfig :kernel, start_pg: true\n' },
      bad: `
        defmodule Shop.Workers do
          def join, do: :pg.join(:workers, self())
          #             ^^^^^^^^
        end`,
    },
    {
      title: '`start_pg` in development, which runs under Mix',
      project: { 'config/dev.exs': 'import Config\n\nconfig :kernel, start_pg: true\n' },
      bad: `
        defmodule Shop.Workers do
          def join, do: :pg.join(:workers, self())
          #             ^^^^^^^^
        end`,
    },
    {
      title: '`start_pg` is turned off',
      project: { 'config/config.exs': 'import Config\n\nconfig :kernel, start_pg: false\n' },
      bad: `
        defmodule Shop.Workers do
          def join, do: :pg.join(:workers, self())
          #             ^^^^^^^^
        end`,
    },
    {
      title: 'A release that reboots after its runtime configuration',
      project: {
        'config/runtime.exs': 'import Config\n\nconfig :kernel, start_pg: true\n',
        'mix.exs': `
          defmodule Shop.MixProject do
            use Mix.Project
            def project, do: [app: :shop, releases: [shop: [reboot_system_after_config: true]]]
          end`,
      },
      good: `
        defmodule Shop.Workers do
          def all, do: :pg.get_members(:workers)
        end`,
    },
    {
      title: 'For old and new OTP',
      good: `
        if Code.ensure_loaded?(:pg) do
          def all(group), do: :pg.get_members(Shop.Groups, group)
        else
          def all(group), do: :pg2.get_members(group)
        end`,
    },
  ],
  triggers: { words: ['pg', 'pg2'] },

  *check(file, context) {
    const { project } = context;
    const old = supportsBoth(file, context) ? [] : callsTo(file, pg2);
    const suggestions = () =>
      old.length > 0 ? migrationSuggestions(file, old, project && !startsScope(project) ? project : undefined) : [];
    for (const call of old) yield { ...removed(call), suggestions };
    for (const call of callsTo(file, [':pg.join/2', ':pg.join/3', ':pg.leave/2', ':pg.leave/3'])) yield* foreignPid(file, call);
    const [first] = callsTo(file, unscoped);
    if (first && project && !startsScope(project)) {
      yield {
        range: first.callee,
        message:
          'The default `:pg` scope is never started: `get_members` returns `[]` and `join` exits. Add `%{id: :pg, start: {:pg, :start_link, []}}` to a supervisor.',
        suggestions: () => scopeSuggestions(file, project),
      };
    }
  },
} satisfies Rule;

function supportsBoth(file: FileFacts, { project }: Context): boolean {
  if ((project?.otp?.major ?? 24) < 24) return true;
  const usesNew = [...file.calls.keys(), ...file.captures.keys()].some((name) => name.startsWith(':pg.'));
  return (
    usesNew ||
    callsTo(file, ['Code.ensure_loaded?', 'Code.ensure_loaded', 'Kernel.function_exported?']).some((call) =>
      /:pg2?\b/.test(textOf(file, call.range)),
    )
  );
}

function removed(call: Call): Finding {
  return {
    range: call.callee,
    message:
      call.name === 'create'
        ? '`:pg2` was removed in OTP 24, so this call raises. Remove it and use `:pg`, which needs no `create`.'
        : '`:pg2` was removed in OTP 24, so this call raises. Use `:pg`.',
    severity: 'error',
  };
}

function* foreignPid(file: FileFacts, call: Call): Iterable<Finding> {
  const pid = call.args.at(-1);
  if (!pid) return;
  const origins = originsOf(file, pid);
  if (!allOrigins(origins, (origin) => isOnAnotherNode(file, origin)) || tellsNodesApart(file, call)) return;
  const { name } = call;
  const areMembers = origins.some(({ kind }) => kind === 'nodes');
  yield {
    range: pid.range,
    message: areMembers
      ? `Remote pids passed to \`:pg.${name}\`: \`get_members\` returns pids from all nodes, and \`${name}\` raises for remote ones. Use \`get_local_members\` on each node.`
      : `Possibly remote pid: \`:pg.${name}\` raises for a process on another node. Run it on \`node(pid)\` with \`:erpc\`.`,
    suggestions: () => onOwnNodeSuggestions(file, call, pid, areMembers),
  };
}

function isOnAnotherNode(file: FileFacts, origin: Origin): boolean {
  if (origin.kind === 'nodes') return origin.at.name === 'get_members' && origin.at.module === ':pg';
  if (origin.kind === 'remote') return libraryFunctionOf(origin.at)?.remotePids === true;
  return origin.kind === 'call' && lookupOf(file, origin.at) !== undefined;
}

/** The kernel starts before Mix or a release reads configuration: only a value built into a release, or a reboot, reaches it. */
function isKernelStartingScope(project: ProjectFacts): boolean {
  const settings = project.config.filter(({ app, keys }) => app === 'kernel' && keys[0] === 'start_pg');
  if (settings.length === 0) return project.code.names('start_pg');
  const reboots = /\breboot_system_after_config:\s*true\b/.test(project.textOf('mix.exs') ?? '');
  return settings.some(
    ({ path, environment, value }) =>
      environment !== 'dev' &&
      environment !== 'test' &&
      !isAtom(value, 'false') &&
      (reboots || !/(?:^|\/)(?:runtime|releases)\.exs$/.test(path)),
  );
}

/** A `start_pg` that takes effect, a call of `:pg.start…`, or a child `{:pg, :start_link, []}`. */
function startsScope(project: ProjectFacts): boolean {
  if (isKernelStartingScope(project) || project.release.some(({ name }) => name.endsWith('start_pg'))) return true;
  if ([':pg.start_link', ':pg.start'].some((name) => project.code.mayCall(name))) return true;
  return project.code.gather([/:pg\b/], scopeChildrenIn).length > 0;
}

const scopeChildrenIn = (file: FileFacts) => file.exprs.filter((e) => tagOf(e) === 'pg').map((e) => e.range);
