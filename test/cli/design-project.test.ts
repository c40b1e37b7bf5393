/** Tests that the wizard has core's facts about a project, wherever its files keep them. */
import '../support/parser';
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { decide as decideTool } from '../../cli/src/assistant/tools';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { codeForOption } from '../../design/code/code';
import { projectFacts } from '../../design/code/project';
import { decide } from '../../design/decide/decide';
import { discoveryPackageOf, situationFromProject } from '../../design/decide/project';
import { directory, netsplit } from './netsplit';

const mix = (deps: string, project = 'app: :shop') => `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [${project}, deps: [${deps}]]
  def application, do: [mod: {Shop.Application, []}]
end
`;
const supervisor = (module: string, children: string) => `defmodule ${module} do
  def start(_type, _args) do
    children = [${children}]
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`;
const libcluster = '{:libcluster, "~> 3.4"}';
const withTopology = (options: string) => ({
  'mix.exs': mix(libcluster),
  'lib/shop/application.ex': supervisor('Shop.Application', '{Cluster.Supervisor, [Shop.Topology.list()]}'),
  'lib/shop/topology.ex': `defmodule Shop.Topology do\n  # Not Cluster.Strategy.DNSPoll\n  def list, do: [shop: [strategy: Cluster.Strategy.${options}]]\nend\n`,
});
const stock = { kind: 'inventory', runs: ['none'] };

test('discovery by IP address rules out Raft, until the user says that names are stable', async (t) => {
  const knownWith = async (options: string) => situationFromProject(await mixProjectAt(directory(t, withTopology(options))));
  for (const options of ['DNSPoll', 'Kubernetes.DNS', 'Kubernetes', 'Kubernetes, config: [mode: :dns]']) {
    const known = await knownWith(options);
    assert.equal(decide(stock, known).recommended?.option, 'postgres', options);
    assert.equal(decide({ ...stock, disks: true }, known).recommended?.option, 'ra');
  }
  for (const options of ['Epmd', 'Kubernetes.DNSSRV', 'Kubernetes, config: [mode: :hostname]'])
    assert.equal(decide(stock, await knownWith(options)).recommended?.option, 'ra', options);
});

test('the command, the MCP tool and the review count the hosts in a module', async (t) => {
  const cwd = directory(t, withTopology(`Epmd, config: [hosts: [${[1, 2, 3, 4, 5].map((n) => `:"shop@n${n}.lan"`)}]]`));
  const source = /there are 5 nodes \(from the list of nodes in `lib\/shop\/topology\.ex`\)/i;
  assert.match((await netsplit(['decide', '--kind', 'inventory', '--format', 'markdown'], { cwd })).stdout, source);
  assert.match(await decideTool(cwd, { kind: 'inventory' }, { full: true }), source);
  assert.match((await netsplit(['review', '--format', 'json'], { cwd })).stdout, /"most": ?5/);
});

test('of two packages for discovery, the wizard names the one in use', async (t) => {
  const cwd = directory(t, { ...withTopology('Epmd'), 'mix.exs': mix(`{:dns_cluster, "~> 0.2"}, ${libcluster}`) });
  assert.equal(discoveryPackageOf(await mixProjectAt(cwd)), 'libcluster');
});

