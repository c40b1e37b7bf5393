import { findIn, isRunBy, placeOf, searchFor, spotsIn } from '../../analysis/calls/call-graph';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { dependenciesOf, precedes } from '../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Call, descendants, type Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';

export default {
  id: 'job-inserted-after-commit',
  summary: 'An Oban job is inserted after its row is committed, outside of the transaction.',
  category: 'consistency',
  severity: 'info',
  strict: true,
  rationale: `
    Between the commit and \`Oban.insert\`, a deployment can stop the node, or the node can lose its database connection. The row then
    exists without its job, and nothing inserts the job later: an order is never shipped, or a message is never delivered. A client
    that retries finds the row and does not insert the job either.

    Oban stores its jobs in the same database, so both can be committed atomically. Use \`Oban.insert/3\` in the \`Ecto.Multi\` that
    writes the row, or make both calls in one \`Repo.transaction/2\`.

    Reported when the job's arguments refer to a row that the same function has just inserted. Not reported if the function, or one
    of its callers, runs in a transaction.`,
  references: ['https://hexdocs.pm/oban/Oban.html#insert/3', 'https://hexdocs.pm/oban/reliable-scheduling.html'],
  examples: [
    {
      title: 'An order and its shipment',
      bad: `
        def place(attrs) do
          with {:ok, order} <- Repo.insert(Order.changeset(%Order{}, attrs)) do
            %{order_id: order.id} |> Shop.ShipOrder.new() |> Oban.insert()
            #                                                ^^^^^^^^^^^
            {:ok, order}
          end
        end`,
      good: `
        def place(attrs) do
          Ecto.Multi.new()
          |> Ecto.Multi.insert(:order, Order.changeset(%Order{}, attrs))
          |> Oban.insert(:shipment, fn %{order: order} -> Shop.ShipOrder.new(%{order_id: order.id}) end)
          |> Repo.transaction()
        end`,
    },
    {
      title: 'In one transaction',
      good: `
        def place(attrs) do
          Repo.transaction(fn ->
            order = Repo.insert!(Order.changeset(%Order{}, attrs))
            Oban.insert!(Shop.ShipOrder.new(%{order_id: order.id}))
            order
          end)
        end`,
    },
    {
      title: 'The caller opens the transaction',
      good: `
        def import_all(rows), do: Repo.transaction(fn -> Enum.map(rows, &place/1) end)

        def place(attrs) do
          order = Repo.insert!(Order.changeset(%Order{}, attrs))
          Oban.insert!(Shop.ShipOrder.new(%{order_id: order.id}))
          order
        end`,
    },
    {
      title: 'A job for an existing row',
      good: `
        def remind(order) do
          Oban.insert(Shop.Remind.new(%{order_id: order.id}))
        end`,
    },
  ],
  triggers: { words: ['Oban', 'Repo', 'Worker'] },

  *check(file, { project }) {
    if (project && !project.dependencies.has('oban')) return;
    const code = codeAround(file, project);
    for (const { functions } of file.modules) {
      for (const { clause } of functions.flatMap((def) => def.clauses)) {
        const seen = new Set<Call>();
        for (const job of jobsIn(code, file, clause.body)) {
          const row = insertedBefore(code, file, job);
          if (!row || seen.has(row) || isInTransaction(code, file, job)) continue;
          seen.add(row);
          yield {
            range: job.callee,
            message:
              'Job inserted outside the transaction: if the node stops after the row is committed, the job is lost. Insert the row and the job in one transaction.',
            related: [{ message: 'The row is committed here.', range: row.callee }],
          };
        }
      }
    }
  },
} satisfies Rule;

const jobs = searchFor(/Oban/, (_, { calls, arity }) => /^Oban\.insert!?$/.test(calls) && arity === 1);
const rows = searchFor(/[Rr]epo/, (_, { calls }) => /(?:^|\.)\w*Repo\.insert(?:_or_update)?!?$|^repo\.insert/.test(calls));

/** The calls that insert a job, themselves or through a function of the project. */
function jobsIn(code: Code, file: FileFacts, body: Expr): readonly Call[] {
  const places = new Set(spotsIn(file, body).flatMap((spot) => (jobs(code, spot, 2) ? [placeOf(spot).range.end] : [])));
  if (places.size === 0) return [];
  const found = [...descendants(body)].filter((e): e is Call => e.kind === 'call' && places.has(e.callee.end));
  return found.filter((call) => !found.some((other) => other !== call && isWithin(other, call)));
}

const isWithin = (inner: Expr, outer: Expr): boolean => [...descendants(outer)].includes(inner);

/** The call that has inserted the row which the job is about, in the same function. */
function insertedBefore(code: Code, file: FileFacts, job: Call): Call | undefined {
  const calls = [...dependenciesOf(file, job)].filter((e) => e.kind === 'call');
  return calls.find((call) => precedes(file, call, job) && findIn(rows, code, file, call, 2));
}

/** Whether the code runs in a transaction here, or in that of a caller. */
function isInTransaction(code: Code, file: FileFacts, call: Call): boolean {
  const def = functionClauseOf(file, call)?.def;
  // Whoever was handed the function may call it anywhere.
  if (def && file.captures.has(`${def.module.name}.${def.name}`)) return true;
  return spotsIn(file, call).some((spot) => isRunBy(code, spot, 'transaction'));
}
