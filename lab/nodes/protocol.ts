/**
 * The messages of the control channel. Requests go to the agent in Erlang's external term format, so that it needs no JSON parser; replies and
 * events come back as JSON.
 */

/** A public function of the agent that takes one map. `Argument` and `Reply` exist only for the type checker. */
export interface Request<Argument, Reply> {
  readonly module: string;
  readonly name: string;
  readonly types?: (argument: Argument) => Reply;
}

/** An event that the agent sends with `Netsplit.Control.emit(name, data)`. */
export interface Event<Data> {
  readonly name: string;
  readonly type?: Data;
}

export type NoArgument = Record<string, never>;

/** Declares an agent call: `request<{ code: string }, string>('Netsplit.Node', 'eval')` is `Netsplit.Node.eval(%{code: code})`. */
export function request<Argument extends object = NoArgument, Reply = unknown>(module: string, name: string): Request<Argument, Reply> {
  return { module, name };
}

export function event<Data>(name: string): Event<Data> {
  return { name };
}

/** Objects become maps with atom keys, and a `Map` keeps string keys. Strings and buffers become binaries; `null` and `undefined` become `nil`. */
export function encodeTerm(value: unknown): Buffer {
  const parts: Uint8Array[] = [Buffer.of(131)];
  const header = (tag: number, size: number) => {
    const bytes = Buffer.of(tag, 0, 0, 0, 0);
    bytes.writeInt32BE(size, 1);
    parts.push(bytes);
  };
  const atom = (name: string) => {
    const bytes = Buffer.from(name);
    parts.push(Buffer.of(118, bytes.length >> 8, bytes.length & 255), bytes);
  };
  const number = (n: number) => {
    if (n === (n | 0)) return header(98, n);
    const isInteger = Number.isSafeInteger(n);
    const bytes = Buffer.alloc(8);
    if (isInteger) bytes.writeBigUInt64LE(BigInt(Math.abs(n)));
    else bytes.writeDoubleBE(n);
    parts.push(isInteger ? Buffer.of(110, 8, Number(n < 0)) : Buffer.of(70), bytes);
  };
  const term = (item: unknown): void => {
    if (item === null || item === undefined) atom('nil');
    else if (typeof item === 'boolean') atom(String(item));
    else if (typeof item === 'number') number(item);
    else if (typeof item === 'string') term(Buffer.from(item));
    else if (item instanceof Uint8Array) {
      header(109, item.length);
      parts.push(item);
    } else if (Array.isArray(item)) {
      if (item.length > 0) header(108, item.length);
      for (const element of item) term(element);
      parts.push(Buffer.of(106));
    } else {
      const entries = item instanceof Map ? [...item] : Object.entries(item);
      header(116, entries.length);
      for (const [key, element] of entries) {
        (item instanceof Map ? term : atom)(key);
        term(element);
      }
    }
  };
  term(value);
  return Buffer.concat(parts);
}
