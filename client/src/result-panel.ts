/** The one panel that shows a diagnosis, a race or a drill. It is restored after a reload of the window. */
import { type ExtensionContext, type ViewColumn, type WebviewPanel, window } from 'vscode';
import { createOutbox, isAcknowledgement, type Outbox } from '../webview/delivery';
import type { PageKind } from '../webview/html';
import { isToExtension, type ResultType } from '../webview/messages';
import { tell } from './design/outcome';
import { columnBeside, copy, loadPage } from './panels';

export interface ResultPanel<Shown> {
  /** Replaces what the page shows. A new page opens in `viewColumn`. */
  show(shown: Shown, options: { readonly viewColumn: ViewColumn; readonly preserveFocus?: boolean }): void;
  /** Changes what an open page shows, without revealing it. `change` returns undefined to leave it. */
  update(change: (shown: Shown) => Shown | undefined): void;
}

export interface ResultPage<Shown> {
  readonly kind: PageKind;
  readonly type: ResultType;
  titleOf(shown: Shown): string;
  isShown(state: unknown): state is Shown;
  /** Does what the page's links and buttons ask. A file opens in `column`. */
  receive(message: unknown, shown: Shown, column: ViewColumn): Promise<void>;
}

interface OpenPage<Shown> {
  readonly panel: WebviewPanel;
  readonly outbox: Outbox;
  shown: Shown;
}

/** Whoever follows a link comes back to what was unfolded. */
const options = { enableFindWidget: true, retainContextWhenHidden: true };

export function createResultPanel<Shown>(
  context: ExtensionContext,
  { kind, type, titleOf, isShown, receive: act }: ResultPage<Shown>,
): ResultPanel<Shown> {
  const viewType = `netsplit.${kind}`;
  let current: OpenPage<Shown> | undefined;

  async function receive(message: unknown, { panel, outbox, shown }: OpenPage<Shown>): Promise<void> {
    if (isAcknowledgement(message)) return outbox.acknowledge(message);
    if (!isToExtension(message)) return act(message, shown, columnBeside(panel));
    if (message.type === 'ready') outbox.resend();
    if (message.type === 'copy') await copy(message.text);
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

  function send(page: OpenPage<Shown>, shown: Shown): void {
    page.shown = shown;
    page.panel.title = titleOf(shown);
    page.outbox.send({ type, shown });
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
    show(shown, { viewColumn, preserveFocus = false }) {
      current?.panel.reveal(undefined, preserveFocus);
      current ??= adopt(window.createWebviewPanel(viewType, titleOf(shown), { viewColumn, preserveFocus }, options), shown);
      send(current, shown);
    },
    update(change) {
      const shown = current && change(current.shown);
      if (current && shown) send(current, shown);
    },
  };
}
