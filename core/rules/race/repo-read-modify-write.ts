import { isInOwnProcess, isOneOff } from '../../analysis/processes/entry-points';
import { codeAround } from '../../analysis/summaries/project-code';
import { groupBy } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import { handedSums } from './analysis/handed-sums';
import { isLocked, usesOptimisticLock } from './analysis/repo';
import { fieldUpdates, isWorth, spendable } from './analysis/row-updates';
import { rowIncrementSuggestions } from './edits/row-increment';
import { rowLockSuggestions } from './edits/row-lock';

const field = String.raw`\w{0,30}(?:${spendable.join('|')})\w{0,30}`;

export default {
  id: 'repo-read-modify-write',
  summary: 'A database field is read, changed in Elixir and written back.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    Between \`Repo.get\` and \`Repo.update\`, another process on any node can change the same field, and \`UPDATE … SET balance = 70\` then overwrites that
    change. A transaction alone does not help: at PostgreSQL's default isolation level both read the old row, and both commit.

    Compute the value in the database with \`Repo.update_all(query, inc: [balance: -amount])\`, lock the row in a transaction with
    \`from(a in Account, where: a.id == ^id, lock: "FOR UPDATE")\`, or make the second writer fail with \`Ecto.Changeset.optimistic_lock/2\`.

    It is a warning for values that can be spent, such as money, credits and stock, and information for others, such as a view counter.

    Not reported where the function or one of its callers takes a lock, where any code in the project uses \`optimistic_lock\`, or where the row cannot
    be identified.

    The suggestions are a row lock in a transaction and, where a bare \`change/2\` sets only that field and nothing checks its old value, \`update_all\`
    with \`inc:\`.`,
  references: [
    'https://hexdocs.pm/ecto/Ecto.Changeset.html#optimistic_lock/3',
    'https://hexdocs.pm/ecto/Ecto.Repo.html#c:update_all/3',
    'https://www.postgresql.org/docs/current/transaction-iso.html',
  ],
  examples: [
    {
      title: 'A balance',
      bad: `
        def withdraw(id, amount) do
          account = Repo.get!(Account, id)

          account
          |> Ecto.Changeset.change(balance: account.balance - amount)
          #                                 ^^^^^^^^^^^^^^^^^^^^^^^^
          |> Repo.update()
        end`,
      severity: 'warning',
      suggested: [
        `
        import Ecto.Query, only: [from: 2]

        def withdraw(id, amount) do
          account = Repo.get!(Account, id)

          {1, [balance]} =
            from(r in Account, where: r.id == ^account.id, select: r.balance)
            |> Repo.update_all(inc: [balance: -amount])

          {:ok, %{account | balance: balance}}
        end`,
        `
        import Ecto.Query, only: [lock: 2]

        def withdraw(id, amount) do
          Repo.transaction(fn ->
            account = Repo.get!(lock(Account, "FOR UPDATE"), id)

            account
            |> Ecto.Changeset.change(balance: account.balance - amount)
            |> Repo.update()
            |> case do
              {:ok, updated} -> updated
              {:error, changeset} -> Repo.rollback(changeset)
            end
          end)
        end`,
      ],
    },
    {
      title: 'Stock, by a function of the schema',
      path: 'lib/warehouse/orders.ex',
      project: {
        'lib/warehouse/part.ex': `
          defmodule Warehouse.Part do
            use Ecto.Schema

            schema "parts" do
              field :stock, :decimal
            end

            def take(part, amount), do: Ecto.Changeset.change(part, stock: Decimal.sub(part.stock, amount))
          end`,
        'lib/warehouse/shop.ex': 'defmodule Warehouse.Shop do\n  def buy(part), do: Warehouse.Orders.ship(part, 1)\nend\n',
      },
      bad: `
        defmodule Warehouse.Orders do
          alias Warehouse.{Part, Repo}

          def ship(%Part{} = part, amount), do: part |> Part.take(amount) |> Repo.update()
          #                                                                  ^^^^^^^^^^^
        end`,
      severity: 'warning',
      suggested: [
        `
        defmodule Warehouse.Orders do
          alias Warehouse.{Part, Repo}

          import Ecto.Query, only: [lock: 2]

          def ship(%Part{} = part, amount) do
            Repo.transaction(fn ->
              part = Repo.get!(lock(Part, "FOR UPDATE"), part.id)

              case part |> Part.take(amount) |> Repo.update() do
                {:ok, updated} -> updated
                {:error, changeset} -> Repo.rollback(changeset)
              end
            end)
          end
        end`,
      ],
    },
    {
      title: 'In a transaction, through the schema',
      bad: `
        def view(id) do
          Repo.transaction(fn ->
            page = Repo.get_by!(Page, id: id)
            changeset = Page.changeset(page, %{views: page.views + 1})
            #                                         ^^^^^^^^^^^^^^
            Repo.update!(changeset)
          end)
        end`,
    },
    {
      title: 'A row that is passed in',
      bad: `
        def track_click(%Ad{} = ad) do
          ad
          |> Ecto.Changeset.change(%{clicks: ad.clicks + 1})
          #                                  ^^^^^^^^^^^^^
          |> Repo.update!()
        end`,
    },
    {
      title: 'The database computes the value',
      good: `
        def withdraw(id, amount) do
          from(a in Account, where: a.id == ^id and a.balance >= ^amount)
          |> Repo.update_all(inc: [balance: -amount])
        end`,
    },
    {
      title: 'The row is locked',
      good: `
        def withdraw(id, amount) do
          Repo.transaction(fn ->
            account = from(a in Account, where: a.id == ^id, lock: "FOR UPDATE") |> Repo.one!()
            account |> Ecto.Changeset.change(balance: account.balance - amount) |> Repo.update!()
          end)
        end`,
    },
    {
      title: 'The second writer fails',
      good: `
        def withdraw(id, amount) do
          account = Repo.get!(Account, id)

          account
          |> Ecto.Changeset.change(balance: account.balance - amount)
          |> Ecto.Changeset.optimistic_lock(:version)
          |> Repo.update()
        end`,
    },
    {
      title: 'A value that does not come from the row',
      good: `
        def rename(id, name) do
          user = Repo.get!(User, id)
          user |> Ecto.Changeset.change(name: name, slug: user.prefix <> name) |> Repo.update()
        end`,
    },
    {
      title: 'A request computes, and another module writes',
      severity: 'warning',
      project: {
        'lib/users.ex': 'defmodule Users do\n  def save(user, attrs), do: Repo.update(User.changeset(user, attrs))\nend',
      },
      bad: `
        defmodule OrderController do
          def pay(conn, user), do: json(conn, Users.save(user, %{balance: user.balance - 5}))
          #                                                               ^^^^^^^^^^^^^^^^
        end`,
    },
  ],
  triggers: {
    words: ['Repo'],
    parts: spendable,
    pattern: new RegExp(String.raw`(?:[Rr]epo|Multi)\.update\b|\.${field}(?: \|\| 0\))?\s[-+]\s|\.(?:add|sub\w*)!?\([\w.]{1,60}\.${field}`),
  },

  *check(file, { project }) {
    if (usesOptimisticLock(file, project)) return;
    const updates = [...fieldUpdates(file, project), ...handedSums(codeAround(file, project), file)];
    // One update writes all of its fields at once: they are one finding.
    for (const [first, ...others] of groupBy(updates, ({ update }) => update).values()) {
      if (!first) continue;
      const { update, row, field, value, read } = first;
      if (isOneOff(file, update) || isLocked(file, update, project)) continue;
      const increments = rowIncrementSuggestions(file, project, first);
      yield {
        range: value?.range ?? update.callee,
        about: field,
        ...([first, ...others].some(isWorth) && !isInOwnProcess(file, update) && { severity: 'warning' as const }),
        message: `Lost update: this read-modify-write can overwrite a concurrent change to ${nounFor([field, ...others.map((other) => other.field)])}. Use \`Repo.update_all\` with \`inc:\`, or lock the row.`,
        suggestions: () => [
          ...increments,
          ...(read || increments.length === 0 ? rowLockSuggestions(file, project, { row, update, read }) : []),
        ],
        ...(read && { related: [{ message: 'The row is read here.', range: read.callee }] }),
      };
    }
  },
} satisfies Rule;

function nounFor(fields: readonly string[]): string {
  const [first, second, third] = fields.map((field) => `\`${field}\``);
  if (second === undefined) return `${first}`;
  return third === undefined ? `${first} and ${second}` : `${first} and ${fields.length - 1} other fields`;
}
