/** Forms clusters from releases of the wizard's files. Network namespaces imitate each platform's DNS and environment. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import test from 'node:test';
import { parse } from 'yaml';
import type { Platform } from '../../design/decide/questions';
import { netsplit, read } from '../cli/netsplit';
import { labEnv, temporaryDirectory } from '../support/lab';
import { type Env, ipv4, ipv6, type Network, type Services, startNetwork, withNamespaces } from './namespaces/network';
import { buildRelease, compiledLibraries, mixNew } from './namespaces/release';
import type { Terminal } from './namespaces/terminal';
import { hexEnv } from './project';

interface Imitation extends Services {
  /** What the platform sets, and what the wizard tells the user to set. */
  env(host: number): Env;
}

interface PodVariable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef?: { readonly fieldPath: string } };
}

const hosts = [1, 2, 3];
const cookie = 'only-for-this-test';
const records = (names: readonly string[], address: typeof ipv4) =>
  Object.fromEntries(names.map((name, index) => [name, [address(index + 1)]]));
const asNodes = (names: readonly string[]) => names.map((name) => `shop@${name}`).join();

const imitations: Readonly<Record<Platform, (root: string, hasRaft: boolean) => Imitation>> = {
  // Everything follows from the generated manifests.
  kubernetes(root) {
    const [{ kind, metadata, spec }, service] = ['shop', 'shop-headless'].map((name) => parse(read(root, `k8s/${name}.yaml`)));
    assert.deepEqual([service.spec.clusterIP, service.spec.selector, spec.replicas], ['None', spec.template.metadata.labels, 3]);
    const domain = `${service.metadata.name}.sales.svc.cluster.local`;
    const pod = (host: number) => `${metadata.name}-${host - 1}`;
    const names = kind === 'StatefulSet' && spec.serviceName === service.metadata.name ? hosts.map((host) => `${pod(host)}.${domain}`) : [];
    const variables: readonly PodVariable[] = spec.template.spec.containers[0].env;
    return {
      namespace: 'sales',
      dns: { [domain]: [...hosts.map(ipv4), ...names], ...records(names, ipv4) },
      env(host) {
        const fields: Env = { 'metadata.name': pod(host), 'metadata.namespace': 'sales', 'status.podIP': ipv4(host) };
        const resolve = ({ value, valueFrom }: PodVariable) =>
          value
            ? path.join(temporaryDirectory(), path.basename(value))
            : valueFrom?.fieldRef
              ? fields[valueFrom.fieldRef.fieldPath]
              : cookie;
        return Object.fromEntries(variables.map((variable) => [variable.name, resolve(variable)]));
      },
    };
  },
  fly(_root, hasRaft) {
    const names = hosts.map((host) => `148e${host}.vm.shop-prod.internal`);
    return {
      dns: { 'shop-prod.internal': hosts.map(ipv6), ...records(names, ipv6) },
      env: (host) => ({
        FLY_APP_NAME: 'shop-prod',
        FLY_MACHINE_ID: `148e${host}`,
        FLY_PRIVATE_IP: ipv6(host),
        RELEASE_COOKIE: cookie,
        ...(hasRaft && { CLUSTER_NODES: asNodes(names), RA_DATA_DIR: temporaryDirectory() }),
      }),
    };
  },
  hosts() {
    const hostnames = hosts.map((host) => `app${host}.shop.test`);
    const env = () => ({ RELEASE_COOKIE: cookie, CLUSTER_NODES: asNodes(hostnames), RA_DATA_DIR: temporaryDirectory() });
    return { hostnames, dns: records(hostnames, ipv4), env };
  },
};

const discovery = ['--kind', 'cluster', '--option', 'libcluster'];
const raft = ['--kind', 'inventory', '--option', 'ra', '--name', 'stock'];

async function projectFor(platform: string, runs: readonly (readonly string[])[]): Promise<string> {
  const cwd = mixNew();
  for (const run of runs) {
    const { status, stderr } = await netsplit(
      ['decide', ...run, '--set', 'nodes=3', '--set', `platform=${platform}`, '--code', '.', '--apply'],
      { cwd },
    );
    assert.equal(status, 0, stderr);
  }
  execFileSync('mix', ['format', '--check-formatted'], { cwd, env: { ...labEnv, ...hexEnv }, stdio: 'pipe' });
  return cwd;
}

const connected = (nodes: readonly Terminal[]) => Promise.all(nodes.map((node) => node.until('length(Node.list()) == 2')));

async function assertReplicates([first, second]: readonly Terminal[], network?: Network): Promise<void> {
  assert.ok(first && second);
  assert.equal(await first.evaluate('with {:ok, started, []} <- Shop.Stock.Raft.form(), do: length(started)'), '3');
  assert.equal(await first.evaluate('Shop.Stock.deliver(1, :seat, 10)'), ':ok');
  await network?.kill(1);
  await second.until('Shop.Stock.available(:seat) == {:ok, 10}');
}

// Fixed hosts have the same names and discovery with and without Raft.
for (const [platform, imitate] of Object.entries(imitations))
  for (const hasRaft of platform === 'hosts' ? [true] : [false, true])
    test(`the release for ${platform} forms a cluster${hasRaft ? ', whose Raft group outlives a node' : ''}`, withNamespaces, async (t) => {
      const root = await projectFor(platform, hasRaft ? [discovery, raft] : [discovery]);
      const release = buildRelease(root);
      const { env, ...services } = imitate(root, hasRaft);
      const network = await startNetwork(t, services);
      const nodes = hosts.map((host) => network.start(host, `${release} start_iex`, root, env(host)));
      await connected(nodes);
      if (hasRaft) await assertReplicates(nodes, network);
    });

test('the release for a StatefulSet boots without POD_NAMESPACE, and looks for no pods', withNamespaces, async (t) => {
  const root = await projectFor('kubernetes', [raft]);
  const release = buildRelease(root);
  const network = await startNetwork(t);
  const names = hosts.map(ipv4);
  const env = {
    RELEASE_DISTRIBUTION: 'name',
    RELEASE_NODE: `shop@${names[0]}`,
    CLUSTER_NODES: asNodes(names),
    RA_DATA_DIR: temporaryDirectory(),
  };
  const node = network.start(1, `${release} start_iex`, root, env);
  await node.until('List.keymember?(Application.started_applications(), :shop, 0)');
  assert.equal(await node.evaluate('Supervisor.which_children(Shop.Cluster)'), '[]');
});

test('in development a node runs alone without epmd, and the commands in the comment start three members', withNamespaces, async (t) => {
  const root = await projectFor('kubernetes', [raft, discovery]);
  buildRelease(root);
  const network = await startNetwork(t);
  const settings = read(root, 'config/runtime.exs');
  const env = { MIX_ENV: 'dev', ERL_LIBS: compiledLibraries(), CLUSTER_NODES: /CLUSTER_NODES=(\S+)/.exec(settings)?.[1] };
  await network.start(1, "mix run -e ':ok = Shop.Stock.deliver(1, :seat, 1)'", root, env).succeeds();
  const nodes = [...new Set(settings.match(/iex --name .*/g))].map((command) => network.start(1, command, root, env));
  await connected(nodes);
  await assertReplicates(nodes);
});
