/** A singleton webview panel for one kind of result: diagnosis, race or drill. It is restored after a window reload. */
import { commands, type ExtensionContext, type ViewColumn, type WebviewPanel, window } from 'vscode';
import { createOutbox, isAcknowledgement, type Outbox } from '../../webview/delivery';
import type { PageKind } from '../../webview/html';
import { isRecord, isToExtension, isVerdictRequest, type ResultType, type RunStatus, type VerdictRequest } from '../../webview/messages';
import { hasChat, onDidChangeChat } from '../chat/availability';
import { investigateCommand, panelSubjectProviders } from '../chat/investigate';
import type { InvestigationSubject } from '../chat/subjects';
import { showOutcome } from './outcome';
import { columnBeside, copyToClipboard, loadPage } from './panels';

interface Placement {
  readonly viewColumn: ViewColumn;
  readonly preserveFocus?: boolean;
}

export interface ResultPanel<Shown> {
  /** Replaces the result and reveals the page. If the page is closed, opens it in `viewColumn`. */
  show(shown: Shown, placement: Placement): void;
  /** Updates the result on an open page, without revealing it. `change` returns undefined to keep the current result. */
  update(change: (shown: Shown) => Shown | undefined): void;
  /** Reveals the page, or opens one that has no result yet. */
  reveal(title: string, placement: Placement): void;
  /** Sets or removes the status of a run. A page that is left with neither a status nor a result closes. */
  setStatus(status: RunStatus | undefined): void;
}

export interface ResultPage<Shown> {
  readonly kind: PageKind;
  readonly type: ResultType;
  titleOf(shown: Shown): string;
  isShown(state: unknown): state is Shown;
  /** Handles a message from the page's links and buttons. Files should open in `column`. */
  receive(message: unknown, shown: Shown, column: ViewColumn): Promise<void>;
  /** The failures that an assistant can investigate. */
  subjectsOf?(shown: Shown): readonly InvestigationSubject[];
  /** Returns what the page shows of a result from before the window was reloaded. */
  restored?(shown: Shown): Shown;
  cancelRun?(): void;
  readonly onVerdictRequest?: OnVerdictRequest;
}

export type OnVerdictRequest = (request: VerdictRequest, column: ViewColumn) => Promise<void> | undefined;

interface OpenPage<Shown> {
  readonly panel: WebviewPanel;
  readonly outbox: Outbox;
  shown: Shown | undefined;
}

/** Keep the hidden page alive, so that expanded sections are still open when the user returns from a link. */
const panelOptions = { enableFindWidget: true, retainContextWhenHidden: true };

export function createResultPanel<Shown>(
  context: ExtensionContext,
  { kind, type, titleOf, isShown, receive: act, subjectsOf, restored, cancelRun, onVerdictRequest }: ResultPage<Shown>,
): ResultPanel<Shown> {
  const viewType = `netsplit.${kind}`;
  let current: OpenPage<Shown> | undefined;
  let status: RunStatus | undefined;
  const sendStatus = (): void => current?.outbox.send({ type: 'run-status', hasChat: hasChat(), ...(status && { run: status }) });
  const subjects = (): readonly InvestigationSubject[] => (current?.shown && subjectsOf?.(current.shown)) || [];
  panelSubjectProviders.add(() => (current?.panel.active ? subjects() : []));

  async function receive(message: unknown, { panel, outbox, shown }: OpenPage<Shown>): Promise<void> {
    if (isAcknowledgement(message)) return outbox.acknowledge(message);
    if (isRecord(message) && message.type === 'cancel-run') return cancelRun?.();
    if (isRecord(message) && message.type === 'show-output') return commands.executeCommand('testing.showMostRecentOutput');
    if (isRecord(message) && message.type === 'ask-assistant') return commands.executeCommand(investigateCommand, subjects());
    if (isVerdictRequest(message)) return onVerdictRequest?.(message, columnBeside(panel));
    if (!isToExtension(message)) return shown === undefined ? undefined : act(message, shown, columnBeside(panel));
    if (message.type === 'ready') {
      if (status || subjectsOf) sendStatus();
      outbox.resend();
    }
    if (message.type === 'copy') await copyToClipboard(message.text);
  }

  function adopt(panel: WebviewPanel, shown?: Shown): OpenPage<Shown> {
    const page: OpenPage<Shown> = { panel, shown, outbox: createOutbox((message) => void panel.webview.postMessage(message)) };
    const listener = panel.webview.onDidReceiveMessage((message: unknown) =>
      receive(message, page).catch((error: unknown) =>
        showOutcome({ done: false, text: error instanceof Error ? error.message : String(error) }),
      ),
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
    if (status?.state === 'ended') setStatus(undefined);
  }

  function setStatus(next: RunStatus | undefined): void {
    status = next;
    if (status || current?.shown) sendStatus();
    else current?.panel.dispose();
  }

  function reveal(title: string, { viewColumn, preserveFocus = false }: Placement): OpenPage<Shown> {
    current?.panel.reveal(undefined, preserveFocus);
    current ??= adopt(window.createWebviewPanel(viewType, title, { viewColumn, preserveFocus }, panelOptions));
    return current;
  }

  context.subscriptions.push(
    onDidChangeChat(sendStatus),
    window.registerWebviewPanelSerializer(viewType, {
      async deserializeWebviewPanel(panel, state: unknown) {
        // VS Code restores a page only when its tab is shown, which may be after a newer result.
        if (current || !isShown(state)) return void panel.dispose();
        current = adopt(panel, state);
        if (restored) send(current, restored(state));
      },
    }),
  );

  return {
    reveal,
    setStatus,
    show: (shown, placement) => send(reveal(titleOf(shown), placement), shown),
    update(change) {
      const shown = current?.shown && change(current.shown);
      if (current && shown) send(current, shown);
    },
  };
}
