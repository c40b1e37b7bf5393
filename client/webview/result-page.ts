/** The shared logic of the diagnosis, race and drill pages: renders the result that the extension sends, and persists it across reloads. */
import { html, render, type TemplateResult } from 'lit';
import { connectToExtension, type ExtensionChannel } from './host';
import type { ResultType, RunStatus } from './messages';
import { runStatusNotice, runStatusPage } from './run-status';

interface ResultPage<Shown> {
  readonly type: ResultType;
  isShown(value: unknown): value is Shown;
  /** `assistantButton` is undefined in an editor without a chat. */
  view(shown: Shown, ask: ExtensionChannel['say'], isRunning: boolean, assistantButton: TemplateResult | undefined): unknown;
  /** Whether a result can arrive while the user types elsewhere. If so, the page must not steal the focus. */
  readonly arrivesUnasked: boolean;
}

export function startResultPage<Shown>(root: HTMLElement, { type, isShown, view, arrivesUnasked }: ResultPage<Shown>): void {
  let shown: Shown | undefined;
  /** Not persisted, because a window reload ends the run. */
  let run: RunStatus | undefined;
  let hasChat = false;
  const assistantButton = html`<vscode-button secondary @click=${() => line.say({ type: 'ask-assistant' })}>Investigate with the assistant</vscode-button>`;

  function draw(): void {
    const status = run && (shown ? runStatusNotice : runStatusPage)(run, line.say);
    render(
      [status, shown && view(shown, line.say, run !== undefined && run.state !== 'ended', hasChat ? assistantButton : undefined)],
      root,
    );
  }

  const line: ExtensionChannel = connectToExtension((message) => {
    if (message.type === 'run-status') {
      run = message.run;
      hasChat = message.hasChat === true;
      draw();
      if (run?.verification) window.scrollTo(0, 0);
      return;
    }
    if (message.type !== type || !isShown(message.shown)) return;
    shown = message.shown;
    line.saveState(shown);
    draw();
    window.scrollTo(0, 0);
    if (!arrivesUnasked || document.hasFocus()) root.querySelector<HTMLElement>('h1')?.focus({ preventScroll: true });
  });
  const kept = line.loadState();
  if (isShown(kept)) shown = kept;
  draw();
  line.say({ type: 'ready' });
}
