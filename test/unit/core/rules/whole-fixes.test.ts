/** Tests that fixes for hash rings and registries are withheld if they would not be right for every use. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { hasConflicts } from '../../../../core/lint/conflicts';
import type { Suggestion } from '../../../../core/lint/rule';
import { findingsOf, moduleFile } from '../../../support/variations';

const classOf = (suggestion: Suggestion | undefined) => (suggestion && hasConflicts(suggestion) ? 'conflict' : suggestion?.class);

test("hash-ring-forgets-self has a fix only if the ring is the node list's only reader", () => {
  const hasFix = (statement: string): readonly boolean[] => {
    const code = `def ring do\n  peers = Node.list()\n  ${statement}\n  HashRing.add_nodes(HashRing.new(), peers)\nend`;
    return findingsOf('hash-ring-forgets-self', moduleFile('Depot.Ring', code)).map(({ fix }) => fix !== undefined);
  };
  assert.deepEqual(hasFix(''), [true]);
  assert.deepEqual(hasFix('GenServer.multi_call(peers, __MODULE__, :joined)'), [false]);
});

test('accepting :already_started is a fix only if the loser repeats no setup', () => {
  const classesWith = (started: string, found: string) => {
    const code = `
      def open(id) do
        case Registry.lookup(Depot.Names, id) do
          [] ->
            {:ok, pid} = DynamicSupervisor.start_child(Depot.Tills, {Depot.Till, id})
            ${started}
          [{pid, _}] -> ${found}
        end
      end`;
    const findings = findingsOf('registry-check-then-act', moduleFile('Depot.Tills', code));
    return findings.flatMap(({ suggestions }) => suggestions?.() ?? []).map(classOf);
  };
  const deposit = 'Depot.Till.deposit(pid, 100)';
  assert.deepEqual(classesWith('Logger.info(inspect(pid)); pid', 'pid'), ['fix']);
  assert.deepEqual(classesWith(deposit, deposit), ['fix']);
  assert.deepEqual(classesWith(`${deposit}; pid`, 'pid'), ['conflict']);
});

test('the edits for a store have a conflict if the request writes anything else', () => {
  const classesWith = (update: string, other: string) =>
    findingsOf('kv-get-then-put', moduleFile('Depot.Credit', `def add(key) do\n${update}\n${other}\nend`)).map(({ suggestions }) =>
      classOf(suggestions?.()[0]),
    );
  for (const [update, offered] of [
    ['n = String.to_integer(Redix.command!(:r, ["GET", key]))\nRedix.command!(:r, ["SET", key, n + 1])', 'fix'],
    ['n = Storage.get(key)\nStorage.put(key, n + 1)', 'template'],
  ] as const) {
    assert.deepEqual(classesWith(update, 'Logger.info(key)'), [offered]);
    for (const other of ['Redix.command!(:r, ["SADD", "seen", key])', 'Receipts.note(key)'])
      assert.deepEqual(classesWith(update, other), ['conflict'], other);
  }
});

test('a lock is offered for a debit whose changeset checks the balance again', () => {
  const classesWith = (operator: string, validated: string) => {
    const code = `
      def buy(id, price), do: if(Repo.get!(Wallet, id).balance >= price, do: book(id, price))

      def book(id, price) do
        wallet = Repo.get!(Wallet, id)
        wallet |> booking(price) |> Repo.update()
      end

      defp booking(wallet, price) do
        wallet
        |> Ecto.Changeset.change(balance: wallet.balance ${operator} price)
        |> Ecto.Changeset.validate_number(:${validated}, greater_than_or_equal_to: 0)
      end`;
    const findings = findingsOf('repo-read-modify-write', moduleFile('Depot.Wallets', code));
    return findings.flatMap(({ suggestions }) => suggestions?.() ?? []).map(classOf);
  };
  assert.deepEqual(classesWith('-', 'balance'), ['fix']);
  assert.deepEqual(classesWith('+', 'balance'), ['conflict']);
  assert.deepEqual(classesWith('-', 'limit'), ['conflict']);
});

test('a lock has a conflict behind a wrapper that reads first, and beside an upsert', () => {
  const classesWith = (rest: string) => {
    const code = `
      def credit(id) do
        wallet = Repo.get!(Wallet, id)
        wallet |> Ecto.Changeset.change(balance: wallet.balance + 5) |> Repo.update!()
      end
      ${rest}`;
    const findings = findingsOf('repo-read-modify-write', moduleFile('Depot.Wallets', code));
    return findings.map(({ suggestions }) => classOf(suggestions?.().find(({ title }) => title.startsWith('Lock'))));
  };
  const wrapped = (check: string) =>
    `def pay(id, ref), do: once(ref, fn -> credit(id) end)\ndefp once(ref, fun) do\nif ${check} do\nfun.()\nRepo.insert!(%Receipt{ref: ref})\nend\nend`;
  assert.deepEqual(classesWith(wrapped('ref')), ['fix']);
  assert.deepEqual(classesWith(wrapped('!Repo.get_by(Receipt, ref: ref)')), ['conflict']);
  const inserting = (action: string) =>
    `@options [on_conflict: ${action}]\ndef pay(id) do\ncredit(id)\nRepo.insert!(%Line{id: id}, @options)\nend`;
  assert.deepEqual(classesWith(inserting(':nothing')), ['fix']);
  assert.deepEqual(classesWith(inserting(':replace_all')), ['conflict']);
});

const suggestionCounts = (rule: string, code: string): readonly number[] =>
  findingsOf(rule, moduleFile('Depot.Peers', `def peers, do: Node.list()\n${code}`)).map(({ suggestions }) => suggestions?.().length ?? 0);

test('a tie-breaker is offered only if the map that holds the timestamp has a name', () => {
  const countsWith = (patterns: string) =>
    suggestionCounts(
      'clock-wall-conflict-winner',
      `def stamp(meta), do: %{meta | at: System.os_time(), node: node()}
       def merge(${patterns}), do: if(a > b, do: ours, else: theirs)`,
    );
  assert.deepEqual(countsWith('%{at: a} = ours, %{at: b} = theirs'), [1]);
  assert.deepEqual(countsWith('%{meta: %{at: a}} = ours, %{meta: %{at: b}} = theirs'), [0]);
});

test('a timeout is offered, but not guessed, if an option of the remote work has a large number', () => {
  const editWith = (options: string): string => {
    const code = `def handle_call(node, _from, state), do: {:reply, :erpc.call(node, Reports, :build, [${options}]), state}`;
    const [finding] = findingsOf('rpc-infinite-timeout', moduleFile('Depot.Reports', code));
    return finding?.suggestions?.()[0]?.edits[0]?.newText ?? '';
  };
  assert.match(editWith('[limit: 4_999]'), /5_000/);
  for (const options of ['[limit: 5_000]', '%{amount: 12_500}', '[wait: 60_000]']) assert.match(editWith(options), /:rpc_timeout/, options);
});

test('a timeout is not offered if the remote work may have a longer one', () => {
  const countsWith = (work: string) =>
    suggestionCounts(
      'rpc-infinite-timeout',
      `def handle_call({node, timeout}, _from, state), do: {:reply, :erpc.call(node, ${work}), state}`,
    );
  assert.deepEqual(countsWith('Reports, :build, [[timeout: 1_000]]'), [1]);
  for (const work of ['Reports, :build, [[timeout: 60_000]]', 'Reports, :build, [timeout]', 'fn -> Reports.build(:infinity) end'])
    assert.deepEqual(countsWith(work), [0], work);
});
