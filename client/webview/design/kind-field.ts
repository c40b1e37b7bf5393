/** The combo box for the use case (`kind`). It is custom because the component library's cannot search by keyword. */
import { html, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import { kindQuestion } from '../../../design/decide/decide';
import { fallbackKind, type KindChoice, kindChoices, offeredKinds } from '../../../design/decide/kind-search';
import type { Page } from './model';

export function kindField(page: Page): TemplateResult {
  const { search } = page.view;
  const current = kindChoices.find(({ id }) => id === page.decision.situation.kind);
  const found = search ? offeredKinds(search.query ?? '') : [];
  const active = search && found[search.active];

  const close = () => search && page.setView({ search: undefined });
  const activate = (index: number, query: string | undefined) => {
    page.setView({ search: { query, active: index } });
    document.querySelector('#kinds [aria-selected="true"]')?.scrollIntoView({ block: 'nearest' });
  };
  const open = ({ currentTarget }: Event) => {
    if (search) return;
    activate(current ? kindChoices.indexOf(current) : 0, undefined);
    (currentTarget as HTMLInputElement).select();
  };
  const choose = ({ id }: KindChoice) => {
    close();
    page.answer(kindQuestion, id);
    document.querySelector<HTMLInputElement>('#kind')?.select();
  };
  const onKey = (event: KeyboardEvent) => {
    if (event.isComposing || !['ArrowDown', 'ArrowUp', 'Enter', 'Escape'].includes(event.key)) return;
    event.preventDefault();
    if (event.key === 'Escape') close();
    else if (!search) open(event);
    else if (!active) return;
    else if (event.key === 'Enter') choose(active);
    else activate((search.active + (event.key === 'ArrowDown' ? 1 : found.length - 1)) % found.length, search.query);
  };

  return html`<div class="field kind">
    <label id="kind-label" for="kind">${kindQuestion.text}</label>
    <input
      id="kind"
      role="combobox"
      autocomplete="off"
      spellcheck="false"
      placeholder="inventory, cron, Raft…"
      aria-autocomplete="list"
      aria-controls="kinds"
      aria-expanded=${found.length > 0}
      aria-activedescendant=${active ? `kind-${active.id}` : nothing}
      .value=${live(search?.query ?? current?.text ?? '')}
      @input=${({ currentTarget }: Event) => activate(0, (currentTarget as HTMLInputElement).value)}
      @click=${open}
      @keydown=${onKey}
      @blur=${close}
    />
    <ul id="kinds" role="listbox" tabindex="-1" aria-labelledby="kind-label" ?hidden=${found.length === 0} @mousedown=${keepFocus}>
      ${found.map(
        (choice) => html`<li id="kind-${choice.id}" role="option" aria-selected=${choice === active} @click=${() => choose(choice)}>
          <strong>${choice.text}</strong> <span class="kind-detail">${choice.detail}</span>
        </li>`,
      )}
    </ul>
    <p class="note" role="status">${found.includes(fallbackKind) ? 'No use case matches.' : nothing}</p>
  </div>`;
}

/** A click in the list must not blur the field, which would close the list first. */
function keepFocus(event: Event): void {
  event.preventDefault();
}
