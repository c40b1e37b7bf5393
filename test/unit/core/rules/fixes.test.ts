/** Regression tests for fixes that would make the program worse. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { lint } from '../../../../core/lint/linter';
import { isProjectFile } from '../../../../core/project/manifests';
import { rules } from '../../../../core/rules';
import { applyEdits } from '../../../../core/text/positions';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

/** Lints the first file. Returns the rule id of each finding, and the text that each fix produces. */
function lintAndFix(files: Readonly<Record<string, string>>): { readonly rules: readonly string[]; readonly texts: readonly string[] } {
  const facts = Object.entries(files).flatMap(([path, text]) => (/\.exs?$/.test(path) ? [extract(path, text)] : []));
  const project = parsedProject({ texts: new Map(Object.entries(files).filter(([path]) => isProjectFile(path))), facts });
  const [file] = facts;
  assert.ok(file && !file.broken);
  const { findings } = lint(file, { rules, context: { rpcWrappers: [], project }, levelOf: (rule) => rule.severity, strict: true });
  return {
    rules: findings.map(({ rule }) => rule.id),
    texts: findings.flatMap(({ fix }) => (fix ? [applyEdits(file.text, fix.edits)] : [])),
  };
}

test('a quorum check that handles ties deliberately is not reported', () => {
  const text = `defmodule Shop.Partition do
  def side(alive, members) do
    cond do
      length(alive) < length(members) / 2 -> :minority
      length(alive) > length(members) / 2 -> :majority
      true -> if hd(members) in alive, do: :majority, else: :minority
    end
  end
end
`;
  assert.deepEqual(lintAndFix({ 'lib/shop/partition.ex': text }), { rules: [], texts: [] });
});

test('a `>= half` function gets no fix if other code distinguishes it from a strict majority', () => {
  const half = 'def half?(votes, members), do: length(votes) >= length(members) / 2';
  const more = (votes: string) => `def more?(${votes}, members), do: length(${votes}) > length(members) / 2`;
  const side = (first: string, second: string) => `
  def side(votes, members) do
    cond do
      ${first} -> :won
      ${second} -> toss(members)
      true -> :lost
    end
  end`;
  const module = (name: string, ...functions: readonly string[]) => `defmodule Shop.${name} do\n  ${functions.join('\n  ')}\nend\n`;
  const own = module('Votes', half, more('votes'), side('more?(votes, members)', 'half?(votes, members)'));
  assert.deepEqual(lintAndFix({ 'lib/shop/votes.ex': own }), { rules: [], texts: [] });

  const rules = ['quorum-half-is-not-majority'];
  const alone = { 'lib/shop/votes.ex': module('Votes', half) };
  assert.equal(lintAndFix(alone).texts.length, 1);
  assert.deepEqual(lintAndFix({ 'lib/shop/votes.ex': module('Votes', half, more('votes')) }), { rules, texts: [] });
  for (const first of ['length(votes) * 2 > length(members)', 'Enum.count(votes, & &1.yes) > Enum.count(votes, & &1.no)']) {
    const other = module('Partition', side(first, 'Shop.Votes.half?(votes, members)'));
    assert.deepEqual(lintAndFix({ ...alone, 'lib/shop/partition.ex': other }), { rules, texts: [] }, first);
  }
});

test('a :global lock id gets no fix if other code locks the same resource with a different id', () => {
  const text = (id: string) => `defmodule Shop.Import do
  def run(path), do: :global.trans({:import, :only_one}, fn -> Import.file(path) end)
  def clear, do: :global.trans(${id}, fn -> Import.clear() end)
end
`;
  const rules = ['global-lock-shared-requester'];
  assert.equal(lintAndFix({ 'lib/import.ex': text('{:clear, self()}') }).texts.length, 1);
  assert.deepEqual(lintAndFix({ 'lib/import.ex': text('{:import, self()}') }), { rules, texts: [] });
  const other = 'defmodule Shop.Export do\n  def run(id), do: :global.trans({:import, self()}, fn -> export(id) end)\nend\n';
  assert.deepEqual(lintAndFix({ 'lib/import.ex': text('{:clear, self()}'), 'lib/export.ex': other }), { rules, texts: [] });
});

test('a lease that other nodes read gets no monotonic-clock fix', () => {
  const text = `defmodule Shop.Lease do
  def renew(client) do
    K8s.patch(client, "leases/shop", %{holder: node(), renewed_at: System.system_time(:second)})
  end

  def lease_held?(client) do
    lease = K8s.get(client, "leases/shop")
    System.system_time(:second) - lease.renewed_at < 15
  end
end
`;
  assert.deepEqual(lintAndFix({ 'lib/shop/lease.ex': text }), { rules: ['clock-wall-lease'], texts: [] });
});

