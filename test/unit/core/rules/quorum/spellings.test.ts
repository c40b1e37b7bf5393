/** Common election and quorum bugs. Each must be reported with an edit that clears it, and its corrected version must not be reported. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { emptyConfiguration } from '../../../../../core/lint/configuration';
import { lint } from '../../../../../core/lint/linter';
import { createPrefilter } from '../../../../../core/lint/prefilter';
import { levelOf } from '../../../../../core/lint/severity';
import { tabStop } from '../../../../../core/lint/suggestion';
import { rules } from '../../../../../core/rules';
import { applyEdits, dedent } from '../../../../../core/text/positions';
import { resultsOfSuggestions } from '../../../../support/suggestions';

const extract = await createExtractor();
const prefilter = createPrefilter(rules);
const path = 'lib/example.ex';

function findingsIn(text: string) {
  const { findings, failures } = lint(extract(path, text), {
    rules,
    candidates: prefilter(text),
    context: { rpcWrappers: [] },
    levelOf: (rule) => levelOf(emptyConfiguration, rule, path),
  });
  assert.deepEqual(failures, []);
  return findings.filter(({ rule }) => /^(?:quorum|election|leader)-/.test(rule.id));
}

/** Wraps code marked `«bug¦correct»` in a module. `side` is `$1` for the bug, or `$2` for the correct version. */
const moduleOf = (code: string, side: string) =>
  `defmodule Depot.Cluster do\n${dedent(code)
    .replace(/«([^¦]*)¦([^»]*)»/g, side)
    .replace(/^(?=.)/gm, '  ')}\nend\n`;

