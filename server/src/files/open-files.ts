/** A file system that overlays the text of open documents on the stored files. */
import type { Connection, TextDocuments } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { URI } from 'vscode-uri';
import { isTooLongYaml } from '../../../core/project/platforms/yaml';
import { type FileSystem, maxFileSize, textOf } from '../../../core/workspace/files';
import { pathWithin } from '../../../core/workspace/places';
import { normalizedPathOf } from '../protocol/uris';
import { clientFiles, noFiles } from './client-files';

export interface OverlayFileSystem extends FileSystem {
  /** Looks up an open document by normalised path, because editors encode the same URI in different ways. */
  document(place: string): TextDocument | undefined;
  /** Whether a document has the text of its stored file. Editors change mixed line ends. */
  isAsStored(document: TextDocument): Promise<boolean>;
  /** Makes the documents at or below `place` count as missing, until they change or their file is back. An editor can keep them open. */
  deleted(place: string): void;
  /** Lets other messages be handled, as file access does. For long work that reads no files. */
  yieldIfDue(): Promise<void>;
}

export interface OverlayFileSystemOptions {
  readonly connection: Connection;
  readonly documents: TextDocuments<TextDocument>;
  /** Absent in a browser. */
  readonly disk?: FileSystem;
  /** Whether the client handles requests to list and read files. */
  readonly hasClientFiles: boolean;
}

/** How often file access yields to the event loop, so that messages such as a cancellation are handled. */
const yieldIntervalMs = 20;

export function createOverlayFileSystem({ connection, documents, disk, hasClientFiles }: OverlayFileSystemOptions): OverlayFileSystem {
  const client = hasClientFiles ? clientFiles(connection) : noFiles;
  const hostOf = (place: string): FileSystem => {
    if (place.startsWith('untitled:')) return noFiles;
    return (place.includes('://') ? undefined : disk) ?? client;
  };

  const uris = new Map<string, string>();
  documents.onDidOpen(({ document: { uri } }) => uris.set(normalizedPathOf(URI.parse(uri)), uri));
  documents.onDidClose(({ document: { uri } }) => uris.delete(normalizedPathOf(URI.parse(uri))));
  const document = (place: string): TextDocument | undefined => documents.get(uris.get(place) ?? '');

  /** The version that each document had when its file was deleted. */
  const deletedAt = new WeakMap<TextDocument, number>();

  let last = Date.now();
  const yieldIfDue = async (): Promise<void> => {
    if (Date.now() - last < yieldIntervalMs) return;
    await new Promise((resume) => setTimeout(resume));
    last = Date.now();
  };

  return {
    document,
    async isAsStored(document) {
      const file = normalizedPathOf(URI.parse(document.uri));
      const stored = await textOf(hostOf(file), file);
      return stored?.replace(/\r\n?/g, '\n') === document.getText().replace(/\r\n?/g, '\n');
    },
    deleted(place) {
      for (const [file, uri] of uris) {
        const open = pathWithin(place, file) === undefined ? undefined : documents.get(uri);
        if (open) deletedAt.set(open, open.version);
      }
    },
    yieldIfDue,
    ignoresCase: disk?.ignoresCase ?? false,
    async list(directory) {
      await yieldIfDue();
      return hostOf(directory).list(directory);
    },
    async read(file) {
      // Read the document before any `await`, during which it could change.
      const open = document(file);
      const text = open?.getText();
      const isGone = open && deletedAt.get(open) === open.version && !(await hostOf(file).stat(file));
      if (text !== undefined && !isGone) return isTooLarge(text) ? { kind: 'not text', reason: 'too large' } : { kind: 'text', text };
      await yieldIfDue();
      return hostOf(file).read(file);
    },
    stat: (place) => hostOf(place).stat(place),
  };
}

const encoder = new TextEncoder();

/** Whether a text would be larger than `maxFileSize` as a file, or is YAML that takes too long to read. */
export function isTooLarge(text: string, path = ''): boolean {
  if (isTooLongYaml(path, text)) return true;
  return text.length > maxFileSize || (text.length * 3 > maxFileSize && encoder.encode(text).byteLength > maxFileSize);
}
