/** Detects a log's encoding from its first bytes, or explains why it cannot be read. */

/** The number of bytes inspected to detect the format. */
export const headSize = 4096;

/** Unsupported formats, by their magic bytes in hex. */
const unsupportedFormats: readonly (readonly [magic: string, what: string])[] = [
  ['504b0304', 'a zip archive. Unpack it, or pipe it in with `unzip -p`'],
  ['28b52ffd', 'compressed with zstd. Pipe it in with `zstdcat`'],
  ['fd377a585a00', 'compressed with xz. Pipe it in with `xzcat`'],
  ['425a6839314159', 'compressed with bzip2. Pipe it in with `bzcat`'],
  ['4c504b5348485248', 'a binary journal. Pipe in the output of `journalctl --file`'],
  ['fffe0000', 'UTF-32, not UTF-8 or UTF-16'],
  ['0000feff', 'UTF-32, not UTF-8 or UTF-16'],
];

/** Returns the log's encoding or, if it is unreadable, a `reason` that completes "the file is …". */
export function logEncodingOf(bytes: Uint8Array): { readonly encoding: string } | { readonly reason: string } {
  const head = bytes.subarray(0, headSize);
  const start = [...head.subarray(0, 8)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  const format = unsupportedFormats.find(([magic]) => start.startsWith(magic));
  if (format) return { reason: format[1] };
  if (start.startsWith('fffe')) return { encoding: 'utf-16le' };
  if (start.startsWith('feff')) return { encoding: 'utf-16be' };
  const share = (matches: (byte: number, at: number) => boolean) => head.filter(matches).length / Math.max(head.length, 1);
  const [even, odd] = [0, 1].map((parity) => share((byte, at) => byte === 0 && at % 2 === parity)) as [number, number];
  if (odd > 0.35 && even < 0.05) return { encoding: 'utf-16le' };
  if (even > 0.35 && odd < 0.05) return { encoding: 'utf-16be' };
  // Ignore NUL bytes: a log truncated while open starts with them, and Docker's API puts some before each line.
  const isBinary = share((byte) => byte > 0 && byte < 0x20 && !'\b\t\n\r\x1b'.includes(String.fromCharCode(byte))) > 0.04;
  if (isBinary || start.startsWith('7f454c46') || start.startsWith('89504e47')) return { reason: 'binary, not a log' };
  return { encoding: 'utf-8' };
}
