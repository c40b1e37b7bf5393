/** Proxies a cluster's traffic, with one port for each ordered pair of nodes or servers, so that any link can be cut. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type ListenOptions, type NetConnectOpts, type Server, type Socket } from 'node:net';
import { hasLink, type Link } from '../history/links';

/** A `silent` link delays data, disconnects and new connections until it is `open` again. A `closed` link drops its connections. */
export type LinkState = 'open' | 'silent' | 'closed';

const host = '127.0.0.1';

export class Relay {
  readonly #servers = new Map<string, { readonly server: Server; readonly address: Promise<unknown> }>();
  readonly #targets = new Map<string, NetConnectOpts>();
  readonly #connections = new Set<Connection>();
  #state: LinkState = 'open';
  #sides: readonly (readonly string[])[] = [];
  #unaware: readonly string[] = [];
  #silentLinks: readonly Link[] = [];

  /** The port on which `from` reaches `to`. */
  async port(from: string, to: string): Promise<number> {
    return ((await this.#listen(from, to, () => ({ host, port: 0 }))) as AddressInfo).port;
  }

  /** Like `port`, for a Unix socket. */
  async socket(from: string, to: string, newPath: () => string): Promise<string> {
    return (await this.#listen(from, to, () => ({ path: newPath() }))) as string;
  }

  #listen(from: string, to: string, where: () => ListenOptions): Promise<unknown> {
    const key = `${from} ${to}`;
    const known = this.#servers.get(key);
    if (known) return known.address;
    const server = createServer({ noDelay: true, pauseOnConnect: true }, (socket) => {
      const connection = new Connection(from, to, socket, () => this.#targets.get(to));
      this.#connections.add(connection);
      void connection.closed.then(() => this.#connections.delete(connection));
      this.#apply(connection);
    }).listen(where());
    const address = once(server, 'listening').then(() => server.address());
    this.#servers.set(key, { server, address });
    return address;
  }

  /** Sets the local port or the address on which a node listens. Without one, connections to it are refused. */
  route(node: string, target: number | NetConnectOpts | undefined): void {
    if (target === undefined) this.#targets.delete(node);
    else this.#targets.set(node, typeof target === 'number' ? { host, port: target } : target);
  }

  /**
   * Sets the state of the links between `sides`, and opens all others except `silentLinks`. An `unaware` node sees a `closed` link as
   * `silent`: its socket stays open.
   */
  set(state: LinkState, sides: readonly (readonly string[])[], unaware: readonly string[] = [], silentLinks: readonly Link[] = []): void {
    this.#state = state;
    this.#sides = sides;
    this.#unaware = unaware;
    this.#silentLinks = silentLinks;
    for (const connection of this.#connections) this.#apply(connection);
  }

  /** Closes each silent connection at the side that accepted it. The other side notices when its link opens. */
  abandonSilent(): void {
    for (const connection of this.#connections) connection.abandonIfSilent();
  }

  close(): void {
    for (const { server } of this.#servers.values()) server.close();
    for (const connection of this.#connections) connection.set('closed');
  }

  #apply(connection: Connection): void {
    const state = this.#stateOf(connection);
    const ends = [connection.from, connection.to];
    const aware = ends.filter((node) => !this.#unaware.includes(node));
    if (state === 'closed' && aware.length < ends.length) {
      connection.set('silent');
      for (const node of aware) connection.closeAt(node);
    } else connection.set(state);
  }

  #stateOf({ from, to }: Connection): LinkState {
    if (this.#sides.some((side) => side.includes(from) !== side.includes(to))) return this.#state;
    return hasLink(this.#silentLinks, from, to) ? 'silent' : 'open';
  }
}

/** One proxied connection. While `silent` it stops reading, so the kernel's buffers fill and the sender blocks, as on a real network. */
class Connection {
  readonly closed: Promise<void>;
  #onClosed = () => {};
  #outgoing: Socket | undefined;
  #state: LinkState = 'silent';

  constructor(
    readonly from: string,
    readonly to: string,
    private readonly incoming: Socket,
    private readonly target: () => NetConnectOpts | undefined,
  ) {
    this.closed = new Promise((resolve) => (this.#onClosed = resolve));
    this.#watch(incoming);
  }

  set(state: LinkState): void {
    if (this.#state === 'closed') return;
    this.#state = state;
    if (state === 'open' && !this.#outgoing) this.#dial();
    this.#update();
  }

  closeAt(node: string): void {
    (node === this.from ? this.incoming : this.#outgoing)?.destroy();
  }

  abandonIfSilent(): void {
    if (this.#state === 'silent') this.#outgoing?.destroy();
  }

  #dial(): void {
    const target = this.target();
    if (target === undefined || this.incoming.destroyed) {
      this.#state = 'closed';
      return;
    }
    const outgoing = connect({ ...target, noDelay: true });
    this.#outgoing = outgoing;
    this.#watch(outgoing);
    this.#forward(this.incoming, outgoing);
    this.#forward(outgoing, this.incoming);
  }

  #watch(socket: Socket): void {
    // Ignore socket errors such as a reset: a `close` event follows.
    socket.on('error', () => {});
    for (const name of ['close', 'drain']) socket.on(name, () => this.#update());
  }

  #forward(source: Socket, target: Socket): void {
    source.on('data', (bytes) => {
      if (target.writable && !target.write(bytes)) source.pause();
    });
  }

  #update(): void {
    const { incoming } = this;
    const outgoing = this.#outgoing;
    if (this.#state === 'closed') for (const socket of [incoming, outgoing]) socket?.destroy();
    else if (outgoing) {
      this.#flow(incoming, outgoing);
      this.#flow(outgoing, incoming);
    }
    if (incoming.destroyed && (outgoing?.destroyed ?? true)) this.#onClosed();
  }

  #flow(source: Socket, target: Socket): void {
    if (this.#state === 'silent' || target.writableNeedDrain) source.pause();
    else source.resume();
    if (this.#state === 'open' && source.destroyed) target.end();
  }
}
