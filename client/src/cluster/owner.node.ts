/** The extension's end of a node's connection. The node halts when it closes: see `client/local-cluster/owner.exs`. */
import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';

export interface Boot {
  readonly isReady: boolean;
  /** Why it failed, if the node could tell. */
  readonly cause?: string | undefined;
}

/** What a heal found: see `client/local-cluster/report.exs`. */
export interface HealReport {
  /** A line for each name, or for a registry with many. The last says what was compared. */
  readonly lines: readonly string[];
  /** Whether any name had several processes. */
  readonly hasDuplicates: boolean;
  /** The modules of those processes, where they are the project's own. */
  readonly sources: readonly { readonly module: string; readonly file: string }[];
}

export interface Owner {
  /** The value of the node's `NETSPLIT_OWNER`. */
  readonly address: string;
  /** The folder of the node's `erl` and `epmd`. Resolves when the VM runs. */
  readonly binFolder: Promise<string>;
  /** Resolves when the application has started, or the VM has exited. */
  readonly boot: Promise<Boot>;
  /** Emits each line of the node under its first word, with the other words. Emits `gone` when the VM has exited. */
  readonly reports: EventEmitter<Record<string, string[]>>;
  /** Emits each structured message of the node under its `type`, with its other fields. */
  readonly messages: EventEmitter<{ healed: [HealReport] }>;
  /** Sends a command of `client/local-cluster/node.exs`, which also takes them while the application boots. */
  send(command: string): void;
  /** Halts the node. */
  close(): void;
}

/** Listens on loopback for one node, which proves itself with a token. */
export async function createOwner(): Promise<Owner> {
  const token = randomUUID();
  const server = createServer({ noDelay: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const sockets = new Set<Socket>();
  const reports: Owner['reports'] = new EventEmitter();
  const messages: Owner['messages'] = new EventEmitter();
  let node: Socket | undefined;
  let onStart: (binFolder: string) => void;
  let onBoot: (boot: Boot) => void;
  const binFolder = new Promise<string>((resolve) => (onStart = resolve));
  const boot = new Promise<Boot>((resolve) => (onBoot = resolve));

  server.on('connection', (socket) => {
    sockets.add(socket);
    let cause: string | undefined;
    socket.on('close', () => {
      if (socket !== node) return;
      onBoot({ isReady: false, cause });
      reports.emit('gone');
    });
    createInterface({ input: socket })
      .on('error', () => socket.destroy())
      .on('line', (line) => {
        const [word = '', ...rest] = line.split(' ');
        if (!node && word === token) {
          node = socket;
          server.close();
          onStart(rest.join(' '));
        } else if (socket !== node) socket.destroy();
        else if (line.startsWith('{')) {
          const { type, ...fields } = JSON.parse(line);
          messages.emit(type, fields);
        } else if (word === 'cause') cause = rest.join(' ');
        else if (word === 'ready') onBoot({ isReady: true });
        else reports.emit(word, ...rest);
      });
    // A node that is killed resets the connection.
    socket.on('error', () => socket.destroy());
  });

  return {
    address: `${(server.address() as AddressInfo).port} ${token}`,
    binFolder,
    boot,
    reports,
    messages,
    send: (command) => void (node?.writable && node.write(`${command}\n`)),
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
