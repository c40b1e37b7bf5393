/** Detects a file's encoding (UTF-8 or UTF-16), and converts between bytes and text. Works in Node and in browsers. */

/** `-bom`: the file starts with a byte order mark. */
export type Encoding = 'utf-8' | 'utf-8-bom' | 'utf-16le' | 'utf-16le-bom' | 'utf-16be' | 'utf-16be-bom';

/** The text has no byte order mark. `reason` completes "the file is …". */
export type DecodeResult = { readonly text: string; readonly encoding: Encoding } | { readonly reason: string };

// Node and browsers both have these two classes, but TypeScript's ES library does not declare them.
declare const TextDecoder: new (label: string, options?: { fatal?: boolean; ignoreBOM?: boolean }) => { decode(bytes: Uint8Array): string };
declare const TextEncoder: new () => { encode(text: string): Uint8Array };

const utf8 = new TextDecoder('utf-8', { fatal: true });
const utf16 = new TextDecoder('utf-16le', { fatal: true });
const lossyUtf8 = new TextDecoder('utf-8');

/** Decodes UTF-8 and UTF-16. `encodeText` of the result gives the same bytes again. */
export function decodeText(bytes: Uint8Array): DecodeResult {
  if (startsWith(bytes, 0xff, 0xfe, 0, 0) || startsWith(bytes, 0, 0, 0xfe, 0xff)) return { reason: 'UTF-32, not UTF-8 or UTF-16' };
  const encoding = encodingOf(bytes);
  if (encoding === undefined) return { reason: 'binary' };
  try {
    const text = isUtf16(encoding) ? utf16.decode(encoding.startsWith('utf-16be') ? swapBytePairs(bytes) : bytes) : utf8.decode(bytes);
    return text.includes('\0') ? { reason: 'binary' } : { text, encoding };
  } catch {
    if (!isUtf16(encoding)) return { reason: `not UTF-8 (invalid byte on line ${firstInvalidLine(bytes)})` };
    return { reason: hasBom(encoding) ? 'not valid UTF-16' : 'binary' };
  }
}

/** Decodes invalid bytes as U+FFFD. Use it only for files that are never written back. */
export function decodeLossy(bytes: Uint8Array): string {
  const decoded = decodeText(bytes);
  return 'text' in decoded ? decoded.text : lossyUtf8.decode(bytes);
}

export function encodeText(text: string, encoding: Encoding = 'utf-8'): Uint8Array {
  const whole = hasBom(encoding) ? `\uFEFF${text}` : text;
  if (!isUtf16(encoding)) return new TextEncoder().encode(whole);
  const view = new DataView(new ArrayBuffer(whole.length * 2));
  const isLittleEndian = encoding.startsWith('utf-16le');
  for (let i = 0; i < whole.length; i++) view.setUint16(i * 2, whole.charCodeAt(i), isLittleEndian);
  return new Uint8Array(view.buffer);
}

export const isUtf16 = (encoding: Encoding = 'utf-8'): boolean => encoding.startsWith('utf-16');

export const hasBom = (encoding: Encoding = 'utf-8'): boolean => encoding.endsWith('-bom');

/** Detects the encoding. Returns undefined for binary data. */
function encodingOf(bytes: Uint8Array): Encoding | undefined {
  if (startsWith(bytes, 0xff, 0xfe)) return 'utf-16le-bom';
  if (startsWith(bytes, 0xfe, 0xff)) return 'utf-16be-bom';
  if (!bytes.includes(0)) return startsWith(bytes, 0xef, 0xbb, 0xbf) ? 'utf-8-bom' : 'utf-8';
  if (isMostlyAscii(bytes, true)) return 'utf-16le';
  return isMostlyAscii(bytes, false) ? 'utf-16be' : undefined;
}

/** Whether the bytes, read as UTF-16, are mostly ASCII and have no control characters except white space. */
function isMostlyAscii(bytes: Uint8Array, isLittleEndian: boolean): boolean {
  if (bytes.length % 2 !== 0 || bytes.length < 4) return false;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let ascii = 0;
  for (let at = 0; at < bytes.length; at += 2) {
    const unit = view.getUint16(at, isLittleEndian);
    if (unit < 0x09 || (unit > 0x0d && unit < 0x20)) return false;
    if (unit < 0x7f) ascii++;
  }
  return ascii > bytes.length / 4;
}

const startsWith = (bytes: Uint8Array, ...start: readonly number[]): boolean => start.every((byte, at) => bytes[at] === byte);

/** Converts big-endian UTF-16 to little-endian, because Node builds without full ICU cannot decode the former. */
const swapBytePairs = (bytes: Uint8Array): Uint8Array => Uint8Array.from(bytes, (byte, at) => bytes[at ^ 1] ?? byte);

function firstInvalidLine(bytes: Uint8Array): number {
  for (let line = 1, start = 0; ; line++) {
    const end = bytes.indexOf(0x0a, start);
    if (end < 0) return line;
    try {
      utf8.decode(bytes.subarray(start, end));
    } catch {
      return line;
    }
    start = end + 1;
  }
}
