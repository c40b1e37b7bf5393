/** Tells at a glance that a text does not hold a word: a Bloom filter of its runs of four characters. */

export function fingerprintOf(text: string): Uint8Array {
  const bits = new Uint8Array(2 ** Math.ceil(Math.log2(text.length / 8 + 64)));
  for (let at = 0, run = 0; at < text.length; at++) {
    run = (run << 8) | (text.charCodeAt(at) & 0xff);
    const bit = hashOf(run);
    (bits[(bit >> 3) & (bits.length - 1)] as number) |= 1 << (bit & 7);
  }
  return bits;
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
