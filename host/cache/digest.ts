/** SHA-256 digests for file contents, and a fast hash for the answers to recorded queries. */
import { createHash } from 'node:crypto';
import { countSteps } from '../../core/elixir/step-budget';

/** In hex digits, so 128 bits. */
export const digestLength = 32;

export function digestOf(...parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part.length} `).update(part);
  return hash.digest('hex').slice(0, digestLength);
}

/** A 64-bit hash. That suffices, because it is only compared with the hash of the previous answer to the same query. */
export type Hash = readonly [number, number];

/** The running state of `hashOf`. Module state is safe here: `hashOf` only reads data, so it is never re-entered. */
let [hashHigh, hashLow] = [0, 0];

/**
 * Hashes plain data by content. A run hashes tens of thousands of small values, for which serialising and SHA-256 take several times as
 * long.
 */
export function hashOf(data: unknown): Hash {
  hashHigh = 0x6a09e667;
  hashLow = 0x3c6ef372;
  hashValue(data);
  return [hashHigh, hashLow];
}

/**
 * Mixes a header (kind and size) and then the text into the hash. The header is negative, so it cannot equal a character code. The loop
 * calls no helper, because `check` runs with V8's inlining off.
 */
function mixIntoHash(kind: number, size: number, text: string): void {
  let a = hashHigh;
  let b = hashLow;
  for (let at = -1; at < text.length; at++) {
    const unit = at < 0 ? ~(size * 8 + kind) : text.charCodeAt(at);
    a = Math.imul(a ^ unit, 0x9e3779b1);
    a ^= a >>> 15;
    b = Math.imul(b ^ unit, 0x85ebca77);
    b ^= b >>> 13;
  }
  hashHigh = a;
  hashLow = b;
}

function hashItems(kind: number, items: readonly unknown[]): void {
  countSteps();
  mixIntoHash(kind, items.length, '');
  for (let at = 0; at < items.length; at++) hashValue(items[at]);
}

function hashValue(value: unknown): void {
  if (typeof value === 'string') mixIntoHash(0, value.length, value);
  else if (typeof value === 'function') throw new Error('A function has no hash.');
  else if (Array.isArray(value)) hashItems(2, value);
  else if (value instanceof Map || value instanceof Set) hashItems(3, [...value]);
  else if (typeof value === 'object' && value !== null && !(value instanceof RegExp)) hashFields(value);
  else {
    const text = String(value);
    mixIntoHash(1, text.length, text);
  }
}

function hashFields(value: object): void {
  countSteps();
  mixIntoHash(4, 0, '');
  for (const key in value) {
    mixIntoHash(5, key.length, key);
    hashValue(value[key as keyof object]);
  }
  mixIntoHash(6, 0, '');
}
