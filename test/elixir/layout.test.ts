/** Compares the layout of edited code with the output of `mix format`. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { defaultWidth, loadLayout } from '../../core/elixir/layout/layout';
import { dedent } from '../../core/text/positions';
import { startOracle } from './oracle';

const oracle = await startOracle();
const layout = await loadLayout();
after(() => oracle.stop());

/** `…` is replaced with names of 30 to 64 characters, from one that fits the line to one that needs its own. */
const longLines = [
  'Store.put(account, key, …)',
  'Store.put(account, key, ttl: 5_000, owner: …)',
  'Store.update(account, fn balance -> balance - … end)',
  'Store.put(account, %{balance: balance, owner: …})',
  'result = Store.put(account, key, Store.get(…))',
  'nodes = [node(), first_peer, …]',
  '%{state | leader: node(), term: …}',
  '{:reply, {:ok, balance}, …, 5_000}',
  'nodes |> Enum.sort() |> Enum.take(…) |> hd()',
  'leader = nodes |> Enum.sort() |> Enum.take(…)',
  'if leader_dead?(…), do: become_leader(), else: :follower',
  'if leader_dead?(…) and quorum?() and lowest?() do\n  become_leader()\nend',
  'case :rpc.call(node, Stock, :count, [sku], …) do\n  count -> count\nend',
  'case answer do\n  {:badrpc, reason} -> {:error, reason, …}\n  count -> {:ok, count}\nend',
  'with {:ok, count} <- Stock.count(sku, …) do\n  count\nend',
  'for key <- keys, count <- Stock.counts(key, …), do: count',
  'def won?(votes), do: length(votes) >= div(…, 2) + 1',
  'def put(key, value) when is_binary(key) and is_map(…) do\n  :ok\nend',
  'config :shop, cluster_size: 5, discovery: …',
];

const blocks = [
  'def put(key), do: (\n  value = get(key)\n  put(key, value)\n)',
  'def put(key), do: (\n  # Why.\n  put(key, 1)\n)',
  'def get(key), do: (\n  case fetch(key) do\n    {:ok, value} -> value\n  end\n)',
  'if ready?, do: (\n  prepare()\n  start()\n), else: :later',
  'value = case fetch(key) do\n  {:ok, value} -> value\nend',
  'case fetch(key) do\n  {:ok, value} -> log(value)\n  value\n  :error -> nil\nend',
  'case fetch(key) do\n  {:ok, value} -> if value do\n    1\n  end\n  :error -> nil\nend',
  'Enum.each(keys, fn key -> if key do\n  1\nend end)',
  'limit =\n  now() - 5',
  '@impl true\ndef init(_) do\n  :ok\nend',
];

const inModule = (code: string) => `defmodule A do\n  before()\n${code.replace(/^/gm, '  ')}\n  later()\nend\n`;

async function assertMatchesFormatter(code: string): Promise<void> {
  const text = inModule(code);
  const changed = [{ start: text.indexOf('before()') + 'before()\n'.length, end: text.indexOf('\n  later()') }];
  const result = layout.layOut({ text, changed, marks: [] }, defaultWidth).text;
  assert.equal(result, await oracle.format(result));
  assert.equal(result.replace(/[\s():,]|\bend\b/g, ''), text.replace(/[\s():,]|\bend\b/g, ''));
}

for (const line of longLines) {
  test(`a long line breaks as mix format breaks it: ${line.split('\n')[0]}`, async () => {
    for (let length = 30; length <= 64; length++) await assertMatchesFormatter(line.replace('…', 'x'.repeat(length)));
  });
}

for (const block of blocks) test(`blocks are laid out as mix format does: ${JSON.stringify(block)}`, () => assertMatchesFormatter(block));

test('layout leaves unedited lines and multi-line strings unchanged', () => {
  const text = dedent(`
    def a, do: ${'long(1) + '.repeat(12)}1

    def b do
      rows = query("SELECT 1
    FROM t", fn row ->
        row
      end)
    end`);
  const start = text.indexOf('rows');
  const result = layout.layOut({ text, changed: [{ start, end: start + 4 }], marks: [] }, defaultWidth).text;
  assert.equal(result, text.replace('rows = ', 'rows =\n    ').replace('    row\n  end)', '      row\n    end)'));
});