const spellings = {
  'quorum-half-is-not-majority': {
    'float division': 'def durable?(confirmations, replicas), do: Enum.count(confirmations) «>=¦>» Enum.count(replicas) / 2',
    'a factor': 'def commit?(replies, nodes), do: length(replies) «>=¦>» length(nodes) * 0.5',
    'a named ratio': `
      @ratio 0.5
      def writable?(healthy, cluster_size), do: healthy / cluster_size «>=¦>» @ratio`,
    'a percentage': 'def won?(yes, voters), do: yes * 100 / length(voters) «>=¦>» 50',
    'a shift': `
      import Bitwise
      def quorum(n), do: «n >>> 1¦(n >>> 1) + 1»`,
    round: 'def majority(members), do: «round(length(members) / 2)¦div(length(members), 2) + 1»',
    ceil: 'def enough?(responses, replicas), do: responses >= ceil(«replicas¦(replicas + 1)» / 2)',
    'the remainder added': 'def won?(votes, n), do: votes >= div(n, 2) + «rem(n, 2)¦1»',
    'one added first': 'def won?(votes, n), do: votes >= div(n + «1¦2», 2)',
    'a pipeline': `
      def required_acks(replicas) do
        replicas
        |> length()
        |> div(2)«¦ |> Kernel.+(1)»
      end`,
    'operators as functions': 'def quorum_size(nodes), do: nodes |> length() |> Kernel./(2) |> trunc()«¦ |> Kernel.+(1)»',
    'a piped comparison': 'def committed?(acks, n), do: acks |> length() |> Kernel.«>=¦>»(Kernel.div(n, 2))',
    'a step in then': 'def quorum(nodes), do: nodes |> length() |> then(&«div(&1, 2)¦(div(&1, 2) + 1)»)',
    'at least one': 'def quorum(n), do: max(div(n, 2)«¦ + 1», 1)',
    'a guard': `
      def outcome(oks, replica_count) when oks «>=¦>» div(replica_count, 2), do: :committed
      def outcome(_oks, _replica_count), do: :aborted`,
    defguard: 'defguard is_majority(count, total) when count * 2 «>=¦>» total',
    attributes: `
      @nodes [:a@host, :b@host, :c@host, :d@host]
      @needed div(length(@nodes), 2)«¦ + 1»
      def stored?(successes), do: successes >= @needed`,
    'a helper': `
      def replicate(nodes, entry) do
        {results, _bad} = :rpc.multicall(nodes, Log, :append, [entry], 1_000)
        if Enum.count(results, &(&1 == :ok)) >= half(nodes), do: :ok, else: {:error, :rejected}
      end

      defp half(list), do: div(length(list), 2)«¦ + 1»`,
    'a field': `
      def init(members), do: {:ok, %{needed: div(length(members), 2)«¦ + 1», granted: []}}
      def won?(state), do: length(state.granted) >= state.needed`,
    'a helper that is given a length': `
      def locked?(granted, servers), do: length(granted) >= required(length(servers))
      defp required(n), do: div(n + «1¦2», 2)`,
    'too few': 'def check(up, cluster_size), do: if(up «<¦<=» cluster_size / 2, do: :read_only, else: :ok)',
  },
  'quorum-from-visible-nodes': {
    'a pipeline in a helper': `
      def approved?(change) do
        {answers, _} = :rpc.multicall(Rules, :allows?, [change], 2_000)
        Enum.count(answers, &(&1 == true)) >= threshold()
      end

      defp threshold do
        «Node.list([:this, :visible])¦Application.fetch_env!(:depot, :members)» |> Enum.count() |> div(2) |> Kernel.+(1)
      end`,
    ':erlang.nodes': 'def won?(votes), do: votes > «(length(:erlang.nodes()) + 1)¦Application.fetch_env!(:depot, :size)» / 2',
    'a variable': `
      def quorum?(acks) do
        nodes = «[node() | Node.list()]¦Application.fetch_env!(:depot, :nodes)»
        length(acks) >= div(length(nodes), 2) + 1
      end`,
    'a list that is also asked': `
      def write(entry) do
        nodes = «Node.list() ++ [node()]¦Application.fetch_env!(:depot, :nodes)»
        {replies, _bad} = GenServer.multi_call(nodes, Log, {:append, entry}, 1_000)
        length(replies) * 2 > length(nodes)
      end`,
    'one added in a pipeline': `
      def majority do
        total = «Node.list() |> length() |> Kernel.+(1)¦Application.fetch_env!(:depot, :size)»
        div(total, 2) + 1
      end`,
    MapSet: 'def quorum, do: div(«Node.list()¦@members» |> MapSet.new() |> MapSet.put(node()) |> MapSet.size(), 2) + 1',
    'two helpers': `
      def committed?(acks), do: acks > div(size(), 2)

      defp size, do: length(members())

      @spec members() :: [node()]
      defp members, do: «[node() | Node.list(:connected)]¦Application.fetch_env!(:depot, :nodes)»`,
    'an argument': `
      def elected?(votes), do: majority?(votes, «length(Node.list()) + 1¦Application.fetch_env!(:depot, :size)»)
      def majority?(count, total), do: count > div(total, 2)`,
    pings: `
      @nodes [:a@host, :b@host, :c@host]

      def quorum?(acks) do
        alive = Enum.filter(@nodes, &(Node.ping(&1) == :pong))
        acks >= div(length(«alive¦@nodes»), 2) + 1«¦ and alive != []»
      end`,
    'a comprehension': `
      def needed(peers) do
        reachable = for peer <- peers«, Node.ping(peer) == :pong¦», do: peer
        div(length(reachable), 2) + 1
      end`,
    ':pg': `
      def quorum do
        count = «:pg.get_members(:voters) |> Enum.map(&node/1)¦Application.fetch_env!(:depot, :nodes)» |> Enum.uniq() |> length()
        trunc(count / 2) + 1
      end`,
    'a step in then': 'def quorum, do: «[node() | Node.list()]¦@members» |> Enum.count() |> then(&(div(&1, 2) + 1))',
    'a field that follows Node.list': `
      def handle_info(:refresh, state), do: {:noreply, %{state | «nodes¦seen»: [node() | Node.list()]}}
      def won?(state), do: MapSet.size(state.votes) > div(length(state.nodes), 2)`,
    'members that :nodedown removes': `
      def handle_info({:nodedown, node}, state), do: {:noreply, %{state | «members¦up»: List.delete(state.«members¦up», node)}}
      def won?(%{votes: votes, members: members}), do: length(votes) > div(length(members), 2)`,
    'a union with the configured nodes': `
      @nodes [:a@host, :b@host, :c@host]
      def quorum, do: div(length(Enum.uniq(«[node()]¦@nodes» ++ Node.list())), 2) + 1`,
  },
  'election-without-quorum': {
    'a GenServer timeout': `
      def init(peers), do: {:ok, %{role: :follower, peers: peers}, 3_000}

      def handle_info(:timeout, %{role: :follower} = state) do
        GenServer.abcast(state.peers, __MODULE__, «{:leader, node()}¦{:request_vote, node()}»)
        {:noreply, %{state | role: «:leader¦:candidate»}}
      end`,
    'a count of missed heartbeats in the head': `
      def handle_info(:tick, %{missed: n} = state) when n >= 3 do
        {:noreply, %{state | role: «:leader¦:candidate»}}
      end`,
    'the age of the last heartbeat': `
      def handle_info(:check, state) do
        Process.send_after(self(), :check, 1_000)
        age = System.monotonic_time(:millisecond) - state.last_heartbeat

        if age > 5_000«¦ and Peers.majority?()» do
          {:noreply, %{state | leader?: true}}
        else
          {:noreply, state}
        end
      end`,
    'missed beats in a guard': `
      def handle_info(:tick, %{missed: missed} = state) when missed >= 3 do
        {:noreply, Map.put(state, :status, «:primary¦:suspecting»)}
      end

      def handle_info(:tick, state) do
        schedule()
        {:noreply, %{state | missed: state.missed + 1}}
      end

      defp schedule, do: Process.send_after(self(), :tick, 1_000)`,
    'a timer that heartbeats cancel': `
      def handle_info(:heartbeat, state) do
        Process.cancel_timer(state.timer)
        {:noreply, %{state | timer: Process.send_after(self(), :give_up, 5_000)}}
      end

      def handle_info(:give_up, state), do: {:noreply, put_in(state.role, «:leader¦:candidate»)}`,
    'receive with after': `
      def follow(peers) do
        receive do
          :heartbeat -> follow(peers)
        after
          3_000 -> «lead(peers)¦ask_for_votes(peers)»
        end
      end

      def lead(peers), do: Enum.each(peers, &send(&1, :heartbeat))`,
    'a state timeout': `
      def follower(:cast, :heartbeat, _data), do: {:keep_state_and_data, [{:state_timeout, 3_000, :silence}]}
      def follower(:state_timeout, :silence, data), do: {:next_state, «:leader¦:candidate», data}`,
    'anything but :pong': `
      def check(primary) do
        case Node.ping(primary) do
          :pong -> :ok
          _ -> «:persistent_term.put({__MODULE__, :role}, :primary)¦Alerts.page(primary)»
        end
      end`,
    'a ping in a helper': `
      def tick(state) do
        if up?(state.master)«¦ or length(Node.list()) + 1 <= div(state.size, 2)», do: state, else: %{state | master: node()}
      end

      defp up?(node), do: Node.ping(node) == :pong`,
    'the leader is not listed': `
      def ensure(state) do
        cond do
          state.leader in Node.list() -> state
          «state.paused¦length(Node.list()) < state.min_peers» -> state
          true -> take_over(state)
        end
      end

      defp take_over(state), do: %{state | leader: node()}`,
    ':nodedown of the leader': `
      def handle_info({:nodedown, leader}, %{leader: leader} = state) do
        «Jobs.start()¦:ok = Lease.acquire(:jobs)»
        {:noreply, %{state | leader: node()}}
      end

      def handle_info({:nodedown, _other}, state), do: {:noreply, state}`,
    ':DOWN, through a message': `
      def handle_info({:DOWN, _ref, :process, _pid, _reason}, state) do
        send(self(), «:promote¦:rejoin»)
        {:noreply, state}
      end

      def handle_info(:promote, state), do: {:noreply, %{state | is_leader: true}}`,
    'a failed rpc': `
      def check(state) do
        case :rpc.call(state.peer, Health, :check, [], 1_000) do
          {:badrpc, _reason} -> %{state | mode: «:active¦:degraded»}
          _ -> %{state | mode: :standby}
        end
      end`,
    'a call that exits': `
      def probe(leader) do
        GenServer.call({__MODULE__, leader}, :ping, 1_000)
      catch
        :exit, _ -> «Application.put_env(:depot, :leader, node())¦{:error, :unreachable}»
      end`,
    'with and else': `
      def watch(coordinator) do
        with :pong <- Node.ping(coordinator) do
          :ok
        else
          _ -> «:ets.insert(:cluster, {:coordinator, node()})¦:ets.delete(:cluster, :coordinator)»
        end
      end`,
    'no higher node answers': `
      def elect(members) do
        higher = Enum.filter(members, &(&1 > node()))

        cond do
          Enum.any?(higher, &(Node.ping(&1) == :pong)) -> :waiting
          «members == []¦Enum.count(members, &(Node.ping(&1) == :pong)) <= div(length(members), 2)» -> :alone
          true -> GenServer.abcast(members, Lobby, {:coordinator, node()})
        end
      end`,
    'the higher nodes that answer are none': `
      def elect(members) do
        higher = Enum.filter(members, fn member -> member > node() end)
        alive = Enum.filter(higher, &(Node.ping(&1) == :pong))
        if alive == []«¦ and Peers.majority?()», do: become_leader()
      end`,
    'an Agent': `
      def ensure_master do
        unless Agent.get(__MODULE__, & &1) in [node() | Node.list()] do
          Agent.update(__MODULE__, fn _ -> «node()¦nil» end)
        end
      end`,
    'a table': `
      def check_leader(current) do
        if current not in Node.list(), do: :ets.insert(:cluster, {«:current¦:reporter», node()})
      end`,
    'a global name': `
      def handle_info({:DOWN, _ref, :process, _pid, _reason}, state), do: {:noreply, claim(state)}
      def handle_call(:send?, _from, state), do: {:reply, state.role == :leader«¦ and Peers.quorum?()», state}

      defp claim(state) do
        if :global.register_name(:sender, self()) == :yes, do: %{state | role: :leader}, else: state
      end`,
    'a predicate without parentheses': `
      def elect(cluster_size) do
        if heartbeat_expired?«¦ and length(Node.list()) + 1 > cluster_size / 2», do: claim_leadership(cluster_size)
      end`,
    'an election timeout that wins at once': `
      def handle_info(:election_timeout, state) do
        state = %{state | term: state.term + 1}
        {:noreply, «become_leader(state)¦request_votes(state)»}
      end

      def handle_info(:append, state), do: {:noreply, reset_timer(state)}

      defp become_leader(state), do: %{state | state: :leader}
      defp reset_timer(state), do: %{state | timer: Process.send_after(self(), :election_timeout, 300)}`,
  },
  'election-by-node-order': {
    'the head of a pipeline': 'def leader?, do: «¦Peers.quorum?() and »node() == [node() | Node.list()] |> Enum.sort() |> hd()',
    'a helper': `
      def leader?, do: «¦length(Node.list()) >= 2 and »lowest?()
      defp lowest?, do: Enum.min(Node.list([:this, :visible])) == Node.self()`,
    'a negation': 'def role, do: if(node() != Enum.max(«[node() | Node.list()]¦@nodes»), do: :replica, else: :primary)',
    'a pinned head': `
      def role do
        me = node()

        case Enum.sort(«[me | Node.list()]¦Application.fetch_env!(:depot, :nodes)») do
          [^me | _] -> :leader
          _ -> :follower
        end
      end`,
    pings: `
      @nodes [:a@host, :b@host, :c@host]
      def master?, do: node() == @nodes |> «Enum.filter(&(Node.ping(&1) == :pong))¦Enum.sort()» |> List.first()`,
  },
};

