/** Paints the page of a race, a drill or a test on two nodes: its heading, its buttons, whether it is out of date, and its sections. */

import { html, nothing, type TemplateResult } from 'lit';
import type { DrillRequest } from '../drill/messages';
import { outdatedNotice } from '../parts';
import type { RaceRequest } from '../race/messages';
import { startResultPage } from '../result-page';

export interface Button<Request> {
  readonly label: string;
  readonly request: Request;
  readonly isPrimary?: boolean;
  /** Whether the button is disabled while a run goes on. */
  readonly startsRun?: boolean;
}

export interface PageParts<Request> {
  readonly heading: unknown;
  /** `assistant` places the button that hands the failure to the chat, if the editor has one. False entries are left out. */
  readonly buttons: readonly (Button<Request> | 'assistant' | false | undefined)[];
  /** Sentences below the buttons. */
  readonly notes?: readonly (string | false | undefined)[];
  readonly sections: unknown;
}

export const verifyButton = { label: 'Verify my fix', request: { type: 'verify-fix' }, startsRun: true } as const;

interface LabPage<Shown, Request> {
  readonly type: 'race' | 'drill';
  isShown(value: unknown): value is Shown;
  isRequest(value: unknown): value is Request;
  partsOf(shown: Shown, ask: (request: Request) => void): PageParts<Request> | undefined;
}

export function startLabPage<Shown extends { readonly outdated?: string }, Request extends RaceRequest | DrillRequest>(
  root: HTMLElement,
  { type, isShown, isRequest, partsOf }: LabPage<Shown, Request>,
): void {
  function view(shown: Shown, ask: (request: Request) => void, isRunning: boolean, assistantButton: TemplateResult | undefined): unknown {
    const parts = partsOf(shown, ask);
    if (!parts) return nothing;
    const buttons = parts.buttons.flatMap((button) => {
      if (typeof button !== 'object') return (button && assistantButton) || [];
      const { label, request, isPrimary, startsRun } = button;
      return html`<vscode-button ?secondary=${!isPrimary} ?disabled=${isRunning && startsRun} @click=${() => ask(request)}>${label}</vscode-button>`;
    });
    // A drill's picture is HTML text, so its links carry their requests as attributes.
    const follow = ({ target }: Event): void => {
      const request: unknown = JSON.parse((target instanceof HTMLElement && target.dataset.request) || 'null');
      if (isRequest(request)) ask(request);
    };
    return html`<main class="page ${type}" @click=${follow}>
      <header>
        ${parts.heading}
        ${buttons.length > 0 ? html`<div class="actions">${buttons}</div>` : nothing}
        ${parts.notes?.map((note) => (note ? html`<p class="note">${note}</p>` : nothing))}
        ${outdatedNotice(isRunning && type === 'drill' ? undefined : shown.outdated)}
      </header>
      ${parts.sections}
    </main>`;
  }
  startResultPage(root, { type, isShown, view, arrivesUnasked: true });
}
