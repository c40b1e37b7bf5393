/** Tests the request by which the editor gets the project facts that Doctor needs. */
import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { type ClusterFacts, clusterFactsRequest } from '../../core/workspace/protocol';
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
