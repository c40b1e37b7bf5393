/** The log sources of a diagnosis: the selection, the clipboard or a file, each read in chunks. */
import { type Disposable, env, FileType, type TextEditor, Uri, workspace } from 'vscode';
import { mask } from '../../../core/text/mask';
import { createDecoder } from './decoder';

/** Streams a file from disk. Not available in the browser. */
export type StreamFile = (path: string) => AsyncIterable<Uint8Array>;

export interface LogInput {
  /** Completes "the log in …". */
  readonly name: string;
  /** The document to open when the user clicks a reference to a log line. Undefined for a compressed file. */
  readonly uri: Uri | undefined;
  /** Yields the text in chunks. `share` is the chunk's fraction of the whole input, for progress reporting. */
  chunks(): AsyncIterable<{ readonly text: string; readonly share: number }>;
}

const chunkSize = 256 * 1024;

/** The size limit for a file that cannot be streamed, and so must be read into memory at once. */
const maxUnstreamedMiB = 64;

export const fileNameOf = ({ path }: Uri): string => path.slice(path.lastIndexOf('/') + 1);

export function selectionInput({ document, selection }: TextEditor): LogInput {
  // Pad with empty lines, so that line numbers match the document's.
  const text = '\n'.repeat(selection.start.line) + document.getText(selection);
  return textInput(`${fileNameOf(document.uri)} (selection)`, text, document.uri);
}

function textInput(name: string, text: string, uri: Uri): LogInput {
  return {
    name,
    uri,
    async *chunks() {
      for (let at = 0; at < text.length; at += chunkSize) yield { text: text.slice(at, at + chunkSize), share: chunkSize / text.length };
    },
  };
}

export interface Clipboard extends Disposable {
  input(): Promise<LogInput>;
}

/** Keeps the last text from the clipboard in memory, so that links to its lines open a read-only copy with secrets masked. */
export function createClipboard(): Clipboard {
  const scheme = 'netsplit-clipboard';
  let last: { readonly id: string; readonly text: string } | undefined;
  const provider = workspace.registerTextDocumentContentProvider(scheme, {
    provideTextDocumentContent: ({ query }) =>
      last?.id === query
        ? last.text.split('\n').map(mask).join('\n')
        : 'Netsplit keeps only the last text from the clipboard, until the window closes.',
  });
  return {
    async input() {
      last = { id: crypto.randomUUID(), text: await env.clipboard.readText() };
      return textInput('the clipboard', last.text, Uri.from({ scheme, path: '/Clipboard.log', query: last.id }));
    },
    dispose: () => provider.dispose(),
  };
}

/** Opens a file, which may be gzipped, as a log source. Throws an Error with the reason if it cannot be read. */
export async function fileInput(file: Uri, streamFile: StreamFile | undefined): Promise<LogInput> {
  // Include the folder, because the logs of different nodes often have the same file name.
  const name = workspace.asRelativePath(file);
  const open = workspace.textDocuments.find(({ uri }) => uri.toString() === file.toString());
  // Use the editor's text if it is unsaved or has no backing file, as for an output channel.
  if (open && (open.isDirty || workspace.fs.isWritableFileSystem(file.scheme) === undefined)) return textInput(name, open.getText(), file);
  const { type, size } = await workspace.fs.stat(file);
  if ((type & FileType.File) === 0) throw new Error(`${name} is not a regular file.`);
  const stream = file.scheme === 'file' ? streamFile : undefined;
  if (!stream && size > maxUnstreamedMiB * 1024 * 1024) {
    throw new Error(
      `${name} is larger than ${maxUnstreamedMiB} MiB, and VS Code cannot stream it from here. Select a part of it, or run “netsplit doctor” on it in a terminal.`,
    );
  }
  const bytes = (stream ? stream(file.fsPath) : readWhole(file))[Symbol.asyncIterator]();
  const { value: head = new Uint8Array() } = await bytes.next();
  const isGzip = head[0] === 0x1f && head[1] === 0x8b;
  async function* chunks(): ReturnType<LogInput['chunks']> {
    try {
      const decode = createDecoder(name, isGzip);
      // Feed gzip data in small pieces, because it may expand a thousandfold.
      const step = isGzip ? 16 * 1024 : chunkSize;
      for (let chunk: Uint8Array | undefined = head; chunk; chunk = (await bytes.next()).value) {
        for (let at = 0; at < chunk.length; at += step) {
          const piece = chunk.subarray(at, at + step);
          yield { text: decode(piece, false), share: piece.length / Math.max(size, 1) };
        }
      }
      yield { text: decode(new Uint8Array(), true), share: 0 };
    } finally {
      await bytes.return?.();
    }
  }
  return { name, uri: isGzip ? undefined : file, chunks };
}

async function* readWhole(file: Uri): AsyncIterable<Uint8Array> {
  yield await workspace.fs.readFile(file);
}
