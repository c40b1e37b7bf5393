/** Decodes a log's bytes into text incrementally, without Node APIs. */
import { Gunzip } from 'fflate/browser';
import type { Decoder } from '../../../core/text/encoding';
import { logDecoderFor } from '../../../doctor/log/decoder';

/** The returned decoder throws an Error that starts with `name` if the bytes are not text or the gzip data is damaged. */
export function createDecoder(name: string, isGzip: boolean): (bytes: Uint8Array, isLast: boolean) => string {
  let decoder: Decoder | undefined;
  const decode = (bytes: Uint8Array): string => {
    if (bytes.length === 0) return '';
    if (!decoder) {
      const found = logDecoderFor(bytes);
      // Keep only the reason's first sentence: the rest is advice for the CLI.
      if ('reason' in found) throw new Error(`${name} is ${found.reason.split('. ')[0]}. Convert it to plain text first.`);
      decoder = found;
    }
    return decoder.decode(bytes, { stream: true });
  };
  if (!isGzip) return decode;
  const inflated: Uint8Array[] = [];
  const gunzip = new Gunzip((bytes) => inflated.push(bytes));
  return (bytes, isLast) => {
    try {
      gunzip.push(bytes, isLast);
    } catch {
      throw new Error(`${name}: the gzip data is damaged or incomplete.`);
    }
    return inflated.splice(0).map(decode).join('');
  };
}
