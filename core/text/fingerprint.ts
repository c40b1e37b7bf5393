/** Tells at a glance that a text does not hold a word: a Bloom filter of its runs of four characters. */

import { changeBetween } from './positions';

export function fingerprintOf(text: string): Uint8Array {
  const bits = new Uint8Array(sizeFor(text));
  addRuns(bits, text, 0, text.length);
  return bits;
}

/** From the fingerprint of a text that differs little. What was deleted stays in it, which only costs a needless look. */
export function fingerprintAfter(before: { readonly text: string; readonly bits: Uint8Array }, text: string): Uint8Array {
  const { start, oldEnd, newEnd } = changeBetween(before.text, text);
  if (before.bits.length !== sizeFor(text) || oldEnd - start > text.length / 16) return fingerprintOf(text);
  const bits = before.bits.slice();
  addRuns(bits, text, Math.max(0, start - 3), Math.min(text.length, newEnd + 3));
  return bits;
}

const sizeFor = (text: string): number => 2 ** Math.ceil(Math.log2(text.length / 8 + 64));

function addRuns(bits: Uint8Array, text: string, start: number, end: number): void {
  for (let at = start, run = 0; at < end; at++) {
    run = (run << 8) | (text.charCodeAt(at) & 0xff);
    const bit = hashOf(run);
    (bits[(bit >> 3) & (bits.length - 1)] as number) |= 1 << (bit & 7);
  }
}

export function mayHold(bits: Uint8Array, word: string): boolean {
  for (let at = 0, run = 0; at < word.length; at++) {
    run = (run << 8) | (word.charCodeAt(at) & 0xff);
    const bit = hashOf(run);
    if (at >= 3 && ((bits[(bit >> 3) & (bits.length - 1)] as number) & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}

function hashOf(run: number): number {
  const mixed = Math.imul(run, 0x9e3779b1);
  return mixed ^ (mixed >>> 16);
}
