import { Uri, workspace } from 'vscode';
import { decodeLossy } from '../../../core/text/encoding';
import { builtSnippetsFile, committedSnippetsFile } from '../../../design/code/snippet-files';
import { parseSnippets, type Snippet } from '../../../design/code/snippets';

/** Reads the snippets that the extension contributes. */
export async function readShippedSnippets(extensionUri: Uri): Promise<readonly Snippet[]> {
  const read = async (file: string): Promise<string> => decodeLossy(await workspace.fs.readFile(Uri.joinPath(extensionUri, file)));
  return parseSnippets(...(await Promise.all([committedSnippetsFile, builtSnippetsFile].map(read))));
}
