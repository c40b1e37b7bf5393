/** What Netsplit needs of the place where it runs: directories and texts. Everything else here stands on it. */
import type { Encoding } from '../text/encoding';
import { limits } from '../text/limits';

export interface Entry {
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'link' | 'other';
}

/** A text without the byte order mark that may stand before it: offsets count from behind the mark, as editors do. */
export interface SourceText {
  readonly kind: 'text';
  readonly text: string;
  /** Absent: UTF-8 without a byte order mark. */
  readonly encoding?: Encoding;
}

/** A file that is there but is no text to lint: too large, binary, neither UTF-8 nor UTF-16. */
export interface NotText {
  readonly kind: 'not text';
  readonly reason: string;
}

/** What the host would not give. */
export interface Unreadable {
  readonly kind: 'unreadable';
  readonly reason: string;
}

/** There is nothing of that name. */
export interface Missing {
  readonly kind: 'missing';
  readonly reason: string;
}

export type Source = SourceText | NotText | Unreadable | Missing;

/** What is at a place, once all links are followed, and where that really is. */
export interface Followed {
  readonly kind: Exclude<Entry['kind'], 'link'>;
  readonly real: string;
}

/** A host answers at once or later. Places are as in `places.ts`. */
export interface FileSystem {
  /** `Feature.ex` and `feature.ex` are one file to git. */
  readonly ignoresCase: boolean;
  list(directory: string): Answer<readonly Entry[] | Unreadable | Missing>;
  read(file: string): Answer<Source>;
  /** Undefined where there is nothing. */
  stat(place: string): Answer<Followed | undefined>;
}

type Answer<Value> = Value | Promise<Value>;

/** Larger files are generated or data, never linted; bytes. */
export const maxFileSize = limits.sourceFile.most;

/** The text of a file; undefined when there is none to lint. */
export async function textOf(files: FileSystem, file: string): Promise<string | undefined> {
  const source = await files.read(file);
  return source.kind === 'text' ? source.text : undefined;
}
