/** Turns the bytes of a user's file into text, in Node and in browsers. */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/** The encoding that a byte order mark names. */
export type ByteOrderMark = 'utf-8' | 'utf-16le' | 'utf-16be';

/** The text has no byte order mark. `reason` completes "the file is …". */
export type DecodeResult = { readonly text: string; readonly bom?: ByteOrderMark } | { readonly reason: string };

export interface Decoder {
  decode(bytes: Uint8Array, options?: { stream: boolean }): string;
}

// Node and browsers both have this class, but TypeScript's ES library does not declare it.
declare const TextDecoder: new (label: string, options?: { fatal: boolean }) => Decoder;

/** The decoder of the Encoding Standard for input that starts with `head`: UTF-8, unless a byte order mark says UTF-16. */
export const decoderFor = (head: Uint8Array, fatal = false): Decoder => new TextDecoder(getBOMEncoding(head) ?? 'utf-8', { fatal });

/** Decodes invalid bytes as U+FFFD, so the text must never be written back. */
export const decodeLossy = (bytes: Uint8Array): string => decoderFor(bytes).decode(bytes);

/** Refuses invalid bytes. */
export const decodeText = (bytes: Uint8Array): DecodeResult => decodeWith(decoderFor(bytes, true), bytes);

/**
 * Elixir source is UTF-8, and Netsplit's own files must be valid. Any other, such as a Dockerfile with a comment in Latin-1, is decoded
 * lossily: check it with `decodeText` before writing it back.
 */
export function decodeFile(path: string, bytes: Uint8Array): DecodeResult {
  if (/\.(?:json|race\.exs|drill\.exs)$/i.test(path)) return decodeText(bytes);
  if (!/\.(?:exs?|livemd)$/i.test(path)) return decodeWith(decoderFor(bytes), bytes);
  return isUtf16(getBOMEncoding(bytes)) ? { reason: 'not UTF-8, which Elixir requires' } : decodeText(bytes);
}

export const isUtf16 = (bom: ByteOrderMark | null | undefined): boolean => bom === 'utf-16le' || bom === 'utf-16be';

/** The text to save. Files are saved as UTF-8, with a byte order mark if they had that of UTF-8. */
export const withMark = (text: string, bom: ByteOrderMark | undefined): string => (bom === 'utf-8' ? `\uFEFF${text}` : text);

function decodeWith(decoder: Decoder, bytes: Uint8Array): DecodeResult {
  const bom = getBOMEncoding(bytes);
  const notText = { reason: 'binary, UTF-32, or UTF-16 without a byte order mark' };
  try {
    const text = decoder.decode(bytes);
    return text.includes('\0') ? notText : { text, ...(bom && { bom }) };
  } catch {
    const text = decodeLossy(bytes);
    const line = text.slice(0, text.indexOf('\uFFFD')).split('\n').length;
    return text.includes('\0') ? notText : { reason: `not ${isUtf16(bom) ? 'valid UTF-16' : 'UTF-8'} (invalid byte on line ${line})` };
  }
}
