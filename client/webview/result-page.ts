/** The shared logic of the diagnosis, race and drill pages: renders the result that the extension sends, and persists it across reloads. */
import { html, render, type TemplateResult } from 'lit';
import { connectToExtension, type ExtensionChannel } from './host';
import { type ResultType, type RunStatus, reloadedText } from './messages';
import type { NextStepText } from './next-step';
import { nextStepView, runStatusNotice, runStatusPage } from './run-status';

interface ResultPage<Shown> {
  readonly type: ResultType;
  isShown(value: unknown): value is Shown;
  /** `assistantButton` is undefined in an editor without a chat. */
  view(shown: Shown, ask: ExtensionChannel['say'], isRunning: boolean, assistantButton: TemplateResult | undefined): unknown;
  /** Whether a result can arrive while the user types elsewhere. If so, the page must not steal the focus. */
  readonly arrivesUnasked: boolean;
}

export function startResultPage<Shown extends { readonly outdated?: string | undefined }>(
  root: HTMLElement,
  { type, isShown, view, arrivesUnasked }: ResultPage<Shown>,
): void {
  let shown: Shown | undefined;
  /** Not persisted, because a window reload ends the run. */
  let run: RunStatus | undefined;
  let step: NextStepText | undefined;
  /** A page that loads with a result cannot know the files, so it counts as out of date until the extension has answered. */
  let outdated: { readonly result?: string | undefined; readonly run?: string | undefined } = { result: reloadedText };
  let hasChat = false;
  const assistantButton = html`<vscode-button secondary @click=${() => line.say({ type: 'ask-assistant' })}>Investigate with the assistant</vscode-button>`;

  function draw(): void {
    const status = run && (shown ? runStatusNotice : runStatusPage)(run, line.say, outdated.run);
    const marked = shown && { ...shown, outdated: shown.outdated ?? outdated.result };
    render(
      [
        step && nextStepView(step, line.say),
        status,
        marked && view(marked, line.say, run !== undefined && run.state !== 'ended', hasChat ? assistantButton : undefined),
      ],
      root,
    );
  }

  const line: ExtensionChannel = connectToExtension((message) => {
    if (message.type === 'run-status') {
      run = message.run;
      step = message.step;
      hasChat = message.hasChat === true;
      draw();
      if (run?.verification) window.scrollTo(0, 0);
      return;
    }
    if (message.type === 'outdated') {
      outdated = message;
      return draw();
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
  else outdated = {};
  draw();
  line.say({ type: 'ready' });
}