test('children go into the application module at any path, unless a supervisor below it starts them', async (t) => {
  const cwd = directory(t, {
    'mix.exs': mix('{:phoenix_pubsub, "~> 2.1"}'),
    'lib/boot.ex': supervisor('Shop.Application', 'Shop.Tree'),
    'lib/trees/main.ex': supervisor('Shop.Tree', '{Phoenix.PubSub, name: Shop.Bus}'),
    'lib/trees/unused.ex': supervisor('Shop.Unused', '{Cluster.Supervisor, [[]]}'),
  });
  const project = await mixProjectAt(cwd);
  assert.deepEqual([project.supervisors, project.pubsub], [['lib/boot.ex', 'lib/trees/main.ex'], 'Shop.Bus']);
  const edited = codeForOption('pubsub-cache', 'cache', 'prices', project).files.find((file) => file.path === 'lib/boot.ex')?.text ?? '';
  assert.match(edited, /\[\s+Shop\.Tree,\s+\{Cluster\.Supervisor,\n.*\s+Shop\.Prices\s+\]/);
  assert.doesNotMatch(edited, /Phoenix\.PubSub/);
});

test('a callback module that delegates `start/2` leads to the module with the children', async (t) => {
  const cwd = directory(t, {
    'mix.exs': mix(''),
    'lib/shop.ex': 'defmodule Shop.Application do\n  defdelegate start(type, args), to: Shop.Boot\nend\n',
    'lib/boot.ex': supervisor('Shop.Boot', ''),
  });
  assert.deepEqual((await mixProjectAt(cwd)).supervisors, ['lib/boot.ex']);
});

test('an umbrella has the services of its applications, and each has the discovery of the others', async (t) => {
  const root = directory(t, {
    'mix.exs': mix('', 'apps_path: "apps"'),
    'apps/shop/mix.exs': mix('{:redix, "~> 1.5"}'),
    'apps/edge/mix.exs': mix(libcluster, 'app: :edge'),
  });
  for (const folder of ['.', 'apps/shop']) {
    const { runs, network } = situationFromProject(await mixProjectAt(path.join(root, folder)));
    assert.deepEqual([runs, network], [['redis'], 'private'], folder);
  }
});

test('an application module that mix.exs does not name gets the children, and is named', async (t) => {
  const module = supervisor('Shop.Boot', '').replace('\n', '\n  use Application\n');
  const files = { 'mix.exs': mix('').replace('mod: {Shop.Application, []}', ''), 'test/support/boot.ex': module.replace('Boot', 'Fake') };
  assert.deepEqual((await mixProjectAt(directory(t, files))).supervisors, []);
  const code = codeForOption('global', 'leader', 'clock', await mixProjectAt(directory(t, { ...files, 'lib/boot.ex': module })));
  const textOf = (path: string) => code.files.find((file) => file.path === path)?.text ?? '';
  assert.match(textOf('lib/boot.ex'), /Shop\.Clock/);
  assert.match(textOf('mix.exs'), /mod: \{Shop\.Boot, \[\]\}/);
});

test('without core, the wizard infers no answer, and refuses to edit the project', async () => {
  const files: Record<string, string> = {
    ...withTopology('Epmd'),
    'config/prod.exs': 'config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.DNSPoll]]',
  };
  const project = await projectFacts({ now: 0, list: async () => [], read: async (file) => files[file] });
  assert.deepEqual([situationFromProject(project), project.dependencies, project.supervisors], [{ app: 'shop' }, [], []]);
  assert.match(codeForOption('ra', 'inventory', 'stock', project).refused ?? '', /could not read this project.*netsplit\.maxFiles/);
});

test('`--apply` prints an edit whose place is only likely and applies the rest, until its conflict is accepted', async (t) => {
  const application = supervisor('Shop.Application', 'Shop.Worker').replace('Supervisor.start_link', 'Other.run');
  const cwd = directory(t, { 'mix.exs': mix(''), 'lib/shop/application.ex': application });
  const read = (file: string) => readFileSync(path.join(cwd, file), 'utf8');
  const run = (...flags: string[]) => netsplit(['decide', '--kind', 'cluster', '--code', '.', '--apply', ...flags], { cwd });
  const { stderr } = await run();
  assert.match(stderr, /Not applied, because of 1 conflict:\nlib\/shop\/application\.ex:3: Check that.*\n[\s\S]*\+ +\{Cluster\.Supervisor/);
  assert.doesNotMatch(stderr.split('Not applied')[0] ?? '', /Supervises/);
  assert.deepEqual([read('lib/shop/application.ex'), read('mix.exs').includes(':libcluster')], [application, true]);
  assert.match((await run('--accept-conflicts')).stderr, /Accepted 1 conflict/);
  assert.match(read('lib/shop/application.ex'), /Shop\.Worker,\s+\{Cluster\.Supervisor/);
});
