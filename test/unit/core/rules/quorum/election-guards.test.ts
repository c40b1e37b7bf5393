/** Tests that the election rules are suppressed only by a guard whose result decides the takeover. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { mergeByCause } from '../../../../../core/lint/causes';
import { lint } from '../../../../../core/lint/linter';
import { rules } from '../../../../../core/rules';
import { parsedProject } from '../../../../support/project';

const extract = await createExtractor();
const elections = rules.filter(({ id }) => /^(?:election-|leader-)/.test(id));

/** Returns the findings, the ids of their rules, and the source text of the guards that suppressed other findings. */
function lintElection(body: string, other: string) {
  const file = extract('lib/chief.ex', `defmodule Chief do\nuse GenServer\n${body}\nend`);
  const facts = [file, extract('lib/other.ex', `defmodule Other do\n${other}\nend`)];
  const context = { rpcWrappers: [], project: parsedProject({ facts }) };
  const { findings, settled } = lint(file, { rules: elections, context, levelOf: ({ severity }) => severity });
  const guards = settled.flatMap(({ by: { place } }) =>
    place ? (facts.find(({ path }) => path === place.path)?.text.slice(place.range.start, place.range.end) ?? []) : [],
  );
  return { findings, reported: findings.map(({ rule }) => rule.id), guards };
}

const claim = '{:noreply, %{state | role: :leader}}';
const onLoss = (code: string, rest = '') => `def handle_info({:nodedown, _}, state) do\n${code}\nend\n${rest}`;
const takeoverIf = (condition: string, rest = '') =>
  onLoss(`if ${condition}, do: ${claim}, else: {:noreply, %{state | role: :follower}}`, rest);
const majority = 'length(Node.list()) + 1 > div(@size, 2)';
const tryLock = '"SELECT pg_try_advisory_lock(1)"';

