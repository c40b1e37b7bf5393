import { codeAround } from '../../analysis/summaries/project-code';
import { collect, type FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { hordeOptions, ignoredOptions } from '../../libraries/horde';
import { basisOf, forVersion } from '../../lint/coverage';
import { suggest } from '../../lint/edits/code';
import { replace } from '../../lint/fix';
import type { Context, Finding, Rule, Suggestion } from '../../lint/rule';
import { isBefore, isUnreleased } from '../../project/project';
import { startSiteOf, startsIn } from '../../project/sites';
import { nearest } from '../../text/nearest';
import type { Range } from '../../text/positions';
import { addOption, removeOption } from './edits/options';

export default {
  id: 'horde-invalid-option',
  summary: 'Horde is started with an option that it rejects or ignores.',
  category: 'correctness',
  severity: 'error',
  fixable: 'safe',
  hasSuggestions: true,
  rationale: `
    Horde's options differ from those of \`Registry\` and \`DynamicSupervisor\`. \`keys: :duplicate\` raises at startup, as does a registry
    without \`keys\` or a supervisor without \`strategy\`. \`partitions\`, \`shutdown\`, \`restart\` and misspelled options are silently
    ignored; these are reported as information. \`Horde.Supervisor\` was renamed to \`Horde.DynamicSupervisor\` in version 0.7.

    If the options are built elsewhere, only the part written here is checked. Not reported for Horde before 0.7, or for a Git or path
    dependency.

    The fix renames the module. Suggestions add a required option, and correct or remove an ignored one.`,
  references: [
    'https://hexdocs.pm/horde/Horde.Registry.html#start_link/1',
    'https://hexdocs.pm/horde/Horde.DynamicSupervisor.html#start_link/1',
  ],
  examples: [
    {
      title: 'Duplicate keys',
      bad: `
        children = [
          {Horde.Registry, name: MyApp.Registry, keys: :duplicate, members: :auto}
          #                                      ^^^^^^^^^^^^^^^^
        ]`,
      suggested: [
        `
          children = [
            {Horde.Registry, name: MyApp.Registry, keys: :unique, members: :auto}
          ]`,
      ],
    },
    {
      title: 'A required option is missing',
      bad: `
        children = [
          {Horde.DynamicSupervisor, name: MyApp.Sup, members: :auto}
        #  ^^^^^^^^^^^^^^^^^^^^^^^
        ]`,
      suggested: [
        `
          children = [
            {Horde.DynamicSupervisor, name: MyApp.Sup, members: :auto, strategy: :one_for_one}
          ]`,
      ],
    },
    {
      title: 'An ignored option',
      severity: 'info',
      bad: `
        children = [
          {Horde.Registry, name: MyApp.Registry, keys: :unique, members: :auto, partitions: 4}
          #                                                                     ^^^^^^^^^^^^^
        ]`,
      suggested: [
        `
          children = [
            {Horde.Registry, name: MyApp.Registry, keys: :unique, members: :auto}
          ]`,
      ],
    },
    {
      title: 'A misspelled option',
      severity: 'info',
      bad: `
        def init(_) do
          Horde.DynamicSupervisor.init(
            strategy: :one_for_one,
            distribution_stategy: Horde.UniformQuorumDistribution
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          )
        end`,
      suggested: [
        `
          def init(_) do
            Horde.DynamicSupervisor.init(
              strategy: :one_for_one,
              distribution_strategy: Horde.UniformQuorumDistribution
            )
          end`,
      ],
    },
    {
      title: 'The old name',
      bad: `
        def start(spec) do
          Horde.Supervisor.start_child(MyApp.Sup, spec)
        # ^^^^^^^^^^^^^^^^
        end`,
      good: `
        def start(spec) do
          Horde.DynamicSupervisor.start_child(MyApp.Sup, spec)
        end`,
    },
    { title: 'Valid options', good: 'children = [{Horde.Registry, name: MyApp.Registry, keys: :unique, members: :auto}]' },
    { title: 'Keys from elsewhere', good: 'children = [{Horde.Registry, [name: MyApp.Registry] ++ registry_options()}]' },
    {
      title: 'An old version',
      path: 'lib/my_app/sup.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:horde, "~> 0.6.0"}]]\nend' },
      good: 'def start(spec), do: Horde.Supervisor.start_child(MyApp.Sup, spec)',
    },
    {
      title: 'A test that expects it to raise',
      path: 'test/registry_test.exs',
      good: `
        defmodule RegistryTest do
          use ExUnit.Case

          test "only unique keys" do
            assert_raise ArgumentError, fn -> Horde.Registry.start_link(name: MyApp.Registry, keys: :duplicate) end
          end
        end`,
    },
  ],
  triggers: { words: ['Horde'] },

  check: (file, context) => forVersion(context.project, 'horde', findingsIn(file, context)),
} satisfies Rule;

