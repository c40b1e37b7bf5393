/**
 * With workspace diagnostics, the client library leaves the findings of a closed tab in place until the server reports the file again.
 * VS Code can keep a document open for minutes after its tab has closed, so this middleware tells the server about the tab.
 */
import { TabInputText, TabInputTextDiff, Uri, window } from 'vscode';
import type { BaseLanguageClient, DiagnosticProviderMiddleware } from 'vscode-languageclient';
import { type FileParams, tabClosed } from '../../../core/workspace/protocol';

type PullMiddleware = Required<DiagnosticProviderMiddleware>;

export function reportClosedTabs(client: () => BaseLanguageClient, inner: PullMiddleware): PullMiddleware {
  return {
    ...inner,
    // The library pulls a document once more after its tab has closed, and ignores the workspace's reports of it until that pull ends.
    async provideDiagnostics(document, previous, token, next) {
      try {
        return await inner.provideDiagnostics(document, previous, token, next);
      } finally {
        const uri = document instanceof Uri ? document : document.uri;
        const params: FileParams = { uri: client().code2ProtocolConverter.asUri(uri) };
        if (!hasTab(uri) && client().isRunning()) void client().sendNotification(tabClosed, params);
      }
    },
  };
}

function hasTab(uri: Uri): boolean {
  return window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .map(({ input }) => (input instanceof TabInputText ? input.uri : input instanceof TabInputTextDiff && input.modified))
    .some((shown) => shown.toString() === uri.toString());
}