/** `guard` is the start of the code reported as the guard. For a guard inside a wrapper, that is the call to the wrapper. */
const guarded: readonly (readonly [name: string, guard: string, body: string, other?: string])[] = [
  ['a comparison', majority, takeoverIf(majority)],
  ['a predicate of any name', majority, takeoverIf('fine?()', `defp fine?, do: ${majority}`)],
  [
    'replies to a multicall',
    'length(up) >= 2',
    takeoverIf('fine?()', 'defp fine? do\n{up, _} = GenServer.multi_call(@all, V, :ping, 500)\nlength(up) >= 2\nend'),
  ],
  [
    'replies to single calls',
    'n >= @needed',
    takeoverIf('fine?()', 'defp fine? do\nn = Enum.count(@all, &(:rpc.call(&1, V, :ping, [], 500) == :pong))\nn >= @needed\nend'),
  ],
  ['the process dictionary', majority, takeoverIf('Process.get(:fine)', `def refresh, do: Process.put(:fine, ${majority})`)],
  ['a predicate that branches', 'fine()', takeoverIf('fine() == :ok', `defp fine, do: if(${majority}, do: :ok, else: :error)`)],
  ['another module', majority, takeoverIf('Other.fine?()'), `def fine?, do: ${majority}`],
  ['an import', majority, `import Other, only: [fine?: 0]\n${takeoverIf('fine?()')}`, `def fine?, do: ${majority}`],
  [
    'a majority from another module',
    'div(@size, 2) + 1',
    takeoverIf('length(state.acks) >= Other.needed()'),
    'def needed, do: div(@size, 2) + 1',
  ],
  [
    'the reply of a server',
    majority,
    takeoverIf('Other.fine?()'),
    `use GenServer
     def fine?, do: GenServer.call(__MODULE__, :fine)
     def handle_call(:fine, _, s), do: {:reply, s.fine, s}
     def handle_info(_, s), do: {:noreply, %{s | fine: ${majority}}}`,
  ],
  ['a field of the state', majority, takeoverIf('state.fine', `def handle_cast(_, s), do: {:noreply, %{s | fine: ${majority}}}`)],
  ['an advisory lock', tryLock, takeoverIf('Other.mine?()'), `def mine?, do: Shop.Repo.query!(${tryLock}).rows == [[true]]`],
  ['SET NX', '"NX"', takeoverIf('Redix.command(:redis, ["SET", "k", "v", "NX"]) == {:ok, "OK"}')],
  ['a counted update', 'Shop.Repo.update_all', onLoss(`{1, _} = Shop.Repo.update_all(free(), set: [by: "me"])\n${claim}`)],
  [
    'a unique row',
    'Ecto.Changeset.unique_constraint',
    onLoss(`with {:ok, _} <- Shop.Repo.insert(Other.changeset()), do: ${claim}`),
    'def changeset, do: Ecto.Changeset.unique_constraint(new(), :name)',
  ],
  [
    'a function that raises',
    'Other.ensure()',
    onLoss(`Other.ensure()\n${claim}`),
    `def ensure, do: unless(${majority}, do: raise("minority"))`,
  ],
  [
    'a function that runs the step',
    tryLock,
    onLoss(`Other.alone(fn -> ${claim} end)`),
    `def alone(fun), do: if(Shop.Repo.query!(${tryLock}).rows == [[true]], do: fun.())`,
  ],
  [
    'the head of a function',
    majority,
    onLoss(`act(${majority}, state)`, `defp act(false, state), do: {:stop, :normal, state}\ndefp act(_, state), do: ${claim}`),
  ],
  [
    'the function that takes over',
    tryLock,
    onLoss('become_leader(state)', `defp become_leader(state), do: if(Shop.Repo.query!(${tryLock}).rows == [[true]], do: ${claim})`),
  ],
  ['each read of the role', majority, onLoss(claim, `def handle_call(:leads, _, s), do: {:reply, s.role == :leader and ${majority}, s}`)],
  [
    'the step that sets a timeout of a state machine',
    majority,
    `def candidate(:state_timeout, :won, data), do: {:next_state, :leader, data}
     def candidate(:cast, _, data), do: if(${majority}, do: {:keep_state, data, [{:state_timeout, 0, :won}]})`,
  ],
  [
    'an asserted lease',
    'Other.take()',
    onLoss(`:ok = Other.take()\n${claim}`),
    'def take, do: with({1, _} <- Shop.Repo.update_all(free(), set: [by: "me"]), do: :ok)',
  ],
  ['a dependency', 'Vendor.Lease.take', takeoverIf('Vendor.Lease.take(:chief)')],
  [
    'the user of a pick',
    majority,
    'defp first?, do: node() == Enum.min([node() | Node.list()])\ndef run, do: if(first?() and Other.fine?(), do: work())',
    `def fine?, do: ${majority}`,
  ],
];

for (const [name, guard, body, other = ''] of guarded) {
  test(`an election is guarded by ${name}`, () => {
    const { reported, guards } = lintElection(body, other);
    assert.deepEqual(
      reported.filter((id) => id !== 'leader-never-steps-down'),
      [],
    );
    assert.equal(guards[0]?.slice(0, guard.length), guard);
  });
}

const unguarded: readonly (readonly [name: string, body: string, other?: string])[] = [
  ['a predicate that is only named for it', takeoverIf('has_quorum?()', 'defp has_quorum?, do: true')],
  ['a module that is only named for it', takeoverIf('Other.lock_ok?()'), 'def lock_ok?, do: Application.get_env(:shop, :enabled)'],
  ['a query that decides', takeoverIf('Shop.Repo.exists?(Shop.Route)')],
  ['half of a timeout', takeoverIf('System.monotonic_time() - state.at > div(@timeout, 2)')],
  ['a lock whose result is dropped', onLoss(`:global.set_lock({:chief, self()}, Node.list(), 0)\n${claim}`)],
  ['a lock of this node', takeoverIf(':global.set_lock({:chief, self()}, [node()], 0)')],
  ['a check that is only logged', onLoss(`unless ${majority}, do: Logger.warning("minority")\n${claim}`)],
  ['a check on another way', `${onLoss(claim)}\ndef handle_info(:timeout, state), do: if(${majority}, do: ${claim})`],
  ['a check that is only shown', onLoss(claim, `def handle_call(:status, _, s), do: {:reply, {s.role, ${majority}}, s}`)],
];

