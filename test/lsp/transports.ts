/** Transports that start the built server: a process over stdio, IPC or a socket, or a worker with only browser globals. */
import assert from 'node:assert/strict';
import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { Worker } from 'node:worker_threads';
import {
  AbstractMessageReader,
  AbstractMessageWriter,
  type DataCallback,
  type Disposable,
  Emitter,
  IPCMessageReader,
  IPCMessageWriter,
  type Message,
  type MessageReader,
  type MessageWriter,
  ReadableStreamMessageReader,
  SocketMessageReader,
  SocketMessageWriter,
  StreamMessageReader,
  StreamMessageWriter,
} from 'vscode-languageserver/node';

/** A started server. */
export interface Server {
  readonly reader: MessageReader;
  readonly writer: MessageWriter;
  /** Absent unless the server is a process. */
  readonly pid?: number | undefined;
  /** Resolves with the exit code, or null for a worker. */
  readonly ended: Promise<number | null>;
  /** Returns the server's stderr so far. */
  errors(): string;
}

export interface Transport {
  readonly name: string;
  /** Whether the server reads the disk directly. If false, it requests files from the client. */
  readonly hasDisk: boolean;
  /** Starts a server that is stopped when the test ends. */
  start(t: Pick<TestContext, 'after'>): Promise<Server>;
}

const bundle = path.resolve('dist/server.js');

/** Passes on the V8 flags that scripts/test.ts sets for short-lived processes. */
const execArgv = process.execArgv.filter((flag) => /^--(?:wasm-|no-turbo-|invocation-)/.test(flag));

/** Keeps the server's results out of the user's cache. */
const envWith = (cache = path.resolve('out/test/cache')): NodeJS.ProcessEnv => ({ ...process.env, XDG_CACHE_HOME: cache });

/** Kills the child when the test ends. `ended` resolves with its exit code. */
function killAfterTest<Child extends ChildProcess>(
  t: Pick<TestContext, 'after'>,
  child: Child,
): { readonly child: Child; readonly ended: Promise<number | null> } {
  const ended = once(child, 'exit').then(([code]) => code as number | null);
  t.after(async () => {
    child.kill('SIGKILL');
    await ended;
    for (const stream of child.stdio) stream?.destroy();
  });
  return { child, ended };
}

function processServer({ child, ended }: ReturnType<typeof killAfterTest>, reader: MessageReader, writer: MessageWriter): Server {
  // If the server is killed mid-message, the reader would re-arm this timer forever and keep the test process alive.
  if (reader instanceof ReadableStreamMessageReader) reader.partialMessageTimeout = 0;
  let stderr = '';
  child.stderr?.on('data', (chunk) => (stderr += chunk));
  return { reader, writer, pid: child.pid, ended, errors: () => stderr };
}

export const stdioWith = (args: readonly string[], node = process.execPath): Transport => ({
  name: 'stdio',
  hasDisk: true,
  async start(t) {
    const server = killAfterTest(t, spawn(node, [...args, '--stdio'], { stdio: 'pipe', env: envWith() }));
    return processServer(server, new StreamMessageReader(server.child.stdout), new StreamMessageWriter(server.child.stdin));
  },
});

export const stdioOf = (bundle: string): Transport => stdioWith([...execArgv, bundle]);

/** The server as editors start it. */
export const plainStdio = stdioOf(bundle);

/** In a full test run, starts the server from cached bytecode: compiling the bundle takes a quarter of a short session. */
export const stdio = process.env.NETSPLIT_TEST_BYTECODE
  ? stdioWith([path.resolve('out/test/lsp/start-server.cjs'), ...execArgv])
  : plainStdio;

export const nodeIpcOf = (bundle: string, cache?: string): Transport => ({
  name: 'node-ipc',
  hasDisk: true,
  async start(t) {
    const server = killAfterTest(t, fork(bundle, ['--node-ipc'], { silent: true, env: envWith(cache) }));
    return processServer(server, new IPCMessageReader(server.child), new IPCMessageWriter(server.child));
  },
});

export const nodeIpc = nodeIpcOf(bundle);

export const socket: Transport = {
  name: 'socket',
  hasDisk: true,
  async start(t) {
    const listener = createServer();
    t.after(() => listener.close());
    listener.listen(0, '127.0.0.1');
    await once(listener, 'listening');
    const { port } = listener.address() as AddressInfo;
    const server = killAfterTest(t, spawn(process.execPath, [...execArgv, bundle, `--socket=${port}`], { stdio: 'pipe', env: envWith() }));
    const died = server.ended.then((code) => assert.fail(`The server ended with ${code} before it connected.`));
    const [connection] = (await Promise.race([once(listener, 'connection'), died])) as [Socket];
    t.after(() => connection.destroy());
    connection.setNoDelay(true);
    return processServer(server, new SocketMessageReader(connection), new SocketMessageWriter(connection));
  },
};

/** The Web Worker globals that the bundle may use. All others, including `process` and `require`, are absent. */
const browserGlobals = [
  'TextDecoder',
  'TextEncoder',
  'URL',
  'WebAssembly',
  'atob',
  'btoa',
  'clearInterval',
  'clearTimeout',
  'console',
  'crypto',
  'performance',
  'queueMicrotask',
  'setInterval',
  'setTimeout',
];

const bootstrap = `
  const { parentPort, workerData } = require('node:worker_threads');
  const vm = require('node:vm');
  const self = {
    onmessage: undefined,
    addEventListener() {},
    postMessage: (message) => parentPort.postMessage(message),
  };
  for (const name of workerData.globals) self[name] = globalThis[name];
  self.self = self;
  parentPort.on('message', (data) => self.onmessage?.({ data }));
  vm.runInNewContext(workerData.code, self, { filename: 'server.js' });
`;

class WorkerReader extends AbstractMessageReader {
  readonly #messages = new Emitter<Message>();

  constructor(worker: Worker) {
    super();
    worker.on('message', (message: Message) => this.#messages.fire(message));
    worker.on('error', (error) => this.fireError(error));
  }

  listen(callback: DataCallback): Disposable {
    return this.#messages.event(callback);
  }
}

class WorkerWriter extends AbstractMessageWriter {
  readonly #worker: Worker;

  constructor(worker: Worker) {
    super();
    this.#worker = worker;
  }

  async write(message: Message): Promise<void> {
    this.#worker.postMessage(message);
  }

  end(): void {}
}

export const worker: Transport = {
  name: 'worker',
  hasDisk: false,
  async start(t) {
    const code = readFileSync(path.resolve('dist/server.js'), 'utf8');
    const thread = new Worker(bootstrap, { eval: true, workerData: { code, globals: browserGlobals } });
    t.after(() => thread.terminate());
    thread.on('error', (error) => assert.fail(error));
    const ended = once(thread, 'exit').then(() => null);
    return { reader: new WorkerReader(thread), writer: new WorkerWriter(thread), ended, errors: () => '' };
  },
};
