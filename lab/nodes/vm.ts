/** An Erlang VM with the agent in it, and its control channel. The VM halts when the channel closes. */
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { tryOrUndefined } from '../../core/text/attempt';
import { excerpt, LabError } from '../error';
import { isAgentCrash } from './agent-crash';
import { type Child, type Command, startChild } from './child';
import { type Event, encodeTerm, type Request } from './protocol';

/** A function of the agent raised, exited or threw. */
export class AgentError extends LabError {
  constructor(
    message: string,
    /** The formatted stack trace. */
    readonly trace: string,
  ) {
    super(message);
  }

  /** For an error in the user's code: the message with its frames, without those of the agent and the runtime. */
  get withFrames(): string {
    const isShown = (line: string) =>
      line.trim() !== '' && !/\bNetsplit\.|^\s*\((?:elixir|stdlib|kernel|erts) |^\s*erl_eval\.erl:/.test(line);
    return [this.message, ...this.trace.split('\n').filter(isShown)].join('\n');
  }
}

/** A bug in the agent itself. Pass it on without advice about the user's code. */
export class AgentCrash extends AgentError {
  override readonly name = 'AgentCrash';
}

function agentErrorOf(message: string, trace: string): AgentError {
  const report = `${message}\n${trace}`;
  if (!isAgentCrash(report)) return new AgentError(message, trace);
  return new AgentCrash(`Netsplit's agent crashed. Report this as a bug in Netsplit, with the lines below.${excerpt(report)}`, trace);
}

/** Whether a request failed for a reason that the user's code or configuration can explain. */
export const isUserError = (error: unknown): error is AgentError => error instanceof AgentError && !(error instanceof AgentCrash);

/** A request got no reply within its timeout. The function may still be running. */
export class TimeoutError extends LabError {}

type Message =
  | { readonly id: number; readonly ok: unknown }
  | { readonly id: number; readonly error: string; readonly trace: string }
  | { readonly event: string; readonly data: unknown };

/** `erl` flags that disable busy waiting: an idle scheduler that spins takes CPU from the other VMs. */
export const noBusyWaitFlags = '+sbwt none +sbwtdcpu none +sbwtdio none';

/** How long a halting VM gets before it is killed. Allows time to drop a database. */
const stopTimeoutMs = 15_000;

export class Vm {
  readonly #child: Child;
  readonly #requests: Writable;
  readonly #pending = new Map<number, { resolve(value: never): void; reject(error: Error): void }>();
  readonly #listeners = new Map<string, Set<(data: never) => void>>();
  readonly #withRealPaths: (text: string) => string;
  #lastId = 0;
  #hasSpoken = false;
  #failure: Error | undefined;
  /** The exit status; `null` after a signal. */
  readonly exited: Promise<number | null>;

  /** `title` names the VM in error messages, such as "node a". */
  constructor(
    readonly title: string,
    command: Command,
  ) {
    const { trees = [] } = command;
    const without = (prefixes: readonly string[]) => (text: string) =>
      prefixes.reduce((rest, tree) => rest.replaceAll(`${tree}/`, '/'), text);
    const inJson = without(trees.map((tree) => JSON.stringify(tree).slice(1, -1)));
    this.#withRealPaths = without(trees);
    this.#child = startChild(command);
    this.#requests = this.#child.process.stdio[3] as Writable;
    createInterface({ input: this.#child.process.stdio[4] as Readable })
      .on('line', (line) => this.#receive(inJson(line)))
      .on('error', () => {});
    this.exited = this.#child.exited.then((status) => {
      this.fail(new LabError(`${title} exited unexpectedly${status === null ? '' : ` with status ${status}`}.${excerpt(this.output())}`));
      return status;
    });
  }

  /** Runs the function in a new process of the VM. Replies and events arrive in the order in which the agent sent them. */
  call<Argument, Reply>({ module, name }: Request<Argument, Reply>, argument: Argument, timeoutMs?: number): Promise<Reply> {
    if (this.#failure) return Promise.reject(this.#failure);
    const id = ++this.#lastId;
    let timer: NodeJS.Timeout | undefined;
    return new Promise<Reply>((resolve, reject) => {
      const body = encodeTerm([id, `Elixir.${module}`, name, argument]);
      const size = Buffer.alloc(4);
      size.writeUInt32BE(body.length);
      this.#pending.set(id, { resolve, reject });
      this.#requests.write(Buffer.concat([size, body]));
      if (timeoutMs === undefined) return;
      timer = setTimeout(
        () => reject(new TimeoutError(`${this.title} did not answer ${module}.${name} within ${timeoutMs / 1000} s.`)),
        timeoutMs,
      );
    }).finally(() => {
      clearTimeout(timer);
      this.#pending.delete(id);
    });
  }

  /** Returns a function that removes the listener. */
  on<Data>({ name }: Event<Data>, listener: (data: Data) => void): () => void {
    const listeners = this.#listeners.get(name) ?? new Set();
    this.#listeners.set(name, listeners.add(listener));
    return () => void listeners.delete(listener);
  }

  /** Returns the tail of the VM's stdout and stderr. */
  output(): string {
    return this.#withRealPaths(this.#child.output());
  }

  /** Rejects all pending and future requests. If called again, the first error wins. */
  fail(error: Error): void {
    this.#failure ??= error;
    for (const { reject } of this.#pending.values()) reject(this.#failure);
  }

  /** Signals only the VM, not its process group: the watchdog in that group must keep running. */
  signal(name: 'SIGSTOP' | 'SIGCONT' | 'SIGTERM' | 'SIGKILL'): void {
    // A suspended VM could not halt.
    if (name !== 'SIGSTOP' || !this.#requests.writableEnded) this.#child.process.kill(name);
  }

  /** Halts the VM without stopping its applications. */
  async stop(): Promise<void> {
    this.fail(new LabError(`${this.title} was stopped.`));
    this.#requests.end();
    this.signal('SIGCONT');
    // A VM that is still booting has nothing to clean up, and would halt only after its boot, which is slow under load.
    const timer = setTimeout(() => this.#child.kill(), this.#hasSpoken ? stopTimeoutMs : 0);
    await this.exited;
    clearTimeout(timer);
  }

  #receive(line: string): void {
    this.#hasSpoken = true;
    const message = tryOrUndefined((): Message => JSON.parse(line));
    // The VM died in the middle of a line, which `exited` reports.
    if (message === undefined) return;
    if ('event' in message) for (const listener of this.#listeners.get(message.event) ?? []) listener(message.data as never);
    else if ('error' in message) this.#pending.get(message.id)?.reject(agentErrorOf(message.error, message.trace));
    else this.#pending.get(message.id)?.resolve(message.ok as never);
  }
}
