/** Tests `netsplit doctor` on the logs of real nodes that fail. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, before, type TestContext } from 'node:test';
import { hypotheses } from '../../doctor/causes';
import type { Cause } from '../../doctor/diagnosis';
import { netsplit } from '../cli/netsplit';
import { diagnoseText } from '../support/diagnose';
import { freePort } from '../support/free-port';
import { beamEnv } from './beam';

const cookie = 'QZQZ-first';
const scratch = mkdtempSync(path.join(tmpdir(), 'netsplit-doctor-'));
let epmd: ChildProcess;
let epmdPort: number;

interface WatchedProcess {
  readonly child: ChildProcess;
  /** Resolves with all output so far once it matches, or the process has exited. */
  until(pattern?: RegExp): Promise<string>;
}

function watch(child: ChildProcess): WatchedProcess {
  let output = '';
  let hasExited = false;
  const closed = once(child, 'close').then(() => (hasExited = true));
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => child.emit('output', (output += chunk)));
  return {
    child,
    async until(pattern) {
      while (!hasExited && !pattern?.test(output)) await Promise.race([closed, once(child, 'output')]);
      return output;
    },
  };
}

before(async () => {
  epmdPort = await freePort();
  epmd = spawn('epmd', ['-d', '-address', '127.0.0.1', '-port', String(epmdPort)]);
  await watch(epmd).until(/epmd running/);
});

after(() => {
  epmd.kill('SIGKILL');
  rmSync(scratch, { recursive: true, force: true });
});

interface NodeOptions {
  readonly code?: string;
  readonly erl?: string;
  readonly cookie?: string;
  readonly short?: boolean;
  readonly epmdPort?: number;
}

/** Starts a node that runs `options.code`, flushes the log and exits. */
function node(t: TestContext, name: string, options: NodeOptions = {}): WatchedProcess {
  const { code = ':ok', erl = '', short = false } = options;
  const flags = `+S 1 -start_epmd false -kernel inet_dist_use_interface {127,0,0,1} ${erl}`;
  const named = [short ? '--sname' : '--name', name, '--cookie', options.cookie ?? cookie];
  const child = spawn('elixir', [...named, '--erl', flags, '-e', `${code}\nLogger.flush()`], {
    cwd: scratch,
    env: { ...beamEnv, ERL_EPMD_PORT: String(options.epmdPort ?? epmdPort), ERL_CRASH_DUMP_SECONDS: '0' },
    timeout: 120_000,
    killSignal: 'SIGKILL',
  });
  t.after(() => child.kill('SIGKILL'));
  return watch(child);
}

/** A node that runs until the test ends. */
async function server(t: TestContext, name: string, options: NodeOptions = {}): Promise<WatchedProcess> {
  const running = node(t, name, { ...options, code: `${options.code ?? ''}\nIO.puts("ready")\nIO.read(:line)` });
  assert.match(await running.until(/^ready$/m), /^ready$/m);
  return running;
}

async function assertCause(log: string, id: string): Promise<void> {
  const { status, stdout } = await netsplit(['doctor', '-', '--format', 'json', '--no-project'], { cwd: scratch, input: log });
  assert.deepEqual([status, (JSON.parse(stdout).causes as Cause[])[0]?.id], [1, id], log);
  assert.doesNotMatch(stdout, /QZQZ/);
}

/** Keeps a node alive for messages that other processes log later, which `Logger.flush/0` does not wait for. */
const keepAlive = 'IO.read(:line)';

test('doctor recognises a cookie mismatch, a name in use and a port in use', async (t) => {
  const port = await freePort();
  const erl = `-kernel inet_dist_listen_min ${port} inet_dist_listen_max ${port}`;
  const first = await server(t, 'first@127.0.0.1', { erl });
  await node(t, 'other@127.0.0.1', { cookie: 'QZQZ-other', code: 'false = Node.connect(:"first@127.0.0.1")' }).until();
  await assertCause(await first.until(/challenge reply/), 'cookies-differ');
  await assertCause(await node(t, 'first@127.0.0.1').until(), 'name-in-use');
  await assertCause(await node(t, 'second@127.0.0.1', { erl }).until(), 'distribution-port-in-use');
});

