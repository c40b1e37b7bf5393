/** Tests what the prompt for reviewing a file says of it, from the server's answer. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { fileFacts } from '../../client/src/chat/review-prompt';
import { type FileContext, fileContextRequest } from '../../core/workspace/protocol';
import { writeProject } from '../support/lab';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

const name = 'lib/token #store.ex';
const mix = 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:dns_cluster, "~> 0.2"}]]\nend\n';
const store =
  'defmodule Shop.Store do\n  use GenServer\n  def handle_info({:udp, _, _, _, packet}, _), do: :erlang.binary_to_term(packet)\nend\n';
const application = `defmodule Shop.Application do
  use Application
  def start(_, _) do
    children = [
      {DNSCluster, query: "shop.internal"},
      Shop.Store
    ]
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`;

async function promptIn(t: TestContext, files: Record<string, string>): Promise<string> {
  const folder = temporaryFolder(t);
  writeProject({ [name]: store, ...files }, folder);
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const context = (await editor.connection.sendRequest(fileContextRequest, { uri: uriOf(folder, name) })) as FileContext;
  return fileFacts(context, { name, nameIn: (_, path) => path, isInWorkspace: true });
}

test('the prompt has the file’s findings, the discovery, the supervisor and the deployment files', async (t) => {
  const files = { 'mix.exs': mix, 'lib/app.ex': application, 'fly.toml': 'app = "shop"\n', '.travis.yml': 'services:\n  - redis\n' };
  const prompt = await promptIn(t, files);
  for (const part of [
    '\nlib/token \\#store.ex\n',
    '\nLine 3: [unsafe-binary-to-term] ',
    '\nlib/app.ex:5: The nodes find each other with DNSCluster.\n',
    '\nlib/app.ex:6: Shop.Application starts Shop.Store.\n',
    '\nDeployment files: fly.toml\n',
  ])
    assert.ok(prompt.includes(part), `${part}\n\n${prompt}`);
  assert.doesNotMatch(prompt, /\s[#@]\w/);
});

test('the prompt claims nothing that the files do not show', async (t) => {
  const plain = await promptIn(t, { 'mix.exs': mix.replace(/\[\{.*\}\]/, '[]'), '.netsplit.json': '{ "exclude": ["lib/**"] }' });
  assert.match(plain, /Nothing shows that the nodes connect.*No child list.*No deployment file/s);
  assert.doesNotMatch(plain, /rules/);
  assert.doesNotMatch(await promptIn(t, { [name]: 'defmodule Broken do' }), /project’s files|rules/);
  const declared = await promptIn(t, { 'mix.exs': mix.replace(/\[\{.*\}\]/, '[]'), '.netsplit.json': '{ "cluster": true }' });
  assert.match(declared, /declares that it runs as a cluster/);
});
