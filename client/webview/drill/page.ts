/** The page of a drill: its picture, with links to the code and a button to run it again. */
import { html, nothing, render, type TemplateResult } from 'lit';
import { unsafeHTML } from 'lit/directives/unsafe-html.js';
import { bodyOf, type Host, headerOf, signOf } from '../../../core/picture/page';
import { openLine } from '../host';
import { escaped } from '../html';
import { type DrillRequest, isDrillRequest, isShownDrill, type ShownDrill } from './messages';

const host: Host = {
  place: ({ path, line }) => linkButton(`${path}:${line}`, { type: 'open-place', path, line }),
  rule: (rule) => linkButton(`Explain ${rule}`, { type: 'explain-drill', rule }),
};

function linkButton(text: string, request: DrillRequest): string {
  return `<button type="button" class="link" data-request="${escaped(JSON.stringify(request))}">${escaped(text)}</button>`;
}

export function runDrill(root: HTMLElement): void {
  const line = openLine((message) => {
    if (message.type !== 'drill' || !isShownDrill(message.shown)) return;
    line.keep(message.shown);
    show(message.shown);
    window.scrollTo(0, 0);
    // A run can end while the user types elsewhere.
    if (document.hasFocus()) root.querySelector<HTMLElement>('h1')?.focus({ preventScroll: true });
  });
  const show = (shown: ShownDrill): void => void render(pageView(shown, line.say), root);
  root.addEventListener('click', ({ target }) => {
    const request: unknown = JSON.parse((target instanceof HTMLElement && target.dataset.request) || 'null');
    if (isDrillRequest(request)) line.say(request);
  });

  const kept = line.kept();
  if (isShownDrill(kept)) show(kept);
  line.say({ type: 'ready' });
}

/** `core/picture` escapes every text of the drill. */
function pageView({ picture, item, hasPassed }: ShownDrill, ask: (request: DrillRequest) => void): TemplateResult {
  return html`<main class="drill">
    <header>
      <div>${unsafeHTML(headerOf(picture, host))}</div>
      ${item === '' ? nothing : html`<vscode-button @click=${() => ask({ type: 'run-drill' })}>Run again</vscode-button>`}
    </header>
    <div role="status">${hasPassed ? html`<p class="since">${unsafeHTML(signOf('passed'))} The last run passed. This is the picture of an earlier one.</p>` : nothing}</div>
    ${unsafeHTML(bodyOf(picture, host))}
  </main>`;
}
