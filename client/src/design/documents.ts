/** Shows the wizard's texts that are no files: the remaining steps, and generated code beside the user's version. */
import { commands, type Disposable, Uri, window, workspace } from 'vscode';
import type { CodeFile } from '../../../design/code/types';
import { askOne } from '../ui/quick-input';

const scheme = 'netsplit-wizard';

let provider: Disposable | undefined;

function readOnlyUri(path: string, text: string): Uri {
  if (!provider) provider = workspace.registerTextDocumentContentProvider(scheme, { provideTextDocumentContent: ({ query }) => query });
  return Uri.from({ scheme, path, query: text });
}

/** Uses a document, because a notification shows only one line. */
export async function showNextSteps(markdown: string): Promise<void> {
  const uri = readOnlyUri('/Next Steps.md', markdown);
  // The built-in Markdown extension may be disabled.
  await commands.executeCommand('markdown.showPreview', uri).then(undefined, () => window.showTextDocument(uri));
}

/** The user's file is on the right, where the diff editor lets them take over single changes. */
export async function showDiff(folder: Uri, files: readonly CodeFile[]): Promise<void> {
  const items = files.map((value) => ({ label: value.path, value }));
  const file = files.length > 1 ? await askOne('Which file do you want to compare?', items) : files[0];
  if (!file) return;
  const own = Uri.joinPath(folder, file.path);
  const title = `${file.path.split('/').at(-1)}: for these answers ↔ yours`;
  await commands.executeCommand('vscode.diff', readOnlyUri(own.path, file.text), own, title);
}
