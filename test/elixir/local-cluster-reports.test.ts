/** What a local cluster says after a heal, when an application exits, and about a fourth node. test/hex has Horde and Phoenix. */
import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { mixExs, writeProject } from '../support/lab';
import { localNodes } from '../support/local-nodes';

const shopWith = (children: string) =>
  writeProject({
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
    'lib/shop.ex': `defmodule Shop do
  use Application
  def start(_type, _args), do: Supervisor.start_link([${children}], strategy: :one_for_one, name: Shop)
end
`,
    'lib/the cart.ex': `defmodule Shop.Cart do
  use GenServer
  def start_link(name), do: GenServer.start_link(__MODULE__, nil, name: {:global, name})
  def start(name), do: GenServer.start(__MODULE__, nil, name: {:global, name})
  def init(state), do: {:ok, state}
  def handle_cast(:crash, _state), do: raise("out of\\nstock")
end
`,
  });

test('a heal names what ran on both sides, and a fourth node must be hidden', async (t) => {
  const cwd = shopWith('');
  const { cluster, iex, startAll, until, heal } = await localNodes(t, cwd);
  const [a, b, c] = await startAll();
  let round = 0;
  async function healAfter(code: string) {
    await cluster.cut('a');
    round++;
    for (const node of [a, b]) node.enter(`${code}; {:round, ${round}}`);
    for (const node of [a, b]) await node.shows(`{:round, ${round}}`);
    return heal();
  }
  const scope = 'Compared only the names in :global';
  const sources = [{ module: 'Shop.Cart', file: path.join(cwd, 'lib/the cart.ex') }];

  await t.test('a name on one side and Swoosh’s mailbox are no finding, and that is no all-clear', async () => {
    assert.deepEqual(await healAfter('Shop.Cart.start(node()); Shop.Cart.start(Swoosh.Adapters.Local.Storage.Memory)'), {
      lines: [`${scope}: none was in use on both sides at the heal.`],
      hasDuplicates: false,
      sources: [],
    });
  });

  await t.test('the copy that ended is named with its module, also in each terminal', async () => {
    const report = await healAfter('Shop.Cart.start({:cart, "Zoë\\n\\u2028"})');
    c.enter('{:kept, node(:global.whereis_name({:cart, "Zoë\\n\\u2028"}))}');
    const [kept, lost] = (await c.shows('{:kept, ')).includes('{:kept, :"a@') ? 'ab' : 'ba';
    const fate = `in :global (Shop.Cart) ran on a@127.0.0.1 and b@127.0.0.1 at once. The copy on ${kept}@127.0.0.1 has the name now. The copy on ${lost}@127.0.0.1 ended, with its state.`;
    const [name] = /^\{:cart, "Zoë\\n(?:\u2028|\\u2028)"\}/.exec(report.lines[0] ?? '') ?? [];
    assert.deepEqual(report, { lines: [`${name} ${fate}`, `${scope}.`], hasDuplicates: true, sources });
    for (const node of [a, b, c]) await node.shows(fate);
  });

  await t.test('many names are one line', async () => {
    const { lines } = await healAfter('for id <- 1..500, do: Shop.Cart.start(id)');
    const counts =
      /^500 names in :global \(Shop\.Cart\) .* such as 1, 2 and 3\. Who has them now: one of the copies \(500\)\. Copies that ended, with their state: 500 on [ab]@[\d.]+$/;
    assert.match(lines[0] ?? '', counts);
  });

  const register = (name: string, process: string, resolver: string) =>
    `:global.register_name(${name}, spawn(fn -> ${process} end), &:global.${resolver}/3)`;

  await t.test('each name has a line that says who has it now, although its copies outlive the conflict', async () => {
    const stay = 'Process.sleep(:infinity)';
    // The name is free only once `:global` has finished resolving the conflict.
    const restart = 'Enum.find(Stream.interval(10), fn _ -> match?({:ok, _}, Shop.Cart.start(:replaced)) end)';
    const replace = `receive do: (_ -> if node() == :"a@127.0.0.1", do: ${restart}); ${stay}`;
    const { lines } = await healAfter(
      [
        register(':kept', stay, 'random_notify_name'),
        register(':lost', stay, 'notify_all_name'),
        register(':replaced', replace, 'notify_all_name'),
      ].join('; '),
    );
    const [kept = '', ...others] = lines.map((line) => line.replaceAll('@127.0.0.1', '').replace(' in :global ran on a and b at once', ''));
    assert.match(kept, /^:kept\. The copy on ([ab]) has the name now\. The copy on (?!\1)[ab] runs on without the name\.$/);
    assert.deepEqual(others, [
      ':lost. Nobody has the name now. The copies on a and b run on without the name.',
      ':replaced. A new process on a has the name now. The copies on a and b run on without the name.',
      `${scope}.`,
    ]);
  });

  await t.test('it waits for a last copy that ends a moment after the other', async () => {
    const { lines } = await healAfter(
      register(':slow', 'receive do: (_ -> if node() == :"a@127.0.0.1", do: Process.sleep(300))', 'notify_all_name'),
    );
    assert.match(lines[0] ?? '', /^:slow .* Nobody has the name now\. The copies on a@\S+ and b@\S+ ended, with their state\.$/);
  });

  await t.test('a visible fourth node refuses the cut, and a hidden one leaves the majority connected', async () => {
    const peers = () =>
      [...cluster.nodes.values()]
        .map((node) => node.peers.length)
        .sort()
        .join();
    const visible = iex('me');
    visible.enter('Node.connect(:"a@127.0.0.1")');
    await until(() => peers() === '3,3,3');
    await assert.rejects(cluster.cut('a'), /with me@127\.0\.0\.1 connected.* iex --hidden --name me@127\.0\.0\.1 --remsh a@127\.0\.0\.1$/);
    assert.equal(cluster.cutOff, undefined);
    await visible.stop();
    await until(() => peers() === '2,2,2');
    const hidden = iex('me', ['--hidden']);
    hidden.enter('{:attached, Node.connect(:"a@127.0.0.1"), Node.connect(:"b@127.0.0.1")}');
    await hidden.shows('{:attached, true, true}');
    await cluster.cut('a');
    b.enter('{:majority, :global.sync(), Node.list()}');
    await b.shows('{:majority, :ok, [:"c@127.0.0.1"]}');
  });
});

