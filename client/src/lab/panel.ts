/** The one panel that shows the result of a race, or of a drill. It is restored after a reload of the window. */
import { type ExtensionContext, ViewColumn, type WebviewPanel, window } from 'vscode';
import { createOutbox, isAcknowledgement, type Outbox } from '../../webview/delivery';
import { isToExtension } from '../../webview/messages';
import { tell } from '../design/outcome';
import { columnBeside, loadPage } from '../panels';

export interface ResultPanel<Shown> {
  show(shown: Shown, options?: { readonly preserveFocus: boolean }): void;
  /** If the page shows the result of this item, it says that this has passed since. */
  passed(item: string): void;
}

interface ResultPage<Shown> {
  readonly kind: 'race' | 'drill';
  readonly title: string;
  isShown(state: unknown): state is Shown;
  /** Does what the page's links and buttons ask. A file opens in `column`. */
  receive(message: unknown, shown: Shown, column: ViewColumn): Promise<void>;
}

interface OpenPage<Shown> {
  readonly panel: WebviewPanel;
  readonly outbox: Outbox;
  shown: Shown;
}

export function createResultPanel<Shown extends { readonly item: string; readonly hasPassed?: true }>(
  context: ExtensionContext,
  { kind, title, isShown, receive: act }: ResultPage<Shown>,
): ResultPanel<Shown> {
  const viewType = `netsplit.${kind}`;
  let current: OpenPage<Shown> | undefined;

  async function receive(message: unknown, { panel, outbox, shown }: OpenPage<Shown>): Promise<void> {
    if (isAcknowledgement(message)) return outbox.acknowledge(message);
    if (isToExtension(message) && message.type === 'ready') return outbox.resend();
    return act(message, shown, columnBeside(panel));
  }

  function adopt(panel: WebviewPanel, shown: Shown): OpenPage<Shown> {
    const page: OpenPage<Shown> = { panel, shown, outbox: createOutbox((message) => void panel.webview.postMessage(message)) };
    const listener = panel.webview.onDidReceiveMessage((message: unknown) =>
      receive(message, page).catch((error: unknown) => tell({ done: false, text: error instanceof Error ? error.message : String(error) })),
    );
    panel.onDidDispose(() => {
      if (current === page) current = undefined;
      listener.dispose();
    });
    loadPage(context, panel.webview, kind);
    return page;
  }

  function update(page: OpenPage<Shown>, shown: Shown): void {
    page.shown = shown;
    page.outbox.send({ type: kind, shown });
  }

  context.subscriptions.push(
    window.registerWebviewPanelSerializer(viewType, {
      async deserializeWebviewPanel(panel, state: unknown) {
        // VS Code restores a page only when its tab is shown, which may be after a newer result.
        if (current || !isShown(state)) panel.dispose();
        else current = adopt(panel, state);
      },
    }),
  );

  return {
    show(shown, { preserveFocus } = { preserveFocus: false }) {
      const viewColumn = window.activeTextEditor ? ViewColumn.Beside : ViewColumn.Active;
      current?.panel.reveal(undefined, preserveFocus);
      current ??= adopt(window.createWebviewPanel(viewType, title, { viewColumn, preserveFocus }, { enableFindWidget: true }), shown);
      update(current, shown);
    },
    passed(item) {
      if (current?.shown.item === item) update(current, { ...current.shown, hasPassed: true });
    },
  };
}