function* findingsIn(file: FileFacts, context: Context): Iterable<Finding> {
  if (isBefore(context.project, 'horde', '0.7') || isUnreleased(context.project, 'horde')) return;
  for (const start of startsIn(file)) {
    const known = hordeOptions.get(start.module);
    if (!known?.[0]) continue;
    const { given, isComplete } = startSiteOf(file, start);
    if (start.module === 'Horde.Registry' && given.keys?.constants.some((keys) => keys.startsWith(':') && keys !== ':unique'))
      yield {
        range: given.keys.range,
        message:
          'Unsupported `keys` option: Horde supports only `keys: :unique` and raises at startup. Use unique keys, or `:pg` for keys that processes share.',
        suggestions: () =>
          suggest(
            'Use unique keys (move keys that several processes share to `:pg`)',
            given.keys && replace(given.keys.range, 'keys: :unique'),
          ),
      };
    const required = start.module === 'Horde.Registry' ? 'keys: :unique' : 'strategy: :one_for_one';
    if (isComplete && !given[known[0]])
      yield {
        range: start.at,
        message: `Missing required option: Horde raises at startup without \`${known[0]}\`. Add it to the options.`,
        suggestions: () => suggest(`Add \`${required}\``, addOption(file, start, required)),
      };
    for (const [name, { range }] of Object.entries(given)) {
      const unread = known.includes(name) ? undefined : adviceFor(name, known);
      if (unread !== undefined)
        yield {
          range,
          severity: 'info',
          basis: basisOf(name, known, name in ignoredOptions),
          message: `Unsupported option: \`${start.module}\` ignores \`${name}\`. ${unread}`,
          suggestions: () =>
            unreadSuggestions(
              file,
              name,
              range,
              known.filter((each) => !given[each]),
            ),
        };
    }
  }
  yield* renamed(file, context);
}

function adviceFor(name: string, known: readonly string[]): string | undefined {
  const meant = name in ignoredOptions ? undefined : nearest(name, known);
  return meant === undefined ? ignoredOptions[name] : `Rename it to \`${meant}\`.`;
}

/** `shutdown` and `restart` say something that belongs elsewhere, so they are not removed. */
function unreadSuggestions(file: FileFacts, name: string, range: Range, unset: readonly string[]): readonly Suggestion[] {
  if (name in ignoredOptions) return name === 'partitions' ? suggest('Remove `partitions`', removeOption(file, range)) : [];
  const meant = file.text.startsWith(`${name}:`, range.start) ? nearest(name, unset) : undefined;
  return meant ? suggest(`Change to \`${meant}\``, replace({ start: range.start, end: range.start + name.length }, meant)) : [];
}

/** Every mention of `Horde.Supervisor`: in calls, children and `use`. */
function* renamed(file: FileFacts, { project }: Context): Iterable<Finding> {
  const old = 'Horde.Supervisor';
  if (codeAround(file, project).moduleNamed(old)) return;
  const places: Range[] = file.exprs.filter((e) => e.kind === 'alias' && e.name === old).map((e) => e.range);
  places.push(...collect(file.exprs, (e) => (isCallOf(e, old) ? [{ start: e.callee.start, end: e.callee.end - e.name.length - 1 }] : [])));
  for (const { uses } of file.modules) for (const use of uses) if (use.module === old) places.push(use.range);
  for (const range of places.sort((a, b) => a.start - b.start)) {
    const at = range.start + file.text.slice(range.start, range.end).indexOf(old);
    const written = { start: at, end: at + old.length };
    yield {
      range,
      message: '`Horde.Supervisor` was renamed in Horde 0.7 and no longer exists. Use `Horde.DynamicSupervisor`.',
      ...(at >= range.start && {
        fix: { title: 'Rename to `Horde.DynamicSupervisor`', edits: [replace(written, 'Horde.DynamicSupervisor')] },
      }),
    };
  }
}

function isCallOf(e: Expr, module: string): e is Extract<Expr, { kind: 'call' }> {
  return e.kind === 'call' && e.module === module && !e.local && !e.applied;
}