test('an application that exits is reported with the cause, until it runs again', async (t) => {
  const { cluster, startAll, until } = await localNodes(t, shopWith('{Shop.Cart, :only}'));
  const nodes = await startAll();
  const exitOn = (name: string) => cluster.nodes.get(name)?.exits.get('shop');
  const [a, b] = nodes;
  await until(() => ['a', 'b', 'c'].filter(exitOn).length === 2);
  assert.equal(exitOn('a'), undefined);
  assert.match(exitOn('b') ?? '', /^Shop\.Cart failed: already started: #PID<[\d.]+>$/);
  await b.shows('The application shop exited on b@127.0.0.1: Shop.Cart failed: already started');

  a.enter('Application.stop(:shop)');
  await until(() => exitOn('a') === 'it was stopped');
  // Each node drops the name on its own, a moment after the process has ended.
  const startAgain = 'Enum.find(Stream.interval(10), fn _ -> Application.start(:shop) == :ok end)';
  b.enter(startAgain);
  await until(() => !exitOn('b'));
  b.enter(
    'for _ <- Stream.take_while(Stream.interval(10), fn _ -> Process.whereis(Shop) end), do: GenServer.cast({:global, :only}, :crash)',
  );
  await until(() => exitOn('b') !== undefined);
  assert.equal(exitOn('b'), 'Shop.Cart failed: an exception was raised: ** (RuntimeError) out of');

  async function exitAfter(code: string): Promise<string | undefined> {
    b.enter(startAgain);
    await until(() => !exitOn('b'));
    b.enter(code);
    await until(() => exitOn('b') !== undefined);
    return exitOn('b');
  }
  const crashOnce = 'GenServer.stop({:global, :only}, :unrelated); Supervisor.count_children(Shop)';
  const addChild = (id: string, start: string) => `Supervisor.start_child(Shop, %{id: ${id}, start: ${start}})`;
  const quitter = (reason: string) => `{Task, :start_link, [fn -> exit(${reason}) end]}`;

  await t.test('a crash that was followed by a restart is not blamed for a later exit', async () => {
    assert.equal(await exitAfter(`${crashOnce}; Supervisor.stop(Shop, :shutdown)`), 'shutdown');
    assert.equal(await exitAfter(`${crashOnce}; ${addChild(':quitter', quitter(':shutdown'))}`), ':quitter failed: shutdown');
  });

  await t.test('the cause is found below a supervisor that gave up', async () => {
    const inner = `{Supervisor, :start_link, [[%{id: :deep, start: ${quitter(':empty')}}], [strategy: :one_for_one]]}`;
    assert.equal(await exitAfter(addChild(':inner', inner)), ':deep failed: :empty');
  });
});