for (const [id, cases] of Object.entries(spellings)) {
  for (const [what, code] of Object.entries(cases)) {
    test(`${id}: reported, and cleared by any edit, for ${what}`, () => {
      const text = moduleOf(code, '$1');
      const findings = findingsIn(text);
      assert.deepEqual(
        findings.map(({ rule, severity }) => [rule.id, severity === 'error' || severity === 'warning']),
        [[id, true]],
      );
      const [finding] = findings;
      assert.ok(finding);
      const results = finding.fix
        ? [applyEdits(text, finding.fix.edits)]
        : resultsOfSuggestions(finding, {}, text).map(({ files }) => files[path] ?? '');
      // These handlers are in no `GenServer`, so an edit could not make them step down.
      const isHandler = id === 'election-without-quorum' && /def handle_|receive do|:next_state/.test(code) && !code.includes(':global.');
      // If the lowest node is paused, a tie-break would let nobody take over.
      const hasOtherCondition = code.includes('state.paused');
      assert.equal(results.length > 0 && results.every(Boolean), !isHandler && !hasOtherCondition, 'whether it has an edit');
      for (const fixed of [...results, moduleOf(code, '$2')]) {
        assert.deepEqual(
          // The samples have no step-down code, so ignore that rule.
          findingsIn(fixed).flatMap(({ rule }) => (rule.id === 'leader-never-steps-down' ? [] : rule.id)),
          [],
          fixed,
        );
      }
    });
  }
}