test('doctor recognises mixed short and long node names', async (t) => {
  const short = node(t, 'short@localhost', { short: true, code: `Node.connect(:"long@127.0.0.1"); ${keepAlive}` });
  await assertCause(await short.until(/is illegal/), 'short-name-dials-long');
  const long = node(t, 'long@127.0.0.1', { code: `Node.connect(:short@localhost); ${keepAlive}` });
  await assertCause(await long.until(/is illegal/), 'long-name-dials-short');
});

test('doctor recognises a node that connects to itself under another name', async (t) => {
  const itself = node(t, 'self@host.invalid', { code: `Node.connect(:"self@127.0.0.1"); ${keepAlive}` });
  await assertCause(await itself.until(/connection id for node .*\n/), 'host-part-differs');
});

test('doctor recognises invalid node names and a missing epmd', async (t) => {
  await assertCause(await node(t, '@127.0.0.1').until(), 'name-variable-empty');
  await assertCause(await node(t, 'shop/v1.2@127.0.0.1').until(), 'name-has-invalid-character');
  await assertCause(await node(t, 'dots@127.0.0.1', { short: true }).until(), 'short-name-with-dots');
  await assertCause(await node(t, 'alone@127.0.0.1', { epmdPort: await freePort() }).until(), 'epmd-not-running');
});

test('doctor recognises a :global name that two nodes registered before connecting', async (t) => {
  const register = ':yes = :global.register_name(Shop.Leader, spawn(fn -> Process.sleep(:infinity) end))';
  const left = await server(t, 'left@127.0.0.1', { code: register });
  const right = node(t, 'right@127.0.0.1', { code: `${register}; Node.connect(:"left@127.0.0.1"); ${keepAlive}` });
  await assertCause(await Promise.race([left, right].map(({ until }) => until(/Name conflict.*\n/))), 'registered-before-connecting');
});

test('doctor recognises errors about remote pids, names and code, in Elixir and Erlang format', async (t) => {
  await server(t, 'owner@127.0.0.1');
  const failures = {
    'remote-pid-used-locally': 'Process.alive?(pid)',
    'table-of-other-node': ':ets.lookup(:erpc.call(peer, :ets, :whereis, [:ac_tab]), 1)',
    'stale-pid': 'GenServer.call(pid, :get)',
    'peer-not-ready': 'GenServer.call({Shop.Store, peer}, :get)',
    'name-has-no-owner': 'GenServer.call({:global, Shop.Store}, :get)',
    'versions-differ': ':erpc.call(peer, Shop, :total, [])',
    'called-node-unreachable': 'GenServer.call({Shop.Store, :"gone@127.0.0.1"}, :get)',
    'children-in-wrong-order': 'Registry.lookup(Shop.Registry, 1)',
    'pg-scope-not-started': ':pg.join(:carts, self())',
  };
  const code = `
    peer = :"owner@127.0.0.1"
    pid = :erpc.call(peer, :erlang, :self, [])
    for fail <- [${Object.values(failures).map((call) => `fn -> ${call} end`)}] do
      try do
        fail.()
      catch
        kind, reason -> :io.format("~ts@@~p@@", [Exception.format(kind, reason, __STACKTRACE__), {reason, __STACKTRACE__}])
      end
    end`;
  const logs = (await node(t, 'caller@127.0.0.1', { code }).until()).split('@@');
  for (const [index, id] of Object.keys(failures)
    .flatMap((id) => [id, id])
    .entries())
    assert.equal(diagnoseText(logs[index] ?? '').causes[0]?.id, id, logs[index]);
});

