/** Common ways of using the wall clock for a lease, timeout or liveness check. Each is reported, and its suggestion clears the finding. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { hasConflicts } from '../../../../../core/lint/conflicts';
import { lint } from '../../../../../core/lint/linter';
import { rules } from '../../../../../core/rules';
import { dedent } from '../../../../../core/text/positions';
import { parsedProject } from '../../../../support/project';
import { resultsOfSuggestions } from '../../../../support/suggestions';

const extract = await createExtractor();
const clockRules = rules.filter(({ id, strict }) => id.startsWith('clock-') && !strict);

function findingsIn(text: string, others: readonly string[] = []) {
  const file = extract('lib/example.ex', text);
  const project = parsedProject({ facts: [file, ...others.map((other, index) => extract(`lib/other${index}.ex`, other))] });
  const { findings, failures } = lint(file, {
    rules: clockRules,
    context: { rpcWrappers: [], project },
    levelOf: ({ severity }) => severity,
  });
  assert.deepEqual(failures, []);
  return findings;
}

/** Returns the buggy and the fixed code. `«old¦new»` marks the suggested change; without marks, every clock reading becomes monotonic. */
function bugAndFixOf(code: string): { bug: string; fixed: string } {
  const text = dedent(code);
  if (!text.includes('«'))
    return { bug: text, fixed: text.replace(/(?:System|:os|:erlang)\.(?:system|os)_time/g, 'System.monotonic_time') };
  const change = /«([^»]*?)¦([^»]*)»/g;
  return { bug: text.replace(change, '$1'), fixed: text.replace(change, '$2') };
}

