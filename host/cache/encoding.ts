/** Serialises derived data. A decoded object remembers its bytes, so it is not serialised again. */
import { deserialize, serialize } from 'node:v8';

const bytesByDecodedObject = new WeakMap<object, Uint8Array>();

/** Throws if V8 cannot serialise the data, for example if it contains a function. */
export const encode = (data: unknown): Uint8Array => bytesByDecodedObject.get(data as object) ?? serialize(data);

export function decode(bytes: Uint8Array): unknown {
  const data: unknown = deserialize(bytes);
  if (typeof data === 'object' && data !== null) bytesByDecodedObject.set(data, bytes);
  return data;
}
