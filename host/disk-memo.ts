/**
 * Keeps results that are computed from the disk, with a digest of every file, listing and `stat` that was read for them. They are valid
 * while each of those reads gives the same answer, so a run that finds them parses nothing. Modification times play no part.
 */
import path from 'node:path';
import { getOrCreate } from '../core/text/collections';
import { digestOf } from './cache/digest';
import { createDataTest, secretsOf } from './cache/secrets';
import { type Disk, decode, disk, readRegularFile } from './disk';

const readers = { bytes: (file: string) => readRegularFile(file), list: disk.list, stat: disk.stat };

type ReadKind = keyof typeof readers;
type Answer<Kind extends ReadKind> = ReturnType<(typeof readers)[Kind]>;

export interface StoredMemo {
  readonly reads: readonly (readonly [kind: ReadKind, place: string, digest: string])[];
  /** By the digest of their inputs, oldest first. */
  readonly values: readonly (readonly [key: string, value: unknown])[];
}

export interface MemoStorage {
  read(): StoredMemo | undefined;
  write(stored: StoredMemo): void;
}

export interface DiskMemo {
  /** Reads each place once, so it does not see later changes. */
  readonly disk: Disk;
  /** Like `readRegularFile`, on that disk. */
  bytesOf(file: string): Answer<'bytes'>;
  /** `work` must depend only on this disk and on `inputs`, which is JSON data, and must return plain data. */
  remember<Value>(inputs: unknown, work: () => Promise<Value>): Promise<Value>;
}

const maxValues = 32;

const digestOfAnswer = (answer: unknown): string =>
  Buffer.isBuffer(answer) ? digestOf(answer) : digestOf('json', JSON.stringify(answer ?? null));

/** Without `storage`, results last only as long as the memo. */
export function createDiskMemo(storage?: MemoStorage): DiskMemo {
  const answers = new Map<string, { readonly kind: ReadKind; readonly place: string; readonly answer: unknown; digest?: string }>();
  const entryOf = (kind: ReadKind, place: string) =>
    getOrCreate(answers, `${kind} ${place}`, () => ({ kind, place, answer: readers[kind](place) }));
  const answerOf = <Kind extends ReadKind>(kind: Kind, place: string) => entryOf(kind, place).answer as Answer<Kind>;

  function digestAt(kind: ReadKind, place: string): string {
    const entry = entryOf(kind, place);
    return (entry.digest ??= digestOfAnswer(entry.answer));
  }

  function validValues(): Map<string, unknown> {
    const stored = storage?.read();
    return new Map(stored?.reads.every(([kind, place, digest]) => digestAt(kind, place) === digest) ? stored.values : []);
  }

  let values: Map<string, unknown> | undefined;
  return {
    disk: {
      ...disk,
      list: (folder) => answerOf('list', folder),
      stat: (place) => answerOf('stat', place),
      read(file) {
        const bytes = answerOf('bytes', file);
        return 'kind' in bytes ? bytes : decode(file, bytes);
      },
    },
    bytesOf: (file) => answerOf('bytes', file),
    async remember<Value>(inputs: unknown, work: () => Promise<Value>) {
      values ??= validValues();
      const key = digestOf(JSON.stringify(inputs));
      if (values.has(key)) return values.get(key) as Value;
      const value = await work();
      values.set(key, value);
      if (!storage) return value;
      const holdsSecret = createDataTest(
        [...answers.values()].flatMap(({ place, answer }) =>
          Buffer.isBuffer(answer) ? secretsOf(path.basename(place), answer.toString()) : [],
        ),
      );
      storage.write({
        reads: [...answers.values()].map(({ kind, place }) => [kind, place, digestAt(kind, place)]),
        values: [...values].filter(([, each]) => !holdsSecret(each)).slice(-maxValues),
      });
      return value;
    },
  };
}
