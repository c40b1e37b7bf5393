import { libraryOf, placeOf, searchFor, spotsIn, stepAt } from '../../analysis/calls/call-graph';
import { clientOr } from '../../analysis/calls/external-effects';
import { isInOwnProcess, isOneOff } from '../../analysis/processes/entry-points';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import type { Step } from '../../analysis/summaries/summary';
import { dependenciesOf, precedes } from '../../analysis/values/data-flow';
import { type FileFacts, type FunctionClause, functionClauseOf } from '../../elixir/facts';
import { type Call, descendants, keywordValue } from '../../elixir/ir';
import { doesAny, knownBehaviours, modulesThat, namesOf, splitName } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { isLocked, usesOptimisticLock } from './analysis/repo';
import { type Transition, transitionsIn } from './analysis/row-transitions';
import { additionBy, isWorth, updateText } from './analysis/row-updates';
import { rowLockSuggestions } from './edits/row-lock';

export default {
  id: 'repo-check-then-update',
  summary: "Two requests can both read a row's old state, and both perform a step that must happen once.",
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Between the query and \`Repo.update\`, another request on any node can read the same row and still find \`status: :pending\`: a double click, a
    redelivered webhook, or a webhook and the customer's return page. Both pay out. A transaction alone does not help: the second update waits for the
    first and then overwrites it.

    Make the update conditional on the old state, and continue only if it changed a row:

    \`\`\`elixir
    {1, _} = Repo.update_all(from(o in Order, where: o.id == ^id and o.status == :pending), set: [status: :paid])
    \`\`\`

    Or read the row with \`lock: "FOR UPDATE"\`, in the same transaction as the update. The second request waits and then sees the new state. With
    \`SKIP LOCKED\` it gets the next free row instead.

    It is a warning where money, points or stock change twice, or two requests claim the same row. A duplicate email, job or request is information.
    Not reported where repeating the step has no visible harm, under a lock, where any code in the project uses \`optimistic_lock\`, for \`unique\` jobs,
    inside jobs, or in callbacks of a single process.

    Seen in Glific, where two organizations got the same trial account.

    The suggestion locks the row in a transaction. It is not offered where the function head matches on the state, since that is not checked again, or
    where a broadcast would then precede the commit.`,
  references: [
    'https://github.com/glific/glific/commit/003397615',
    'https://hexdocs.pm/ecto/Ecto.Repo.html#c:update_all/3',
    'https://www.postgresql.org/docs/current/transaction-iso.html',
    'https://www.postgresql.org/docs/current/sql-select.html#SQL-FOR-UPDATE-SHARE',
  ],
  examples: [
    {
      title: 'A purchase is confirmed by two events',
      path: 'lib/arcade/wallet.ex',
      project: {
        'lib/arcade/purchase.ex': `
          defmodule Arcade.Purchase do
            use Ecto.Schema

            schema "purchases" do
              field :status, :string
              field :credits, :integer
            end

            def confirm(purchase), do: Ecto.Changeset.change(purchase, status: "confirmed")
          end`,
      },
      bad: `
        defmodule Arcade.Wallet do
          alias Arcade.{Player, Purchase, Repo}
          import Ecto.Query

          def confirm(reference) do
            Repo.transaction(fn ->
              case Repo.one(from(p in Purchase, where: p.reference == ^reference and p.status == "pending")) do
                nil ->
                  Repo.rollback(:not_found)

                purchase ->
                  purchase |> Purchase.confirm() |> Repo.update!()
                  #                                 ^^^^^^^^^^^^
                  player = Repo.get!(Player, purchase.player_id)
                  player |> Ecto.Changeset.change(credits: player.credits + purchase.credits) |> Repo.update!()
              end
            end)
          end
        end`,
    },
    {
      title: 'Claiming the next free row',
      bad: `
        def assign_locker(visitor) do
          locker = Repo.one(from(l in Locker, where: is_nil(l.visitor_id), limit: 1))

          if locker do
            locker |> Ecto.Changeset.change(visitor_id: visitor.id) |> Repo.update()
            #                                                          ^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
        def assign_locker(visitor) do
          outcome =
            Repo.transaction(fn ->
              locker =
                Repo.one(
                  from(l in Locker, where: is_nil(l.visitor_id), limit: 1, lock: "FOR UPDATE SKIP LOCKED")
                )

              if locker do
                locker |> Ecto.Changeset.change(visitor_id: visitor.id) |> Repo.update()
              end
            end)

          with {:ok, result} <- outcome, do: result
        end`,
      ],
    },
    {
      title: 'Money is sent where the state allows it',
      severity: 'info',
      bad: `
        def refund(%Booking{} = booking) do
          with :ok <- refundable(booking),
               {:ok, _} <- Req.post("https://pay.example/refunds", json: %{charge: booking.charge_id}) do
            booking |> Booking.changeset(%{state: "refunded"}) |> Repo.update()
            #                                                     ^^^^^^^^^^^
          end
        end

        defp refundable(%Booking{state: "paid"}), do: :ok
        defp refundable(_booking), do: {:error, :not_paid}`,
    },
    {
      title: 'A conditional update',
      good: `
        def refund(%Booking{id: id, state: "paid"} = booking) do
          case Repo.update_all(from(b in Booking, where: b.id == ^id and b.state == "paid"), set: [state: "refunding"]) do
            {1, _} -> Req.post("https://pay.example/refunds", json: %{charge: booking.charge_id})
            {0, _} -> {:error, :not_paid}
          end
        end`,
    },
    {
      title: 'The row is locked',
      good: `
        def assign_locker(visitor) do
          Repo.transaction(fn ->
            locker = Repo.one(from(l in Locker, where: is_nil(l.visitor_id), limit: 1, lock: "FOR UPDATE SKIP LOCKED"))
            if locker, do: locker |> Ecto.Changeset.change(visitor_id: visitor.id) |> Repo.update!()
          end)
        end`,
    },
    {
      title: 'An idempotent update',
      good: `
        def close(%Ticket{state: :open} = ticket) do
          ticket |> Ecto.Changeset.change(state: :closed) |> Repo.update()
        end`,
    },
  ],
  triggers: { words: ['Repo'], when: ({ reaches }) => reaches([updateText], { hops: 2 }) },

  *check(file, { project }) {
    if (usesOptimisticLock(file, project)) return;
    const noticed = new Map<FunctionClause, readonly Twice[]>();
    for (const transition of transitionsIn(file, project)) {
      const { row, update, field, test, read } = transition;
      const clause = functionClauseOf(file, update);
      if (!clause || isInOwnProcess(file, update) || isOneOff(file, update) || isLocked(file, update, project)) continue;
      const all = noticed.get(clause) ?? noticedIn(file, clause, project);
      noticed.set(clause, all);
      const twice = doneTwice(file, transition, all, project);
      const isTaken = !twice && read !== undefined && isAnyRow(file, read);
      if (!twice && !isTaken) continue;
      yield {
        range: update.callee,
        about: String(test.range.start),
        ...(twice?.isMild && { severity: 'info' as const }),
        message: twice
          ? `Check-then-update race: two requests can both read the old \`${field}\`, so ${twice.what}. Lock the row, or use a conditional update.`
          : 'Check-then-update race: two requests can both claim this row. Read it with `lock: "FOR UPDATE SKIP LOCKED"`, in the same transaction as the update.',
        suggestions: () =>
          rowLockSuggestions(file, project, {
            row,
            update,
            read,
            guarded: twice ? [test, twice.at] : [test],
            lock: twice ? 'FOR UPDATE' : 'FOR UPDATE SKIP LOCKED',
          }),
        related: [
          { message: 'The old state is checked here.', range: test.range },
          ...(twice && twice.at !== update ? [{ message: 'This can run twice.', range: twice.at.callee }] : []),
        ],
      };
    }
  },
} satisfies Rule;