const spellings: readonly (readonly [title: string, severity: string, code: string])[] = [
  [
    'heartbeats in a map that is the state',
    'warning',
    `
    defmodule Detector do
      use GenServer

      def init(_), do: {:ok, %{}}

      def handle_info({:heartbeat, peer}, seen) do
        {:noreply, Map.put(seen, peer, System.os_time(:millisecond))}
      end

      def handle_info(:check, seen) do
        now = System.os_time(:millisecond)
        for {peer, at} <- seen, now - at > 5_000, do: Ring.remove(peer)
        {:noreply, seen}
      end
    end`,
  ],
  [
    'a map in a field, a helper and a cutoff',
    'warning',
    `
    defmodule Monitor do
      use GenServer

      def init(_), do: {:ok, %{peers: %{}}}
      def handle_cast({:ping, from}, state), do: {:noreply, put_in(state.peers[from], now())}

      def handle_info(:sweep, state) do
        cutoff = now() - 10
        {gone, rest} = Enum.split_with(state.peers, fn {_, at} -> at < cutoff end)
        Enum.each(gone, fn {name, _} -> Ring.remove(name) end)
        {:noreply, %{state | peers: Map.new(rest)}}
      end

      defp now, do: :os.system_time(:second)
    end`,
  ],
  [
    'a state that is a tuple',
    'warning',
    `
    defmodule Follower do
      use GenServer

      def init(leader), do: {:ok, {leader, :erlang.system_time(:second)}}
      def handle_info(:pong, {leader, _}), do: {:noreply, {leader, :erlang.system_time(:second)}}

      def handle_info(:tick, {leader, last} = state) do
        if :erlang.system_time(:second) - last > 5, do: Election.start(leader)
        {:noreply, state}
      end
    end`,
  ],
  [
    'an Agent',
    'warning',
    `
    defmodule Peers do
      use Agent

      def start_link(_), do: Agent.start_link(fn -> %{} end, name: __MODULE__)
      def beat(peer), do: Agent.update(__MODULE__, &Map.put(&1, peer, System.os_time(:second)))

      def alive?(peer) do
        case Agent.get(__MODULE__, &Map.get(&1, peer)) do
          nil -> false
          at -> System.os_time(:second) - at < 15
        end
      end
    end`,
  ],
  [
    'an ETS table of locks',
    'warning',
    `
    defmodule Locks do
      @table :locks

      def take(key, ttl), do: :ets.insert(@table, {key, self(), System.os_time(:second) + ttl})

      def held?(key) do
        case :ets.lookup(@table, key) do
          [{^key, _owner, ends}] -> ends > System.os_time(:second)
          [] -> false
        end
      end
    end`,
  ],
  [
    'a sweep with a match specification',
    'warning',
    `
    defmodule Peers do
      def touch(peer), do: :ets.insert(:peers, {peer, System.os_time(:second)})

      def sweep do
        cutoff = System.os_time(:second) - 30
        :ets.select_delete(:peers, [{{:_, :"$1"}, [{:<, :"$1", cutoff}], [true]}])
      end
    end`,
  ],
  [
    'the argument of a receive loop',
    'warning',
    `
    defmodule Watchdog do
      def watch(peer), do: loop(peer, System.system_time(:second))

      defp loop(peer, last_beat) do
        receive do
          :heartbeat -> loop(peer, System.system_time(:second))
        after
          5_000 -> if System.system_time(:second) - last_beat > 5, do: Ring.remove(peer)
        end
      end
    end`,
  ],
  [
    'dates in the struct of a server',
    'warning',
    `
    defmodule Lease do
      use GenServer
      defstruct [:holder, :expires_at]
      @type t :: %__MODULE__{holder: pid(), expires_at: «DateTime.t()¦integer()»}

      def init({holder, ttl}) do
        ends = «DateTime.add(DateTime.utc_now(), ttl)¦System.monotonic_time(:millisecond) + :timer.seconds(ttl)»
        {:ok, %__MODULE__{holder: holder, expires_at: ends}}
      end

      defp expired?(%__MODULE__{expires_at: at}) do
        «DateTime.compare(DateTime.utc_now(), at) != :lt¦System.monotonic_time(:millisecond) >= at»
      end
    end`,
  ],
  [
    'naive dates in maps inside a map',
    'warning',
    `
    defmodule Members do
      use GenServer

      def init(_), do: {:ok, %{}}

      def handle_cast({:heartbeat, name}, members) do
        {:noreply, Map.put(members, name, %{seen: «NaiveDateTime.utc_now()¦System.monotonic_time(:second)»})}
      end

      def handle_info(:prune, members), do: {:noreply, Map.reject(members, &stale?/1)}

      defp stale?({_name, member}), do: «NaiveDateTime.diff(NaiveDateTime.utc_now(), member.seen)¦System.monotonic_time(:second) - member.seen» > 9
    end`,
  ],
  [
    'piped dates and a case',
    'warning',
    `
    defmodule Leader do
      use GenServer

      def init(_), do: {:ok, %{until: nil}}

      def handle_cast(:renewed, state) do
        until = «DateTime.utc_now() |> DateTime.add(500, :millisecond)¦System.monotonic_time(:millisecond) + 500»
        {:noreply, %{state | until: until}}
      end

      def handle_call(:leading?, _from, state) do
        case «DateTime.compare(state.until, DateTime.utc_now())¦state.until > System.monotonic_time(:millisecond)» do
          «:gt¦true» -> {:reply, true, state}
          «_¦false» -> {:reply, false, state}
        end
      end
    end`,
  ],
  [
    'a default of zero',
    'warning',
    `
    defmodule Liveness do
      def record(seen, peer), do: Map.put(seen, peer, System.«os¦monotonic»_time(:second))

      def up?(seen, peer) do
    «¦    # Monotonic time is usually negative, so 0 cannot stand for "long ago".
    »    Map.get(seen, peer, «0¦-System.time_offset(:second)») + 5 > System.«os¦monotonic»_time(:second)
      end
    end`,
  ],
  [
    'a time that the client sends to its server',
    'warning',
    `
    defmodule Detector do
      use GenServer

      def beat(peer), do: GenServer.cast(__MODULE__, {:beat, peer, System.os_time(:second)})
      def init(_), do: {:ok, %{seen: %{}}}

      def handle_cast({:beat, peer, at}, state) do
        {:noreply, Map.update!(state, :seen, &Map.put(&1, peer, at))}
      end

      def handle_call(:dead, _from, %{seen: seen} = state) do
        now = System.os_time(:second)
        {:reply, seen |> Enum.filter(&(now - elem(&1, 1) > 5)) |> Enum.map(&elem(&1, 0)), state}
      end
    end`,
  ],
  [
    'the process dictionary',
    'warning',
    `
    defmodule Link do
      def on_pong do
        Process.put(:last, System.os_time(:second))
        :ok
      end

      def dead?, do: System.os_time(:second) - Process.get(:last) > 30
    end`,
  ],
  [
    'a lease that is granted elsewhere, by its age',
    'warning',
    `
    defmodule Lease do
      def valid?(%{granted_at«¦_monotonic»: at, ttl: ttl}) do
    «¦    # Set granted_at_monotonic on this node: System.monotonic_time(:second)
    »    «:os.system_time(:seconds)¦System.monotonic_time(:second)» - at < ttl
      end
    end`,
  ],
  [
    'a date that is set elsewhere and read by key',
    'warning',
    `
    defmodule Lease do
    «¦  # Set expiry_monotonic on this node: System.monotonic_time(:millisecond) + ttl
    »  def valid?(lease), do: «DateTime.before?(DateTime.utc_now(), lease[:expiry])¦System.monotonic_time(:millisecond) < lease.expiry_monotonic»
    end`,
  ],
  [
    'the current time as a default argument',
    'warning',
    `
    defmodule Lease do
      def valid?(lease, now \\\\ System.«os¦monotonic»_time(:second)) do
    «¦    # Set valid_to_monotonic on this node: System.monotonic_time(:second) + ttl
    »    now < lease.valid_to«¦_monotonic»
      end
    end`,
  ],
  [
    'an opaque struct that starts at zero',
    'warning',
    `
    defmodule Coordinator do
    «¦  # Monotonic time is usually negative, so 0 cannot stand for "long ago".
    »  defstruct lease_until: «0¦-Integer.pow(2, 63)»
      @opaque t :: %__MODULE__{}

      def take(state) do
        now = System.«os¦monotonic»_time(:second)
        if now > state.lease_until, do: %{state | lease_until: now + 5}, else: state
      end
    end`,
  ],
  [
    'Unix time that is computed from a date',
    'warning',
    `
    defmodule Lease do
      def new(ttl), do: %{ends: «DateTime.utc_now() |> DateTime.add(ttl) |> DateTime.to_unix()¦System.monotonic_time(:second) + ttl»}
      def valid?(lease), do: System.«os¦monotonic»_time(:second) < lease.ends
    end`,
  ],
  [
    'a bare expiry',
    'warning',
    `
    defmodule Lease do
      def valid?(«expiry¦{:monotonic, expiry}») do
    «¦    # Callers on this node pass {:monotonic, System.monotonic_time(:second) + ttl}.
    »    «DateTime.to_unix(DateTime.utc_now())¦System.monotonic_time(:second)» < expiry
      end
    end`,
  ],
  [
    'the time that remains of a timeout',
    'info',
    `
    defmodule Replies do
      def collect(timeout), do: collect([], System.os_time(:millisecond) + timeout)

      defp collect(replies, deadline) do
        receive do
          {:reply, reply} -> collect([reply | replies], deadline)
        after
          max(deadline - System.os_time(:millisecond), 0) -> replies
        end
      end
    end`,
  ],
  [
    'waiting for a lock',
    'info',
    `
    defmodule Lock do
      def acquire(key), do: retry(key, System.os_time(:millisecond) + 5_000)

      defp retry(key, deadline) do
        System.os_time(:millisecond) < deadline and (Backend.take(key) or retry(key, deadline))
      end
    end`,
  ],
  [
    'a start that is also stored as a date',
    'info',
    `
    defmodule Jobs do
      def run(job) do
        started = DateTime.utc_now()«¦
        started_monotonic = System.monotonic_time(:second)»
        job.()
        Runs.record(started, «DateTime.diff(DateTime.utc_now(), started)¦System.monotonic_time(:second) - started_monotonic»)
      end
    end`,
  ],
];

