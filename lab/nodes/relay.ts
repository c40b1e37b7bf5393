/** Carries the distribution traffic of a cluster over a port for each ordered pair of nodes, so that any link can be cut. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

/** A `silent` link holds its bytes, closes and new connections until it is `open` again. A `closed` one ends them. */
export type LinkState = 'open' | 'silent' | 'closed';

const host = '127.0.0.1';

export class Relay {
  readonly #servers = new Map<string, { readonly server: Server; readonly port: Promise<number> }>();
  readonly #targets = new Map<string, number>();
  readonly #connections = new Set<Connection>();
  #state: LinkState = 'open';
  #sides: readonly (readonly string[])[] = [];

  /** The port on which `from` reaches `to`. */
  port(from: string, to: string): Promise<number> {
    const key = `${from} ${to}`;
    const known = this.#servers.get(key);
    if (known) return known.port;
    const server = createServer({ noDelay: true, pauseOnConnect: true }, (socket) => {
      const connection = new Connection(from, to, socket, () => this.#targets.get(to));
      this.#connections.add(connection);
      void connection.closed.then(() => this.#connections.delete(connection));
      connection.set(this.#stateOf(connection));
    }).listen(0, host);
    const port = once(server, 'listening').then(() => (server.address() as AddressInfo).port);
    this.#servers.set(key, { server, port });
    return port;
  }

  /** Sets the port on which a node listens. Without one, connections to it are refused. */
  route(node: string, port: number | undefined): void {
    if (port === undefined) this.#targets.delete(node);
    else this.#targets.set(node, port);
  }

  /** Sets the state of the links between `sides`, and opens all others. */
  set(state: LinkState, sides: readonly (readonly string[])[]): void {
    this.#state = state;
    this.#sides = sides;
    for (const connection of this.#connections) connection.set(this.#stateOf(connection));
  }

  close(): void {
    for (const { server } of this.#servers.values()) server.close();
    for (const connection of this.#connections) connection.set('closed');
  }

  #stateOf({ from, to }: Connection): LinkState {
    return this.#sides.some((side) => side.includes(from) !== side.includes(to)) ? this.#state : 'open';
  }
}

/** A paused socket stops reading, so the kernel's buffers fill and the sender blocks, as on a real network. */
class Connection {
  readonly closed: Promise<void>;
  #onClosed = () => {};
  #outgoing: Socket | undefined;
  #state: LinkState = 'silent';

  constructor(
    readonly from: string,
    readonly to: string,
    private readonly incoming: Socket,
    private readonly target: () => number | undefined,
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

  #dial(): void {
    const port = this.target();
    if (port === undefined || this.incoming.destroyed) {
      this.#state = 'closed';
      return;
    }
    const outgoing = connect({ host, port, noDelay: true });
    this.#outgoing = outgoing;
    this.#watch(outgoing);
    this.#forward(this.incoming, outgoing);
    this.#forward(outgoing, this.incoming);
  }

  #watch(socket: Socket): void {
    // A reset is followed by `close`.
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
