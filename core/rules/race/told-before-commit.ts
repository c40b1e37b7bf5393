import { findIn, isCall, placeOf, stepAt } from '../../analysis/calls/call-graph';
import { keepsEntries } from '../../analysis/stores/local-caches';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { precedes } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import { isApplication } from '../../project/evidence';
import { type Early, mayBeEarly, statementsIn, tooEarly, writes } from './analysis/commits';
import { afterCommitSuggestions, afterWriteSuggestions } from './edits/after-commit';

const messages: Readonly<Record<Early['kind'], string>> = {
  'answered in transaction':
    "Response sent before commit: the client's next request may read the old rows. Send the response after the transaction.",
  'cleared in transaction':
    'Cache invalidated before commit: another process can read the old row and cache it again. Clear the cache after the transaction.',
  'cleared before write':
    'Cache invalidated before the write: another process can read the old row in between and cache it again. Clear the cache after the write.',
  'told in transaction':
    'Broadcast before commit: a subscriber that queries the database immediately reads the old data. Broadcast after the transaction.',
};

const withListener = (answer: string) => ({
  'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def application, do: [mod: {Shop, []}]\nend\n',
  'lib/shop.ex': 'defmodule Shop do\n  def start(_, card), do: Shop.Cards.move(card)\nend\n',
  'lib/shop/board.ex': `defmodule Shop.Board do\n  def handle_info({:moved, id}, _), do: {:noreply, ${answer}}\nend\n`,
});

const cards = (carets = '') => `
  defmodule Shop.Cards do
    def move(card) do
      Shop.Repo.transaction(fn ->
        card = Shop.Repo.update!(card)
        tell("board", card)${carets}
        tell("archive", card)
      end)
    end

    defp tell(topic, card), do: Phoenix.PubSub.broadcast(Shop.PubSub, topic, {:moved, card.id})
  end`;

