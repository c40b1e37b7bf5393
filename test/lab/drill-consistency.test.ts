/** `put` and `get` on real nodes, with examples/prices. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';
import { bundle } from '../cli/netsplit';
import { labEnv, writeProject } from '../support/lab';
import { startDrill } from '../support/lab-cli';
import { copyPrices, fixPrices, staleReadFlags } from '../support/prices';

const faults = `version 5
drill "faults" do
  put Prices.put(key, i)
  get Prices.get(key)
  consistency :linearizable

  steps do
    await_write = fn node ->
      old = wait_until(with {:error, _} <- on(node, Prices.get(1)), do: nil)
      wait_until(match?({:ok, _} = new when new != old, on(node, Prices.get(1))), timeout: "1m")
    end

    shift_clock :a, "-1h"
    freeze :b
    await_write.(:a)
    thaw :b
    kill :c
    await_write.(:b)
  end
end
`;

async function drillTool(cwd: string, request: Record<string, unknown>): Promise<string> {
  const client = new Client({ name: 'test', version: '1.0.0' });
  const env = labEnv as Record<string, string>;
  await client.connect(new StdioClientTransport({ command: process.execPath, args: [bundle, 'mcp', '--allow-run'], cwd, env }));
  const { content } = await client
    .callTool({ name: 'drill', arguments: request }, undefined, { timeout: 600_000 })
    .finally(() => client.close());
  return (content as { text: string }[])[0]?.text ?? '';
}

describe('consistency', { concurrency: 4 }, () => {
  test('a local read is stale in a cut, --render judges it again, and --save keeps the drill', async () => {
    const cwd = copyPrices();
    const run = await startDrill(cwd, [...staleReadFlags, '--history', 'h.json', '--format', 'json']).ended;
    assert.equal(run.status, 1, run.stdout + run.stderr);
    const { findings, drills } = JSON.parse(run.stdout);
    assert.deepEqual(
      findings.map(({ rule, path }: Record<string, string>) => [rule, path]),
      [['drill-not-linearizable', 'lib/prices.ex']],
    );
    const { headline, agreed, behaved } = drills[0].consistency;
    assert.match(headline, /^Not linearizable: a stale read\./);
    assert.deepEqual([agreed, behaved], [true, undefined]);

    const rendered = await startDrill(cwd, ['--render', 'h.json']).ended;
    assert.deepEqual([rendered.status, rendered.stdout.split('\n')[0]], [1, headline]);
    assert.match(rendered.stdout, /majority \(\w, \w\) .* accepted\n +minority \(\w\) +stale +fail\n/);
    assert.match(
      readFileSync(`${cwd}/test/netsplit/prices_get.drill.exs`, 'utf8'),
      /^version 6\n.*put Prices\.put\(key, i\)\s+get Prices\.get\(key\)\s+consistency :linearizable\n/s,
    );
  });

  test('a majority read has no violation beside steps that shift a clock, freeze and kill', async () => {
    const cwd = writeProject({ 'test/netsplit/faults.drill.exs': faults }, copyPrices());
    fixPrices(cwd);
    assert.match(await drillTool(cwd, {}), /^Linearizability: no violation in \d+ calls\.\n.*The nodes agreed afterwards.*passed +steps /s);
  });

  test('a store that keeps only the first write is not eventually consistent', async () => {
    const { status, stdout, stderr } = await startDrill(copyPrices(), [
      ...['--scenario', 'boot', '--settle', '2s'],
      ...['--setup', 'home = node(); :ets.new(:first, [:named_table, :public])'],
      ...['--put', '{:ok, [new: :erpc.call(home, :ets, :insert_new, [:first, {key, i}])]}'],
      ...['--get', ':erpc.call(home, :ets, :lookup_element, [:first, key, 2])'],
    ]).ended;
    assert.equal(status, 1, stdout + stderr);
    assert.match(stdout, /drill-write-lost.*older\s+value.*acknowledged with \{:ok, /s);
  });

  test('a put that never succeeds is inconclusive', async () => {
    const flags = ['--scenario', 'boot', '--put', '{:error, {:full, key, i}}', '--get', 'Prices.get(key)'];
    const { status, stdout, stderr } = await startDrill(copyPrices(), flags).ended;
    assert.equal(status, 2, stdout + stderr);
    assert.match(stdout, /inconclusive/);
    assert.match(stdout + stderr, /No `put` succeeded.*:full/);
  });

  test('a get that returns no integer is an error that says what to return', async () => {
    const store = { put: 'Prices.put(key, i)', get: '%{price: Prices.get(key)}', consistency: 'eventual' };
    const answer = await drillTool(copyPrices(), { scenarios: ['boot'], ...store });
    assert.match(answer, /`get` returned %\{price: .* on node \w\. Make it return the integer/);
  });
});