interface Twice {
  readonly what: string;
  /** Nothing shows that anybody loses by it: a second job may find nothing to do, another system may know the request. */
  readonly isMild: boolean;
  readonly at: Call;
  /** It adds to a field of a row. */
  readonly isSum?: true;
}

/** What each of two requests does that get past the test, and others notice: on the way to the update, by it, or behind it. */
function doneTwice(
  file: FileFacts,
  { update, test, guarded, row }: Transition,
  noticed: readonly Twice[],
  project: ProjectFacts | undefined,
): Twice | undefined {
  return noticed.find(({ at, isSum }) => {
    if (at.range.start < Math.max(test.range.start, guarded.range.start) || at.range.end > guarded.range.end) return false;
    if (at === update) return !isSum;
    const isOnTheWay = precedes(file, update, at) || precedes(file, at, update);
    return isOnTheWay && (!isSum || additionBy(file, at, row, project) !== undefined);
  });
}

/** What a function does that others notice each time. */
function noticedIn(file: FileFacts, { clause }: FunctionClause, project: ProjectFacts | undefined): readonly Twice[] {
  const code = codeAround(file, project);
  const spots = new Map(spotsIn(file, clause.body).map((spot) => [placeOf(spot).range.start, spot]));
  return [...descendants(clause.body)].flatMap((at): readonly Twice[] => {
    const spot = at.kind === 'call' ? spots.get(at.callee.start) : undefined;
    if (at.kind !== 'call' || !spot) return [];
    const does = seenByOthers(code, spot);
    if (does) return [{ what: whatIs(stepAt(does)), isMild: true, at }];
    const sum = additionBy(file, at, undefined, project);
    return sum && isWorth(sum) ? [{ what: `\`${sum.field}\` is changed twice`, isMild: false, at, isSum: true }] : [];
  });
}

