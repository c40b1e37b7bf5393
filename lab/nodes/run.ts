/** The resources of one lab run: its temporary directory and its child processes. */
import { mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import { getOrCreate } from '../../core/text/collections';
import { LabError } from '../error';
import { allowFlagOf, type BlockedAccess, blockedAccessAdvice } from '../history/fence';
import { type Command, type Environment, startChild } from './child';
import { createRunDirectory, remove } from './directories';
import { type Permissions, permissionsOf } from './permissions';
import { ProjectSecrets } from './secrets';
import { Vm } from './vm';

/** Receives the name of a slow stage, or a notice, which does not end the current stage. */
export type Progress = (message: string, kind?: 'notice') => void;

/**
 * The longest `TMPDIR` to give a node, in bytes. It is the usual length on macOS, and leaves room for a Unix socket's name within the
 * 104-byte path limit.
 */
const maxTemporaryPath = 48;

export class ServerReached extends Error {
  constructor(address: string) {
    super(`the server at ${address}`);
  }
}

export class Run {
  readonly directory: string;
  readonly notices: string[] = [];
  readonly secrets = new ProjectSecrets();
  /** Aborted once a VM has connected to a server of this machine that is not the lab's. The reason is a `ServerReached`. */
  readonly serverReached = new AbortController();
  #shortDirectory: string | undefined;
  #temporaries = 0;
  readonly #shared = new Map<string, string>();
  readonly #blocked: BlockedAccess[] = [];
  readonly #abort = new AbortController();
  readonly #stops = new Set<() => Promise<unknown>>();
  readonly #releases: (() => void)[] = [];
  /** Aborted when the run ends, fails or is interrupted. */
  readonly signal: AbortSignal = this.#abort.signal;

  constructor(
    readonly env: Environment,
    /** The lab's part of the user's cache directory. */
    readonly cache: string,
    readonly progress: Progress,
    readonly permissions: Permissions = permissionsOf({}),
    private readonly onBlocked?: (access: BlockedAccess) => void,
  ) {
    this.directory = createRunDirectory(env.TMPDIR || tmpdir());
  }

  /** Prints a note about a limitation of the run, once, and keeps it for the report. */
  notice(text: string): void {
    if (this.notices.includes(text)) return;
    this.notices.push(text);
    this.progress(text, 'notice');
  }

  /** Records an access that the default fence blocked, once for each flag that would allow it. */
  noteBlocked(access: BlockedAccess): void {
    if (this.#blocked.some((each) => allowFlagOf(each) === allowFlagOf(access))) return;
    this.#blocked.push(access);
    this.onBlocked?.(access);
  }

  /** Puts the blocked accesses in front of an error's message, since they may have caused it. */
  explain(error: unknown): unknown {
    if (error instanceof LabError && this.#blocked.length > 0 && !error.hasFenceAdvice) {
      error.message = `${blockedAccessAdvice(this.#blocked)} Try that first, since that may be why ${error.message}`;
      error.hasFenceAdvice = true;
    }
    return error;
  }

  /** The directories that hold all of the run's files. */
  get directories(): readonly string[] {
    return [this.directory, ...(this.#shortDirectory ? [this.#shortDirectory] : [])];
  }

  /** Like `temporaryDirectory`, but the same one for each call with this name. */
  sharedDirectory(name: string): string {
    return getOrCreate(this.#shared, name, () => this.temporaryDirectory());
  }

  /** Creates a `TMPDIR` for a node. If the path would be too long for a Unix socket, tries a directory under `/tmp` instead. */
  temporaryDirectory(): string {
    const name = (this.#temporaries++).toString(36);
    const isShort = Buffer.byteLength(path.join(this.directory, name)) <= maxTemporaryPath;
    const directory = path.join(isShort ? this.directory : (this.#shortDirectory ??= this.#createShortDirectory()), name);
    mkdirSync(directory);
    return directory;
  }

  #createShortDirectory(): string {
    // Keep the `/tmp` prefix: on macOS the resolved path is longer.
    return tryOrUndefined(() => path.join('/tmp', path.basename(createRunDirectory('/tmp')))) ?? this.directory;
  }

  /** Stops every process of the run. Pending and future requests are rejected with `reason`. */
  abort(reason: unknown): void {
    this.#abort.abort(reason);
    for (const stop of this.#stops) void stop();
  }

  /** Runs a program to its end. */
  async execute(command: Command): Promise<{ readonly status: number | null; readonly output: string }> {
    this.signal.throwIfAborted();
    const child = startChild(command);
    this.#own(child.exited, child.kill);
    const status = await child.exited;
    this.signal.throwIfAborted();
    return { status, output: child.output() };
  }

  /** Starts a VM that stops with the run. */
  startVm(title: string, command: Command): Vm {
    this.signal.throwIfAborted();
    const vm = new Vm(title, command);
    this.secrets.watch(vm);
    this.#own(vm.exited, () => {
      vm.fail(this.signal.reason);
      void vm.stop();
    });
    return vm;
  }

  /** Aborts, and waits until every process has ended. */
  async stop(reason: unknown): Promise<void> {
    this.#abort.abort(reason);
    await Promise.all([...this.#stops].map((stop) => stop()));
  }

  /** `release` runs when the run's directory is removed. */
  atEnd(release: () => void): void {
    this.#releases.push(release);
  }

  removeDirectory(): void {
    for (const release of this.#releases.splice(0)) release();
    remove(this.directory);
    if (this.#shortDirectory) remove(this.#shortDirectory);
  }

  #own(exited: Promise<unknown>, end: () => void): void {
    const stop = () => {
      end();
      return exited;
    };
    this.#stops.add(stop);
    void exited.then(() => this.#stops.delete(stop));
  }
}
