/** Names and reads the files that a prompt quotes, including their unsaved changes. */
import { Uri, workspace } from 'vscode';
import type { PromptFiles } from './prompt';
import type { EvidencePlace } from './subjects';

function uriOf({ uri, path }: EvidencePlace): Uri {
  const base = Uri.parse(uri, true);
  return path === undefined ? base : Uri.joinPath(base, path);
}

export const workspaceFiles: PromptFiles = {
  nameOf: (place) => workspace.asRelativePath(uriOf(place)),
  async read(place) {
    const uri = uriOf(place);
    // A saved history can refer to any path, so read only files that are open or in the workspace.
    const isOpen = workspace.textDocuments.some((document) => document.uri.toString() === uri.toString());
    if (!isOpen && !workspace.getWorkspaceFolder(uri)) return undefined;
    const document = await workspace.openTextDocument(uri).then(undefined, () => undefined);
    return document && place.line <= document.lineCount ? document.getText() : undefined;
  },
};
