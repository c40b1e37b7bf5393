/** The relay loses no byte, and `netsplit drill` leaves nothing behind when it is interrupted or killed at any stage. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import test, { after, describe } from 'node:test';
import { Relay } from '../../lab/nodes/relay';
import { mixExs, openTestLab, temporaryDirectory, writeProject } from '../support/lab';
import { descendantsOf, startDrill, untilEnded } from '../support/lab-cli';
import { ectoDependency, ectoFiles, migration, psql } from '../support/lab-database';
import { startPostgres } from '../support/postgres';

async function listen(onConnection: (socket: Socket) => void = () => {}) {
  const server = createServer((socket) => onConnection(socket.on('error', () => {}))).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

test('a silent link delays data, closes and new connections, and blocks the sender; a closed link drops connections', async (t) => {
  const relay = new Relay();
  const received: Promise<Buffer>[] = [];
  let [bytes, ends] = [0, 0];
  const b = await listen((socket) => {
    const chunks: Buffer[] = [];
    socket.on('data', (chunk) => (bytes += chunks[chunks.push(chunk) - 1]!.length)).on('end', () => ends++);
    received.push(once(socket, 'close').then(() => Buffer.concat(chunks)));
  });
  const c = await listen();
  t.after(() => [relay, b.server, c.server].map((each) => each.close()));
  relay.route('b', b.port);
  relay.route('c', c.port);
  const dial = async (to: string) => connect(await relay.port('a', to), '127.0.0.1').on('error', () => {});
  const established = async () => (await Promise.all([dial('b'), once(b.server, 'connection')]))[0];
  const [sender, closer] = [await established(), await established()];

  relay.set('silent', [['a', 'c'], ['b']]);
  const sent = randomBytes(48e6);
  sender.end(sent);
  closer.end();
  (await dial('b')).end('late');
  // Send twice as much over an open link, so that the bytes for b would have arrived by now if they could.
  (await dial('c')).end(Buffer.concat([sent, sent]));
  assert.equal((await buffer((await once(c.server, 'connection'))[0])).length, 2 * sent.length);
  assert.deepEqual({ bytes, ends, connections: received.length }, { bytes: 0, ends: 0, connections: 2 });
  assert.ok(sender.writableLength > 0, 'the sender is blocked');

  relay.set('open', []);
  await once(b.server, 'connection');
  const [large, empty, late] = await Promise.all(received);
  assert.ok(large!.equals(sent));
  assert.deepEqual([`${empty}`, `${late}`], ['', 'late']);

  const cut = await established();
  relay.set('closed', [['a'], ['b']]);
  for (const socket of [cut, await dial('b')]) if (!socket.closed) await new Promise((resolve) => socket.resume().on('close', resolve));
  await received[3];
  assert.equal(received.length, 4);
});

test('real nodes stay connected through a cut of 2 s, and every message arrives in order', async () => {
  const lab = await openTestLab(writeProject({ 'mix.exs': mixExs('shop') }));
  const group = await lab.openGroup(1, [], 2);
  try {
    const names = new Map(['a', 'b'].map((label) => [label, `${label}@127.0.0.1`]));
    const nodes = await Promise.all([...names].map(([label, name]) => group.boot(label, name, true)));
    for (const node of nodes) {
      group.relay.route(node.label, node.port);
      await group.introduce(node, names, ['a', 'b']);
    }
    const [a, b] = [nodes[0]!, nodes[1]!];
    await a.connect();
    await b.eval('Agent.start(fn -> :net_kernel.monitor_nodes(true); [] end, name: :log)');
    const connection = () => a.eval(':erlang.system_info(:dist_ctrl)');
    const before = await connection();

    group.relay.set('silent', [['a'], ['b']]);
    const send = 'for i <- 1..1000, do: Agent.cast({:log, :"b@127.0.0.1"}, Kernel, :++, [[i]])';
    assert.equal(await a.eval(`${send}; :rpc.call(:"b@127.0.0.1", :erlang, :node, [], 2000)`), '{:badrpc, :timeout}');
    assert.equal(await b.eval('Agent.get(:log, & &1)'), '[]');
    group.relay.set('open', []);
    assert.equal(await a.eval('Agent.get({:log, :"b@127.0.0.1"}, Kernel, :==, [Enum.to_list(1..1000)], :infinity)'), 'true');
    assert.equal(await connection(), before);
  } finally {
    await group.close();
    await lab.close();
  }
});

const postgres = await startPostgres({ log_connections: 'on', max_connections: '200' });
after(() => postgres.stop());
psql(postgres, 'postgres', 'CREATE DATABASE sentinel');

/** A project that notifies the test and blocks forever at the stage named by STAGE. Every node also spawns an OS process. */
const root = writeProject({
  ...ectoFiles,
  'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' }),
  'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]',
  'config/runtime.exs': 'import Config\nconfig :shop, Shop.Repo, url: System.fetch_env!("DATABASE_URL"), pool_size: 2',
  'priv/repo/migrations/1_boots.exs': migration('Boots', 'CREATE TABLE boots (node text PRIMARY KEY)'),
  'lib/shop.ex': `defmodule Shop.Repo do
    use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres
  end

  defmodule Shop do
    def start(_, _) do
      # An allowed program would make the control run end before the cluster starts, and the lab's own is as good.
      Agent.start(fn -> Netsplit.Fence.Programs.for_lab(fn -> Port.open({:spawn, "sleep 1000"}, []) end) end)
      started = Supervisor.start_link([Shop.Repo], strategy: :one_for_one)
      # The control run has a node of the same name, so this fails unless each cluster has its own database.
      Shop.Repo.query!("INSERT INTO boots VALUES ('#{node()}')")
      wait_at("boot")
      started
    end

    def prep_stop(_), do: wait_at("stop")
    def stop(_), do: :ok

    def wait_at(stage) do
      if System.get_env("STAGE") == stage and Node.list() != [] do
        # As the application's own connection, it would make the clusters run in turn.
        port = String.to_integer(System.fetch_env!("STAGE_PORT"))
        {:ok, _} = Netsplit.Fence.exempt(fn -> apply(:gen_tcp, :connect, [{127, 0, 0, 1}, port, []]) end)
        Process.sleep(:infinity)
      end
    end
  end`,
});