/** The titles and caveats of the suggestions for the only finding of a module. */
function titlesFor(text: string): readonly string[] {
  const [finding, ...others] = findingsIn(dedent(text));
  assert.deepEqual(others, []);
  return finding?.suggestions?.().map(({ title, caveat }) => `${title} ${caveat}`) ?? [];
}

test('a cluster size that is guessed from a name is a tab stop, and the caveat says so', () => {
  const suggestionWith = (attribute: string) =>
    findingsIn(moduleOf(`${attribute}\ndef leader?, do: node() == Enum.min([node() | Node.list()])`, ''))[0]?.suggestions?.()[0];
  const guessed = suggestionWith('@members [:ann, :bob]');
  assert.match(guessed?.caveat ?? '', /^Check that `members` covers all nodes/);
  assert.ok(guessed?.edits.some(({ newText }) => newText.includes(tabStop('length(@members)'))));
  assert.equal(suggestionWith('@cluster_size 3')?.title, 'Lead only while a majority replies');
});

test('the quorum for a `:global` name counts the nodes that agree on its holder, or the caveat names the overlap after a heal', () => {
  const suggestionFor = (name: string) => {
    const text = dedent(`
      defmodule Depot.Sender do
        @name {__MODULE__, :leader}
        def handle_info(:elect, state) do
          case :global.register_name(${name}, self()) do
            :yes -> {:noreply, %{state | leader?: true}}
            :no -> {:noreply, state}
          end
        end

        def handle_call(:leader?, _from, state), do: {:reply, state.leader?, state}
      end`);
    const { caveat = '', edits } = findingsIn(text)[0]?.suggestions?.()[0] ?? assert.fail(`No suggestion for ${name}.`);
    return { asksFor: /^ +name = (.+)$/m.exec(applyEdits(text, edits))?.[1], warns: caveat.includes('After a heal') };
  };
  for (const name of ['@name', '__MODULE__', '{:leader, "mail"}']) assert.deepEqual(suggestionFor(name), { asksFor: name, warns: false });
  assert.deepEqual(suggestionFor('state.name'), { asksFor: undefined, warns: true });
});

