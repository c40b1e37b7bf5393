/** SHA-256 (FIPS 180-4). Baselines store these hashes, and a browser has no synchronous API for them. */
import { encodeText } from './encoding';

const primes: number[] = [];
for (let n = 2; primes.length < 64; n++) if (primes.every((prime) => n % prime !== 0)) primes.push(n);

const fractionBits = (value: number): number => ((value % 1) * 2 ** 32) | 0;
const initialState = primes.slice(0, 8).map((prime) => fractionBits(Math.sqrt(prime)));
const roundConstants = primes.map((prime) => fractionBits(Math.cbrt(prime)));

const rotate = (word: number, bits: number): number => (word >>> bits) | (word << (32 - bits));

/** The hash of the text's UTF-8 bytes, in hexadecimal. */
export function sha256(text: string): string {
  const bytes = encodeText(text);
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64);
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  const message = new DataView(padded.buffer);
  message.setBigUint64(padded.length - 8, BigInt(bytes.length * 8));
  let state = initialState;
  for (let offset = 0; offset < padded.length; offset += 64) state = compress(state, scheduleAt(message, offset));
  return state.map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('');
}

function scheduleAt(message: DataView, offset: number): readonly number[] {
  const words = Array.from({ length: 16 }, (_, index) => message.getInt32(offset + 4 * index));
  const back = (distance: number): number => words[words.length - distance] as number;
  while (words.length < 64) {
    const sigma0 = rotate(back(15), 7) ^ rotate(back(15), 18) ^ (back(15) >>> 3);
    const sigma1 = rotate(back(2), 17) ^ rotate(back(2), 19) ^ (back(2) >>> 10);
    words.push((back(16) + sigma0 + back(7) + sigma1) | 0);
  }
  return words;
}

function compress(state: readonly number[], schedule: readonly number[]): number[] {
  let [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = state;
  for (const [round, word] of schedule.entries()) {
    const t1 = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + (roundConstants[round] as number) + word;
    const t2 = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    [a, b, c, d, e, f, g, h] = [(t1 + t2) | 0, a, b, c, (d + t1) | 0, e, f, g];
  }
  return [a, b, c, d, e, f, g, h].map((word, index) => (word + (state[index] as number)) | 0);
}