export default {
  id: 'told-before-commit',
  summary: 'A cache is invalidated, or other processes are notified, before the database change is committed.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Until a transaction commits, other connections read the old row. If a cache is cleared before the commit, the next request on any node refills it
    with the old value, which stays until it expires or the row changes again. A subscriber that is notified that row 7 has changed reads row 7 and
    shows the old data. This happens under load, not in tests.

    Invalidate and broadcast after \`Repo.transaction/2\` has returned successfully. A rollback then sends no notification either.

    Reported for Cachex, ConCache, Mentat and Nebulex, also through the project's functions, inside a transaction or before the row is written in the
    same function. The write must use the transaction's Repo, because another Repo commits immediately. A message counts only if it merely identifies
    the row: one that carries the new values is correct unless the transaction fails. In an application, it counts only if a \`handle_info/2\` clause
    matches it and reads rows. Each transaction is reported once.

    It is a warning where the cache keeps entries for an hour or more, or where the transaction keeps writing after the broadcast, and otherwise
    information. Inside a transaction, a table, an Agent or a GenServer also counts as a cache if a miss fills it with rows that never expire.

    The same applies to a controller's response: a client that continues immediately does not find what it has just created.

    Seen in hexpm, where a release was missing right after it was published, in oli-torus, whose editors were notified about a lock that the database
    still showed, and in supavisor, whose nodes kept using a tenant's old settings.

    The suggestion moves the calls after the transaction or the write. It is not offered where they are inside a branch or write rows themselves.`,
  references: [
    'https://github.com/Simon-Initiative/oli-torus/issues/909',
    'https://github.com/Simon-Initiative/oli-torus/pull/5101',
    'https://github.com/supabase/supavisor/pull/832',
  ],
  examples: [
    {
      title: 'A cache is cleared in the transaction',
      severity: 'warning',
      bad: `
        def rename(user, name) do
          Repo.transaction(fn ->
            Repo.update!(User.changeset(user, %{name: name}))
            Cachex.del(:users, user.id)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end)
        end`,
      good: `
        def rename(user, name) do
          result = Repo.transaction(fn -> Repo.update!(User.changeset(user, %{name: name})) end)
          Cachex.del(:users, user.id)
          result
        end`,
    },
    {
      title: 'A Mentat cache',
      bad: `
        def rename(user, name) do
          Repo.transaction(fn ->
            Repo.update!(User.changeset(user, %{name: name}))
            Mentat.delete(:users, user.id)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end)
        end`,
    },
    {
      title: 'The response is sent first',
      severity: 'info',
      bad: `
        def create(conn, params) do
          {:ok, conn} =
            Repo.transaction(fn ->
              release = Repo.insert!(Release.changeset(%Release{}, params))
              conn |> put_status(201) |> render(:show, release: release)
            # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            end)

          conn
        end`,
      good: `
        def create(conn, params) do
          {:ok, release} = Repo.transaction(fn -> Repo.insert!(Release.changeset(%Release{}, params)) end)
          conn |> put_status(201) |> render(:show, release: release)
        end`,
      suggested: [
        `
        def create(conn, params) do
          result =
            Repo.transaction(fn ->
              Repo.insert!(Release.changeset(%Release{}, params))
            end)

          {:ok, conn} =
            with {:ok, release} <- result do
              {:ok, conn |> put_status(201) |> render(:show, release: release)}
            end

          conn
        end`,
      ],
    },
    {
      title: 'Before the write, on all nodes, in a Phoenix application',
      path: 'lib/shop_web/controllers/tenant_controller.ex',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:cachex, "~> 4.0"}]]\nend\n',
        'lib/shop/tenants.ex': `
          defmodule Shop.Tenants do
            def update_tenant(tenant, params), do: tenant |> Shop.Tenant.changeset(params) |> Shop.Repo.update()
          end`,
        'lib/shop/cache.ex': `
          defmodule Shop.Cache do
            def forget_everywhere(id), do: :erpc.multicall([node() | Node.list()], Shop.Cache, :forget, [id], 5_000)
            def forget(id), do: Cachex.del(:tenants, id)
          end`,
      },
      bad: `
        defmodule ShopWeb.TenantController do
          alias Shop.Repo

          def update(conn, %{"id" => id} = params) do
            tenant = Repo.get!(Shop.Tenant, id)
            Shop.Cache.forget_everywhere(id)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, tenant} = Shop.Tenants.update_tenant(tenant, params)
            render(conn, "show.json", tenant: tenant)
          end
        end`,
      good: `
        defmodule ShopWeb.TenantController do
          alias Shop.Repo

          def update(conn, %{"id" => id} = params) do
            tenant = Repo.get!(Shop.Tenant, id)
            {:ok, tenant} = Shop.Tenants.update_tenant(tenant, params)
            Shop.Cache.forget_everywhere(id)
            render(conn, "show.json", tenant: tenant)
          end
        end`,
    },
    {
      title: 'Subscribers are told which row to read, in one app of an umbrella',
      severity: 'info',
      bad: `
        def unlock(document) do
          Ecto.Multi.new()
          |> Ecto.Multi.update(:document, Ecto.Changeset.change(document, locked_by: nil))
          |> Ecto.Multi.run(:tell, fn _repo, _changes ->
            Phoenix.PubSub.broadcast(Editor.PubSub, "documents", {:unlocked, document.id})
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, :told}
          end)
          |> Repo.transaction()
        end`,
      suggested: [
        `
        def unlock(document) do
          result =
            Ecto.Multi.new()
            |> Ecto.Multi.update(:document, Ecto.Changeset.change(document, locked_by: nil))
            |> Repo.transaction()

          with {:ok, _changes} <- result do
            Phoenix.PubSub.broadcast(Editor.PubSub, "documents", {:unlocked, document.id})
            result
          end
        end`,
      ],
    },
    {
      title: 'The message carries what has changed',
      good: `
        def save(car, attrs) do
          Repo.transaction(fn ->
            car = Repo.update!(Car.changeset(car, attrs))
            Phoenix.PubSub.broadcast(Garage.PubSub, "cars", {:saved, car})
            car
          end)
        end`,
    },
    {
      title: 'It already follows its own write, so moving it would change nothing',
      bad: `
        def rename(user, attrs) do
          user = Repo.update!(User.changeset(user, attrs))
          Cachex.del(:users, user.id)
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^
          Repo.update!(Profile.changeset(user.profile, attrs))
        end`,
      suggested: [],
    },
    {
      title: 'Cleared before and after, and for something else',
      good: `
        def update(user, attrs) do
          Cachex.del(:users, user.id)
          result = user |> User.changeset(attrs) |> Repo.update()
          Cachex.del(:users, user.id)
          result
        end

        def visit(page, user) do
          Cachex.del(:visitors, page.id)
          user |> User.changeset(%{seen: true}) |> Repo.update()
        end`,
    },
    {
      title: 'Written through another Repo, or for the first time',
      good: `
        def rename(user, name) do
          Shop.Repo.transaction(fn ->
            Shop.Repo.update!(User.changeset(user, %{name: name}))
            save_profile(user, name)
          end)
        end

        defp save_profile(user, name) do
          Profiles.Repo.update!(Profile.changeset(user.profile, %{name: name}))
          Cachex.del(:profiles, user.id)
        end

        def register(attrs) do
          Shop.Repo.transaction(fn ->
            user = Shop.Repo.insert!(User.changeset(%User{}, attrs))
            Cachex.del(:users, user.id)
          end)
        end`,
    },
    {
      title: 'Rows that refer to the one in the cache',
      good: `
        def forget_roles(user_id) do
          Cachex.del(:users, user_id)
          Repo.delete_all(from(role in Role, where: role.user_id == ^user_id))
        end`,
    },
    {
      title: 'A listener reads the row',
      severity: 'info',
      project: withListener('Shop.Repo.get(Card, id)'),
      bad: cards('\n      # ^^^^^^^^^^^^^^^^^^^'),
    },
    { title: 'The listener needs nothing but the message', project: withListener('id'), good: cards() },
    {
      title: 'The transaction continues after the broadcast',
      severity: 'warning',
      bad: `
        def close(chat, note) do
          Repo.transaction(fn ->
            Repo.delete!(chat)
            Phoenix.PubSub.broadcast(Chat.PubSub, "chats", {:closed, chat.id})
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            Repo.insert!(note)
          end)
        end`,
    },
    {
      title: 'The old row soon expires',
      severity: 'info',
      bad: `
        def keep(post), do: Cachex.put(:posts, post.id, post, expire: 5_000)

        def delete(post) do
          Cachex.del(:posts, post.id)
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^
          Repo.delete(post)
        end`,
      suggested: [
        `
        def keep(post), do: Cachex.put(:posts, post.id, post, expire: 5_000)

        def delete(post) do
          result = Repo.delete(post)
          Cachex.del(:posts, post.id)
          result
        end`,
      ],
    },
    {
      title: 'It expires, and the cache is not named there',
      severity: 'info',
      bad: `
        defmodule Blog.Posts do
          def keep(post), do: Cachex.execute(:posts, fn cache -> Cachex.put(cache, post.id, post, expire: 5_000) end)

          def delete(post) do
            Cachex.del(:posts, post.id)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^
            Repo.delete(post)
          end
        end`,
    },
    {
      title: 'A table that is filled on a miss',
      bad: `
        defmodule Shop.Plans do
          def load(id), do: :ets.member(:plans, id) or :ets.insert(:plans, {id, Repo.get(Plan, id)})
          def save(multi, plan), do: multi |> Ecto.Multi.update(:plan, plan) |> Ecto.Multi.run(:cache, &forget/2)
          defp forget(_, %{plan: plan}), do: {:ok, :ets.delete(:plans, plan.id)}
          #                                        ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
  ],
  triggers: { words: ['Repo', 'Multi'], when: mayBeEarly },

  *check(file, { project }) {
    const seen = new Set<number>();
    const code = codeAround(file, project);
    const all = tooEarly(file, project);
    for (const early of all) {
      const { kind, at, does, body, write } = early;
      if (seen.has(at.id)) continue;
      seen.add(at.id);
      const message = kind === 'told in transaction' && does ? stepAt(does).args.at(-1)?.constant : undefined;
      const together = [...new Set(all.filter((each) => each.body === body).map((each) => each.at))];
      yield {
        range: at.range,
        // What one transaction does too early is moved together.
        ...(body && { about: `${kind} ${body.id}` }),
        ...(project &&
          isApplication(project) &&
          message?.startsWith(':') && { unless: [{ unless: 'no listener reads rows', message } as const] }),
        ...(!showsHarm(code, file, early) && { severity: 'info' as const }),
        message: messages[kind],
        suggestions: () =>
          body
            ? afterCommitSuggestions(code, file, 'Move it after the commit', body, together)
            : write
              ? afterWriteSuggestions(code, file, at, write)
              : [],
        ...(does &&
          !isCall(does, at) && {
            related: [{ message: kind.startsWith('told') ? 'The message is sent here.' : 'The cache is cleared here.', ...placeOf(does) }],
          }),
      };
    }
  },
} satisfies Rule;

/** Whether the old row stays in the cache, or the commit comes late: one that follows at once is mostly faster than any reader. */
function showsHarm(code: Code, file: FileFacts, { kind, at, does, body }: Early): boolean {
  if (!does) return false;
  if (kind !== 'told in transaction') return keepsEntries(code, does);
  return body !== undefined && statementsIn(body).some((later) => precedes(file, at, later) && findIn(writes, code, file, later));
}
