/**
 * The interface between the engine and a protocol. Each node keeps its state in a closure, and uses its `Host` for time and I/O. Nodes are
 * numbered from 0.
 */
import type { ClientCommand, NodeDetails } from './types';

/** A client's request on its way through the cluster. */
export interface PendingRequest extends ClientCommand {
  readonly id: number;
}

export interface Host<Message> {
  readonly self: number;
  /** How many machines there are; a database is the last one. */
  readonly size: number;
  /** True at the start of the run, when all nodes are up and connected. False after a restart. */
  readonly first: boolean;
  name(node: number): string;
  /** Milliseconds since this VM started, subject to clock drift. */
  monotonic(): number;
  /** The wall clock: it may be wrong. */
  wall(): number;
  /** Drops the message if the target is not connected. */
  send(to: number, message: Message): void;
  /** Calls back after so many milliseconds on this node's clock, unless this node crashes or the returned function is called. */
  after(delay: number, act: () => void): () => void;
  /** A whole number from `low` to `high`, both included. */
  random(low: number, high: number): number;
  /** Returns the connected peers, like `Node.list/0`. */
  connected(): readonly number[];
  /** Confirms a request. `value` is the result of a read, the value that a remove deleted, or the new holder after a `take`. */
  accept(request: PendingRequest, value?: string): void;
  /** Rejects a request, for example because the key is already taken. */
  decline(request: PendingRequest, reason: string): void;
  fail(request: PendingRequest, reason: string): void;
  /** Hands a request to another node. The response goes to the node that the client originally asked. */
  forward(request: PendingRequest, to: number): void;
  /** `hold` and `release` record that this node starts or stops holding an exclusive key. */
  hold(key: string): void;
  release(key: string): void;
  /** Logs an event in the trace, prefixed with the node's name. */
  note(text: string): void;
}

/** One running node. */
export interface Replica<Message, Disk = undefined> {
  receive(from: number, message: Message): void;
  request(request: PendingRequest): void;
  nodeUp?(peer: number): void;
  nodeDown?(peer: number): void;
  /** Returns the state that survives a crash. Absent for in-memory protocols. */
  disk?(): Disk;
  view(): {
    readonly role: string;
    readonly active?: boolean;
    readonly data?: ReadonlyMap<string, string>;
    readonly leader?: number | undefined;
    readonly term?: number;
  };
  /** Returns the replicated log, if the protocol has one. */
  log?(): Pick<NodeDetails, 'term' | 'log' | 'committed'>;
}

/** Chosen values of a protocol's options. */
export type Options = Readonly<Record<string, string>>;

export interface Protocol<Message, Disk = undefined> {
  /** Set if the last machine is a database outside the Erlang cluster. */
  readonly database?: true;
  start(host: Host<Message>, options: Options, disk: Disk | undefined): Replica<Message, Disk>;
}

/** Applies a request to `values`. Returns the reason if it is rejected. */
export function apply(values: Map<string, string>, { do: what, key, value }: ClientCommand): string | undefined {
  const before = values.get(key);
  if (what === 'take' && before !== undefined && before !== value) return `${before} has it`;
  if (what === 'add') values.set(key, sum(before ?? '0', value || '1'));
  else if (what === 'remove') values.delete(key);
  else if (what !== 'read') values.set(key, value);
  return undefined;
}

/** Adds two numeric strings. Exact for integers of any size. */
export function sum(a: string, b: string): string {
  return String([a, b].every((text) => /^-?\d+$/.test(text)) ? BigInt(a) + BigInt(b) : Number(a) + Number(b));
}

/** Applies a request and responds to the client. */
export function serve(host: Pick<Host<never>, 'accept' | 'decline'>, values: Map<string, string>, request: PendingRequest): void {
  const refusal = apply(values, request);
  if (refusal === undefined) host.accept(request, values.get(request.key));
  else host.decline(request, refusal);
}
