/** Runs VS Code's server: the real extension host, with the workbench as a web page. It listens on loopback and needs no network. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server as Listener } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findInstallation, type Installation } from './install';

/** The user data and extensions directories of one VS Code instance. */
export interface Profile {
  readonly userData: string;
  readonly extensions: string;
}

export interface StartOptions {
  readonly profile: Profile;
  /** Lets a page run the tests of an extension. It hides notifications and dialogs. */
  readonly forExtensionTests?: boolean;
  /** Enables workspace trust, so that folders start untrusted. */
  readonly asksForTrust?: boolean;
  /** Loads the real chat. It has outside addresses built in, so the server then runs in a network namespace with only loopback. */
  readonly withChat?: boolean;
}

export interface Server {
  /** `http://127.0.0.1:PORT`. */
  readonly origin: string;
  /** Returns the server's stdout and stderr so far. */
  output(): string;
  /** Stops the server and its child processes. */
  stop(): Promise<void>;
}

/** The path of the folder or workspace file that a workbench page opens. */
export interface OpenTarget {
  readonly folder?: string | undefined;
  readonly workspace?: string | undefined;
  /** Extra key-value options for the workbench, such as `extensionTestsPath`. */
  readonly payload?: readonly (readonly [string, string])[];
}

/** The built-in extensions that tests and screenshots need. The others are left out because each slows down every start. */
const builtIns = [
  ...['docker', 'json', 'log', 'markdown-basics', 'shellscript', 'yaml'],
  ...['json-language-features', 'markdown-language-features'],
  ...['theme-defaults', 'theme-modern-icons', 'theme-seti'],
];

const chatBuiltIns = ['copilot', 'github-authentication', 'git', 'git-base'];