for (const [title, severity, code] of spellings) {
  test(`wall clock: reported, and cleared by the suggestion, for ${title}`, () => {
    const { bug, fixed } = bugAndFixOf(code);
    const findings = findingsIn(bug);
    assert.deepEqual(
      findings.map((finding) => finding.severity),
      [severity],
    );
    assert.equal(resultsOfSuggestions(findings[0]!, {}, bug)[0]?.files['lib/example.ex'], fixed);
    assert.deepEqual(findingsIn(fixed), []);
  });
}

const validWallClockUses: Readonly<Record<string, string>> = {
  'the time to the next full minute': `
    def wait(time \\\\ Time.utc_now()), do: time |> Time.add(60) |> Map.put(:second, 0) |> Time.diff(time)`,
  'a token': 'def valid?(claims), do: claims["exp"] > System.os_time(:second)',
  'a row': 'def stale?(id), do: DateTime.diff(DateTime.utc_now(), Repo.get!(Peer, id).seen_at) > 60',
  'heartbeats that are written to a database': `
    def beat(peer), do: Repo.update(Peer.changeset(peer, %{seen_at: DateTime.utc_now()}))
    def dead?(peer), do: DateTime.diff(DateTime.utc_now(), peer.seen_at) > 60`,
  'heartbeats that are gossiped': `
    use GenServer
    def handle_info({:heartbeat, peer}, seen), do: {:noreply, Map.put(seen, peer, System.os_time(:second))}
    def handle_info(:gossip, seen) do
      GenServer.abcast(Node.list(), __MODULE__, {:seen, seen})
      {:noreply, Map.reject(seen, fn {_, at} -> System.os_time(:second) - at > 5 end)}
    end`,
};

for (const [title, code] of Object.entries(validWallClockUses)) {
  test(`a necessary use of the wall clock is not reported: ${title}`, () =>
    assert.deepEqual(findingsIn(`defmodule Peers do\n${code}\nend`), []));
}

