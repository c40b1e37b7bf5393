/** Tests findings reached through a wrapper: their location, related locations and edits. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { sourceOf } from '../../../../core/analysis/sources/project-sources';
import { createExtractor } from '../../../../core/elixir/extract';
import { mergeByCause } from '../../../../core/lint/causes';
import { lint } from '../../../../core/lint/linter';
import { applicableRulesIn, createPrefilter } from '../../../../core/lint/prefilter';
import { rules } from '../../../../core/rules';
import type { Range } from '../../../../core/text/positions';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

/** Runs one rule on modules that each get their own file. Returns its findings, and the guards that suppressed others. */
function check(id: string, modules: Record<string, string>) {
  const chosen = rules.filter((rule) => rule.id === id);
  const facts = Object.entries(modules).map(([name, body]) => extract(`lib/${name}.ex`, `defmodule ${name} do\n${body}\nend\n`));
  const project = parsedProject({ facts });
  const shown = (path: string, { start, end }: Range) => `${path}: ${facts.find((file) => file.path === path)?.text.slice(start, end)}`;
  const results = facts.map((file) => {
    const candidates = applicableRulesIn(project, sourceOf(file), createPrefilter(chosen)(file.text));
    const context = { rpcWrappers: [], project };
    const result = lint(file, { rules: chosen, candidates, context, levelOf: ({ severity }) => severity, strict: true });
    assert.deepEqual(result.failures, []);
    return { ...result, path: file.path };
  });
  const findings = results.flatMap(({ path, findings }) =>
    findings.map(({ range, related = [], fix, suggestions, severity }) => ({
      severity,
      at: shown(path, range),
      related: related.map((place) => `${shown(place.path ?? path, place.range)} ${place.message}`),
      edits: Number(fix !== undefined) + (suggestions?.().length ?? 0),
    })),
  );
  const guards = results.flatMap(({ settled }) => settled.flatMap(({ by: { place } }) => (place ? shown(place.path, place.range) : [])));
  return {
    findings,
    places: findings.map(({ at }) => at),
    guards,
    shown: results.flatMap((result) => mergeByCause(result.findings)).length,
  };
}

test('a finding is reported in the caller that makes the mistake, with the wrappers as related locations', () => {
  const { findings } = check('node-connect-result', {
    Peers: 'def dial(node), do: Node.connect(node)',
    Front: 'defdelegate dial(node), to: Peers',
    Boot: 'def join(node), do: if(Front.dial(node), do: :joined, else: :alone)\ndef sure?(node), do: Front.dial(node) == true',
  });
  const related = ['lib/Front.ex: dial `dial/1` calls `Peers.dial`.', 'lib/Peers.ex: Node.connect `dial/1` calls `Node.connect`.'];
  assert.deepEqual(findings, [{ at: 'lib/Boot.ex: Front.dial(node)', related, edits: 1, severity: 'info' }]);
});

test("a wrapper's own mistake is reported once, in the wrapper, and keeps its edit", () => {
  const { findings } = check('rpc-infinite-timeout', {
    Stock: 'def count(node), do: :erpc.call(node, Stock, :local, [])\ndef twice(node), do: count(node) * 2',
    Page: 'def show(node), do: Stock.count(node)\ndef list(node), do: [Stock.count(node)]',
  });
  assert.deepEqual(
    findings.map(({ at, edits }) => [at, edits > 0]),
    [['lib/Stock.ex: :erpc.call', true]],
  );
});

test('a forwarding wrapper is not reported if every caller avoids the problem, and the caller is named as the guard', () => {
  const Links = 'def drop(node), do: Node.disconnect(node)';
  const Attach = 'def run(node) do\ntrue = Node.connect(node)\nLinks.drop(node)\nend';
  const { places, guards } = check('node-disconnect-overlap', { Links, Attach });
  assert.deepEqual([places, guards], [[], ['lib/Attach.ex: Links.drop']]);
  const Evict = 'def run(node) do\nLinks.drop(node)\n:ok\nend';
  assert.deepEqual(check('node-disconnect-overlap', { Links, Attach, Evict }).places, ['lib/Links.ex: Node.disconnect']);
});

test("a wrapper's variables are not confused with caller variables of the same name", () => {
  const Table = 'def read(id) do\n[{_, key}] = :ets.lookup(:hits, id)\nkey\nend\ndef write(id, n), do: :ets.insert(:hits, {id, n})';
  const bump = (written: string) => `def bump(key, other) do\nn = Table.read(key)\nTable.write(${written}, n + 1)\nend`;
  assert.equal(check('ets-read-modify-write', { Table, Hits: bump('key') }).places.length, 1);
  assert.deepEqual(check('ets-read-modify-write', { Table, Hits: bump('other') }).places, []);
});

