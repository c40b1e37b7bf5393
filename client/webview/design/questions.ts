/** The open question, with its answers. */
import { html, nothing, type TemplateResult } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { parseAnswer, unknownAnswer } from '../../../design/decide/situation';
import type { AnswerValue, Question } from '../../../design/decide/types';
import { textField } from '../fields';
import { prose } from '../prose';
import { assumptionFor, assumptionText } from './answers';
import type { Page } from './model';

export function openQuestionView(page: Page): unknown {
  const { question, decision } = page;
  if (!question || question.id === 'kind') return nothing;
  const assumption = assumptionFor(page, question);
  // Choices say in their details what they lead to.
  const otherwise = !question.choices && decision.assumed.find((one) => one.question === question.id)?.otherwise;
  const card = html`<fieldset class="card question">
    <legend tabindex="-1">${question.text}</legend>
    <p class="note">${question.help}</p>
    ${question.note ? html`<p>${prose(question.note)}</p>` : nothing}
    ${page.view.creating === undefined ? nothing : html`<p class="callout caution" role="status">Answer this before you create the files: a wrong assumption can put data at risk.</p>`}
    <div class="controls">
      ${answerControls(page, question, decision.situation[question.id])}
      <p>
        <button type="button" class="link" @click=${() => page.answer(question, unknownAnswer)}>I do not know</button>
        ${assumption === undefined ? nothing : html`<span class="note">${assumptionText(page, question)}.</span>`}
        ${otherwise ? html`<span class="note">${prose(otherwise)}</span>` : nothing}
      </p>
    </div>
  </fieldset>`;
  return keyed(question.id, card);
}

function answerControls(page: Page, question: Question, value: AnswerValue | undefined): TemplateResult {
  const choice = (answer: AnswerValue, text: string, detail = '') => html`<button
    type="button"
    class="choice"
    aria-pressed=${String(value) === String(answer)}
    @click=${() => page.answer(question, answer)}
  ><strong>${text}</strong> <span class="note">${detail}</span></button>`;
  switch (question.kind) {
    case 'yes-no':
      return html`<div class="choices row">${choice(true, 'Yes')}${choice(false, 'No')}</div>`;
    case 'one':
      return html`<div class="choices">${(question.choices ?? []).map(({ id, text, detail }) => choice(id, text, detail))}</div>`;
    case 'many': {
      const choices = question.choices ?? [];
      const together = choices.filter(({ alone }) => !alone);
      const alone = choices.filter((one) => one.alone);
      const chosen = together.map(({ id }) => id).filter((id) => [value].flat().includes(id));
      const toggled = (id: string) => {
        const next = chosen.includes(id) ? chosen.filter((one) => one !== id) : [...chosen, id];
        return next.length > 0 ? next : alone.slice(0, 1).map((one) => one.id);
      };
      return html`<div class="choices">
        ${together.map(
          ({ id, text }) => html`<vscode-checkbox
            .label=${text}
            .checked=${chosen.includes(id)}
            @change=${() => page.answer(question, toggled(id), true)}
          ></vscode-checkbox>`,
        )}
        ${
          chosen.length > 0
            ? html`<vscode-button secondary @click=${() => page.answer(question, chosen)}>Done</vscode-button>`
            : alone.map(({ id, text, detail }) => choice([id], text, detail))
        }
      </div>`;
    }
    case 'number':
      return numberField(page, question, value);
  }
}

function numberField(page: Page, question: Question, value: AnswerValue | undefined): TemplateResult {
  const text = page.view.draft ?? (typeof value === 'number' ? String(value) : '');
  const read = parseAnswer(question, text);
  const error = 'expected' in read && text !== '' ? `Expected ${read.expected}` : undefined;
  const accept = (event: Event) => {
    event.preventDefault();
    if ('value' in read) page.answer(question, read.value);
  };
  return html`<form @submit=${accept} @keydown=${(event: KeyboardEvent) => event.key === 'Enter' && accept(event)}>
    ${textField({ id: 'number', label: question.text, error }, text, (draft) => page.setView({ draft }))}
    <span class="unit">${question.range?.unit}</span>
    <vscode-button secondary ?disabled=${!('value' in read)} @click=${accept}>Done</vscode-button>
  </form>`;
}
