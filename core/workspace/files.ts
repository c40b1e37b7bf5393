/** The file system interface that each host implements, and on which the rest of `core/workspace` is built. */
import type { ByteOrderMark } from '../text/encoding';
import { limits } from '../text/limits';

export interface Entry {
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'link' | 'other';
}

/** A file's text without its byte order mark, so that offsets agree with an editor's. */
export interface SourceText {
  readonly kind: 'text';
  readonly text: string;
  readonly bom?: ByteOrderMark;
}

/** A file that exists but cannot be linted: too large, binary, or in a wrong encoding. */
export interface NotText {
  readonly kind: 'not text';
  readonly reason: string;
}

/** A file or directory that the host failed to read. */
export interface UnreadableEntry {
  readonly kind: 'unreadable';
  readonly reason: string;
}

export interface MissingEntry {
  readonly kind: 'missing';
  readonly reason: string;
}

export type ReadResult = SourceText | NotText | UnreadableEntry | MissingEntry;

/** The kind and real path of an entry, after resolving all symlinks. */
export interface ResolvedEntry {
  readonly kind: Exclude<Entry['kind'], 'link'>;
  readonly real: string;
}

/** Methods may be synchronous or asynchronous. They take paths or URIs, as described in `places.ts`. */
export interface FileSystem {
  /** Whether git treats `Feature.ex` and `feature.ex` as the same file. */
  readonly ignoresCase: boolean;
  list(directory: string): MaybePromise<readonly Entry[] | UnreadableEntry | MissingEntry>;
  read(file: string): MaybePromise<ReadResult>;
  /** Follows symlinks. Returns undefined if the target does not exist. */
  stat(place: string): MaybePromise<ResolvedEntry | undefined>;
}

type MaybePromise<Value> = Value | Promise<Value>;

/** In bytes. Larger files are assumed to be generated or data, and are never linted. */
export const maxFileSize = limits.sourceFile.most;

/** Returns a file's text, or undefined if it is missing, unreadable or not text. */
export async function textOf(files: FileSystem, file: string): Promise<string | undefined> {
  const source = await files.read(file);
  return source.kind === 'text' ? source.text : undefined;
}
