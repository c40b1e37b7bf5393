import { definitionOf } from '../../analysis/values/data-flow';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { healers } from '../../libraries/mnesia';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { areSeveralNodes } from '../../project/sites';
import type { Range } from '../../text/positions';
import { isOn, type MnesiaTable, tablesIn } from './analysis/mnesia';
import { changeMajoritySuggestions, majoritySuggestions } from './edits/mnesia-setup';

/** Atoms, keys and modules of which one shows that somebody thought of partitions. */
const strategies = ['inconsistent_database', 'change_table_majority', ...healers];

export default {
  id: 'mnesia-no-partition-strategy',
  summary: 'A Mnesia table is replicated to several nodes without a strategy for partitions.',
  category: 'partition-tolerance',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    Mnesia keeps accepting writes on both sides of a partition. When the partition heals, it only sends \`{:inconsistent_database, context, node}\` to
    subscribers of system events. Nothing is merged: the replicas stay diverged, and the result of a read depends on the node. A disconnect of a few
    milliseconds is enough.

    Either let only the majority side write, with \`majority: true\` on the table, or subscribe with \`:mnesia.subscribe(:system)\` and decide on
    \`{:mnesia_system_event, {:inconsistent_database, _, _}}\` which side reloads the table (\`:mnesia.set_master_nodes/2\` and a restart). Using both is
    best: the first blocks the writes, and the second repairs the effects of \`dirty\` writes, which bypass it.

    Reported once per project, at its first such table. Not reported where any code in the project handles the event or sets a majority later, for
    \`local_content: true\`, or for a file outside a project. It is information for RAM-only tables and for copies that are added later.

    With \`majority: true\`, writes fail on the minority side, and with two replicas as soon as one node is down. For an existing table, call
    \`:mnesia.change_table_majority/2\`: the option applies only at creation.

    Where the replicas are the visible nodes, the first suggestion also takes them from the configuration, because a node that boots alone is a
    majority of its own list.`,
  references: [
    'https://www.erlang.org/doc/apps/mnesia/mnesia_chap5.html#recovery-from-communication-failure',
    'https://www.erlang.org/doc/apps/mnesia/mnesia.html#create_table/2',
    'https://github.com/rabbitmq/rabbitmq-server/issues/17319',
  ],
  examples: [
    {
      title: 'Copies on all nodes',
      path: 'lib/bank/tables.ex',
      project: { 'mix.exs': 'defmodule Bank.MixProject do\n  def project, do: [app: :bank]\nend' },
      bad: `
        defmodule Bank.Tables do
          def install do
            :mnesia.create_table(:accounts,
              attributes: [:id, :balance],
              disc_copies: [node() | Node.list()]
            # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            )
          end
        end`,
      suggested: [
        `
        defmodule Bank.Tables do
          def install do
            :mnesia.create_table(:accounts,
              attributes: [:id, :balance],
              disc_copies: Application.fetch_env!(:bank, :mnesia_nodes),
              majority: true
            )
          end
        end`,
        `
        defmodule Bank.Tables do
          def install do
            :mnesia.create_table(:accounts,
              attributes: [:id, :balance],
              disc_copies: [node() | Node.list()],
              majority: true
            )
          end
        end`,
      ],
      good: `
        defmodule Bank.Tables do
          def install do
            :mnesia.create_table(:accounts,
              attributes: [:id, :balance],
              disc_copies: [node() | Node.list()],
              majority: true
            )
          end
        end`,
    },
    {
      title: 'A node that adds its copy',
      severity: 'info',
      path: 'lib/bank/join.ex',
      project: { 'mix.exs': 'defmodule Bank.MixProject do\nend' },
      bad: `
        def join(seed) do
          {:ok, _nodes} = :mnesia.change_config(:extra_db_nodes, [seed])
          :mnesia.add_table_copy(:accounts, node(), :disc_copies)
        # ^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def join(seed) do
          {:ok, _nodes} = :mnesia.change_config(:extra_db_nodes, [seed])
          {:atomic, :ok} = :mnesia.change_table_majority(:accounts, true)
          :mnesia.add_table_copy(:accounts, node(), :disc_copies)
        end`,
      ],
    },
    {
      title: 'In memory only',
      path: 'lib/shop/tables.ex',
      project: { 'mix.exs': 'defmodule Shop.MixProject do\nend' },
      severity: 'info',
      bad: `
        def install do
          :mnesia.create_table(:baskets, attributes: [:id, :items], ram_copies: [node() | Node.list()])
          #                                                         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'Another file handles the event',
      path: 'lib/bank/tables.ex',
      project: {
        'lib/bank/heal.ex':
          'defmodule Bank.Heal do\n  def handle_info({:mnesia_system_event, {:inconsistent_database, _, node}}, state) do\n    {:noreply, heal(state, node)}\n  end\nend',
      },
      good: `
        def install(nodes) do
          :mnesia.create_table(:accounts, attributes: [:id, :balance], disc_copies: [node() | Node.list()])
        end`,
    },
    {
      title: 'One copy',
      path: 'lib/bank/tables.ex',
      project: { 'mix.exs': 'defmodule Bank.MixProject do\nend' },
      good: `
        def install do
          :mnesia.create_table(:accounts, attributes: [:id, :balance], disc_copies: [node()])
        end`,
    },
    {
      title: 'Each node has its own data',
      path: 'lib/bank/tables.ex',
      project: { 'mix.exs': 'defmodule Bank.MixProject do\nend' },
      good: `
        def install do
          options = [attributes: [:id, :rate], ram_copies: [node() | Node.list()], local_content: true]
          :mnesia.create_table(:rates, options)
        end`,
    },
    {
      title: 'A majority of two is both',
      project: { 'mix.exs': 'defmodule Bank.MixProject do\nend' },
      bad: `
        def install do
          :mnesia.create_table(:accounts, disc_copies: [:bank@a, :bank@b])
          #                               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def install do
          :mnesia.create_table(:accounts, disc_copies: [:bank@a, :bank@b, :third@host], majority: true)
        end`,
      ],
    },
    {
      title: 'Options as tuples',
      project: { 'mix.exs': 'defmodule Bank.MixProject do\nend' },
      bad: `
        def install do
          :mnesia.create_table(:accounts, [
            {:attributes, [:id, :balance]},
            {:disc_copies, [:bank@a, :bank@b, :bank@c]}
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          ])
        end`,
      suggested: [
        `
        def install do
          :mnesia.create_table(:accounts, [
            {:attributes, [:id, :balance]},
            {:disc_copies, [:bank@a, :bank@b, :bank@c]},
            {:majority, true}
          ])
        end`,
      ],
    },
  ],
  triggers: { calls: [':mnesia.create_table', ':mnesia.add_table_copy', 'Memento.Table.create', 'Memento.Table.create!'] },

  *check(file, context) {
    const { project } = context;
    if (!project || strategies.some((word) => project.code.names(word))) return;
    if (project.code.mayCall(':mnesia.change_table_majority')) return;
    if (['unsplit', 'reunion'].some((name) => project.dependencies.has(name))) return;
    const first = firstReplicated(file, project);
    if (!first) return;
    const tables = unprotectedTables(file);
    yield {
      range: first.range,
      ...(!first.kept && { severity: 'info' as const }),
      // Replicas on nodes that are named are their own sign of a cluster.
      ...(tables.some(({ copies }) => copies.some(({ value }) => definitionOf(file, value).kind === 'list')) && { onlyInCluster: false }),
      message:
        tables.length > 0
          ? 'Mnesia split-brain: both sides of a partition can write to this table, with no automatic merge. Pass `majority: true`, and write in transactions.'
          : 'Mnesia split-brain: both sides of a partition can write, with no automatic merge. Call `:mnesia.change_table_majority(table, true)` and write in transactions.',
      suggestions: () => (tables.length > 0 ? majoritySuggestions(file, project, tables) : changeMajoritySuggestions(file, first.range)),
    };
  },
} satisfies Rule;

interface Replicated {
  readonly range: Range;
  /** The table is on disk from the start: what is only in memory is mostly a cache, and a copy that is added later may be the only one. */
  readonly kept: boolean;
}

/** The first replicated table of the project, where it is in this file. */
function firstReplicated(file: FileFacts, { code }: ProjectFacts): Replicated | undefined {
  const others = code.gather([/:mnesia|Memento/], replicationIn).filter(({ path }) => path !== file.path && !isTest(path));
  const earlier = others.filter(({ path }) => path < file.path);
  const [own] = replicationIn(file);
  if (own.created) return earlier.some(({ created }) => created) ? undefined : own.created;
  // A copy that is added later counts where no table is seen to be replicated, or to be protected, from the start.
  if ([own, ...others].some(({ created, mayBeProtected }) => created || mayBeProtected)) return undefined;
  return earlier.some(({ added }) => added) ? undefined : own.added;
}

function replicationIn(file: FileFacts) {
  const mayBeProtected = tablesIn(file).some((table) => !table.options || isOn(file, table, 'majority'));
  return [{ path: file.path, created: replicatedTable(file), added: addedCopy(file), mayBeProtected }] as const;
}

function unprotectedTables(file: FileFacts): readonly MnesiaTable[] {
  const isExempt = (table: MnesiaTable): boolean => isOn(file, table, 'majority') || isOn(file, table, 'local_content');
  return tablesIn(file).filter((table) => !isExempt(table) && table.copies.some(({ value }) => areSeveralNodes(file, value)));
}

function replicatedTable(file: FileFacts): Replicated | undefined {
  const copies = unprotectedTables(file)[0]?.copies.find(({ value }) => areSeveralNodes(file, value));
  return copies && { range: copies.range, kept: !(copies.key.kind === 'atom' && copies.key.value === 'ram_copies') };
}

function addedCopy(file: FileFacts): Replicated | undefined {
  for (const call of callsTo(file, [':mnesia.add_table_copy/3'])) {
    const [table] = call.args;
    if (table && !(table.kind === 'atom' && table.value === 'schema')) return { range: call.callee, kept: false };
  }
  return undefined;
}

function isTest(path: string): boolean {
  return /(?:^|\/)(?:test|bench|priv)\//.test(path);
}
