/** The design page's sidebar: the open question, the answers so far, and the remaining optional questions. */
import { html, nothing, type TemplateResult } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import type { QuestionId } from '../../../design/decide/questions';
import { allQuestions, answerText, parseAnswer, unknownAnswer } from '../../../design/decide/situation';
import type { AnswerValue, Question } from '../../../design/decide/types';
import { textField } from '../fields';
import { prose } from '../prose';
import { kindField } from './kind-field';
import type { Page } from './model';

/** Questions about the cluster itself, which the evaluation uses for every use case. */
const clusterQuestions: readonly string[] = ['runs', 'network', 'nodes', 'regions', 'platform'] satisfies QuestionId[];

export function questionsView(page: Page): TemplateResult {
  const { decision, question, answers } = page;
  const { situation, assumed, recommended } = decision;
  const closed = recommended ? allQuestions.filter(({ id }) => id !== 'kind' && id !== 'partition' && id !== question?.id) : [];
  // Always list the node count, because the diagram shows it.
  const listed = closed.filter(
    ({ id }) =>
      situation[id] !== undefined ||
      id === 'nodes' ||
      (id === 'platform' && situation.kind === 'cluster') ||
      (!question && assumed.some((one) => one.question === id)),
  );
  const more = closed.filter((one) => !listed.includes(one) && (one.id in answers || clusterQuestions.includes(one.id)));
  return html`
    ${kindField(page)}
    ${textField({ id: 'name', label: 'What do you call it?' }, situation.name ?? '', page.name)}
    ${listed.map((one) => answerButton(page, one))}
    ${question && question.id !== 'kind' ? keyed(question.id, questionView(page, question)) : nothing}
    ${question || !recommended || assumed.length > 0 ? nothing : html`<p class="note settled">No further answer is likely to change the decision.</p>`}
    ${more.length > 0 ? html`<details class="fold"><summary><strong>More questions</strong></summary>${more.map((one) => answerButton(page, one))}</details>` : nothing}
  `;
}

function answerButton(page: Page, question: Question): TemplateResult {
  const given = page.decision.situation[question.id];
  const source = page.sources[question.id as QuestionId];
  const isGiven = given !== undefined && given !== unknownAnswer;
  const assumption = assumptionFor(page, question);
  return html`<button type="button" id="answer-${question.id}" class="answered" @click=${() => page.open(question)}>
    <span>${question.text}</span>
    ${isGiven ? html`<strong>${answerText(question, given)}</strong>` : html`<em>${assumption ? `Assumed: ${assumption}` : 'Not known'}</em>`}
    ${source ? html`<em class="note">Inferred from ${prose(source)}</em>` : nothing}
  </button>`;
}

/** Returns the text of the assumed answer, or undefined if the user has answered or nothing is assumed. */
function assumptionFor({ decision, answers }: Page, question: Question): string | undefined {
  const given = decision.situation[question.id];
  const isAssumed = decision.assumed.some((one) => one.question === question.id);
  const value = answers[question.id as QuestionId] ?? (question.kind === 'yes-no' && isAssumed ? false : undefined);
  if ((given !== undefined && given !== unknownAnswer) || value === undefined) return undefined;
  return answerText(question, value) || answerText(question, 'none');
}

function questionView(page: Page, question: Question): TemplateResult {
  const value = page.decision.situation[question.id];
  const assumption = assumptionFor(page, question);
  return html`<fieldset class="card question">
    <legend tabindex="-1">${question.text}</legend>
    <p class="note">${question.help}</p>
    ${assumption ? html`<p class="note">Assumed until you answer: ${assumption}</p>` : nothing}
    ${answerControls(page, question, value)}
    <button type="button" class="link" @click=${() => page.answer(question, unknownAnswer)}>I do not know</button>
  </fieldset>`;
}

function answerControls(page: Page, question: Question, value: AnswerValue | undefined): TemplateResult {
  const choice = (answer: AnswerValue, text: string, detail = '') => html`<button
    type="button"
    class="choice"
    aria-pressed=${String(value) === String(answer)}
    @click=${() => page.answer(question, answer)}
  ><strong>${text}</strong> <span class="quiet">${detail}</span></button>`;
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