/** Runs the command that follows it without a network. */
const withoutNetwork = ['unshare', '--net', '--map-root-user', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

/** Less garbage collection. The extension host inherits these flags. */
const v8Flags = ['--single-threaded-gc', '--no-memory-reducer', '--min-semi-space-size=16', '--initial-old-space-size=256'];

const startLimit = 60_000;
const stopLimit = 5_000;

/** Creates an empty temporary folder and returns its path with symlinks resolved. */
export function scratchFolder(): string {
  return realpathSync(mkdtempSync(path.join(tmpdir(), 'netsplit-e2e-')));
}

/** Starts the server and waits until it listens. Rejects with its output if it exits or times out. */
export async function startServer({ profile, forExtensionTests, asksForTrust, withChat }: StartOptions): Promise<Server> {
  const { node, server } = installation();
  const scratch = scratchFolder();
  mkdirSync(profile.extensions, { recursive: true });
  const socket = path.join(scratch, 'server.sock');
  const [program = '', ...args] = [
    ...(withChat ? withoutNetwork : []),
    node,
    ...v8Flags,
    ...['--require', path.resolve('test/e2e/host/parent-watch.cjs'), server],
    ...(withChat ? ['--socket-path', socket] : ['--host', '127.0.0.1', '--port', '0']),
    ...['--without-connection-token', '--accept-server-license-terms'],
    ...['--server-data-dir', path.join(scratch, 'server'), '--user-data-dir', profile.userData, '--extensions-dir', profile.extensions],
    ...['--builtin-extensions-dir', linkBuiltIns(server, path.join(scratch, 'built-in'), [...builtIns, ...(withChat ? chatBuiltIns : [])])],
    ...['--disable-telemetry', '--disable-experiments', '--disable-getting-started-override'],
    ...(asksForTrust ? [] : ['--disable-workspace-trust']),
    ...['--force-disable-user-env', '--disable-file-downloads', '--disable-websocket-compression'],
    ...(forExtensionTests ? ['--enable-smoke-test-driver'] : []),
  ];
  // `detached` creates a process group, so the extension host and language servers can be killed with the server.
  const child = spawn(program, args, { cwd: scratch, env: environment(scratch), stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  const relay = withChat ? await relayTo(socket) : undefined;
  const stop = async () => {
    relay?.close();
    await endGroup(child);
    rmSync(scratch, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
  };
  try {
    const address = await listeningAddress(child, () => output);
    const port = relay ? (relay.address() as AddressInfo).port : address;
    return { origin: `http://127.0.0.1:${port}`, output: () => output, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Installs an extension as a user does, from its VSIX. */
export async function installExtension(vsix: string, profile: Profile): Promise<void> {
  const { node, server } = installation();
  const scratch = scratchFolder();
  const folders = ['--server-data-dir', scratch, '--user-data-dir', profile.userData, '--extensions-dir', profile.extensions];
  try {
    await promisify(execFile)(node, [server, '--accept-server-license-terms', ...folders, '--install-extension', vsix], {
      env: environment(scratch),
    });
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** The address of a workbench page. */
export function pageAddress({ origin }: Server, { folder, workspace, payload = [] }: OpenTarget): string {
  const query = new URLSearchParams();
  if (workspace) query.set('workspace', workspace);
  else if (folder) query.set('folder', folder);
  else query.set('ew', 'true');
  if (payload.length > 0) query.set('payload', JSON.stringify(payload));
  return `${origin}/?${query}`;
}

/** Returns the `vscode-remote:` URI by which the workbench refers to a local file. */
export function remoteUri({ origin }: Server, file: string): string {
  return `vscode-remote://${new URL(origin).host}${encodeURI(file)}`;
}

/** Lets the browser reach a server in another network namespace. */
async function relayTo(socket: string): Promise<Listener> {
  const relay = createServer({ noDelay: true }, (client) => pipeline(client, connect(socket), client, () => undefined));
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  return relay;
}

function linkBuiltIns(server: string, folder: string, names: readonly string[]): string {
  mkdirSync(folder);
  for (const name of names) symlinkSync(path.resolve(server, '../../extensions', name), path.join(folder, name));
  return folder;
}

function installation(): Installation {
  const found = findInstallation();
  if (!found) throw new Error('There is no VS Code server: run npm run test:all, which installs it first.');
  return found;
}

/** Drops ELECTRON_* and VSCODE_* variables, which would attach this server to a VS Code that the tests were started from. */
function environment(scratch: string): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(([name]) => !/^(?:ELECTRON|VSCODE)_/.test(name));
  // An empty extension gallery prevents network requests. XDG_RUNTIME_DIR puts sockets in the scratch folder.
  // XDG_CACHE_HOME keeps the language server's results out of the user's cache.
  return { ...Object.fromEntries(own), EXTENSIONS_GALLERY: '{}', XDG_RUNTIME_DIR: scratch, XDG_CACHE_HOME: path.resolve('out/test/cache') };
}

/** Returns the port, or the socket's path. */
async function listeningAddress(child: ChildProcess, output: () => string): Promise<string> {
  const silence = AbortSignal.timeout(startLimit);
  const ended = new AbortController();
  child.once('exit', () => ended.abort());
  const signal = AbortSignal.any([silence, ended.signal]);
  try {
    for (;;) {
      const address = /Extension host agent listening on (\S+)/.exec(output())?.[1];
      if (address !== undefined) return address;
      await once(child.stdout ?? child, 'data', { signal });
    }
  } catch {
    throw new Error(`VS Code's server ${silence.aborted ? `does not listen after ${startLimit} ms` : 'ended'}:\n${output()}`);
  }
}

async function endGroup({ pid }: ChildProcess): Promise<void> {
  if (pid === undefined) return;
  const forced = Date.now() + stopLimit;
  signalGroup(pid, 'SIGTERM');
  while (signalGroup(pid, 0)) {
    if (Date.now() > forced) signalGroup(pid, 'SIGKILL');
    await delay(50);
  }
}

/** Signals the process group, and returns whether it still had a process. */
function signalGroup(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-pid, signal);
  } catch {
    return false;
  }
}
