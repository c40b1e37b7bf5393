/**
 * Justifies each word list that rules use to guess what a name means. Without the list, each case would get a different result, and so
 * would the real project that it is modelled on. Projects whose findings were judged wrong do not count.
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { lint } from '../../../../core/lint/linter';
import { rules } from '../../../../core/rules';
import { parsedProject } from '../../../support/project';

interface Case {
  /** The real project that the case is modelled on. Absent if none is known to need the list. */
  readonly after?: string;
  readonly rule: string;
  readonly says: string;
  readonly module?: string;
  readonly code: string;
}

/** A word list needs cases from two real projects, or one case and a reason to keep it in `stays`. */
type List =
  | { readonly cases: readonly [Case & { after: string }, Case & { after: string }] }
  | { readonly stays: string; readonly cases: readonly [Case] };

/** Keyed by the name of the word list, or of the function that contains it. */
const lists: Readonly<Record<string, List>> = {
  isLockName: {
    stays: 'it lowers the severity under a lock whose code is not known',
    cases: [
      {
        rule: 'kv-get-then-put',
        says: 'info',
        code: 'def hit(key), do: with_lock(fn -> Storage.put(key, Storage.get(key) + 1) end)',
      },
    ],
  },
  isLeaseName: {
    cases: [
      {
        after: 'coryodaniel/bonny',
        rule: 'clock-wall-lease',
        says: 'warning',
        code: 'def vacant?(lease), do: DateTime.compare(DateTime.utc_now(), lease.expiration) == :gt',
      },
      {
        after: 'sequinstream/sequin',
        rule: 'clock-wall-elapsed-state',
        says: 'nothing',
        code: `
          use GenServer
          def init(_), do: {:ok, %{mutex_kept_at: System.os_time(:second)}}
          def handle_call(:late?, _, state), do: {:reply, System.os_time(:second) - state.mutex_kept_at > 5, state}`,
      },
    ],
  },
  isPidOrRefName: {
    cases: [
      {
        after: 'elixir-lang/elixir',
        rule: 'ets-read-modify-write',
        says: 'info',
        code: `
          def new, do: :ets.new(:hooks, [:named_table, :public])
          def hook(pid, hook) do
            [{_, hooks}] = :ets.lookup(:hooks, pid)
            :ets.insert(:hooks, {pid, [hook | hooks]})
          end`,
      },
      {
        after: 'jmanhype/autonomous-opponent-v2',
        rule: 'channel-end-removes-user',
        says: 'nothing',
        code: `
          use Phoenix.Channel
          def terminate(_, socket), do: Shop.forget(socket.assigns.feed)
          def forget(feed, pid \\\\ self()), do: :ets.delete(:viewers, {feed, pid})`,
      },
    ],
  },
  isQuorumName: {
    stays: 'the textbook needs it',
    cases: [{ rule: 'quorum-half-is-not-majority', says: 'error', code: 'def majority(n), do: div(n, 2)' }],
  },
  quorumWord: {
    stays: 'there is no API for it',
    cases: [{ rule: 'quorum-half-is-not-majority', says: 'error with a fix', code: 'def won?(votes, n), do: votes >= div(n, 2)' }],
  },
  memberWord: {
    stays: 'there is no API for it',
    cases: [
      {
        rule: 'quorum-half-is-not-majority',
        says: 'error with a fix',
        code: 'def writable?(alive, members), do: length(alive) >= div(length(members), 2)',
      },
    ],
  },
  limitWord: {
    stays: 'it keeps a warning off correct code',
    cases: [
      { rule: 'quorum-half-is-not-majority', says: 'nothing', code: 'def busy?(nodes, max_nodes), do: length(nodes) >= div(max_nodes, 2)' },
    ],
  },
  absenceWord: {
    stays: 'it keeps a warning off correct code',
    cases: [{ rule: 'quorum-half-is-not-majority', says: 'nothing', code: 'def blocked?(votes_against, n), do: votes_against >= n / 2' }],
  },
  otherNodesWordPattern: {
    stays: 'it keeps a warning off correct code',
    cases: [
      { rule: 'quorum-half-is-not-majority', says: 'nothing', code: 'def committed?(follower_acks, n), do: follower_acks >= div(n, 2)' },
    ],
  },
  commentExcludesSelf: {
    stays: 'it keeps a fix off correct code',
    cases: [
      {
        rule: 'quorum-half-is-not-majority',
        says: 'info',
        code: '# Not counting the leader.\ndef committed?(acks, n), do: acks >= div(n, 2)',
      },
    ],
  },
  clusterSizeNamePattern: {
    stays: 'one project needs it',
    cases: [
      {
        after: 'alfetahe/process-hub',
        rule: 'quorum-forgets-self',
        says: 'warning',
        code: `
          def copies(factor) do
            case factor do
              :cluster_size -> length(Node.list())
              number -> number
            end
          end`,
      },
    ],
  },
  requesterNamePattern: {
    cases: [
      {
        after: 'livebook-dev/livebook',
        rule: 'global-lock-shared-requester',
        says: 'nothing',
        code: 'def claim(path, owner_pid), do: :global.set_lock({path, owner_pid})',
      },
      {
        after: 'oban-bg/oban',
        rule: 'global-lock-shared-requester',
        says: 'nothing',
        code: 'def lead?(settings), do: :global.set_lock({settings.name, settings.node})',
      },
    ],
  },
  resourceNamePattern: {
    stays: 'one project needs it',
    cases: [
      {
        after: 'blockscout/blockscout',
        rule: 'global-lock-shared-requester',
        says: 'warning with a fix',
        code: 'def drain(kind), do: :global.trans({:queues, Queues.queue_name(kind)}, fn -> Queues.take(kind) end)',
      },
    ],
  },
  storeNamePattern: {
    stays: 'the textbook needs it',
    cases: [
      {
        after: 'Rutaba/picsello',
        rule: 'kv-get-then-put',
        says: 'info',
        code: 'def note(album, photo), do: UploadCache.put(album, [photo | UploadCache.get(album)])',
      },
    ],
  },
  storeWrite: {
    stays: 'one project needs it',
    cases: [
      {
        after: 'livebook-dev/livebook',
        rule: 'clock-monotonic-shared',
        says: 'warning',
        code: 'def pin(id), do: storage().insert(:pins, id, rank: System.monotonic_time())',
      },
    ],
  },
  mergeFunctionName: {
    stays: 'one project needs it',
    cases: [
      {
        after: 'jmanhype/autonomous-opponent-v2',
        rule: 'clock-wall-conflict-winner',
        says: 'info',
        code: `
          def write(cell, value), do: %{cell | value: value, at: System.system_time()}
          def merge(a, b), do: if(a.at > b.at, do: a, else: b)`,
      },
    ],
  },
  expiryOrGrantWords: {
    stays: 'there is no API for it',
    cases: [
      {
        after: 'coryodaniel/bonny',
        rule: 'clock-wall-lease',
        says: 'warning',
        code: 'def vacant?(lease), do: System.os_time(:second) > lease.expiration',
      },
    ],
  },
  livenessWords: {
    stays: 'there is no API for it',
    cases: [
      {
        rule: 'clock-wall-elapsed-state',
        says: 'warning',
        code: `
          def heartbeat(link), do: %{link | at: System.os_time(:second)}
          def down?(link), do: System.os_time(:second) - link.at > 5`,
      },
    ],
  },
  waitingWords: {
    stays: 'it keeps a warning off a plain timeout',
    cases: [
      {
        rule: 'clock-wall-lease',
        says: 'nothing',
        module: 'Lock',
        code: 'def await(key, deadline), do: System.os_time(:second) < deadline and take(key)',
      },
    ],
  },
  externalExpiryWords: {
    cases: [
      {
        after: 'quckapp/notification-orchestrator',
        rule: 'clock-wall-local-deadline',
        says: 'nothing',
        code: `
          use GenServer
          def init(_), do: {:ok, %{token_ends: System.os_time(:second) + 600}}
          def handle_call(:fresh?, _, state), do: {:reply, System.os_time(:second) < state.token_ends, state}`,
      },
      {
        after: 'fastpaca/starcite',
        rule: 'clock-wall-local-deadline',
        says: 'nothing',
        module: 'JWKS',
        code: `
          use GenServer
          def init(_), do: {:ok, %{ends: System.os_time(:second) + 600}}
          def handle_call(:fresh?, _, state), do: {:reply, System.os_time(:second) < state.ends, state}`,
      },
    ],
  },
  idNamePattern: {
    stays: 'it keeps a warning off correct code',
    cases: [
      {
        rule: 'ra-timeout-as-failure',
        says: 'nothing',
        code: `
          def run(server, payment_id) do
            case :ra.process_command(server, {:pay, payment_id}) do
              {:timeout, _} -> run(server, payment_id)
              answer -> answer
            end
          end`,
      },
    ],
  },
  hasIdempotentName: {
    stays: 'it keeps a warning off correct code',
    cases: [
      {
        rule: 'ra-timeout-as-failure',
        says: 'nothing',
        code: `
          def run(server, price) do
            case :ra.process_command(server, {:set, price}) do
              {:timeout, _} -> run(server, price)
              answer -> answer
            end
          end`,
      },
    ],
  },
  honest: {
    stays: 'it keeps a warning off correct code',
    cases: [
      {
        after: 'UnisonUI/UnisonUI',
        rule: 'ra-timeout-as-failure',
        says: 'nothing',
        code: `
          def run(server, event) do
            case :ra.process_command(server, {:append, event}) do
              {:timeout, _} -> {:error, :timeout}
              answer -> answer
            end
          end`,
      },
    ],
  },
  skipsOnPurpose: {
    stays: 'it keeps a warning off correct code',
    cases: [
      {
        rule: 'global-lock-result-ignored',
        says: 'info',
        code: `
          def maybe_sweep(nodes) do
            :global.trans({:sweep, self()}, &Carts.sweep/0, nodes, 0)
            :ok
          end`,
      },
    ],
  },
  leaderRolePattern: {
    cases: [
      {
        after: 'CI4821-Sep-Dic-2019/smv',
        rule: 'election-without-quorum',
        says: 'warning',
        code: 'def run(nodes), do: if(Enum.filter(nodes, &(&1 > node())) == [], do: register_coordinator())',
      },
      {
        after: 'quiqupltd/libelection',
        rule: 'election-by-node-order',
        says: 'info',
        code: 'def leader(connected_nodes), do: Enum.min_by(connected_nodes, &Hosts.age/1)',
      },
    ],
  },
  claimVerbPattern: {
    stays: 'the textbook needs it',
    cases: [
      {
        after: 'CI4821-Sep-Dic-2019/smv',
        rule: 'election-without-quorum',
        says: 'warning',
        code: 'def run(nodes), do: if(Enum.filter(nodes, &(&1 > node())) == [], do: register_coordinator())',
      },
    ],
  },
  lossWordPattern: {
    stays: 'the textbook needs it',
    cases: [{ rule: 'election-without-quorum', says: 'warning', code: 'def watch, do: if(leader_down?(), do: become_leader())' }],
  },
  aliveWordPattern: {
    stays: 'there is no API for it',
    cases: [{ rule: 'election-without-quorum', says: 'warning', code: 'def watch, do: unless(leader_alive?(), do: become_leader())' }],
  },
  guardImpliedByName: {
    stays: 'the code of a dependency is not read',
    cases: [
      {
        after: 'carverauto/serviceradar',
        rule: 'election-without-quorum',
        says: 'nothing',
        code: `
          def handle_info({:DOWN, _, _, _, _}, state) do
            {:noreply, if(take_lock(state), do: %{state | leader?: true}, else: state)}
          end`,
      },
    ],
  },
  visibleCandidatesIn: {
    stays: 'there is no API for it',
    cases: [
      {
        after: 'quiqupltd/libelection',
        rule: 'election-without-quorum',
        says: 'warning',
        module: 'Elector',
        code: 'def run(strategy), do: strategy.choose([node() | Node.list()])',
      },
    ],
  },
  isSpendable: {
    cases: [
      {
        after: 'cesium/safira',
        rule: 'repo-read-modify-write',
        says: 'warning',
        code: `
          def book(id, amount) do
            prize = Repo.get!(Prize, id)
            prize |> Ecto.Changeset.change(stock: prize.stock - amount) |> Repo.update()
          end`,
      },
      {
        after: 'rising-constellation/rising-constellation',
        rule: 'repo-read-modify-write',
        says: 'warning',
        code: `
          def book(id, amount) do
            player = Repo.get!(Player, id)
            player |> Ecto.Changeset.change(money: player.money + amount) |> Repo.update()
          end`,
      },
    ],
  },
  valuableWordsByKind: {
    stays: 'one project needs it',
    cases: [
      {
        after: 'MailerSense/Passwordless',
        rule: 'repo-read-modify-write',
        says: 'warning',
        code: 'def verify(conn, otp), do: otp |> Ecto.Changeset.change(attempts: otp.attempts + 1) |> Repo.update()',
      },
    ],
  },
  supplyWords: {
    stays: 'one project needs it',
    cases: [
      {
        after: 'coderdojobraga/bokken',
        rule: 'repo-read-modify-write',
        says: 'warning',
        code: 'def join(conn, day), do: day |> Ecto.Changeset.change(spots_available: day.spots_available - 1) |> Repo.update()',
      },
    ],
  },
  statisticWords: {
    stays: 'it keeps a warning off a counter that only a dashboard reads',
    cases: [{ rule: 'kv-get-then-put', says: 'info', module: 'Metrics', code: 'def count(key), do: Store.put(key, Store.get(key) + 1)' }],
  },
  tallyWords: {
    stays: 'it keeps a warning off a total that nobody spends',
    cases: [
      {
        rule: 'repo-read-modify-write',
        says: 'info',
        code: 'def add(chat, n), do: chat |> Ecto.Changeset.change(total_tokens: chat.total_tokens + n) |> Repo.update()',
      },
    ],
  },
  paymentStateWords: {
    stays: 'one project needs it',
    cases: [
      {
        after: 'Rutaba/picsello',
        rule: 'repo-check-then-update',
        says: 'warning',
        code: `
          def webhook(conn, %Bill{paid_at: nil} = bill) do
            bill |> Ecto.Changeset.change(paid_at: DateTime.utc_now()) |> Repo.update!()
            Mailer.deliver(Emails.thanks(bill))
          end`,
      },
    ],
  },
  stakeOfStep: {
    stays: 'there is no API for it',
    cases: [
      {
        rule: 'repo-check-then-update',
        says: 'warning',
        code: `
          def confirm(conn, %Order{status: :open} = order) do
            order |> Ecto.Changeset.change(status: :done) |> Repo.update!()
            ship(order)
          end
          defp ship(order), do: Repo.insert!(%Parcel{order_id: order.id})`,
      },
    ],
  },
  findsByKey: {
    cases: [
      {
        after: 'DevAggarwal01/windowpane',
        rule: 'repo-read-modify-write',
        says: 'warning',
        code: `
          def book(id, amount) do
            seller = get_seller!(id)
            seller |> Ecto.Changeset.change(balance: seller.balance + amount) |> Repo.update()
          end
          def get_seller!(id), do: Repo.get!(Seller, id)`,
      },
      {
        after: 'atomine-elektrine/elektrine',
        rule: 'repo-read-modify-write',
        says: 'info',
        code: `
          def book(id, amount) do
            phone = get_phone(id)
            phone |> Ecto.Changeset.change(failures: phone.failures + amount) |> Repo.update()
          end
          def get_phone(id), do: Repo.get_by(Phone, serial: id)`,
      },
    ],
  },
  subscribesOrConnects: {
    cases: [
      {
        after: 'comcent-io/comcent-ce',
        rule: 'horde-name-conflict-swallowed',
        says: 'warning',
        code: `
          use GenServer
          def start_link(id), do: GenServer.start_link(__MODULE__, id, name: {:via, Horde.Registry, {Names, id}})
          def init(id) do
            Process.flag(:trap_exit, true)
            {:ok, Phoenix.PubSub.subscribe(Shop.PubSub, id)}
          end`,
      },
      {
        after: 'noterminusgit/switch-telemetry',
        rule: 'horde-name-conflict-swallowed',
        says: 'warning',
        code: `
          use GenServer
          def start_link(id), do: GenServer.start_link(__MODULE__, id, name: {:via, Horde.Registry, {Names, id}})
          def init(id) do
            Process.flag(:trap_exit, true)
            {:ok, :ssh.connect(id, 22, [])}
          end`,
      },
    ],
  },
  targetComesFromLookup: {
    cases: [
      {
        after: 'drydev-code/chronicle',
        rule: 'stop-of-found-process',
        says: 'info',
        code: `
          def close(id) do
            {:ok, pid} = Tills.lookup(id)
            GenServer.stop(pid)
            Tills.archive(id)
          end`,
      },
      {
        after: 'pass-agent/loomkin',
        rule: 'stop-of-found-process',
        says: 'info',
        code: `
          def close(id) do
            [{pid, _}] = Registry.lookup(Names, id)
            GenServer.stop(pid)
            Tills.archive(id)
          end`,
      },
    ],
  },
};

const extract = await createExtractor();
/** Marks the project as clustered. Otherwise some warnings would be lowered to info. */
const cluster = extract('lib/cluster.ex', 'defmodule Peers do def join(peer), do: Node.connect(peer) end');

for (const [list, { cases }] of Object.entries(lists)) {
  for (const { after = 'no real project', rule, says, module = 'Shop', code } of cases) {
    test(`the word list ${list} gives the expected result in a case modelled on ${after}`, () => {
      const asked = rules.filter(({ id }) => id === rule);
      assert.equal(asked.length, 1);
      const file = extract('lib/shop.ex', `defmodule ${module} do\n${code}\nend`);
      const project = parsedProject({ facts: [file, cluster] });
      const { findings } = lint(file, { rules: asked, context: { rpcWrappers: [], project }, levelOf: ({ severity }) => severity });
      assert.equal(findings.map(({ severity, fix }) => (fix ? `${severity} with a fix` : severity)).join() || 'nothing', says);
    });
  }
}
