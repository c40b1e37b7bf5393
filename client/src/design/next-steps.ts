/** Shows the steps that remain after generated code is applied. Uses a document, because a notification shows only one line. */
import { commands, type Disposable, Uri, window, workspace } from 'vscode';

const scheme = 'netsplit-steps';

let provider: Disposable | undefined;

export async function showNextSteps(markdown: string): Promise<void> {
  if (!provider) provider = workspace.registerTextDocumentContentProvider(scheme, { provideTextDocumentContent: ({ query }) => query });
  const uri = Uri.from({ scheme, path: '/Next Steps.md', query: markdown });
  // The built-in Markdown extension may be disabled.
  await commands.executeCommand('markdown.showPreview', uri).then(undefined, () => window.showTextDocument(uri));
}
