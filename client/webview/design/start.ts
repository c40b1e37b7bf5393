/** The design page before the first answer: the use cases to pick from. */
import { html, nothing, type TemplateResult } from 'lit';
import { kindQuestion } from '../../../design/decide/decide';
import { type KindChoice, kindChoices } from '../../../design/decide/kind-search';
import { eyebrow, section, title } from '../parts';
import type { Page } from './model';

export function startView(page: Page, isLoading: boolean): TemplateResult {
  const useCase = ({ id, text, detail }: KindChoice) => {
    const pick = () => {
      page.answer(kindQuestion, id);
      window.scrollTo(0, 0);
      page.focus('h1');
    };
    return html`<button type="button" class="choice" @click=${pick}><strong>${text}</strong> <span class="note">${detail}</span></button>`;
  };
  return html`<header>
      ${eyebrow('Design', 'Consistency or availability for a replicated component')} ${title('CAP Design Wizard')}
      ${isLoading ? nothing : html`<p>Pick a use case to see whether it should stay consistent or available in a partition, what that costs, and the code.</p>`}
    </header>
    ${isLoading ? html`<p class="quiet">Reading the project…</p>` : section('Use cases', html`<div class="use-cases">${kindChoices.map(useCase)}</div>`)}`;
}
