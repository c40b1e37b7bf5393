/** Tests the request by which the editor gets the project facts that Doctor needs. */

import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { hasDiscovery } from '../../client/src/cluster/discovery';
import type { ChangeOutlook, ReleaseSetup } from '../../core/libraries/release-setup';
import { type ClusterFacts, clusterFactsRequest, planRequest } from '../../core/workspace/protocol';
import type { GeneratedCode, ProjectFacts } from '../../design/code/types';
import { fromWire, toWire } from '../../design/shared/wire';
import { write } from '../cli/netsplit';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

test('cluster facts of a nested project have its formation, its module names and project-relative findings', async (t) => {
  const top = temporaryFolder(t);
  const folder = path.join(top, 'inventory');
  cpSync('examples/inventory', folder, { recursive: true });
  writeFileSync(
    path.join(folder, 'lib/more.ex'),
    `defmodule Inventory.Repo do
  use Ecto.Repo, otp_app: :inventory
end
defmodule Inventory.Replica do
  use Ecto.Repo, otp_app: :inventory
end
defmodule Inventory.Online do
  use Phoenix.Presence, otp_app: :inventory
end
`,
  );
  const editor = await startEditor(t, inMemory, { folders: [uriOf(top)] });
  const ask = (uri: string) =>
    editor.connection.sendRequest(clusterFactsRequest, { uri, rules: ['election-without-quorum'] }) as Promise<ClusterFacts>;
  const facts = await ask(uriOf(folder, 'mix.exs'));
  assert.ok('root' in facts);
  assert.deepEqual([facts.name, facts.root], ['inventory', uriOf(folder)]);
  assert.equal(facts.formation.deployments[0]?.release, 'inventory');
  assert.deepEqual(
    ['my_app', 'MyApp.Leader', 'MyApp.PubSub', 'MyApp.Presence', 'MyApp.Repo'].map((name) => facts.names[name]),
    // The project has two Repos, so `MyApp.Repo` is ambiguous and stays unmapped.
    ['inventory', 'Inventory.Leader', 'Inventory.PubSub', 'Inventory.Online', undefined],
  );
  assert.deepEqual([...new Set(facts.evidence.findings.map((finding) => finding.path))], ['lib/inventory/leader.ex']);
  assert.deepEqual(await ask(uriOf(top, 'app.log')), { none: 'noProject' });
});

test('the review is offered for a DNSCluster only if a file gives it a query', async (t) => {
  const top = temporaryFolder(t);
  const flyFiles = { unused: 'app = "shop"\n', used: 'app = "shop"\n[env]\nDNS_CLUSTER_QUERY = "shop.internal"\n' };
  for (const [name, fly] of Object.entries(flyFiles))
    write(path.join(top, name), {
      'fly.toml': fly,
      'mix.exs':
        'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:dns_cluster, "~> 0.2"}]]\nend\n',
      'config/runtime.exs': 'import Config\nconfig :shop, :dns_cluster_query, System.get_env("DNS_CLUSTER_QUERY")\n',
      'lib/shop/application.ex': `defmodule Shop.Application do
  use Application
  def start(_type, _args) do
    Supervisor.start_link([{DNSCluster, query: Application.get_env(:shop, :dns_cluster_query) || :ignore}], strategy: :one_for_one)
  end
end
`,
    });
  const { connection } = await startEditor(t, inMemory, { folders: [uriOf(top)] });
  for (const name of Object.keys(flyFiles)) {
    const facts = (await connection.sendRequest(clusterFactsRequest, { uri: uriOf(top, `${name}/mix.exs`), rules: [] })) as ClusterFacts;
    assert.equal(hasDiscovery(facts), name === 'used', name);
  }
});

test('the wizard gets the deployment of a folder, and the findings that a change would add', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(path.join(folder, 'mix.exs'), 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend\n');
  writeFileSync(path.join(folder, 'fly.toml'), 'app = "shop"\n');
  const uri = uriOf(folder);
  const { connection } = await startEditor(t, inMemory, { folders: [uri] });
  const plan = async <Answer>(...call: unknown[]) => fromWire<Answer>(await connection.sendRequest(planRequest, { call: toWire(call) }));
  const { nodes } = await plan<ReleaseSetup>('setup', uri, []);
  assert.deepEqual([nodes[0]?.container?.platform, nodes[0]?.container?.path], ['fly', 'fly.toml']);
  const files = [{ path: 'lib/shop.ex', text: 'defmodule Shop do\n  def up?, do: Process.alive?(:global.whereis_name(:shop))\nend\n' }];
  const { findings } = await plan<ChangeOutlook>('outlook', uri, files);
  assert.match(findings.map(({ text }) => text).join(), /lib\/shop.ex:2.*remote-process-alive/);
});

test('the server plans code for a project with its unsaved changes', async (t) => {
  const folder = temporaryFolder(t);
  const mix = (deps: string) => `defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: [${deps}]]\nend\n`;
  writeFileSync(path.join(folder, 'mix.exs'), mix(''));
  const uri = uriOf(folder);
  const { connection } = await startEditor(t, inMemory, { folders: [uri] });
  const plan = async <Answer>(...call: unknown[]) => fromWire<Answer>(await connection.sendRequest(planRequest, { call: toWire(call) }));
  const unsaved = new Map([[uriOf(path.join(folder, 'mix.exs')), mix('{:plug, "1.0.0"}')]]);
  const project = await plan<ProjectFacts>('project', uri, unsaved);
  const { files } = await plan<GeneratedCode>('code', { kind: 'cluster' }, project);
  assert.match(files.find((file) => file.path === 'mix.exs')?.text ?? '', /\[\{:plug, "1.0.0"\}, \{:libcluster/);
  await assert.rejects(plan('toString'), /has no toString/);
});
