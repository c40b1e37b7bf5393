/** Reads the `data.pack` file of `Netsplit.Record.Log`. Each entry is an MD5, a 32-bit size and the content. */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';

type Index = ReadonlyMap<string, { readonly start: number; readonly size: number }>;

const md5Bytes = 16;

/** Reads pack entries by MD5. The index is built once, so read only after the tests have ended. */
export class Pack {
  #index: Index | undefined;

  constructor(private readonly file: string) {}

  read(name: string): Buffer | undefined {
    this.#index ??= existsSync(this.file) ? this.#opened(indexOf) : new Map();
    const entry = this.#index.get(name);
    if (!entry) return undefined;
    const content = Buffer.alloc(entry.size);
    this.#opened((descriptor) => readSync(descriptor, content, 0, entry.size, entry.start));
    return content;
  }

  #opened<T>(use: (descriptor: number) => T): T {
    const descriptor = openSync(this.file, 'r');
    try {
      return use(descriptor);
    } finally {
      closeSync(descriptor);
    }
  }
}

function indexOf(descriptor: number): Index {
  const index = new Map<string, { start: number; size: number }>();
  const header = Buffer.alloc(md5Bytes + 4);
  for (let at = 0; readSync(descriptor, header, 0, header.length, at) === header.length;) {
    const entry = { start: at + header.length, size: header.readUInt32BE(md5Bytes) };
    index.set(header.toString('hex', 0, md5Bytes), entry);
    at = entry.start + entry.size;
  }
  return index;
}