test('for a standby, the lowest-node tie-break is the only suggestion', () => {
  const [first, second] = titlesFor(`
    defmodule Depot.Standby do
      def check(primary), do: if(Node.ping(primary) == :pang, do: promote_to_primary())
    end`);
  assert.match(first ?? '', /only its lowest node.*cut-off leader still leads/);
  assert.equal(second, undefined);
});

test('the suggestion for an election inside a call warns that callers must wait for a leader', () => {
  const [title] = titlesFor(`
    defmodule Depot.Nodes do
      use GenServer
      def init(first), do: {:ok, %{leader: first}}
      def handle_call(:elect, _from, state), do: {:reply, :ok, elect(state)}
      defp elect(state), do: if(Node.ping(state.leader) == :pang, do: %{state | leader: node()}, else: state)
    end`);
  assert.match(title ?? '', /Callers must wait for a leader/);
});

test('the fix changes the comparison, not the attribute, if other code adds one to that attribute', () => {
  const text = moduleOf('@limit div(@nodes, 2)\ndef won?(votes), do: votes >= @limit\ndef needed, do: @limit + 1', '');
  const fix = findingsIn(text).find(({ fix }) => fix)?.fix;
  assert.equal(applyEdits(text, fix?.edits ?? []), text.replace('>=', '>'));
});

