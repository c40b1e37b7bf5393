/** Tells the server about the editor's tabs, which LSP does not do. */
import { Disposable, type Tab, TabInputCustom, TabInputNotebook, TabInputText, TabInputTextDiff, Uri, window } from 'vscode';
import type { BaseLanguageClient, DiagnosticProviderMiddleware } from 'vscode-languageclient';
import { type FileParams, type TabsParams, tabClosed, tabsChanged } from '../../../core/workspace/protocol';

type PullMiddleware = Required<DiagnosticProviderMiddleware>;

/** VS Code opens the document of a restored tab only when it is shown, and the server gets none in other languages. */
export function reportOpenTabs(client: BaseLanguageClient): Disposable {
  let sent: string | undefined;
  function report(): void {
    const params: TabsParams = {
      uris: allTabs()
        .flatMap((tab) => fileOf(tab) ?? [])
        .map(client.code2ProtocolConverter.asUri),
    };
    const state = client.isRunning() ? params.uris.join('\n') : undefined;
    if (state !== undefined && state !== sent) void client.sendNotification(tabsChanged, params);
    sent = state;
  }
  return Disposable.from(
    client.onDidChangeState(report),
    window.tabGroups.onDidChangeTabs(report),
    window.tabGroups.onDidChangeTabGroups(report),
  );
}

/**
 * With workspace diagnostics, the client library leaves the findings of a closed tab in place until the server reports the file again.
 * VS Code can keep a document open for minutes after its tab has closed, so this middleware tells the server about the tab.
 */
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

const allTabs = (): readonly Tab[] => window.tabGroups.all.flatMap(({ tabs }) => tabs);

const textFileOf = ({ input }: Tab): Uri | undefined =>
  input instanceof TabInputText ? input.uri : input instanceof TabInputTextDiff ? input.modified : undefined;

const fileOf = (tab: Tab): Uri | undefined =>
  tab.input instanceof TabInputCustom || tab.input instanceof TabInputNotebook ? tab.input.uri : textFileOf(tab);

const hasTab = (uri: Uri): boolean => allTabs().some((tab) => textFileOf(tab)?.toString() === uri.toString());
