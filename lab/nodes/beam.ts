/** Reads and writes the chunks of a `.beam` file. */
import { inflateSync } from 'node:zlib';

export type Chunks = ReadonlyMap<string, Buffer>;

const alignToFourBytes = (size: number) => Math.ceil(size / 4) * 4;

export function chunksOf(beam: Buffer): Chunks {
  const chunks = new Map<string, Buffer>();
  for (let at = 12; at < beam.length;) {
    const size = beam.readUInt32BE(at + 4);
    chunks.set(beam.toString('latin1', at, at + 4), beam.subarray(at + 8, at + 8 + size));
    at += 8 + alignToFourBytes(size);
  }
  return chunks;
}

export function beamOf(chunks: Chunks): Buffer {
  const framed = (name: string, content: Buffer) => {
    const frame = Buffer.alloc(8 + alignToFourBytes(content.length));
    frame.write(name, 'latin1');
    frame.writeUInt32BE(content.length, 4);
    content.copy(frame, 8);
    return frame;
  };
  return framed('FOR1', Buffer.concat([Buffer.from('BEAM'), ...[...chunks].map(([name, content]) => framed(name, content))]));
}

/** Returns a module's string table followed by its uncompressed literal table. */
export function constantsOf(chunks: Chunks): Buffer {
  const [strings = Buffer.alloc(0), literals = Buffer.alloc(4)] = [chunks.get('StrT'), chunks.get('LitT')];
  // Since OTP 28 the literals are not compressed, and their size is given as 0.
  return Buffer.concat([strings, literals.readUInt32BE(0) > 0 ? inflateSync(literals.subarray(4)) : literals]);
}
