import { findIn, isCall, placeOf } from '../../analysis/calls/call-graph';
import { requests } from '../../analysis/calls/external-effects';
import { codeAround } from '../../analysis/summaries/project-code';
import { ancestorsOf, collect } from '../../elixir/facts';
import { descendants } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { isRepo, statementsIn, transactionOf, transactionText, writes } from './analysis/commits';
import { holdsRowLock } from './analysis/repo';
import { afterCommitSuggestions } from './edits/after-commit';

export default {
  id: 'effect-in-transaction',
  summary: 'An external request is sent inside a database transaction.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    A rollback undoes the transaction's rows, but not a payment, an email or an upload. A conflict or a lost connection can roll it back after the
    external system has acted, and a retry then repeats the request.

    The transaction also holds its locks and its connection until the external system responds. If that system is slow, the pool is soon exhausted and
    unrelated requests fail.

    Insert an Oban job in the same transaction, and send the request from the job.

    The suggestion sends the request after the commit, where the transaction does not use its result. If the request must not be lost, use the job.`,
  references: ['https://hexdocs.pm/oban/Oban.html#insert/3'],
  examples: [
    {
      title: 'A payment',
      severity: 'info',
      bad: `
        def pay(order) do
          Repo.transaction(fn ->
            Repo.update!(Order.changeset(order, %{status: :paid}))
            Stripe.PaymentIntent.create(%{amount: order.total, currency: "eur"})
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end)
        end`,
      good: `
        def pay(order) do
          Repo.transaction(fn ->
            Repo.update!(Order.changeset(order, %{status: :paying}))
            Oban.insert!(Shop.Charge.new(%{order_id: order.id}))
          end)
        end`,
      suggested: [
        `
        def pay(order) do
          result =
            Repo.transaction(fn ->
              Repo.update!(Order.changeset(order, %{status: :paid}))
            end)

          with {:ok, _} <- result do
            {:ok, Stripe.PaymentIntent.create(%{amount: order.total, currency: "eur"})}
          end
        end`,
      ],
    },
    {
      title: 'Two functions away, as a step of an `Ecto.Multi`',
      severity: 'info',
      project: {
        'lib/shop/newsletter.ex': `
          defmodule Shop.Newsletter do
            def forget(user), do: request("/subscribers/" <> user.email)
            defp request(path), do: Req.delete("https://news.example" <> path)
          end`,
      },
      bad: `
        def delete_account(user) do
          Ecto.Multi.new()
          |> Ecto.Multi.delete(:user, user)
          |> Ecto.Multi.run(:newsletter, fn _repo, _changes -> Shop.Newsletter.forget(user) end)
          #                                                    ^^^^^^^^^^^^^^^^^^^^^^
          |> Repo.transaction()
        end`,
      suggested: [],
    },
    {
      title: 'The transaction deliberately holds a lock during the request',
      good: `
        def token(id) do
          Repo.transaction(fn ->
            account = Repo.one!(from(a in Account, where: a.id == ^id, lock: "FOR UPDATE"))
            if expired?(account), do: Req.post!("https://auth.example/refresh", json: %{token: account.token}), else: account
          end)
        end`,
    },
    {
      title: 'Sent before anything is written',
      good: `
        def sign_up(params) do
          Repo.transaction(fn ->
            Req.post!("https://captcha.example/verify", json: %{answer: params.captcha})
            Repo.insert!(User.changeset(%User{}, params))
          end)
        end`,
    },
    {
      title: 'After the commit, or in a separate process',
      good: `
        def publish(post) do
          {:ok, post} = Repo.transaction(fn -> Repo.update!(Post.changeset(post, %{public: true})) end)
          Req.post!("https://search.example/index", json: %{id: post.id})
        end

        def publish_later(post) do
          Repo.transaction(fn ->
            Repo.update!(Post.changeset(post, %{public: true}))
            Task.Supervisor.start_child(Tasks, fn -> Req.post!("https://search.example/index", json: %{id: post.id}) end)
          end)
        end`,
    },
  ],
  triggers: { words: ['Repo', 'Multi'], pattern: transactionText, when: ({ reaches }) => reaches([transactionText, requests.word]) },

  *check(file, { project }) {
    const code = codeAround(file, project);
    for (const { body, steps } of collect(file.exprs, (e) => (e.kind === 'call' ? transactionOf(file, e) : []))) {
      // Rows can only be streamed in a transaction, and are often streamed to somebody. Whoever takes a lock means to hold it.
      if (holdsRowLock(body) || [...descendants(body)].some((e) => e.kind === 'call' && isRepo(e) && e.name === 'stream')) continue;
      // Before the first write there are no locks to keep, and nothing to roll back.
      let hasWritten = steps.some((step) => step.id < body.id && /^(?:insert|update|delete)/.test(step.name));
      const hasMore = steps.some((step) => step.callee.start > body.range.end && /^(?:insert|update|delete|run)/.test(step.name));
      const statements = statementsIn(body);
      for (const at of statements) {
        const does = hasWritten ? findIn(requests, code, file, at) : undefined;
        hasWritten ||= findIn(writes, code, file, at) !== undefined;
        if (!does) continue;
        const later = statements.slice(statements.indexOf(at) + 1);
        const mayFailAfter = hasMore || later.some((other) => findIn(writes, code, file, other));
        const isRepeated = [...ancestorsOf(file, at)].some(
          (e) => e.kind === 'for' || (e.kind === 'call' && /^(?:Enum|Stream)$/.test(e.module ?? '')),
        );
        yield {
          range: at.callee,
          // As the last step it fails with the transaction, but for the commit itself.
          ...(!mayFailAfter && !isRepeated && { severity: 'info' as const }),
          message:
            'External request in a transaction: a rollback cannot undo it, and locks stay held while it runs. Send it after the commit, or from a background job.',
          suggestions: () =>
            afterCommitSuggestions(code, file, 'Send the request after the commit (its failure no longer rolls back)', body, [at]),
          ...(!isCall(does, at) && { related: [{ message: 'The request is sent here.', ...placeOf(does) }] }),
        };
        // The next ones are moved with it.
        break;
      }
    }
  },
} satisfies Rule;