test('the fix of a quorum keeps the `+ 1` that counts the local node', () => {
  const text = moduleOf('def quorum(peers), do: div(length(peers) + 1, 2)\ndef won?(votes, s), do: votes >= quorum(s.all)', '');
  const fix = findingsIn(text)[0]?.fix;
  assert.equal(applyEdits(text, fix?.edits ?? []), text.replace('+ 1, 2)', '+ 1, 2) + 1'));
});

/** Applies the first suggestion to a GenServer with this initial state and these clauses. Returns the text and the rules still reported. */
function applyFirstSuggestion(initial: string, clauses: string): { readonly text: string; readonly left: readonly string[] } {
  const before = moduleOf(`use GenServer\ndef init(first), do: {:ok, ${initial}}\n${dedent(clauses)}`, '');
  const [finding] = findingsIn(before);
  const text = (finding && resultsOfSuggestions(finding, {}, before)[0]?.files[path]) ?? assert.fail(before);
  return { text, left: findingsIn(text).map(({ rule }) => rule.id) };
}

const onLoss = (state: string, body: string): string => `def handle_info(:leader_down, ${state}) do\n${body}\nend`;

for (const [what, initial, clauses, opposite] of [
  ['a role in a map', '%{role: :standby}', onLoss('s', '{:noreply, %{s | role: :primary}}'), '%{state | role: :standby}'],
  ['a flag', '%{leader?: false}', onLoss('s', '{:noreply, Map.put(s, :leader?, true)}'), '%{state | leader?: false}'],
  ['a pid', '%{leader: nil}', onLoss('s', '{:noreply, %{s | leader: self()}}'), '%{state | leader: nil}'],
  ['a bare role', ':follower', onLoss('_role', '{:noreply, :leader}'), '{:noreply, :follower}'],
  ['a bare name', 'first', onLoss('_leader', '{:noreply, node()}'), '{:noreply, leader}'],
  ['a bare flag', 'false', onLoss('_leader?', '{:noreply, true}'), '{:noreply, false}'],
  ['a tuple', '{:backup, 0}', onLoss('{_, jobs}', '{:noreply, {:primary, jobs}}'), 'put_elem(state, 0, :backup)'],
  ['a table', 'first', onLoss('s', ':ets.insert(:roles, {:leader, node()})\n{:noreply, s}'), ':ets.insert(:roles, {:leader, leader})'],
  [
    'a clause of a helper',
    '%{leader: first}',
    `def handle_info({:nodedown, down}, s), do: {:noreply, lost(s, down)}
    defp lost(%{leader: down} = s, down), do: %{s | leader: node()}
    defp lost(s, _down), do: s`,
    '%{state | leader: leader}',
  ],
  [
    'a delayed message',
    '%{is_leader: false}',
    `${onLoss('s', 'Process.send_after(self(), :promote, 100)\n{:noreply, s}')}\ndef handle_info(:promote, s), do: {:noreply, %{s | is_leader: true}}`,
    '%{state | is_leader: false}',
  ],
  [
    'all that a helper sets',
    '%{leader: first, writable: false}',
    `${onLoss('s', '{:noreply, promote(s)}')}\ndefp promote(s), do: %{s | leader: node(), writable: true}`,
    '%{state | leader: leader, writable: false}',
  ],
] as const) {
  test(`the election suggestion adds a step-down that resets ${what}`, () => {
    const { text, left } = applyFirstSuggestion(initial, clauses);
    assert.ok(text.slice(text.indexOf('def handle_info(:check_leader')).includes(opposite), text);
    assert.deepEqual(left, []);
  });
}

