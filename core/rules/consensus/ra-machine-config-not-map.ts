import { definitionOf } from '../../analysis/values/data-flow';
import type { Expr } from '../../elixir/ir';
import { coverageOf } from '../../lint/coverage';
import type { Rule } from '../../lint/rule';
import { machineArguments } from './analysis/ra';
import { configMapSuggestions } from './edits/ra-startup';

export default {
  id: 'ra-machine-config-not-map',
  summary: 'A `:ra` machine is configured with something other than a map.',
  category: 'correctness',
  severity: 'error',
  hasSuggestions: true,
  rationale: `
    Before it calls \`init/1\`, \`:ra\` adds the cluster name to the \`config\` in \`{:module, Machine, config}\`. With a keyword list, the
    usual choice in Elixir, this fails in the server process, and the caller sees only \`{:error, :cluster_not_formed}\`. Tested with 2.2,
    2.14 and 3.1.

    With a map \`init/1\` gets a map too: read it with \`config.key\` or match \`%{key: value}\`.`,
  references: ['https://hexdocs.pm/ra/ra_machine.html'],
  examples: [
    {
      title: 'A keyword list',
      bad: `
        def form(ids) do
          machine = {:module, Shop.Stock, [limit: 100]}
          #                               ^^^^^^^^^^^^
          :ra.start_cluster(:default, :stock, machine, ids)
        end`,
      suggested: [
        `
        def form(ids) do
          machine = {:module, Shop.Stock, %{limit: 100}}
          :ra.start_cluster(:default, :stock, machine, ids)
        end`,
      ],
      good: `
        def form(ids) do
          machine = {:module, Shop.Stock, %{limit: 100}}
          :ra.start_cluster(:default, :stock, machine, ids)
        end`,
    },
    {
      title: 'Nothing to configure',
      bad: `
        def form(ids) do
          :ra.start_cluster(:default, :stock, {:module, Shop.Stock, []}, ids)
          #                                                         ^^
        end`,
      good: `
        def form(ids) do
          :ra.start_cluster(:default, :stock, {:module, Shop.Stock, %{}}, ids)
        end`,
    },
    {
      title: 'In a server configuration',
      bad: `
        def start(id, ids) do
          :ra.start_server(:default, %{
            id: id,
            uid: "stock",
            initial_members: ids,
            machine: {:module, Shop.Stock, nil}
            #                              ^^^
          })
        end`,
      suggested: [
        `
        def start(id, ids) do
          :ra.start_server(:default, %{
            id: id,
            uid: "stock",
            initial_members: ids,
            machine: {:module, Shop.Stock, %{}}
          })
        end`,
      ],
    },
    { title: 'A map', good: ':ra.start_cluster(:default, :kv, {:module, Kv, %{}}, ids)' },
    { title: 'An unknown value', good: ':ra.start_cluster(:default, :kv, {:module, Kv, Kv.config()}, ids)' },
    { title: 'A simple machine accepts any state', good: ':ra.start_cluster(:default, :sum, {:simple, &+/2, 0}, ids)' },
  ],
  triggers: { calls: [':ra.start_cluster', ':ra.start_or_restart_cluster', ':ra.start_server'] },

  *check(file, { project }) {
    if (coverageOf(project, 'ra') === 'incompatible') return;
    for (const config of machineArguments(file)) {
      const value = definitionOf(file, config);
      if (!isOther(value)) continue;
      yield {
        range: value.range,
        message: '`:ra` machine configuration is not a map: the server fails to start, and the cluster is not formed. Pass a map.',
        suggestions: () => configMapSuggestions(file, config, value),
      };
    }
  },
} satisfies Rule;

function isOther(value: Expr): boolean {
  return /^(?:list|atom|integer|float|string|charlist|tuple)$/.test(value.kind);
}
