/** A store with one key, in the memory of one of two nodes. It needs no library, but takes too long for test/lab. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { writeProject } from '../support/lab';
import { startDrill } from '../support/lab-cli';

const mix = `defmodule Price.MixProject do
  use Mix.Project
  def project, do: [app: :price, version: "0.1.0"]
end
`;

const drill = `version 6
drill "one price" do
  nodes 2
  scenarios [:cut, :clock, :kill_all]
  settle "4s"
  consistency :linearizable
  setup home = node()
  put :erpc.call(home, :persistent_term, :put, [:price, i])
  get :erpc.call(home, :persistent_term, :get, [:price, {:error, :not_found}])
end
`;

test('it passes cuts and clock jumps, and no new write hides that kill-all has lost it', async () => {
  const cwd = writeProject({ 'mix.exs': mix, 'test/netsplit/price.drill.exs': drill });
  const { status, stdout, stderr } = await startDrill(cwd, []).ended;
  assert.equal(status, 2, stdout + stderr);
  for (const row of [/passed +cut/, /passed +clock/, /inconclusive +kill-all/, /`get` kept failing/]) assert.match(stdout, row);
});
