/** Tests the MCP tools `race`, `drill` and `verify` on real nodes, through the MCP SDK's client. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';
import { git, netsplit, read, write } from '../cli/netsplit';
import { assertBrief } from '../support/brief';
import { labEnv, mixExs, temporaryDirectory } from '../support/lab';
import { descendantsOf, untilEnded } from '../support/lab-cli';
import { commitAndTag } from '../support/lab-versions';

const root = temporaryDirectory();
cpSync('examples/polls', path.join(root, 'polls'), { recursive: true });
cpSync('test/fixtures/cli/drill', path.join(root, 'ledger'), { recursive: true });

async function connect(t: TestContext, cwd = root, flags: readonly string[] = [], env = {}) {
  const args = [path.resolve('dist/cli.js'), 'mcp', '--allow-run', ...flags];
  const transport = new StdioClientTransport({
    command: process.execPath,
    args,
    cwd,
    env: { ...labEnv, ...env } as Record<string, string>,
  });
  const client = new Client({ name: 'test', version: '1.0.0' });
  await client.connect(transport);
  t.after(() => client.close());
  const tool =
    (name: string, directory?: string) =>
    async (request: object, options: Parameters<Client['callTool']>[2] = {}) => {
      const call = { name, arguments: { path: directory, ...request } };
      const { content, isError } = await client.callTool(call, undefined, { timeout: 600_000, ...options });
      return { text: (content as { text: string }[])[0]?.text ?? '', failed: isError === true };
    };
  return { client, tool, race: tool('race', 'polls'), drill: tool('drill', 'ledger'), pid: transport.pid as number };
}

const setup = 'poll = Polls.open(["tabs"])';

test('the race tool reports progress, then a short result with the steps', async (t) => {
  const { race } = await connect(t);
  const messages: string[] = [];
  const { text, failed } = await race(
    { setup, calls: ['Polls.vote(poll, "tabs")'], observe: 'Polls.votes(poll, "tabs")' },
    { onprogress: ({ message = '' }) => messages.push(message) },
  );
  assert.ok(!failed, text);
  assert.match(text, /^lib\/polls\/tally\.ex:23: error\[race-not-serializable\] Polls\.vote\/2 races with itself/);
  assert.deepEqual(
    [...text.matchAll(/call ([ab]) .*: :ets\.(\w+)/g)].map(([, call, step]) => `${call} ${step}`),
    ['a lookup', 'b lookup', 'b insert', 'a insert'],
  );
  assert.match(text, /observe: 1; in a serial order: 2\n.+\nThe race failed\./s);
  assertBrief(text);
  assert.match(messages.join('\n'), /This runs the application in [\s\S]*Starting two nodes/);
});

test("a passing race file reports the calls' return values, and honours nodeNames", async (t) => {
  const { race } = await connect(t);
  const file = `race "reads" do\n  setup do\n    :"one@127.0.0.1" = node()\n    ${setup}\n  end\n  a Polls.vote(poll, "tabs")\n  b Polls.votes(poll, "tabs")\nend\n`;
  write(root, { 'polls/reads.race.exs': file });
  const { text } = await race({ files: ['reads.race.exs:1'], offline: true, nodeNames: ['one@127.0.0.1', 'two@127.0.0.1'] });
  assert.match(text, /^ {2}passed {2}reads .+the calls returned :ok and .+\nNot covered: .+\nThe saved race passed\./s);
  assert.doesNotMatch(text, /--[a-z]/);
});

test('an inconclusive race returns a tool error with the cause', async (t) => {
  const { race } = await connect(t);
  const raising = await race({ calls: ['Polls.close()'] });
  assert.ok(raising.failed, raising.text);
  assert.match(raising.text, /Polls\.close\/0/);
  const recorded = await race({ fromTests: true });
  assert.ok(recorded.failed, recorded.text);
  assert.match(recorded.text, /Repo/);
});

test('the drill tool reports progress, then a short result with the steps and what was watched', async (t) => {
  const { drill } = await connect(t);
  const messages: string[] = [];
  const { text, failed } = await drill(
    { scenarios: ['kill'], nodes: 2, settle: 3, always: 'Node.alive?()', save: true },
    { onprogress: ({ message = '' }) => messages.push(message) },
  );
  assert.ok(!failed, text);
  assert.match(text, /^lib\/ledger\/book\.ex:8: error\[drill-process-lost\] .+\n {2}At \d/);
  assert.match(text, /s: a is killed.+scenario: kill \(1 of 1 run\)\n\n {2}failed {2}kill .+\nWatched.+\nThe drill failed\./s);
  assert.match(text, /Use `settle` to wait longer/);
  const [, saved = ''] = /^saved (.+)\.$/m.exec(text) ?? assert.fail(text);
  assert.match(readFileSync(path.join(root, 'ledger', saved), 'utf8'), /always.+Node\.alive\?/);
  assertBrief(text);
  assert.match(
    messages.join('\n'),
    /This runs the application in .+Scenario 1 of 1, a is killed.+kill failed \(preliminary\): Ledger\.Book/s,
  );
});

test("a passing drill with steps reports the calls' return values", async (t) => {
  const { drill } = await connect(t);
  write(root, {
    'ledger/peers.drill.exs':
      'version 4\ndrill "peers" do\n  nodes 2\n  steps do\n    assert on(:b, length(Node.list())) == 1\n  end\nend\n',
  });
  assert.match(
    (await drill({ files: ['peers.drill.exs'] })).text,
    /passed {2}steps .*line 5, on b: length\(Node\.list\(\)\) returned 1\n/s,
  );
});

test('the investigate prompt and the tools lead to a verified fix of examples/election', async (t) => {
  const cwd = temporaryDirectory();
  cpSync('examples/election', cwd, { recursive: true });
  git(cwd, 'init', '-q');
  git(cwd, 'add', '.');
  git(cwd, 'commit', '-q', '-m', 'Elect without a quorum');
  const { client, tool } = await connect(t, cwd);
  const prompt = await client.getPrompt({ name: 'investigate', arguments: { symptom: 'sometimes we have two leaders' } });
  for (const words of ['sometimes we have two leaders', 'review_cluster', 'drill-file', 'blocked host', 'verify', 'rootCause'])
    assert.ok(JSON.stringify(prompt.messages).includes(words), words);
  assert.match((await tool('review_cluster')({})).text, /lib\/election\/leader\.ex/);
  assert.match((await tool('explain_rule')({ rule: 'drill-file' })).text, /^# Drill files.+at_most_one/s);

  const drillFile = 'test/netsplit/election.drill.exs';
  const run = { files: [drillFile], scenarios: ['cut'], offline: true };
  const { text: failure } = await tool('drill')(run);
  assert.match(
    failure,
    /error\[drill-invariant-broken\] .+"leader" is true on nodes \w and \w at the same time.+\w and \w are cut off.+\nThe drill failed\./s,
  );
  const [, place = ''] = /Possible cause: (\S+) \(election-without-quorum\)/.exec(failure) ?? assert.fail(failure);
  assert.match((await tool('check')({})).text, /election-without-quorum.+\n {2}Suggestion: /);

  // `verify` boots nine clusters, so it gets the smallest one that has a majority after a cut.
  write(cwd, {
    'config/config.exs': read(cwd, 'config/config.exs').replace(', :"d@127.0.0.1", :"e@127.0.0.1"', ''),
    [drillFile]: read(cwd, drillFile).replace('nodes 5', 'nodes 3').replace('split [3, 2]', 'split [2, 1]'),
  });
  git(cwd, 'commit', '-q', '-a', '-m', 'Run on three nodes');
  // An assistant would make this edit with its own tools.
  assert.equal((await netsplit(['check', '--apply-suggestion', place], { cwd })).status, 0);

  const rootCause = 'The election had no quorum check.';
  const messages: string[] = [];
  const { text, failed } = await tool('verify')(
    { ...run, write: true, rootCause },
    { onprogress: ({ message = '' }) => messages.push(message), resetTimeoutOnProgress: true },
  );
  assert.ok(!failed, text);
  assert.match(text, /^Fixed: .+3 times; failed at HEAD in 3 of 3 runs\n.+Keep test\/netsplit\/election\.drill\.exs with the fix\./s);
  // The default scenarios check none of the example's code.
  assert.match(text, /\(ran 1 drill and no tests\)/);
  // The README has this run's verdict, for all drills of the example.
  const drills = readdirSync(path.join(cwd, 'test/netsplit')).flatMap(
    (name) => read(cwd, `test/netsplit/${name}`).match(/^drill "/gm) ?? [],
  );
  const [inReadme] = /^Fixed: .+/m.exec(readFileSync('README.md', 'utf8')) ?? [];
  assert.equal(inReadme, text.split('\n')[0]?.replace('1 drill', `${drills.length} drills`));
  assert.match(text, /^project-learnings\.md: /m);
  assert.ok(readFileSync(path.join(cwd, 'project-learnings.md'), 'utf8').includes(rootCause));
  assert.match(messages.join('\n'), /HEAD/);
  assert.doesNotMatch([failure, text, ...messages].join('\n'), /--[a-z]|`netsplit /);
});

test('verify calls a fix that refuses every call worse, and says who can accept that', async (t) => {
  const lock = (take: string) => ({
    'lib/shop.ex': `defmodule Shop do
  def start(_, _), do: Agent.start_link(fn -> :ok end, name: Shop)
  def take, do: ${take}
end`,
  });
  const cwd = commitAndTag('v1', {
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
    'test/netsplit/lock.race.exs': 'version 1\nrace "one holder" do\n  nodes 1\n  a Shop.take()\nend\n',
    ...lock('with(:ok <- Agent.get(Shop, & &1), do: Agent.update(Shop, fn _ -> {:error, :locked} end))'),
  });
  const { tool } = await connect(t, cwd);
  write(cwd, lock('{:error, :locked}'));
  const { text, failed } = await tool('verify')({ offline: true, noCrashes: true });
  assert.ok(!failed, text);
  assert.match(text, /^Worse: .+is now refused: \{:error, :locked\}.+Only the user can accept/s);
  assert.doesNotMatch(text, /--[a-z]|`netsplit /);
});

test('verify with fromTests needs no drill file, and takes a test file', async (t) => {
  const notes = (name: string) => ({
    'lib/shop.ex': `defmodule Shop do
  def open, do: Agent.start(fn -> [] end, name: ${name})
  def add(note), do: {open(), Agent.update(${name}, &[note | &1])}
  def all, do: open() && Agent.get(${name}, & &1)
end`,
  });
  const cwd = commitAndTag('v1', { 'mix.exs': mixExs('shop'), 'test/test_helper.exs': 'ExUnit.start()', ...notes('Shop') });
  write(cwd, {
    ...notes('{:global, Shop}'),
    'test/shop_test.exs': 'defmodule ShopTest do\n use ExUnit.Case\n test "notes", do: assert(Shop.add(1) && Shop.all() == [1])\nend',
  });
  const { tool } = await connect(t, cwd);
  const { text, failed } = await tool('verify')({ fromTests: true, files: ['test/shop_test.exs:3'] });
  assert.ok(!failed, text);
  assert.match(text, /^Fixed: .+1 test, 1 on two nodes.+the process Shop is local to each node.+Keep test\/shop_test\.exs/is);
  assert.doesNotMatch(text, /--[a-z]|`netsplit /);
});

for (const end of ['the call is cancelled', 'the client disconnects', 'the server is killed', 'the client disconnects between two calls']) {
  test(`the nodes stop when ${end}`, async (t) => {
    const { client, race, pid } = await connect(t);
    const listener = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
    t.after(() => listener.close());
    await once(listener, 'listening');
    const { port } = listener.address() as AddressInfo;
    const controller = new AbortController();
    // Left alone, this run would outlast the test's timeout.
    const slow = 'for _ <- 1..80, do: (Polls.vote(poll, "tabs"); Process.sleep(8000))';
    const request = {
      setup: `${setup}; :gen_tcp.connect({127, 0, 0, 1}, ${port}, [])`,
      calls: [slow],
      timeBudget: 3600,
      ...(end.endsWith('two calls') && { wait: 0 }),
    };
    // A client that closes only its output may still get the report of the interrupted run.
    const settled = Promise.allSettled([race(request, { signal: controller.signal })]);
    await Promise.race([once(listener, 'connection'), ...('wait' in request ? [] : [settled])]);
    const processes = descendantsOf(pid);
    assert.ok(processes.length >= 3, 'the command and two nodes');

    if (end === 'the call is cancelled') controller.abort();
    else if (end.startsWith('the client disconnects')) await client.close();
    else process.kill(pid, 'SIGKILL');
    await settled;
    await untilEnded(processes);
    if (end === 'the call is cancelled') await client.ping();
  });
}

test('the server’s flag allows a host, and a tool call can only ignore one', async (t) => {
  const arrived = new Set<number | undefined>();
  const stores = [0, 1].map(() => createServer((client) => arrived.add(client.localPort) && client.destroy()).listen(0, '127.0.0.1'));
  await Promise.all(stores.map((store) => once(store, 'listening')));
  t.after(() => stores.map((store) => store.close()));
  const ports = stores.map((store) => (store.address() as AddressInfo).port);
  const [allowed, other] = ports.map((port) => `127.0.0.1:${port}`);
  const { race } = await connect(t, root, [`--allow-host=${allowed}`], { MIX_ENV: 'dev' });
  const setup = `for port <- [${ports}], do: :gen_tcp.connect({127, 0, 0, 1}, port, [])`;
  const request = { setup, calls: ['is_struct(Polls.open(["tabs"]))'], nodes: 1, noCrashes: true };
  assert.match((await race({ ...request, allowHost: [other] })).text, /Unrecognized key.*allowHost/);
  const blocked = await race(request);
  assert.ok(blocked.failed && blocked.text.includes(`--allow-host ${other} (only on the user’s command line)`), blocked.text);
  const ignoring = await race({ ...request, ignoreHosts: [other] });
  assert.deepEqual([ignoring.failed, [...arrived]], [false, [ports[0]]], ignoring.text);
});

test('a run that outlasts `wait` answers later, and follows the editor’s settings and shell', async (t) => {
  const NETSPLIT_MCP_ENV = JSON.stringify({ race: { SHOP: 'of races' }, drill: { SHOP: 'of drills' } });
  const NETSPLIT_MCP_SHELL = path.join(temporaryDirectory(), 'shell');
  const reply = JSON.stringify({ variables: { ...labEnv, SHOP: 'of the shell', MALL: 'of the shell', NODE_OPTIONS: '--refused-by-node' } });
  const editor = createServer((socket) => socket.once('data', () => socket.end(reply))).listen(NETSPLIT_MCP_SHELL);
  t.after(() => editor.close());
  const { drill, tool } = await connect(t, root, ['--offline', '--allow-program=true'], { NETSPLIT_MCP_ENV, NETSPLIT_MCP_SHELL });
  const steps =
    'assert on(:a, {System.get_env("SHOP"), System.get_env("MALL"), System.get_env("NODE_OPTIONS")}) == {"of drills", "of the shell", "--refused-by-node"}\nassert on(:a, System.cmd("true", []))';
  write(root, { 'ledger/env.drill.exs': `version 4\ndrill "env" do\nnodes 2\nsteps do\n${steps}\nend\nend\n` });
  const request = { files: ['env.drill.exs'], offline: false };
  const first = await drill({ ...request, wait: 0 });
  assert.match(first.text, /^Still running.+Call `drill` again/s);
  assert.ok(!first.failed);
  const { text, failed } = await drill({ ...request, wait: 500 });
  assert.ok(failed, text);
  assert.match(text, /\btrue\b.+every run of this server offline/s);
  assert.match((await tool('verify', 'ledger')({ files: ['a.race.exs', 'env.drill.exs'] })).text, /^SHOP differs between/);
});