test('doctor recognises a frozen peer', async (t) => {
  const erl = '-kernel net_ticktime 2';
  const peer = await server(t, 'frozen@127.0.0.1', { erl });
  const watcher = await server(t, 'watcher@127.0.0.1', { erl, code: 'true = Node.connect(:"frozen@127.0.0.1")' });
  peer.child.kill('SIGSTOP');
  await assertCause(await watcher.until(/timedout/), 'peer-frozen');
});

test('Mnesia: doctor recognises an in-memory schema, separately created tables and a renamed node', async (t) => {
  const start = (directory: string) => `Application.put_env(:mnesia, :dir, ~c"${directory}"); :mnesia.start()`;
  const onDisk = ':mnesia.change_table_copy_type(:schema, node(), :disc_copies)';
  const create = ':mnesia.create_table(:carts, disc_copies: [node()])';
  const one = await server(t, 'one@127.0.0.1', { code: `${start('one')}; IO.inspect(${create}); ${onDisk}; ${create}` });
  await assertCause(await one.until(/ready/), 'mnesia-schema-in-memory');
  const join = 'IO.inspect(:mnesia.change_config(:extra_db_nodes, [:"one@127.0.0.1"]))';
  const two = node(t, 'two@127.0.0.1', { code: `${start('two')}; ${onDisk}; ${create}; ${join}; :mnesia.stop()` });
  await assertCause(await two.until(), 'mnesia-created-separately');
  const renamed = node(t, 'renamed@127.0.0.1', { code: `${start('two')}; IO.inspect(${onDisk})` });
  await assertCause(await renamed.until(), 'mnesia-directory-of-other-node');
});

test('doctor recognises Mnesia diverging after a partition', async (t) => {
  const erl = '-kernel dist_auto_connect never';
  await server(t, 'east@127.0.0.1', { erl, code: ':mnesia.start()' });
  const code = `
    east = :"east@127.0.0.1"
    true = Node.connect(east)
    :mnesia.start()
    {:ok, [^east]} = :mnesia.change_config(:extra_db_nodes, [east])
    for n <- [node(), east], do: {:atomic, :ok} = :mnesia.change_table_copy_type(:schema, n, :disc_copies)
    :mnesia.subscribe(:system)
    Node.disconnect(east)
    receive do: ({:mnesia_system_event, {:mnesia_down, _}} -> :ok)
    Stream.repeatedly(fn -> Node.connect(east) end) |> Enum.find(& &1)
    ${keepAlive}`;
  await assertCause(await node(t, 'west@127.0.0.1', { erl, code }).until(/inconsistent_database.*\n/), 'mnesia-diverged');
});

test('doctor finds nothing on two healthy nodes, and its confirmation commands run', async (t) => {
  const peer = await server(t, 'peer@127.0.0.1');
  const symptoms = /^(?:nodes-do-not-connect|cluster-drops-nodes|global-name-conflict|function-is-invalid|mnesia-does-not-start)$/;
  const commands = [...hypotheses.values()]
    .filter(({ symptom, hypothesis }) => symptoms.test(symptom.id) && !hypothesis.shell && !/inet_res|flush/.test(hypothesis.look))
    .map(({ hypothesis }) =>
      hypothesis.look
        .replace(/\bHOST\b/g, '127.0.0.1')
        .replace('PEER', 'peer@127.0.0.1')
        .replace('MODULE', 'Enum'),
    );
  const code = [
    'true = Node.connect(:"peer@127.0.0.1"); :mnesia.start()',
    ...commands.map((command) => `IO.inspect((${command}))`),
    'IO.puts("done")',
  ];
  const output = await node(t, 'healthy@127.0.0.1', { code: code.join('\n') }).until();
  assert.match(output, /^done$/m);
  assert.doesNotMatch(output, /QZQZ/);
  const { status } = await netsplit(['doctor', '-', '--no-project'], { cwd: scratch, input: output + (await peer.until(/ready/)) });
  assert.equal(status, 0);
  for (const { hypothesis } of hypotheses.values())
    if (hypothesis.shell) assert.equal(spawnSync('sh', ['-n', '-c', hypothesis.look]).status, 0, hypothesis.id);
});
