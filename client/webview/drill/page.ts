/** The page of a drill: its picture, with links to the code and buttons to run it again and to explore. */
import { html, nothing, type TemplateResult } from 'lit';
import { unsafeHTML } from 'lit/directives/unsafe-html.js';
import { bodyOf, errorsFirst, headerOf, type PageHost } from '../../../core/picture/page';
import type { PossibleCause } from '../../../core/picture/types';
import { escapeXml } from '../../../core/text/svg';
import { outdatedNotice, verifyButton } from '../parts';
import { startResultPage } from '../result-page';
import { type DrillRequest, isDrillRequest, isShownDrill, type ShownDrill } from './messages';

const linkRenderers: PageHost = {
  place: ({ path, line }) => linkButton(`${path}:${line}`, { type: 'open-place', path, line }),
  rule: (rule) => linkButton(`Explain ${rule}`, { type: 'explain-drill', rule }),
};

const requestAttribute = (request: DrillRequest): string => `data-request="${escapeXml(JSON.stringify(request))}"`;

const fixRequest = ({ rule, place }: PossibleCause): DrillRequest => ({ type: 'fix-cause', rule, ...place });

const fixButton = (cause: PossibleCause): string =>
  `<div class="actions"><vscode-button secondary ${requestAttribute(fixRequest(cause))}>Apply this fix…</vscode-button></div>`;

function linkButton(text: string, request: DrillRequest): string {
  return `<button type="button" class="link" ${requestAttribute(request)}>${escapeXml(text)}</button>`;
}

export function startDrillPage(root: HTMLElement): void {
  startResultPage(root, {
    type: 'drill',
    isShown: isShownDrill,
    view: pageView,
    arrivesUnasked: true,
  });
}

/** `unsafeHTML` is safe here, because `core/picture` escapes all text from the drill. */
function pageView(
  { picture, item, outdated }: ShownDrill,
  ask: (request: DrillRequest) => void,
  isRunning: boolean,
  assistantButton: TemplateResult | undefined,
): TemplateResult {
  const follow = ({ target }: Event): void => {
    const request: unknown = JSON.parse((target instanceof HTMLElement && target.dataset.request) || 'null');
    if (isDrillRequest(request)) ask(request);
  };
  const canExplore = picture.status === 'survived' && !picture.isExplored;
  const fixable = errorsFirst(picture).flatMap(({ possibleCauses = [] }) => possibleCauses.filter(({ hasEdit }) => hasEdit));
  const [cause] = fixable;
  const hasChoice = new Set(fixable.map((each) => requestAttribute(fixRequest(each)))).size > 1;
  const buttons = [
    ...(cause ? [html`<vscode-button @click=${() => ask(fixRequest(cause))}>Apply the fix…</vscode-button>`] : []),
    ...(picture.status === 'failed' && item !== '' ? [verifyButton(ask, isRunning)] : []),
    ...(picture.failures.length > 0 && assistantButton ? [assistantButton] : []),
    ...(canExplore ? [html`<vscode-button @click=${() => ask({ type: 'explore' })}>Explore the application</vscode-button>`] : []),
    ...(item === ''
      ? []
      : [
          html`<vscode-button ?secondary=${canExplore || cause !== undefined} ?disabled=${isRunning} @click=${() => ask({ type: 'run-drill' })}>Run again</vscode-button>`,
        ]),
  ];
  return html`<main class="page drill" @click=${follow}>
    <header>
      ${unsafeHTML(headerOf(picture, linkRenderers))}
      ${buttons.length > 0 ? html`<div class="actions">${buttons}</div>` : nothing}
      ${outdatedNotice(isRunning ? undefined : outdated)}
    </header>
    ${unsafeHTML(bodyOf(picture, hasChoice ? { ...linkRenderers, fix: fixButton } : linkRenderers))}
  </main>`;
}
