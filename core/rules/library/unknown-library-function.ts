import type { FileFacts } from '../../elixir/facts';
import { qualified } from '../../lint/coverage';
import { replace } from '../../lint/fix';
import type { Fix, Rule } from '../../lint/rule';
import { instead, knownModules, meantFunction, type UnknownFunction, unknownFunctions } from './analysis/exports';
import { callsWithoutSystem, isUnknownCrdtCall } from './analysis/known-mistakes';
import { replacementSuggestions } from './edits/replacement';

export default {
  id: 'unknown-library-function',
  summary: 'Call to a function that the library does not export.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  rationale: `
    Code that calls \`:ra\`, \`:global\` or \`Horde\` directly often runs for the first time when a node joins or goes down, so an
    \`UndefinedFunctionError\` shows up at the worst moment. Plausible names are easy to invent, functions move between major
    versions, and the compiler warns only if it can see the library.

    The rule knows the exports of \`:ra\` 2.2, 2.14 and 3.1, \`delta_crdt\` 0.6.4, \`libcluster\` 3.5.0, \`Horde\` 0.10.0, Partisan 5.0.3,
    \`phoenix_pubsub\` 2.2.0 and \`libring\` 1.7.0, and of \`:global\`, \`:rpc\`, \`:erpc\`, \`:pg\`, \`:net_kernel\` and \`:mnesia\` in Erlang/OTP
    25, 27 and 29. It compares calls with the locked version. For OTP, and for a file outside of a project, a function of any listed
    version is accepted.

    A newer version, or one between two listed versions, may export other functions. There, only misspellings and names that are
    often invented are reported, as warnings; in a newer major version, only misspellings. The same two kinds are reported when the
    library is not locked and its requirement allows such a version.

    Not reported: other modules, older major versions, a library from a Git revision or a path, a module of the same name in the
    project, and code that checks \`function_exported?/3\` or rescues the error. The fix inserts the most similar name. It is a guess,
    so it is unsafe.

    Suggestions replace names that are often invented, and remove a timeout that the function does not accept. Missing arguments
    cannot be guessed.`,
  references: [
    'https://hexdocs.pm/ra',
    'https://hexdocs.pm/delta_crdt',
    'https://hexdocs.pm/horde',
    'https://www.erlang.org/doc/apps/kernel/api-reference.html',
  ],
  examples: [
    {
      title: 'A function that does not exist',
      bad: `
        def leader(server) do
          :ra.get_leader(server)
        # ^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def leader(server) do
          :ra_leaderboard.lookup_leader(server)
        end`,
      ],
    },
    {
      title: 'A misspelled name',
      bad: `
        def owner(name) do
          :global.where_is_name(name)
        # ^^^^^^^^^^^^^^^^^^^^^
        end`,
      good: `
        def owner(name) do
          :global.whereis_name(name)
        end`,
    },
    {
      title: 'Wrong arity',
      bad: `
        def form(machine, ids) do
          :ra.start_cluster(:default, :inventory, machine, ids, 10_000)
        # ^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def form(machine, ids) do
          :ra.start_cluster(:default, :inventory, machine, ids)
        end`,
      ],
    },
    {
      title: 'A capture',
      bad: `
        def join(supervisors) do
          Enum.each(supervisors, &Horde.Cluster.join_hordes(Shop.Supervisor, &1))
          #                       ^^^^^^^^^^^^^^^^^^^^^^^^^
          Enum.map(supervisors, &Horde.Cluster.members/2)
          #                     ^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'Missing in the locked version',
      bad: `
        def read(server, query) do
          :ra.consistent_aux(server, query, 5_000)
        # ^^^^^^^^^^^^^^^^^^
        end`,
      path: 'lib/example.ex',
      project: { 'mix.lock': '%{"ra": {:hex, :ra, "2.14.0", "", [:rebar3], [], "hexpm", ""}}' },
    },
    {
      title: 'Exported by the locked version',
      good: `
        def read(server, query) do
          :ra.consistent_aux(server, query, 5_000)
        end`,
      path: 'lib/example.ex',
      project: { 'mix.lock': '%{"ra": {:hex, :ra, "3.1.2", "", [:rebar3], [], "hexpm", ""}}' },
    },
    {
      title: 'A Git revision may export it',
      good: `
        def restart(id) do
          :ra.delete_server(id)
        end`,
      path: 'lib/example.ex',
      project: {
        'mix.exs':
          'defmodule App.MixProject do\n  use Mix.Project\n  def project, do: [app: :app, deps: [{:ra, git: "https://github.com/rabbitmq/ra", ref: "b6a0d626"}]]\nend\n',
      },
    },
    {
      title: 'A module that the project defines',
      good: `
        defmodule Horde.Cluster do
          def join_hordes(a, b), do: {a, b}
          def form(hordes), do: Horde.Cluster.join_hordes(hordes, [])
        end`,
    },
    {
      title: 'Guarded by `function_exported?/3`',
      good: `
        def watch(scope) do
          if function_exported?(:pg, :watch_scope, 1), do: :pg.watch_scope(scope)
        end`,
    },
  ],
  triggers: { calls: knownModules.map((module) => `${module}.*`) },

  *check(file, context) {
    const withoutSystem = callsWithoutSystem(file, context).map(({ call }) => call);
    for (const unknown of unknownFunctions(file, context)) {
      const { at } = unknown;
      if (at.kind === 'call' && (withoutSystem.includes(at) || isUnknownCrdtCall(file, at, context))) continue;
      const fix = rename(file, unknown);
      const finding = {
        range: at.kind === 'call' ? at.callee : at.range,
        message: `Undefined function: \`${unknown.module}.${unknown.name}/${unknown.arity}\` ${reason(unknown)}.`,
        ...(fix ? { fix } : { suggestions: () => replacementSuggestions(file, unknown) }),
      };
      yield qualified(finding, unknown.coverage, unknown.library === 'otp' ? 'Erlang/OTP' : unknown.library);
    }
  },
} satisfies Rule;

function reason(unknown: UnknownFunction): string {
  const { module, name, exports, library, versions } = unknown;
  const [first, last] = [versions[0], versions.at(-1)];
  const where = `in ${library === 'otp' ? 'Erlang/OTP' : `\`${library}\``} ${first === last ? first : `${first} to ${last}`}`;
  const arities = exports.get(name);
  if (arities)
    return `does not exist ${where}, so the call raises. Pass ${listed(arities)} ${arities.join() === '1' ? 'argument' : 'arguments'}`;
  const meant = meantFunction(unknown);
  const advice =
    instead[`${module}.${name}`] ??
    (meant === undefined || !exports.get(meant)?.includes(unknown.arity) ? 'Check the name in the docs' : `Call \`${meant}\``);
  return `does not exist ${where}, so the call raises. ${advice}`;
}

function listed(numbers: readonly number[]): string {
  return numbers.length < 2 ? numbers.join() : `${numbers.slice(0, -1).join(', ')} or ${numbers.at(-1)}`;
}

/** The nearest name, where it takes as many arguments. */
function rename(file: FileFacts, unknown: UnknownFunction): Fix | undefined {
  const { at, name, arity, exports } = unknown;
  const meant = exports.has(name) || instead[`${unknown.module}.${name}`] ? undefined : meantFunction(unknown);
  if (meant === undefined || at.kind !== 'call' || at.applied || !exports.get(meant)?.includes(arity)) return undefined;
  const range = { start: at.callee.end - name.length, end: at.callee.end };
  if (file.text.slice(range.start, range.end) !== name) return undefined;
  return { title: `Call \`${meant}\``, edits: [replace(range, meant)] };
}