const reader = 'def valid?(lease), do: System.os_time(:second) < lease.expiry';
const sharedLeases: Readonly<Record<string, readonly [code: string, ...others: string[]]>> = {
  'sent to other nodes': [`def grant, do: :erpc.multicast(Node.list(), Lease, :put, [%{expiry: System.os_time(:second) + 5}])\n${reader}`],
  'written to a store': [`def grant, do: Store.put(:lease, %{expiry: System.os_time(:second) + 5})\n${reader}`],
  'read from a store': [`def held?, do: valid?(Store.get(:lease))\n${reader}`],
  'held by this node, by a pinned pattern': [
    'def held? do\nme = node()\n{^me, expiry} = Store.get(:lease)\nSystem.os_time(:second) < expiry\nend',
  ],
  'decoded from JSON': ['def valid?(lease), do: System.os_time(:second) < lease["expiry"]'],
  'a column': [reader, 'defmodule LeaseRow do\nuse Ecto.Schema\nschema "leases" do\nfield :expiry, :integer\nend\nend'],
  'loaded by a caller': [reader, 'defmodule Job do\ndef run(id), do: Lease.valid?(App.Repo.get!(Row, id))\nend'],
};

const grant = 'def grant(holder), do: %{holder: holder, expiry: System.os_time(:second) + 5}';
const caller = (body: string) => `defmodule Job do\ndef run(peer), do: ${body}\nend`;
/** Leases that may reach other nodes. The module itself neither stores nor sends them, so they stay warnings. */
const travellingLeases: typeof sharedLeases = {
  'a public struct': [`defstruct [:expiry]\ndef grant, do: %Lease{expiry: System.os_time(:second) + 5}\n${reader}`],
  'a struct of another module': [`def grant, do: %Term{expiry: System.os_time(:second) + 5}\n${reader}`],
  'held by this node': [`${grant}\ndef valid?(lease), do: lease.holder == node() and System.os_time(:second) < lease.expiry`],
  'held by this node, in a guard': [`${grant}\ndef valid?(%{holder: h, expiry: at}) when h == node(), do: System.os_time(:second) < at`],
  'held by another node': [`${grant}\ndef valid?(lease), do: lease.holder != node() and System.os_time(:second) < lease.expiry`],
  'free or already ours': [`${grant}\ndef take?(lease), do: lease.holder == node() or System.os_time(:second) > lease.expiry`],
  'checked by the leader': [`${grant}\ndef over?(leader, lease), do: leader == node() and System.os_time(:second) > lease.expiry`],
  'signed with the node': [`def grant, do: %{by: node(), expiry: System.os_time(:second) + 5}\n${reader}`],
  'sent by a caller': [`${grant}\n${reader}`, caller('GenServer.cast({Worker, peer}, {:lease, Lease.grant(peer)})')],
  'stored by a caller': [`${grant}\n${reader}`, caller(':mnesia.dirty_write({:leases, peer, Lease.grant(peer)})')],
  'granted on another node': [`${grant}\n${reader}`, caller(':erpc.call(peer, Lease, :grant, [self()], 500)')],
  'the reply of a global server': [
    `use GenServer
    def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: {:global, __MODULE__})
    def handle_call(:grant, _from, state), do: {:reply, %{expiry: System.os_time(:second) + 5}, state}\n${reader}`,
  ],
  'also set from an argument': [`${grant}\ndef restore(at), do: %{expiry: at}\n${reader}`],
};

for (const [title, [code, ...others]] of Object.entries({ ...sharedLeases, ...travellingLeases })) {
  test(`a shared lease gets no suggestion, or a conflict if it is not seen to leave: ${title}`, () => {
    const text = `defmodule Lease do\n${code}\nend`;
    const findings = findingsIn(text, others);
    assert.deepEqual(
      findings.map(({ severity }) => severity),
      [title in sharedLeases ? 'info' : 'warning'],
    );
    const isUnknown = /^(?:a public struct|held by (?:this|another) node(?:, in a guard)?|free or|checked by|signed with)(?!,)/.test(title);
    assert.equal(resultsOfSuggestions(findings[0]!, {}, text).length, isUnknown ? 1 : 0);
    assert.ok(findings[0]!.suggestions!().every(hasConflicts));
  });
}

test('the caveat warns of tests that seed a named table with wall-clock times', () => {
  const [finding] = findingsIn(`defmodule Cache do
    def put(key), do: :ets.insert(:cache, {key, System.system_time(:second) + 30})

    def fresh?(key) do
      [{_, expires_at}] = :ets.lookup(:cache, key)
      System.system_time(:second) < expires_at
    end
  end`);
  assert.match(finding?.suggestions?.()[0]?.caveat ?? '', /^Tests that put times into the ETS table/);
});
