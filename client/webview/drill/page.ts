import { unsafeHTML } from 'lit/directives/unsafe-html.js';
import { bodyOf, errorsFirst, headerOf, type PageHost } from '../../../core/picture/page';
import type { PossibleCause } from '../../../core/picture/types';
import { escapeXml } from '../../../core/text/svg';
import { type PageParts, startLabPage, verifyButton } from '../lab/page';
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

export const startDrillPage = (root: HTMLElement): void =>
  startLabPage(root, { type: 'drill', isShown: isShownDrill, isRequest: isDrillRequest, partsOf });

/** `unsafeHTML` is safe here, because `core/picture` escapes all text from the drill. */
function partsOf({ picture, item }: ShownDrill): PageParts<DrillRequest> {
  const canExplore = picture.status === 'survived' && !picture.isExplored;
  const fixable = errorsFirst(picture).flatMap(({ possibleCauses = [] }) => possibleCauses.filter(({ hasEdit }) => hasEdit));
  const [cause] = fixable;
  const hasChoice = new Set(fixable.map((each) => requestAttribute(fixRequest(each)))).size > 1;
  return {
    heading: unsafeHTML(headerOf(picture, linkRenderers)),
    buttons: [
      cause && { label: 'Apply the fix…', request: fixRequest(cause), isPrimary: true },
      picture.status === 'failed' && item !== '' && verifyButton,
      picture.failures.length > 0 && 'assistant',
      canExplore && { label: 'Explore the application', request: { type: 'explore' }, isPrimary: true },
      item !== '' && { label: 'Run again', request: { type: 'run-drill' }, isPrimary: !canExplore && !cause, startsRun: true },
    ],
    sections: unsafeHTML(bodyOf(picture, hasChoice ? { ...linkRenderers, fix: fixButton } : linkRenderers)),
  };
}
