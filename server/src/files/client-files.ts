/** Accesses files through the client. Used for all files in a browser, and for virtual workspaces under Node. */
import type { Connection } from 'vscode-languageserver';
import type { Entry, FileSystem, MissingEntry } from '../../../core/workspace/files';
import { folderOf, nameOf } from '../../../core/workspace/places';
import { type DirectoryEntry, type FileContent, type FileParams, listDirectory, readFile } from '../../../core/workspace/protocol';
import { uriOf } from '../protocol/uris';

const missing: MissingEntry = { kind: 'missing', reason: 'does not exist' };

/** Reads files through requests to the client, which must have set `files` in its initialization options. */
export function clientFiles(connection: Connection): FileSystem {
  const ask = async <Result>(method: string, place: string): Promise<Result | null> => {
    const params: FileParams = { uri: uriOf(place).toString() };
    return connection.sendRequest<Result | null>(method, params);
  };
  const list = async (directory: string): Promise<readonly Entry[] | MissingEntry> =>
    (await ask<readonly DirectoryEntry[]>(listDirectory, directory)) ?? missing;
  return {
    ignoresCase: false,
    list,
    async read(file) {
      const content = await ask<FileContent>(readFile, file);
      if (content === null) return missing;
      return typeof content === 'string' ? { kind: 'text', text: content } : { kind: 'not text', reason: content.reason };
    },
    async stat(place) {
      const folder = folderOf(place);
      const entries = folder === undefined ? missing : await list(folder);
      const entry = 'kind' in entries ? undefined : entries.find(({ name }) => name === nameOf(place));
      return entry && { kind: entry.kind === 'link' ? 'other' : entry.kind, real: place };
    },
  };
}

/** An empty file system, for clients that cannot serve files. Each document is then linted without a project. */
export const noFiles: FileSystem = { ignoresCase: false, list: () => missing, read: () => missing, stat: () => undefined };