test('quorum findings get no fix that would read an undefined setting', () => {
  const text = `defmodule Shop.Leader do
  def elect do
    if leader_dead?() do
      become_leader()
    end
  end

  def quorum?(alive), do: alive >= div(length([node() | Node.list()]), 2) + 1
end
`;
  assert.deepEqual(lintAndFix({ 'lib/shop/leader.ex': text }), {
    rules: ['election-without-quorum', 'quorum-from-visible-nodes'],
    texts: [],
  });
});

test('nodedown-not-handled gets no fix that would merely silence it', () => {
  const text = `defmodule Shop.Members do
  use GenServer

  def init(_) do
    :net_kernel.monitor_nodes(true)
    {:ok, Node.list()}
  end

  def handle_info({:nodeup, node}, members), do: {:noreply, [node | members]}
  def handle_info(_other, members), do: {:noreply, members}
end
`;
  assert.deepEqual(lintAndFix({ 'lib/shop/members.ex': text }), { rules: ['nodedown-not-handled'], texts: [] });
});

test('a clock fix changes every use of a timestamp or none', () => {
  const text = `defmodule Shop.Connection do
  use GenServer

  def init(_), do: {:ok, %{last_seen: System.system_time(:second)}}

  def handle_info(:tick, state) do
    if System.system_time(:second) - state.last_seen > 30, do: {:stop, :timeout, state}, else: {:noreply, state}
  end

  def handle_call(:idle, _from, state) do
    {:reply, System.system_time(:second) - state.last_seen, state}
  end
end
`;
  for (const after of lintAndFix({ 'lib/shop/connection.ex': text }).texts) assert.doesNotMatch(after, /System\.system_time/);
});

test('no fix sets an option that the locked libcluster version ignores', () => {
  const text = `import Config

config :libcluster,
  topologies: [
    shop: [strategy: Cluster.Strategy.Epmd, config: [hosts: [:"a@10.0.0.1"]]]
  ]
`;
  const locked = (version: string) => ({
    'config/prod.exs': text,
    'lib/shop/application.ex': 'defmodule Shop.Application do\n  def topologies, do: Application.get_env(:libcluster, :topologies)\nend\n',
    'mix.lock': `%{"libcluster": {:hex, :libcluster, "${version}", "", [:mix], [], "hexpm", ""}}`,
  });
  assert.equal(lintAndFix(locked('3.3.3')).texts.length, 1);
  assert.deepEqual(lintAndFix(locked('3.2.0')).texts, []);
});

test('rescue-misses-exit gets no fix if the handler treats the value as an exception', () => {
  const text = (handled: string) => `defmodule Shop.Rates do
  def all do
    GenServer.call(Shop.Rates, :all)
  rescue
    error -> ${handled}
  end
end
`;
  assert.equal(lintAndFix({ 'lib/shop/rates.ex': text('{:error, error}') }).texts.length, 1);
  assert.deepEqual(lintAndFix({ 'lib/shop/rates.ex': text('{:error, Exception.message(error)}') }), {
    rules: ['rescue-misses-exit'],
    texts: [],
  });
});

const mixWith = (options: string): string =>
  `defmodule Chat.MixProject do\n  use Mix.Project\n  def project, do: [app: :chat, ${options}]\nend\n`;

test("a library's :pg scope is not reported, since a second start would stop the boot", () => {
  const isReported = (scope: string): boolean =>
    lintAndFix({
      'lib/status.ex': `defmodule PhoenixChatWeb.Status do\n  def groups, do: :pg.which_groups(${scope})\nend\n`,
      'mix.exs': mixWith('deps: [{:fleet, "~> 1.0"}]'),
    }).rules.includes('pg-misuse');
  assert.deepEqual(['Phoenix.PubSub', ':fleet', 'PhoenixChat.Rooms', ':rooms'].filter(isReported), ['PhoenixChat.Rooms', ':rooms']);
});

test('an `add_neighbours` that is not that of DeltaCrdt connects no replica', () => {
  const { rules } = lintAndFix({
    'lib/bans.ex': 'defmodule Bans do\n  def start, do: DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, name: Bans)\nend\n',
    'lib/graph.ex': 'defmodule Graph do\n  def add_neighbours(graph), do: graph ++ Node.list()\nend\n',
    'mix.exs': mixWith('deps: [{:libcluster, "~> 3.3"}]'),
  });
  assert.ok(rules.includes('crdt-one-way-neighbours'));
});

test('a cookie is not reported only if every container runs without distribution', () => {
  const off = '    environment:\n      RELEASE_DISTRIBUTION: none\n';
  const isReported = (web: string): boolean =>
    lintAndFix({
      'mix.exs': mixWith('releases: [chat: [cookie: "s3cr3tcookievalue"]]'),
      'docker-compose.prod.yml': `services:
  web:\n    build: .\n    command: bin/chat start\n${web}
  migrate:\n    build: .\n    command: bin/chat eval Chat.migrate\n${off}`,
    }).rules.includes('cluster-secrets');
  assert.deepEqual(['', off].map(isReported), [true, false]);
});
