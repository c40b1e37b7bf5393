/** Streams a log into a reader as text: plain or gzip, UTF-8 or UTF-16. */
import { createReadStream } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import type { Diagnosis } from '../../../doctor/diagnosis';
import { type Doctor, doctorRules, type KnownProject, ProbeOutputError } from '../../../doctor/doctor';
import { headSize, logDecoderFor } from '../../../doctor/log/decoder';
import { reasonOf } from '../../../host/disk';
import { Failure } from '../failure';

type ByteStream = AsyncIterable<Buffer>;

export const bytesOfFile = (file: string): ByteStream => createReadStream(file);

/** Passes the bytes through, calling `onRead` with the running total. */
export async function* withByteCount(source: ByteStream, onRead: (bytes: number) => void): ByteStream {
  let total = 0;
  for await (const bytes of source) {
    total += bytes.length;
    onRead(total);
    yield bytes;
  }
}

/**
 * Decodes `source` and passes the text to `push`. Returns whether it had anything but white space. On unreadable input, throws a `Failure`
 * that starts with `shown`.
 */
export async function streamText(source: ByteStream, shown: string, push: (text: string) => void): Promise<boolean> {
  try {
    let { head, all } = await peek(source);
    if (head.toString('hex', 0, 2) === '1f8b') ({ head, all } = await peek(pipeline(Readable.from(all), createGunzip(), () => undefined)));
    const decoder = logDecoderFor(head);
    if ('reason' in decoder) throw new Failure(`${shown} is ${decoder.reason}.`);
    let hasText = false;
    for await (const bytes of all) {
      const text = decoder.decode(bytes, { stream: true });
      hasText ||= /\S/.test(text);
      push(text);
    }
    return hasText;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw new Failure(`${shown}: ${code.startsWith('Z_') ? 'the gzip data is damaged or incomplete' : reasonOf(error)}.`);
  }
}

/** Ends the input and returns the diagnosis. Throws a `Failure` if the input has incomplete output of the probe script. */
export function finishReading(reader: Doctor, project: KnownProject | undefined): Diagnosis {
  return withProbeErrors(() => reader.finish(project));
}

/** Returns the rules whose findings the diagnosis will show. Without a reader, that is a diagnosis of the files alone. */
export const rulesToShow = (reader: Doctor | undefined): readonly string[] => (reader ? withProbeErrors(reader.rules) : doctorRules());

function withProbeErrors<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw error instanceof ProbeOutputError ? new Failure(error.message) : error;
  }
}

async function peek(source: ByteStream): Promise<{ readonly head: Buffer; readonly all: ByteStream }> {
  const iterator = source[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < headSize) {
    const { done, value } = await iterator.next();
    if (done) break;
    head = Buffer.concat([head, value]);
  }
  async function* all(): AsyncGenerator<Buffer> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { head: head.subarray(0, headSize), all: all() };
}