const senders = namesOf([...modulesThat('sends mail'), ...modulesThat('inserts job')]);
const seenByOthers = searchFor(clientOr(...senders, 'update_all'), (code, step) => {
  const { calls, args } = step;
  if (isJob(step)) return !args.some(({ from }) => from.some((source) => typeof source === 'string' && isUnique(code, source)));
  if (/Repo\.update_all$/.test(calls)) return args.some(({ options }) => options !== undefined && 'inc' in options);
  const { does, idempotent } = libraryOf(code, step) ?? {};
  return isMail(step) || (does === 'asks another system' && !idempotent && /\.(?:post|request|create|capture)!?$/.test(calls));
});

const isJob = ({ calls }: Step): boolean => doesAny(splitName(calls), 'inserts job');
const isMail = ({ calls }: Step): boolean => doesAny(splitName(calls), 'sends mail');

/** Whether the worker whose `new` makes the job says `unique:`. */
const isUnique = (code: Code, source: string): boolean =>
  code
    .moduleNamed(splitName(source).module)
    ?.uses.some(({ module, options }) => knownBehaviours.get(module)?.per === 'job' && 'unique' in options) ?? false;

function whatIs(step: Step): string {
  if (isMail(step)) return 'the email is sent twice';
  if (isJob(step)) return 'the job is inserted twice';
  return step.calls.endsWith('update_all') ? 'a number is changed twice' : `\`${step.calls}\` runs twice`;
}

/** Whether a query takes the first row that is free, whoever asks: `limit: 1`, and nothing in it comes from outside. */
function isAnyRow(file: FileFacts, read: Call): boolean {
  const made = [...dependenciesOf(file, read)];
  const isOne = made.some((e) => {
    const limit = e.kind === 'call' && e.name === 'limit' ? e.args.at(-1) : keywordValue(e, 'limit');
    return limit?.kind === 'integer' && limit.value === 1;
  });
  return isOne && !made.some((e) => e.kind === 'unary' && e.operator === '^');
}