for (const [name, body, other = ''] of unguarded) {
  test(`an election is not guarded by ${name}`, () => assert.ok(lintElection(body, other).reported.includes('election-without-quorum')));
}

test('takeovers of one role fold into one finding, and those of two roles into two', () => {
  const folds = (first: string, second: string) => {
    const takeover = (message: string, key: string) => `def handle_info(${message}, s), do: {:noreply, %{s | ${key}: node()}}`;
    return mergeByCause(lintElection(`${takeover(':timeout', first)}\n${takeover('{:nodedown, _}', second)}`, '').findings).length;
  };
  assert.equal(folds('leader', 'leader'), 1);
  assert.equal(folds('mail_leader', 'cache_leader'), 2);
});

test('a takeover by the lowest node is one finding', () => {
  for (const first of ['node() == Enum.min([node() | Node.list()])', 'Enum.all?(Node.list(), &(&1 > node()))']) {
    assert.deepEqual(lintElection(takeoverIf('first?()', `defp first?, do: ${first}`), '').reported, ['election-without-quorum']);
  }
});

const unrelated = [
  'routes = Shop.Repo.all(Shop.Route)',
  '{:ok, _} = Shop.Repo.insert(%Shop.Event{node: node()})',
  'Shop.Repo.update_all(Shop.Route, set: [stale: true])',
  '{:atomic, _} = :mnesia.transaction(fn -> :mnesia.read(:routes, 1) end)',
  'Logger.info("lock, lease and quorum: #{inspect(state.votes)}")',
  '{:ok, _} = Shop.Repo.insert(Ecto.Changeset.unique_constraint(new(), :name))',
  '{:ok, _} = Shop.Repo.query("UPDATE routes SET stale = true WHERE id = 1")',
  'quorum = 3',
  'lock = :global.whereis_name(:mailer)',
  'Redix.command(:redis, ["GET", "lease"])',
  'Vendor.Lock.stats()',
];

const defects: readonly (readonly [rule: string, body: (line: string) => string])[] = [
  ['election-without-quorum', (line) => onLoss(`${line}\n${claim}`)],
  ['election-without-quorum', (line) => onLoss(`${line}\nif :global.register_name(:chief, self()) == :yes, do: ${claim}`)],
  ['election-by-node-order', (line) => `def leader?(state) do\n${line}\nnode() == Enum.min([node() | Node.list()])\nend`],
  ['election-by-node-order', (line) => `def leader?(state) do\n${line}\nEnum.all?(Node.list(), &(&1 > node()))\nend`],
  ['leader-never-steps-down', (line) => `def handle_info(:leader_down, state) do\n${line}\nif ${majority}, do: ${claim}\nend`],
];

for (const line of unrelated) {
  test(`unrelated code does not suppress an election finding: ${line}`, () => {
    for (const [rule, body] of defects) {
      assert.deepEqual(lintElection(body(line), '').reported, [rule], body(line));
      assert.deepEqual(lintElection(`${body('')}\ndef other(state) do\n${line}\nend`, '').reported, [rule], body(''));
    }
  });
}

test('a state machine clause that is already in the leader state is not a takeover', () => {
  const onTimeout = (state: string) =>
    `def ${state}(:info, :election_timeout, data) do\nsend_append_entries(data)\n{:next_state, :leader, data}\nend\ndefp send_append_entries(data), do: data`;
  assert.deepEqual(lintElection(onTimeout('leader'), '').reported, []);
  assert.deepEqual(lintElection(onTimeout('follower'), '').reported, ['election-without-quorum']);
});

test('neither the length of a single reply nor a majority stored under another key counts as a guard', () => {
  const otherKey = takeoverIf('Process.get(:ready)', `def refresh, do: Process.put(:fine, ${majority})`);
  for (const body of [takeoverIf('length(:rpc.call(@peer, Jobs, :all, [], 500)) >= 2'), otherKey])
    assert.deepEqual(lintElection(body, '').reported, ['election-without-quorum']);
});
