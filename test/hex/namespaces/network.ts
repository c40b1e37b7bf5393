/**
 * Hosts in Linux namespaces, on a bridge with stubs for DNS and HTTP APIs. No packet leaves the network, and its processes end with the
 * test. It imitates a platform's names and addresses; it is not that platform.
 */
import { spawn, spawnSync } from 'node:child_process';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { labEnv, writeProject } from '../../support/lab';
import { hexEnv } from '../project';
import { Terminal } from './terminal';

export type Env = Readonly<Record<string, string | undefined>>;

const isolation = ['--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];
const isPossible = () => spawnSync('unshare', [...isolation, 'sh', '-c', 'ip link add lan type bridge && nsenter -V']).status === 0;

/** The options of a test that calls `startNetwork`. With CI=true it is not skipped. */
export const withNamespaces = {
  skip:
    process.env.CI !== 'true' &&
    !(process.getuid?.() === 0 && isPossible()) &&
    'Network namespaces need root on Linux, with unshare, nsenter and ip.',
};

/** The addresses of the hosts, which are numbered from 1. */
export const ipv4 = (host: number) => `10.77.0.${host}`;
export const ipv6 = (host: number) => `fdaa:0:77::${host}`;
export const stubAddress = ipv4(250);

export interface Services {
  /** By name: addresses for A and AAAA records, and host names for SRV records. */
  readonly dns?: Readonly<Record<string, readonly string[]>>;
  /** By path and query: what `stubAddress` returns over HTTP and HTTPS. Any other request gets 403. */
  readonly api?: Readonly<Record<string, unknown>>;
  /** A Kubernetes namespace, for the DNS search list and the service account. */
  readonly namespace?: string;
  /** One name for each host, as `hostname -f` prints it there. The default is three hosts. */
  readonly hostnames?: readonly string[];
}

export interface Network {
  /** Starts a shell command on a host. For a release, `bin/NAME start_iex` gives a terminal that evaluates Elixir. */
  start(host: number, command: string, cwd: string, env?: Env): Terminal;
  /** Starts an outage: DNS knows no name, and the APIs return 403. */
  failLookups(): void;
  /** Kills every process of a host. */
  kill(host: number): Promise<unknown>;
}

const setup = (hosts: readonly number[]) => `
mount --bind resolv.conf /etc/resolv.conf
resolver=$(readlink -f /etc/resolv.conf)
mount -t tmpfs tmpfs /run
[ -e "$resolver" ] || install -D resolv.conf "$resolver"
[ ! -s namespace ] || install -D namespace /run/secrets/kubernetes.io/serviceaccount/namespace
ip link set lo up
ip link add lan up type bridge mcast_snooping 0
ip address add ${stubAddress}/24 dev lan
${hosts
  .map(
    (host) => `ip netns add host${host}
ip link add port${host} up master lan type veth peer name eth0 netns host${host}
ip -n host${host} -batch - <<END
address add ${ipv4(host)}/24 dev eth0
address add ${ipv6(host)}/64 dev eth0 nodad
link set eth0 up
link set lo up
route add 224.0.0.0/4 dev eth0
END`,
  )
  .join('\n')}
certify() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "$@"; }
certify -subj /CN=cluster -keyout ca.key -out ca.crt
certify -subj /CN=api -keyout key.pem -out cert.pem -CA ca.crt -CAkey ca.key \\
  -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:kubernetes.default.svc.cluster.local
[ ! -s namespace ] || install ca.crt /run/secrets/kubernetes.io/serviceaccount
"$0" "$1" ${stubAddress}
exit
`;

export async function startNetwork(t: TestContext, services: Services = {}): Promise<Network> {
  const { namespace = '', hostnames = ['host1', 'host2', 'host3'] } = services;
  const hosts = hostnames.map((_name, index) => index + 1);
  const shortName = (host: number) => hostnames[host - 1]?.split('.')[0];
  const hostsFile = (host: number) => `127.0.0.1 localhost\n::1 localhost\n${ipv4(host)} ${hostnames[host - 1]} ${shortName(host)}\n`;
  const folder = writeProject({
    'services.json': JSON.stringify(services),
    'resolv.conf': `nameserver ${stubAddress}\n${namespace && `search ${namespace}.svc.cluster.local svc.cluster.local cluster.local\n`}`,
    namespace,
    ...Object.fromEntries(hosts.map((host) => [`hosts${host}`, hostsFile(host)])),
  });
  const script = ['sh', '-ec', setup(hosts), process.execPath, path.resolve('test/hex/namespaces/stubs.mjs')];
  const init = new Terminal(spawn('unshare', [...isolation, ...script], { cwd: folder }));
  t.after(() => {
    init.child.stdin.end();
    return init.succeeds();
  });
  await init.prints(/stubs ready/);

  const own = `/proc/${init.child.pid}/ns`;
  const entry = [`--net=${own}/net`, `--mount=${own}/mnt`, `--pid=${own}/pid_for_children`];
  const inside = (command: readonly string[], env?: Env) =>
    new Terminal(spawn('nsenter', [...entry, ...command], { env: { ...labEnv, ...hexEnv, ...env } }));
  return {
    start(host, command, cwd, env) {
      const shell = ['sh', '-ec', `hostname "$HOSTNAME"; mount --bind "$0" /etc/hosts; cd "$1"; ${command}`, `${folder}/hosts${host}`, cwd];
      return inside(['ip', 'netns', 'exec', `host${host}`, 'unshare', '--uts', ...shell], { HOSTNAME: shortName(host), ...env });
    },
    failLookups: () => init.child.stdin.write('\n'),
    kill: (host) => inside(['sh', '-c', `while pids=$(ip netns pids host${host}); [ -n "$pids" ]; do kill -9 $pids || :; done`]).succeeds(),
  };
}
