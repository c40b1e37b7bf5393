/** Reads files and lists folders for the server, which has no file access in a browser or a virtual workspace. */

import { type Disposable, FileType, type TextDocument, Uri, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { decodeFile, decodeText } from '../../../core/text/encoding';
import { maxFileSize } from '../../../core/workspace/files';
import { type DirectoryEntry, type FileContent, type FileParams, listDirectory, readFile } from '../../../core/workspace/protocol';

export function answerFileRequests(client: BaseLanguageClient): Disposable {
  const answers = [
    client.onRequest(listDirectory, ({ uri }: FileParams) => listFolderEntries(Uri.parse(uri))),
    client.onRequest<FileContent | null, unknown>(readFile, ({ uri }: FileParams) => readFileContent(Uri.parse(uri))),
  ];
  return { dispose: () => answers.forEach((answer) => void answer.dispose()) };
}

async function listFolderEntries(folder: Uri): Promise<readonly DirectoryEntry[] | null> {
  try {
    const entries = await workspace.fs.readDirectory(folder);
    return entries.map(([name, type]) => ({
      name,
      kind: type === FileType.File ? 'file' : type === FileType.Directory ? 'directory' : 'other',
    }));
  } catch {
    return null;
  }
}

async function readFileContent(file: Uri): Promise<FileContent | null> {
  try {
    const decoded = decodeFile(file.path, await readRegularFile(file));
    return 'text' in decoded ? decoded.text : decoded;
  } catch {
    return null;
  }
}

/**
 * Reads a file, but throws unless it is regular and within the size limit. A project can contain symlinks to devices or pipes, which would
 * hang the read.
 */
export async function readRegularFile(file: Uri): Promise<Uint8Array> {
  const { type, size } = await workspace.fs.stat(file);
  const name = workspace.asRelativePath(file, false);
  if ((type & FileType.File) === 0) throw new Error(`${name} is not a regular file.`);
  if (size > maxFileSize) throw new Error(`${name} is larger than 2 MiB.`);
  return workspace.fs.readFile(file);
}

/** Throws if the editor could not decode a document's file, so that saving it would replace some of its characters. */
export async function checkDecoded(document: TextDocument): Promise<void> {
  if (!document.getText().includes('\uFFFD')) return;
  const stored = decodeText(await workspace.fs.readFile(document.uri));
  if ('reason' in stored) throw new Error(`${workspace.asRelativePath(document.uri)} is ${stored.reason}. Save it as UTF-8.`);
}
