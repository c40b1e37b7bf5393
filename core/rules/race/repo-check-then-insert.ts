import { findIn, spotsIn, stepAt } from '../../analysis/calls/call-graph';
import { requests } from '../../analysis/calls/external-effects';
import { isInOwnProcess } from '../../analysis/processes/entry-points';
import { described } from '../../analysis/summaries/descriptions';
import { codeAround } from '../../analysis/summaries/project-code';
import { ancestorsOf, type FileFacts, type FunctionClause, functionClauseOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { isUnique } from '../../project/indexes';
import type { ProjectFacts } from '../../project/project';
import { statementsIn, transactionOf } from './analysis/commits';
import { holdsRowLock } from './analysis/repo';
import { type ConditionalInsert, conditionalInserts, insertText, searchText } from './analysis/repo-conditional-inserts';
import { schemasDefinedIn } from './analysis/schemas';
import { upsertSuggestions } from './edits/upsert';

export default {
  id: 'repo-check-then-insert',
  summary: 'A row is inserted after a lookup finds none, and two requests can both find none.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Between \`Repo.get_by\` and \`Repo.insert\`, another request on any node can also find no row: two webhook events, a double click or a retry. A
    transaction does not help, because neither request sees the other's uncommitted row. The result depends on the database schema.

    - **No unique index**: both rows are inserted. \`Repo.get_by\` then raises \`Ecto.MultipleResultsError\` for every later request, until one row is
      deleted by hand. It is a warning where an external request runs between the lookup and the insert, because a double click is then enough.
    - **A unique index**: the second insert raises and the request fails. A retry succeeds, so this is information.

    Add a unique index, and pass \`on_conflict:\` with \`conflict_target:\`.

    Unique columns are read from the project's migrations. Not reported where a unique index exists or may exist and the insert returns its error,
    under a lock, for a hard-coded key, in migrations and scripts, or in callbacks of a single process.

    Seen in bors-ng, where GitHub sent two events of a pull request at once.

    The suggestion makes the insert an upsert that returns the stored row. It needs a unique index on exactly those columns, and is not offered for
    MySQL.`,
  references: [
    'https://github.com/bors-ng/bors-ng/issues/956',
    'https://github.com/elixirschool/extracurricular/issues/29',
    'https://hexdocs.pm/ecto/Ecto.Repo.html#c:insert/2-upserts',
  ],
  examples: [
    {
      title: 'No unique index',
      path: 'lib/shop/accounts.ex',
      project: {
        'lib/shop/identity.ex': `
          defmodule Shop.Identity do
            use Ecto.Schema

            schema "identities" do
              field :provider, :string
              field :uid, :string
            end
          end`,
        'priv/repo/migrations/1_identities.exs': `
          defmodule Shop.Repo.Migrations.Identities do
            use Ecto.Migration

            def change do
              create table(:identities) do
                add :provider, :string
                add :uid, :string
              end

              create index(:identities, [:provider])
            end
          end`,
      },
      bad: `
        defmodule Shop.Accounts do
          alias Shop.{Identity, Repo}

          def find_or_create(provider, uid) do
            case Repo.get_by(Identity, provider: provider, uid: uid) do
              nil -> create(provider, uid)
              #      ^^^^^^
              identity -> {:ok, identity}
            end
          end

          defp create(provider, uid), do: Repo.insert(%Identity{provider: provider, uid: uid})
        end`,
      severity: 'info',
      good: `
        defmodule Shop.Accounts do
          alias Shop.{Identity, Repo}

          def find_or_create(provider, uid) do
            Repo.insert(%Identity{provider: provider, uid: uid},
              on_conflict: {:replace, [:uid]},
              conflict_target: [:provider, :uid],
              returning: true
            )
          end
        end`,
    },
    {
      title: 'Seconds pass between the lookup and the insert',
      path: 'lib/shop/customers.ex',
      project: {
        'lib/shop/customer.ex':
          'defmodule Shop.Customer do\n  use Ecto.Schema\n  schema "customers" do\n    field :email, :string\n  end\nend\n',
        'priv/repo/migrations/1_customers.exs':
          'defmodule Shop.Repo.Migrations.Customers do\n  use Ecto.Migration\n  def change, do: create(table(:customers) do add :email, :string end)\nend\n',
      },
      bad: `
        defmodule Shop.Customers do
          alias Shop.{Customer, Repo}

          def for_email(email) do
            case Repo.get_by(Customer, email: email) do
              nil ->
                %{body: %{"id" => id}} = Req.post!("https://pay.example/customers", json: %{email: email})
                Repo.insert(%Customer{email: email, payment_id: id})
              # ^^^^^^^^^^^

              customer ->
                {:ok, customer}
            end
          end
        end`,
    },
    {
      title: 'Two events of one pull request, in a service without its migrations',
      bad: `
        def sync_patch(project_id, pr) do
          case Repo.get_by(Patch, project_id: project_id, pr_xref: pr.number) do
            nil -> Repo.insert!(%Patch{project_id: project_id, pr_xref: pr.number})
            #      ^^^^^^^^^^^^
            patch -> patch |> Patch.changeset(%{title: pr.title}) |> Repo.update!()
          end
        end`,
      severity: 'info',
      suggested: [
        `
        def sync_patch(project_id, pr) do
          case Repo.get_by(Patch, project_id: project_id, pr_xref: pr.number) do
            nil ->
              Repo.insert!(%Patch{project_id: project_id, pr_xref: pr.number},
                on_conflict: {:replace, [:project_id]},
                conflict_target: [:project_id, :pr_xref],
                returning: true
              )

            patch ->
              patch |> Patch.changeset(%{title: pr.title}) |> Repo.update!()
          end
        end`,
      ],
    },
    {
      title: 'The conflict is an error that is returned',
      path: 'apps/crm/lib/crm/contacts.ex',
      project: {
        'apps/crm/lib/crm/contact.ex': `
          defmodule Crm.Contact do
            use Ecto.Schema
            import Ecto.Changeset

            schema "contacts" do
              field :email, :string
            end

            def changeset(contact, attrs), do: contact |> cast(attrs, [:email]) |> unique_constraint(:email)
          end`,
        'apps/crm/priv/repo/migrations/1_contacts.exs': `
          defmodule Crm.Repo.Migrations.Contacts do
            use Ecto.Migration

            def change do
              create table(:contacts), do: add(:email, :string)
              create unique_index(:contacts, [:email])
            end
          end`,
      },
      good: `
        defmodule Crm.Contacts do
          alias Crm.{Contact, Repo}

          def find_or_create(email) do
            with nil <- Repo.get_by(Contact, email: email),
                 {:error, _conflict} <- %Contact{} |> Contact.changeset(%{email: email}) |> Repo.insert() do
              {:ok, Repo.get_by!(Contact, email: email)}
            end
          end
        end`,
    },
    {
      title: 'A row that is created only once',
      good: `
        def setup do
          Repo.get_by(User, username: "admin") || Repo.insert!(%User{username: "admin"})
        end`,
    },
    {
      title: 'Run manually, from a seed script',
      path: 'lib/shop/cities.ex',
      project: { 'priv/repo/seeds.exs': 'for name <- ["Paris", "Oslo"], do: Shop.Cities.find(name)' },
      good: `
        defmodule Shop.Cities do
          def find(name), do: Shop.Repo.get_by(Shop.City, name: name) || add(name)

          defp add(name), do: Shop.Repo.insert!(%Shop.City{name: name})
        end`,
    },
    {
      title: 'One at a time',
      good: `
        def sync_patch(project, number) do
          Repo.transaction(fn ->
            Repo.one!(from(p in Project, where: p.id == ^project.id, lock: "FOR UPDATE"))
            Repo.get_by(Patch, number: number) || Repo.insert!(%Patch{number: number})
          end)
        end`,
    },
    {
      title: 'The conflict is rescued',
      good: `
        def setting(name) do
          Repo.get_by(Setting, name: name) || Repo.insert!(%Setting{name: name})
        rescue
          Ecto.ConstraintError -> Repo.get_by!(Setting, name: name)
        end`,
    },
  ],
  triggers: { words: ['Repo'], when: ({ reaches }) => reaches([insertText, searchText], { hops: 1 }) },

  *check(file, { project }) {
    for (const found of conditionalInserts(file, project)) {
      const { asked, insert, raises } = found;
      const clause = functionClauseOf(file, insert);
      if (!clause || holdsRowLock(clause.clause) || isInOwnProcess(file, insert)) continue;
      const { table, key } = described(file, project?.code, found.schema, schemasDefinedIn) ?? {};
      const isSafe =
        table === undefined || !found.columns ? undefined : isKey(found.columns, key?.name) || isUnique(project, table, found.columns);
      const isRescued = spotsIn(file, insert).some((spot) => stepAt(spot).under.includes('rescue'));
      if (isSafe !== false && (isRescued || !raises)) continue;
      const isLong = isSafe === false && waitsMeanwhile(file, clause, found, project);
      yield {
        range: insert.callee,
        ...(!isLong && { severity: 'info' as const }),
        message:
          isSafe === false
            ? 'Check-then-insert race: two requests can both insert the row, and later lookups raise on the duplicate. Add a unique index, and pass `on_conflict:`.'
            : `Check-then-insert race: two requests can both find no row, and the second insert raises${isSafe ? '' : ' or adds a duplicate'}. Pass \`on_conflict:\`${isSafe ? '' : ', with a unique index'}.`,
        suggestions: () => upsertSuggestions(file, project, insert, found.columns, isSafe !== false),
        related: [{ message: 'The row is looked up here.', range: asked.callee }],
        ...(project && { unless: spotsIn(file, insert).map((call) => ({ unless: 'only scripts run it', call }) as const) }),
      };
    }
  },
} satisfies Rule;

/** Whether the second request has seconds and not microseconds: another system is asked between the look-up and the insert, or before the commit. */
function waitsMeanwhile(
  file: FileFacts,
  { clause }: FunctionClause,
  { asked, insert }: ConditionalInsert,
  project: ProjectFacts | undefined,
): boolean {
  const code = codeAround(file, project);
  const transaction = [...ancestorsOf(file, insert)].find((e) => e.kind === 'call' && transactionOf(file, e).length > 0);
  const until = transaction?.range.end ?? insert.range.start;
  return statementsIn(clause.body)
    .flatMap((call) => (call === transaction ? transactionOf(file, call as Call).flatMap(({ body }) => statementsIn(body)) : [call]))
    .some(
      (call) => call.range.start > asked.range.start && call.range.start < until && call !== insert && findIn(requests, code, file, call),
    );
}

/** Whether one of the columns is the primary key: `id`, as `Repo.get` calls it, or that of `@primary_key {:code, :string, []}`. */
const isKey = (columns: readonly string[], key: string | undefined): boolean =>
  columns.includes('id') || (key !== undefined && columns.includes(key));
