/** Applications that `netsplit drill` cannot simply boot: one that waits for a quorum of named members, and one that fails alone. */
import assert from 'node:assert/strict';
import test, { describe } from 'node:test';
import { mixExs, writeProject } from '../support/lab';
import { startDrill } from '../support/lab-cli';

const project = (code: string) => writeProject({ 'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }), 'lib/shop.ex': code });

const quorum = project(`defmodule Shop do
  def start(_, _) do
    started = Supervisor.start_link([], strategy: :one_for_one, name: Shop)
    await_peer(List.delete([:"n1@shop.test", :"n2@shop.test"], node()))
    started
  end

  defp await_peer(peers) do
    unless Enum.any?(peers, &is_pid(:rpc.call(&1, Process, :whereis, [Shop], 1000))) do
      Process.sleep(100)
      await_peer(peers)
    end
  end
end`);

describe('booting nodes for a drill', { concurrency: 3 }, () => {
  test('an application with fixed node names boots, and the replace scenario is skipped', async () => {
    const args = '--node-name n1@shop.test --node-name n2@shop.test --scenario boot --scenario replace --format json'.split(' ');
    const { status, stdout, stderr } = await startDrill(quorum, args).ended;
    assert.equal(status, 0, stdout + stderr);
    const [{ scenarios }] = JSON.parse(stdout).drills;
    assert.deepEqual([scenarios[0].status, scenarios[1].status], ['survived', 'not-run']);
    assert.match(scenarios[1].reason, /names of the nodes are fixed/);
  });

  test('a node is connected when it starts its discovery, and not before', async () => {
    const root = writeProject({
      'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}', project: 'deps: [{:libcluster, path: "libcluster"}]' }),
      'libcluster/mix.exs': mixExs('libcluster'),
      'libcluster/lib/supervisor.ex': 'defmodule Cluster.Supervisor do def start_link(_), do: raise("discovery ran") end',
      'lib/shop.ex': `defmodule Shop do
        def start(_, _) do
          # Longer than the others take to retry.
          Process.sleep(600)
          [] = Node.list()
          Cluster.Supervisor.start_link([])
          if node() == :"b@127.0.0.1", do: [_] = Node.list()
          Supervisor.start_link([], strategy: :one_for_one)
        end
      end`,
    });
    const { status, stdout, stderr } = await startDrill(root, ['--scenario', 'boot', '--nodes', '2']).ended;
    assert.equal(status, 0, stdout + stderr);
  });

  test('an application that waits for fixed node names exits with 2 and suggests --node-name', async () => {
    const { status, stderr } = await startDrill(quorum, ['--scenario', 'boot', '--nodes', '2']).ended;
    assert.equal(status, 2);
    assert.match(stderr, /--node-name n1@shop\.test --node-name n2@shop\.test/);
  });

  test('an application that exits even on a single node gives status 2, and its crash is shown', async () => {
    const root = project(`defmodule Shop do
      def start(_, _), do: Supervisor.start_link([Supervisor.child_spec({Task, &work/0}, restart: :permanent)], strategy: :one_for_one)
      defp work, do: (Process.sleep(100); raise "no mail server")
    end`);
    const { status, stderr } = await startDrill(root, ['--scenario', 'kill', '--nodes', '2']).ended;
    assert.equal(status, 2);
    assert.match(stderr, /the application exits even on one node[\s\S]*lib\/shop\.ex:3: .*no mail server/);
  });
});