test('a default argument is reported unless all callers, in any file, override it', () => {
  const Ping = 'def ask(node, wait \\\\ :infinity), do: GenServer.call({Server, node}, :ping, wait)';
  assert.equal(check('rpc-infinite-timeout', { Ping }).places.length, 1);
  assert.deepEqual(check('rpc-infinite-timeout', { Ping, Page: 'def show(node), do: Ping.ask(node, 500)' }).places, []);
  const Page = 'def show(node), do: Ping.ask(node, 500)\ndef slow(node), do: Ping.ask(node)';
  assert.deepEqual(check('rpc-infinite-timeout', { Ping, Page }).places, ['lib/Page.ex: Ping.ask']);
});

test('a field of the state is a constant only while nothing else is written to it', () => {
  const server = (more: string) =>
    `use GenServer\ndef init(_), do: {:ok, %{wait: :infinity}}\n${more}\n` +
    'def handle_info({:ask, node}, %{wait: wait} = state), do: {:noreply, Map.put(state, :last, GenServer.call({Server, node}, :ping, wait))}';
  assert.equal(check('rpc-infinite-timeout', { Poller: server('') }).places.length, 1);
  const changing = 'def handle_cast({:wait, ms}, state), do: {:noreply, %{state | wait: ms}}';
  assert.deepEqual(check('rpc-infinite-timeout', { Poller: server(changing) }).places, []);
});

test('analysis of mutually recursive wrappers terminates', () => {
  const circle = { A: 'def go(n), do: B.go(Node.connect(n))', B: 'def go(n), do: A.go(n)', C: 'def run(n), do: if(A.go(n), do: :ok)' };
  assert.deepEqual(check('node-connect-result', circle).places, []);
});

test("a wrapper does not lower a finding's severity", () => {
  const leader = (me: string) => `def leader?, do: ${me} == Enum.min([node() | Node.list()])`;
  const [direct] = check('election-by-node-order', { Sweeper: leader('node()') }).findings;
  const [wrapped] = check('election-by-node-order', { Net: 'def me, do: node()', Sweeper: leader('Net.me()') }).findings;
  assert.deepEqual([direct?.severity, wrapped?.severity], ['warning', 'warning']);
});

test('a finding that depends on a wrapper’s name is reported in the wrapper', () => {
  const { places } = check('election-by-node-order', {
    Jobs: 'def run(job), do: send({Jobs, leader()}, job)\ndefp leader, do: Enum.min([node() | Node.list()])',
  });
  assert.deepEqual(places, ['lib/Jobs.ex: Enum.min([node() | Node.list()])']);
});

test('the callers of one helper are shown as one finding, and a comment silences only its caller', () => {
  const Mode = 'def get, do: GenServer.call(Mode, :get)\ndef reset, do: GenServer.call(Mode, :reset)';
  const caller = (name: string, call: string) => `def ${name} do\n${call}\nrescue\n_ -> nil\nend\n`;
  const counts = (...calls: string[]) => {
    const { findings, shown } = check('rescue-misses-exit', { Mode, Page: calls.map((call, at) => caller(`f${at}`, call)).join('') });
    return [findings.length, shown];
  };
  assert.deepEqual(counts('Mode.get()', 'Mode.get()', 'Mode.get()'), [3, 1]);
  assert.deepEqual(counts('Mode.get()', 'Mode.reset()'), [2, 2]);
  assert.deepEqual(counts('Mode.get() # netsplit:disable-for-this-line rescue-misses-exit', 'Mode.get()'), [1, 1]);
});

test('a finding inside a wrapper is suppressed by a comment there, or by one at every caller', () => {
  const lines = [
    'def a, do: up(:global.whereis_name(:a))',
    'def b, do: up(:global.whereis_name(:b))',
    'defp up(pid), do: {:ok, Process.alive?(pid)}',
  ];
  const countWithCommentsAt = (...commented: number[]) => {
    const code = lines.map((line, at) => (commented.includes(at) ? `${line} # netsplit:disable-for-this-line remote-process-alive` : line));
    return check('remote-process-alive', { Peers: code.join('\n') }).findings.length;
  };
  assert.deepEqual(
    [[], [0], [1], [0, 1], [2]].map((commented) => countWithCommentsAt(...commented)),
    [1, 1, 1, 0, 0],
  );
});
