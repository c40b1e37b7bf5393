/** Derived data as bytes. What was decoded is not encoded again. */
import { deserialize, serialize } from 'node:v8';

const encodings = new WeakMap<object, Uint8Array>();

/** Throws unless the data is plain. */
export const encode = (data: unknown): Uint8Array => encodings.get(data as object) ?? serialize(data);

export function decode(bytes: Uint8Array): unknown {
  const data: unknown = deserialize(bytes);
  if (typeof data === 'object' && data !== null) encodings.set(data, bytes);
  return data;
}
