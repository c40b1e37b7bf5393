/** Relays the database connections of a cluster's nodes, so that a drill can cut one node off from its database. */
import path from 'node:path';
import type { EventOf } from '../history/drill';
import type { LabNode } from '../nodes/node';
import { event, request } from '../nodes/protocol';
import { Relay } from '../nodes/relay';
import type { Run } from '../nodes/run';
import type { DatabaseCopy } from './isolation';
import type { Address } from './plan';

const installRelayRequest = request<{ detours: readonly { server: Address; relay: Address }[] }, null>(
  'Netsplit.Database.Relay',
  'install',
);
const sessionOpened = event<number>('database_session');

export class DatabaseLinks {
  readonly #relay = new Relay();
  /** Node labels by PostgreSQL backend pid. */
  readonly #sessions = new Map<number, string>();

  constructor(private readonly run: Run) {}

  /** Routes the node's database connections through the relay. Call it before the node's application starts. */
  async attach(node: LabNode, { routes }: DatabaseCopy): Promise<void> {
    const detours = routes
      .flatMap(({ scratch }) => scratch.addresses)
      .map(async (server) => ({ server, relay: await this.#open(node.label, server) }));
    if (detours.length === 0) return;
    node.on(sessionOpened, (pid) => this.#sessions.set(pid, node.label));
    await node.call(installRelayRequest, { detours: await Promise.all(detours) });
  }

  async #open(label: string, { host, port }: Address): Promise<Address> {
    const server = `${host}:${port}`;
    this.#relay.route(server, port === 0 ? { path: host } : { host, port, autoSelectFamily: true });
    if (port !== 0) return { host: '127.0.0.1', port: await this.#relay.port(label, server) };
    // The server listens on a Unix socket, so the relay does too. The server trusts the relay's OS user, and a TCP port would extend that
    // trust to every local user.
    return { host: await this.#relay.socket(label, server, () => path.join(this.run.temporaryDirectory(), 'database')), port };
  }

  /** Sets the state of a node's database link. The node notices `closed` connections only once the link is `open` again. */
  set(label: string, state: EventOf<'database'>['state']): void {
    this.#relay.set(state === 'open' ? 'open' : 'silent', [[label]]);
    if (state === 'closed') this.#relay.abandonSilent();
  }

  /** The nodes that hold an advisory lock. */
  async lockHolders(databases: DatabaseCopy): Promise<readonly string[]> {
    return [...new Set((await databases.lockingSessions()).flatMap((pid) => this.#sessions.get(pid) ?? []))];
  }

  close(): void {
    this.#relay.close();
  }
}