test('the election suggestion guards every takeover in the module', () => {
  const promote = '{:noreply, %{s | role: :leader}}';
  const { text } = applyFirstSuggestion(
    '%{role: :follower}',
    `${onLoss('s', promote)}\ndef handle_info({:nodedown, _}, s), do: ${promote}`,
  );
  assert.equal(text.match(/if elected_node\(\) == node\(\) do/g)?.length, 2, text);
});

const beat = 'def handle_info(:beat, s) do\nProcess.send_after(self(), :beat, 100)\n{:noreply, s}\nend';
const startsBeating = 'Logger.warning("taking over")\nsend(self(), :beat)\n{:noreply, %{s | role: :leader}}';

test("the suggested step-down stops the leader's timer and resumes waiting for a leader", () => {
  const { text, left } = applyFirstSuggestion(
    '%{role: :follower, timer: Process.send_after(self(), :leader_timeout, 900)}',
    `def handle_info(:leader_timeout, s) do\n${startsBeating}\nend\n${beat}`,
  );
  assert.match(text, /def handle_info\(:beat, state\) when state\.role != :leader, do: \{:noreply, state\}/);
  assert.match(text, /state\.role == :leader ->\s+send\(self\(\), :leader_timeout\)\s+\{:noreply, %\{state \| role: :follower\}\}/);
  assert.equal(text.match(/taking over/g)?.length, 1);
  assert.deepEqual(left, []);
});

const takesOver = onLoss('s', '{:noreply, %{s | role: :leader}}');

for (const [what, clauses] of [
  ['a takeover that happens once and starts a timer', `${onLoss('s', startsBeating)}\n${beat}`],
  ['a takeover that starts a new term', onLoss('s', '{:noreply, %{s | role: :leader, term: s.term + 1}}')],
  ['nodes that are ranked by their load', `${takesOver}\ndef ranking, do: Enum.sort_by(Node.list(), &Load.of/1)`],
  ['a module that also takes a lock', `${takesOver}\ndef work(fun), do: :global.trans({:work, self()}, fun)`],
  ['one server for each shard', `${takesOver}\ndef start_link(shard), do: GenServer.start_link(__MODULE__, nil, name: via(shard))`],
] as const) {
  test(`no edit is suggested for ${what}`, () => {
    assert.deepEqual(titlesFor(moduleOf(`use GenServer\ndef init(_), do: {:ok, %{role: :follower, term: 0}}\n${clauses}`, '')), []);
  });
}

for (const peers of [
  'Enum.filter(Node.list(), &String.starts_with?("#{&1}", "stock"))',
  'for(n <- Node.list(), :erpc.call(n, Shop, :role, []) == :worker, do: n)',
  'Node.list() |> Enum.reject(&(&1 in @web))',
  ':pg.get_members(:stock)',
]) {
  test(`no majority of all nodes is suggested for ${peers}`, () => {
    assert.deepEqual(titlesFor(moduleOf(`use GenServer\n${takesOver}\ndef peers, do: ${peers}`, '')), []);
  });
}

