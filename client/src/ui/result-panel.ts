/** A singleton webview panel for one kind of result: diagnosis, race or drill. It is restored after a window reload. */
import { commands, type ExtensionContext, type Uri, type ViewColumn, type WebviewPanel, window } from 'vscode';
import { createOutbox, isAcknowledgement, type Outbox } from '../../webview/delivery';
import type { PageKind } from '../../webview/html';
import { isRecord, isToExtension, isVerdictRequest, type ResultType, type RunStatus, type VerdictRequest } from '../../webview/messages';
import { hasChat, onDidChangeChat } from '../chat/availability';
import { investigateCommand, panelSubjectProviders } from '../chat/investigate';
import type { InvestigationSubject } from '../chat/subjects';
import { onDidChangeFiles, whyOutdated } from './freshness';
import type { NextStep } from './next-step';
import { showOutcome } from './outcome';
import type { Basis } from './outdated';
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
  setStatus(status: RunStatus | undefined, basis?: Basis<Uri>): void;
  setStep(step: NextStep | undefined): void;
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
  /** The files that a result was computed from. Undefined if it does not depend on a project, as a saved history. */
  basisOf(shown: Shown): Basis<Uri> | undefined;
  cancelRun?(): void;
  readonly onVerdictRequest?: OnVerdictRequest;
}

export type OnVerdictRequest = (request: VerdictRequest, column: ViewColumn) => Promise<void> | undefined;

interface OpenPage<Shown> {
  readonly panel: WebviewPanel;
  readonly outbox: Outbox;
  shown: Shown | undefined;
  /** The last `outdated` message, as JSON. */
  marks?: string | undefined;
}

/** Keep the hidden page alive, so that expanded sections are still open when the user returns from a link. */
const panelOptions = { enableFindWidget: true, retainContextWhenHidden: true };

export function createResultPanel<Shown>(
  context: ExtensionContext,
  { kind, type, titleOf, isShown, receive: act, subjectsOf, basisOf, cancelRun, onVerdictRequest }: ResultPage<Shown>,
): ResultPanel<Shown> {
  const viewType = `netsplit.${kind}`;
  let current: OpenPage<Shown> | undefined;
  let status: RunStatus | undefined;
  let statusBasis: Basis<Uri> | undefined;
  let step: NextStep | undefined;

  function sendStatus(): void {
    const text = step && { message: step.message, buttons: step.buttons };
    sendMarks();
    current?.outbox.send({ type: 'run-status', hasChat: hasChat(), step: text, ...(status && { run: status }) });
  }

  function sendMarks(): void {
    const [result, run] = [current?.shown && basisOf(current.shown), statusBasis].map((basis) => basis && whyOutdated(basis));
    const marks = JSON.stringify([result, run]);
    if (!current || current.marks === marks) return;
    current.marks = marks;
    current.outbox.send({ type: 'outdated', result, run });
  }

  const subjects = (): readonly InvestigationSubject[] => (current?.shown && subjectsOf?.(current.shown)) || [];
  panelSubjectProviders.add(() => (current?.panel.active ? subjects() : []));

  async function receive(message: unknown, { panel, outbox, shown }: OpenPage<Shown>): Promise<void> {
    if (isAcknowledgement(message)) return outbox.acknowledge(message);
    if (isRecord(message) && message.type === 'cancel-run') return cancelRun?.();
    if (isRecord(message) && message.type === 'show-output') return commands.executeCommand('testing.showMostRecentOutput');
    if (isRecord(message) && message.type === 'ask-assistant') return commands.executeCommand(investigateCommand, subjects());
    if (isRecord(message) && message.type === 'take-step') return step?.choose(String(message.button));
    if (isVerdictRequest(message)) return onVerdictRequest?.(message, columnBeside(panel));
    if (!isToExtension(message)) return shown === undefined ? undefined : act(message, shown, columnBeside(panel));
    if (message.type === 'ready') {
      if (current) current.marks = undefined;
      sendStatus();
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
    sendMarks();
    page.outbox.send({ type, shown });
    if (status?.state === 'ended') setStatus(undefined);
  }

  function setStatus(next: RunStatus | undefined, basis?: Basis<Uri>): void {
    status = next;
    statusBasis = basis;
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
    onDidChangeFiles(sendMarks),
    window.registerWebviewPanelSerializer(viewType, {
      async deserializeWebviewPanel(panel, state: unknown) {
        // VS Code restores a page only when its tab is shown, which may be after a newer result.
        if (current || !isShown(state)) return void panel.dispose();
        current = adopt(panel, state);
      },
    }),
  );

  return {
    reveal,
    setStatus,
    setStep(next) {
      step = next;
      sendStatus();
    },
    show: (shown, placement) => send(reveal(titleOf(shown), placement), shown),
    update(change) {
      const shown = current?.shown && change(current.shown);
      if (current && shown) send(current, shown);
    },
  };
}
