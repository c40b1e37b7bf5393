/** Tests that the current leader is the last node to detect a cut, within the application's `net_ticktime`. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type Files, mixExs, writeProject } from '../support/lab';
import { netsplit } from '../support/race';

function cutElection(leads: string, files: Files, onStart = '') {
  const root = writeProject({
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
    'lib/shop.ex': `defmodule Shop do
      def start(_, _) do
        ${onStart}
        Supervisor.start_link([], strategy: :one_for_one)
      end

      def leader?, do: ${leads}
    end`,
    ...files,
  });
  return netsplit(root, ['drill', '--scenario', 'cut', '--at-most-one', 'Shop.leader?()', '--settle', '4s']);
}

describe('the cut scenario', { concurrency: 2 }, () => {
  test('an election based on Node.list/0 has two leaders until the old one detects the cut, even if it responds slowly', async () => {
    const leads =
      'is_list(:erpc.multicall(Node.list(), :erlang, :node, [], 1_200)) and Node.list() != [] and node() < Enum.min(Node.list())';
    const { status, stdout, stderr } = await cutElection(leads, {}, ':net_kernel.set_net_ticktime(40)');
    assert.equal(status, 1, stdout + stderr);
    assert.match(stdout, /until node a notices a partition.*net_ticktime of 40 s, up to 20 s.*lease.*fencing token/s);
  });

  test('a leader that never steps down is caught even if the other candidates defer to each other', async () => {
    const leads = 'node() == :"a@127.0.0.1" or Node.list() == []';
    const { status, stdout, stderr } = await cutElection(leads, { 'rel/vm.args.eex': '-kernel net_ticktime 1' });
    assert.equal(status, 1, stdout + stderr);
    assert.match(stdout, /a notices the cut last.*b and c have no leader, and are cut off from each other too/s);
    assert.doesNotMatch(stdout, /window/);
  });
});
