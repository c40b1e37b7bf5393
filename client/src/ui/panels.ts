/** Helpers shared by the webview panels. */
import { commands, type ExtensionContext, env, Range, Uri, ViewColumn, type Webview, type WebviewPanel, window } from 'vscode';
import { documentOf, type PageKind } from '../../webview/html';

export function loadPage({ extensionUri }: ExtensionContext, webview: Webview, kind: PageKind): void {
  const dist = Uri.joinPath(extensionUri, 'dist');
  webview.options = { enableScripts: true, localResourceRoots: [dist] };
  const script = webview.asWebviewUri(Uri.joinPath(dist, 'client.js')).toString();
  webview.html = documentOf({ kind, script, nonce: crypto.randomUUID() });
}

export async function copyToClipboard(text: string): Promise<void> {
  await env.clipboard.writeText(text);
  window.setStatusBarMessage('Copied.', 3000);
}

/** Returns the editor column in which to open a link without covering the panel. */
export function columnBeside({ viewColumn }: WebviewPanel): ViewColumn {
  return viewColumn === ViewColumn.One ? ViewColumn.Two : ViewColumn.One;
}

/** Opens a file at a one-based line. Unlike `showTextDocument`, this also works for a log above VS Code's size limit for extensions. */
export async function openLine(uri: Uri, line: number, viewColumn: ViewColumn): Promise<void> {
  await commands.executeCommand('vscode.open', uri, { viewColumn, selection: new Range(line - 1, 0, line - 1, 0) });
}
