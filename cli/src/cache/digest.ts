/** Digests of files, and hashes of answers. */
import { createHash } from 'node:crypto';
import { step } from '../../../core/elixir/step-budget';

/** 128 bits. */
export const digestLength = 32;

export function digestOf(...parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part.length} `).update(part);
  return hash.digest('hex').slice(0, digestLength);
}

/** 64 bits. One is only ever compared with that of the earlier answer to the same question. */
export type Hash = readonly [number, number];

/** Of plain data, by its content. A run has tens of thousands of small answers, for which serialising and SHA-256 take several times as long. */
export function hashOf(data: unknown): Hash {
  let [high, low] = [0x6a09e667, 0x3c6ef372];
  const mix = (unit: number): void => {
    high = Math.imul(high ^ unit, 0x9e3779b1);
    high ^= high >>> 15;
    low = Math.imul(low ^ unit, 0x85ebca77);
    low ^= low >>> 13;
  };
  // Each value begins with its kind and size, which are negative so that no character is taken for them.
  const addText = (kind: number, text: string): void => {
    mix(~(text.length * 8 + kind));
    for (let at = 0; at < text.length; at++) mix(text.charCodeAt(at));
  };
  const addAll = (kind: number, items: readonly unknown[]): void => {
    step();
    mix(~(items.length * 8 + kind));
    for (const item of items) add(item);
  };
  const add = (value: unknown): void => {
    if (typeof value === 'string') addText(0, value);
    else if (typeof value === 'function') throw new Error('A function has no hash.');
    else if (typeof value !== 'object' || value === null || value instanceof RegExp) addText(1, String(value));
    else if (Array.isArray(value)) addAll(2, value);
    else if (value instanceof Map || value instanceof Set) addAll(3, [...value]);
    else {
      addAll(4, Object.keys(value));
      addAll(5, Object.values(value));
    }
  };
  add(data);
  return [high, low];
}
