/** Chooses the decoder of a log from its first bytes, or explains why it cannot be read. */
import { type Decoder, decodeLossy, decoderFor } from '../../core/text/encoding';

/** The number of bytes inspected to detect the format. */
export const headSize = 4096;

const notALog = 'binary, not a log';

/** Unsupported formats, by their magic bytes in hex. */
const unsupportedFormats: readonly (readonly [magic: string, what: string])[] = [
  ['504b0304', 'a zip archive. Unpack it, or pipe it in with `unzip -p`'],
  ['28b52ffd', 'compressed with zstd. Pipe it in with `zstdcat`'],
  ['fd377a585a00', 'compressed with xz. Pipe it in with `xzcat`'],
  ['425a6839314159', 'compressed with bzip2. Pipe it in with `bzcat`'],
  ['4c504b5348485248', 'a binary journal. Pipe in the output of `journalctl --file`'],
  ['7f454c46', notALog],
  ['89504e47', notALog],
  ['fffe0000', 'UTF-32, not UTF-8 or UTF-16'],
  ['0000feff', 'UTF-32, not UTF-8 or UTF-16'],
];

/** Returns the log's decoder or, if it is unreadable, a `reason` that completes "the file is …". */
export function logDecoderFor(bytes: Uint8Array): Decoder | { readonly reason: string } {
  const head = bytes.subarray(0, headSize);
  const start = [...head.subarray(0, 8)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  const format = unsupportedFormats.find(([magic]) => start.startsWith(magic));
  if (format) return { reason: format[1] };
  const text = decodeLossy(head);
  // Ignore NUL bytes: a log truncated while open starts with them, and Docker's API puts some before each line.
  const controls = [...text].filter((character) => character < ' ' && !'\0\b\t\n\r\x1b'.includes(character));
  return controls.length > 0.04 * text.length ? { reason: notALog } : decoderFor(head);
}