/** The arguments that reach each stage. `step` matches the event that signals the stage if the application cannot. */
const stages: Record<string, { args: string[]; step?: RegExp }> = {
  boot: { args: ['--scenario', 'boot'] },
  setup: { args: ['--scenario', 'boot', '--setup', 'Shop.wait_at("setup")'] },
  cut: { args: ['--scenario', 'cut'], step: /links go silent/ },
  freeze: { args: ['--scenario', 'freeze'], step: /is frozen/ },
  stop: { args: ['--scenario', 'rolling'] },
};

const statesOf = (pids: readonly number[]) => execFileSync('ps', ['-o', 'stat=', '-p', pids.join()], { encoding: 'utf8' });

describe('cleanup after an interrupted drill', { concurrency: 3 }, () => {
  for (const [stage, { args, step }] of Object.entries(stages)) {
    for (const signal of ['SIGKILL', 'SIGINT'] as const) {
      test(`${signal} at the stage ${stage} leaves no process and no database`, async (t) => {
        // Concurrent runs are distinguished by their database user.
        const user = `${stage}_${signal}`.toLowerCase();
        psql(postgres, 'postgres', `CREATE ROLE ${user} LOGIN CREATEDB PASSWORD 'secret'`);
        const databases = () => Number(psql(postgres, 'postgres', `SELECT count(*) FROM pg_database WHERE datdba = '${user}'::regrole`));
        const { server, port } = await listen((socket) => socket.resume());
        const DATABASE_URL = `ecto://${user}:secret@127.0.0.1:${postgres.env.PGPORT}/sentinel`;
        const env = { DATABASE_URL, MIX_ENV: 'test', TMPDIR: temporaryDirectory(), STAGE: stage, STAGE_PORT: String(port) };
        const { child, ended } = startDrill(root, [...args, '--nodes', '2', '--format', 'events'], env);
        t.after(() => [server.close(), child.kill('SIGKILL')]);
        const reached = new Promise<void>((resolve) => {
          server.once('connection', () => resolve());
          createInterface({ input: child.stdout }).on('line', (line) => step?.test(line) && resolve());
        });
        const early = await Promise.race([reached, ended]);
        assert.equal(early, undefined, early?.stdout);

        const processes = descendantsOf(child.pid!);
        assert.equal(databases(), 3, 'the template, the control run and the cluster');
        if (stage === 'freeze') assert.match(statesOf(processes), /^T/m);
        child.kill(signal);
        const { status, stdout } = await ended;
        // Only the command and these processes open ports, so their exit also frees all ports.
        await untilEnded(processes);
        assert.equal(databases(), 0);
        const directories = readdirSync(env.TMPDIR).filter((name) => name.startsWith('netsplit'));
        assert.equal(directories.length, signal === 'SIGKILL' ? 1 : 0, 'only the next run can remove the directory of a killed one');
        if (signal === 'SIGKILL') return;

        const events = stdout
          .trim()
          .split('\n')
          .map((line) => JSON.parse(line));
        assert.match(events[0].text, /MIX_ENV=test/);
        const { type, stopped, findings } = events.at(-1);
        assert.deepEqual({ status, type, stopped, findings }, { status: 2, type: 'report', stopped: 'interrupted', findings: [] });
      });
    }
  }
});

test("no drill connected to the project's own database", async () => {
  assert.doesNotMatch(await postgres.stop(), /connection authorized.* database=sentinel/);
});
