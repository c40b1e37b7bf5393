/** Inserts each topology snippet into projects that have discovery, and evaluates their runtime.exs for production on a real Elixir. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { isTopology } from '../../design/code/snippets';
import { applicationModule } from '../../design/code/supervision';
import { type Files, needsOf, withNeeds, withSnippet } from '../support/snippet-needs';
import { snippets } from '../support/snippets';
import { elixir } from './beam';

const runtime = 'config/runtime.exs';

const projectWith = (dependency: string, child: string, settings: string): Files => ({
  'mix.exs': `defmodule Shop.MixProject do
  def project, do: [app: :shop, deps: [{:${dependency}, ">= 0.0.0"}]]
  def application, do: [mod: {Shop.Application, []}]
end
`,
  'lib/shop/application.ex': applicationModule('Shop').replace('children = [', `children = [${child}`),
  [runtime]: `import Config\n\nif config_env() == :prod do\n  ${settings}\nend\n`,
});

const withTopology = (name: string): Files =>
  projectWith(
    'libcluster',
    '{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies, [])]}',
    `config :libcluster, topologies: [${name}: [strategy: Shop.Strategy, config: [query: System.fetch_env!("PEERS")]]]`,
  );

const projects = {
  dns: projectWith(
    'dns_cluster',
    '{DNSCluster, query: Application.get_env(:shop, :query)}',
    'config :shop, query: System.fetch_env!("PEERS")',
  ),
  named: withTopology('k8s'),
  same: withTopology('shop'),
};

/** Prints for each file whether the project's own discovery is kept, or else the missing variable. */
const evaluate = `System.put_env("PEERS", "peers")
for file <- System.argv() do
  try do
    config = Config.Reader.read!(file, env: :prod)
    strategies = for {_, topology} <- config[:libcluster][:topologies] || [], do: topology[:strategy]
    IO.puts(if config[:shop][:query] == "peers" or Shop.Strategy in strategies, do: "kept", else: "replaced")
  rescue
    error in System.EnvError -> IO.puts(error.env)
  end
end
`;

test('production works with the variables that sufficed before, or the first step says what changes', async (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-topologies-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const cases = [];
  for (const [project, before] of Object.entries(projects))
    for (const { prefix } of snippets.filter(isTopology)) {
      const inserted = await withSnippet(before, prefix, runtime);
      const file = `${project}-${prefix}.exs`;
      writeFileSync(path.join(folder, file), (await withNeeds(inserted, runtime))[runtime] ?? '');
      cases.push({ file, first: (await needsOf(inserted, runtime)).notes[0] ?? '' });
    }
  writeFileSync(path.join(folder, 'evaluate.exs'), evaluate);
  const printed = elixir(folder, 'evaluate.exs', ...cases.map(({ file }) => file));
  const outcomes = printed.trim().split('\n');
  assert.deepEqual(new Set(outcomes), new Set(['kept', 'CLUSTER_DNS', 'CLUSTER_SECRET']));
  for (const [index, { file, first }] of cases.entries()) {
    const outcome = outcomes[index];
    if (outcome !== 'kept') assert.match(first, new RegExp(`needs \`${outcome}\``), file);
    else assert.doesNotMatch(first, /next deploy|replaces the other/, file);
  }
});