test('a role updated only by node events gets a periodic check, without its logging', () => {
  const onEvent = (effect: string): string => `def handle_info({event, peer}, state) when event in [:nodeup, :nodedown] do
    ${effect}
    {:noreply, %{state | leader?: node() == Enum.min([node() | Node.list()])}}
  end`;
  const { text, left } = applyFirstSuggestion('%{leader?: false}', onEvent('Logger.info("#{peer} came or went")'));
  assert.match(text, /:check_leader, 500\)\s+\{:noreply, %\{state \| leader\?: .* and quorum\?\(\)/);
  assert.deepEqual(left, []);
});

const lowest = 'node() == Enum.min([node() | Node.list()])';
const onNodeEvent = 'def handle_info({event, _}, s) when event in [:nodeup, :nodedown], do:';
const electing = (body: string, handlers = `${onNodeEvent} {:noreply, elect(s)}`) => `${handlers}\ndefp elect(s) do\n${body}\nend`;
const flag = `%{s | on?: ${lowest}}`;
const ticking = (ms: number) => `def handle_info(:tick, s) do\nProcess.send_after(self(), :tick, ${ms})\n{:noreply, elect(s)}\nend`;

for (const [what, clauses] of Object.entries({
  'a flag of any name': electing(flag),
  'an atom': electing(`mode = if ${lowest}, do: :busy, else: :idle\nMap.put(s, :mode, mode)`),
  'two branches': electing(`if ${lowest}, do: %{s | on?: true}, else: %{s | on?: false}`),
  'two branches that name the leader': electing(`if ${lowest}, do: %{s | role: :leader}, else: %{s | role: :follower}`),
  'two clauses': `${electing(`put(s, ${lowest})`)}\ndefp put(s, true), do: %{s | mode: :busy}\ndefp put(s, false), do: %{s | mode: :idle}`,
  'the whole state': `${onNodeEvent} {:noreply, ${lowest}}`,
  'a tuple': electing(`{${lowest}, elem(s, 1)}`),
  'a persistent term': electing(`:persistent_term.put(:on?, ${lowest})\ns`),
  'a flag from a comparison with each peer': electing('%{s | on?: Enum.all?(Node.list(), &(node() < &1))}'),
  'a flag with an effect on a change': electing(`on? = ${lowest}\nif on? != s.on?, do: Jobs.switch(on?)\n%{s | on?: on?}`),
  'a flag with an effect on a promotion': electing(`on? = ${lowest}\nif on? and not s.on?, do: Logger.info("on")\n%{s | on?: on?}`),
  'a flag set in a continuation': electing(
    flag,
    `${onNodeEvent} {:noreply, s, {:continue, :elect}}\ndef handle_continue(:elect, s), do: {:noreply, elect(s)}`,
  ),
  'a flag with a slow timer': electing(flag, ticking(60_000)),
})) {
  test(`a role stored as ${what} is checked again on a timer`, () => {
    const { text, left } = applyFirstSuggestion('first', clauses);
    assert.match(text, /:check_leader, 500\)\s+\{:noreply, (?:elect\(s\)|node\(\) == .* and quorum\?\(\))\}/);
    assert.deepEqual(left, []);
  });
}

test('a stored role with a fast timer gets no second one', () => {
  assert.doesNotMatch(applyFirstSuggestion('first', electing(flag, ticking(500))).text, /check_leader/);
});

for (const [what, body] of Object.entries({
  'is never cleared': `if ${lowest}, do: %{s | on?: true}, else: s`,
  'is only the work that runs': `if ${lowest}, do: Jobs.start(), else: Jobs.stop()\ns`,
  'starts work at each election': `on? = ${lowest}\nif on?, do: Jobs.start()\n%{s | on?: on?}`,
  'starts work that nothing stops': `on? = ${lowest}\nif on? and not s.on?, do: Jobs.start()\n%{s | on?: on?}`,
})) {
  test(`no edit is suggested for a role that ${what}`, () => {
    const [finding] = findingsIn(moduleOf(`use GenServer\ndef init(s), do: {:ok, s}\n${electing(body)}`, ''));
    assert.deepEqual(finding?.suggestions?.(), []);
  });
}

for (const code of [
  'Enum.all?(Node.list(), &(node() < &1))«¦ and quorum?()»',
  'not Enum.any?(Node.list(), &(&1 < node()))«¦ and quorum?()»',
  'Enum.filter(Node.list(), &(&1 < node())) == []«¦ and quorum?()»',
  'Enum.count(Node.list(), &(&1 < node())) != 0«¦ or not quorum?()»',
  'on? and «¦(»Enum.any?(Node.list(), &(&1 < node()))«¦ or not quorum?())»',
  'on? and (node() != Enum.min([node() | Node.list()])«¦ or not quorum?()»)',
  'not (node() == Enum.min([node() | Node.list()]))«¦ or not quorum?()»',
]) {
  test(`a node without a majority counts as a follower in ${code}`, () => {
    const [before = '', after = ''] = ['$1', '$2'].map((side) => code.replace(/«([^¦]*)¦([^»]*)»/g, side));
    const { text, left } = applyFirstSuggestion('first', `def elect(on?) do\n  ${before}\nend`);
    assert.ok(text.includes(`  ${after}\n`), text);
    assert.deepEqual(left, []);
  });
}
