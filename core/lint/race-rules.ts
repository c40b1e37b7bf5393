/** What `netsplit race` reports. */
import type { LabRule } from './rule';

const whyNoEdit =
  'The run shows that the calls interfere, but not which remedy fits. If `netsplit check` reports one of its steps, its quick fix usually applies. ' +
  '`netsplit race --save` writes a race file that fails until the bug is fixed.';

export const raceRules: readonly LabRule[] = [
  {
    id: 'race-call-fails',
    summary: 'A call raises, exits or never returns when it overlaps with another.',
    category: 'availability',
    severity: 'warning',
    rationale: `
      \`netsplit race\` ran two calls in an interleaving in which one of them failed, and it fails that way in neither serial order.

      An exception is a warning, since the state is sound: typically both calls saw that a row or a process did not exist, and the second to create it
      crashed. Handle the conflict instead of checking first. A call that never returns is an error: it is usually a deadlock, so take locks in one order.

      If the caller retries, accept the exception in the race file: \`accept :raises, "the webhook is redelivered"\`.`,
    whyNoEdit,
    examples: [
      {
        title: 'Look up, then start',
        bad: `
          with :undefined <- :global.whereis_name({:room, id}) do
            {:ok, pid} = DynamicSupervisor.start_child(Rooms, {Room, id})
            pid
          end`,
        good: `
          case DynamicSupervisor.start_child(Rooms, {Room, id}) do
            {:ok, pid} -> pid
            {:error, {:already_started, pid}} -> pid
          end`,
      },
    ],
  },
  {
    id: 'race-nodes-differ',
    summary: 'Two calls give another outcome on two nodes than on one.',
    category: 'consistency',
    severity: 'error',
    rationale: `
      \`netsplit race\` ran two calls one after the other, once on the same node and once on two nodes, and the answers or the state differed.

      Each node has its own ETS tables, atomics, caches and locally named processes. Keep shared state in the database or in one process for the cluster,
      or update the copy on every node.

      If the state is meant to be local, run with \`--nodes 1\`, or write \`nodes 1\` in the race file.`,
    whyNoEdit,
    examples: [
      {
        title: 'A cache that is cleared on one node',
        bad: ':ets.delete(:prices, item)',
        good: ':erpc.multicall([node() | Node.list()], :ets, :delete, [:prices, item], 5_000)',
      },
    ],
  },
  {
    id: 'race-not-serializable',
    summary: 'Two overlapping calls give an outcome that no serial order gives.',
    category: 'consistency',
    severity: 'error',
    rationale: `
      \`netsplit race\` ran two calls in an interleaving whose rows, observed state or answers match neither order of running one after the other.

      Usually a call reads, decides and writes, and the other call runs in between. Make that one atomic step: a conditional update, a unique
      constraint, a row lock, an atomic operation, or one process that does both. A transaction alone does not help at the default isolation level.

      The finding stands at the read or check that went stale, and the write is among its related places. If that read loads an argument of the call,
      the finding stands where your code uses the argument: load the row again under a lock, or make the write conditional on the value.

      If only the answers differ, and not because both calls succeed, this is a warning. Under \`--from-tests\`, two successes are
      information if nothing shows whether a success grants something. The run does not prove that the calls can overlap in production:
      a function that only one process ever calls fails when it is called directly, so race the entry points.`,
    whyNoEdit,
    examples: [
      {
        title: 'Check, then update',
        bad: `
          item = Repo.get!(Item, id)
          if item.stock > 0, do: Repo.update!(change(item, stock: item.stock - 1))`,
        good: `
          query = from i in Item, where: i.id == ^id and i.stock > 0
          Repo.update_all(query, inc: [stock: -1])`,
      },
    ],
  },
  {
    id: 'race-ordering-tie',
    summary: 'Two overlapping calls give two rows the same position in an ordering column.',
    category: 'consistency',
    severity: 'info',
    rationale: `
      \`netsplit race\` ran two calls in an interleaving that leaves two rows with one value in an integer column such as \`position\`, \`rank\` or
      \`sort_order\`. No serial order does. The rest of the scenario is judged without that column, so the tie hides no other failure.

      A tie is usually harmless if queries also sort by a unique column. If positions must be unique, add a unique index or lock the parent row.
      Duplicates in other columns, such as invoice numbers, and positions of seats, queues or event streams are \`race-not-serializable\`.`,
    whyNoEdit: 'Whether a tie matters depends on how the rows are read.',
    examples: [
      {
        title: 'Append after the last position',
        bad: `
          position = Repo.aggregate(Ecto.assoc(list, :items), :count)
          Repo.insert!(%Item{list_id: list.id, position: position})`,
        good: `
          Repo.transaction(fn ->
            list = Repo.get!(from(List, lock: "FOR UPDATE"), list.id)
            position = Repo.aggregate(Ecto.assoc(list, :items), :count)
            Repo.insert!(%Item{list_id: list.id, position: position})
          end)`,
      },
    ],
  },
];
