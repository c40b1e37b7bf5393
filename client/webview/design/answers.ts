/** The answers so far and the assumed ones, as chips that open their questions. */
import { html, nothing, type TemplateResult } from 'lit';
import { capitalize } from '../../../core/text/words';
import { clusterQuestions } from '../../../design/decide/change-of-kind';
import { neverAsked, questionsFor } from '../../../design/decide/decide';
import { clauseOf, type QuestionId } from '../../../design/decide/questions';
import { answerText, unknownAnswer } from '../../../design/decide/situation';
import type { AnswerValue, Question } from '../../../design/decide/types';
import { textField } from '../fields';
import { prose } from '../prose';
import { kindField } from './kind-field';
import type { Page } from './model';

/** Questions whose assumed answer risks no data, or is covered by the printed limit. They are folded while another question is open. */
const harmlessQuestions: readonly string[] = [
  'writesPerSecond',
  'count',
  'gigabytes',
  'reads',
  'costly',
  'outage',
  'purge',
] satisfies QuestionId[];

/** Divides the questions that are neither open nor have a control of their own. */
function closedQuestionsOf({ decision, question, answers }: Page): Readonly<Record<'given' | 'assumed' | 'more', readonly Question[]>> {
  const { situation, recommended } = decision;
  const closed = recommended ? questionsFor(situation.kind).filter(({ id }) => id !== 'partition' && id !== question?.id) : [];
  // The platform selects a cluster's files, so it is offered although it never changes the recommendation.
  const given = closed.filter(({ id }) => isGiven(situation[id]) || (id === 'platform' && situation.kind === 'cluster'));
  const open = closed.filter((one) => !given.includes(one));
  const unasked = neverAsked(situation.kind);
  const canWait = (id: string) => unasked.includes(id) || (question !== undefined && harmlessQuestions.includes(id));
  const decides = (id: string) => decision.assumed.some((one) => one.question === id);
  // The node count is listed even if it decides nothing, because the diagram shows it.
  const isAssumed = (id: string) => id in answers || decides(id);
  const assumed = open.filter(
    ({ id }) => (id in situation && isAssumed(id)) || (id === 'nodes' ? id in answers : decides(id) && !canWait(id)),
  );
  const isOffered = ({ id }: Question) => id in situation || isAssumed(id) || clusterQuestions.includes(id) || unasked.includes(id);
  return { given, assumed, more: open.filter((one) => !assumed.includes(one) && isOffered(one)) };
}

export function answersView(page: Page): TemplateResult {
  const { given, more } = closedQuestionsOf(page);
  const isSettled = !page.question && page.decision.assumed.length === 0;
  const moreQuestions = html`<details class="more">
    <summary>More questions</summary>
    ${more.map((one) => answerButton(page, one, html`<span>${one.text}</span> <em class="quiet">${assumptionText(page, one)}</em>`))}
  </details>`;
  return html`<section class="answers" aria-label="Answers">
    <div class="subject">
      ${kindField(page)} ${textField({ id: 'name', label: 'What do you call it?' }, page.decision.situation.name ?? '', page.name)}
    </div>
    <div class="chips">${given.map((one) => chip(page, one))} ${more.length > 0 ? moreQuestions : nothing}</div>
    ${isSettled ? html`<p class="note settled">No further answer is likely to change the decision.</p>` : nothing}
  </section>`;
}

export function assumptionsView(page: Page): TemplateResult | typeof nothing {
  const { assumed } = closedQuestionsOf(page);
  if (assumed.length === 0) return nothing;
  return html`<strong>Assumed</strong><div class="chips assumed">${assumed.map((one) => chip(page, one))}</div>`;
}

/** Returns the assumed answer, or undefined if the user has answered or nothing is assumed. */
export function assumptionFor({ decision, answers }: Page, { id, kind }: Question): AnswerValue | undefined {
  if (isGiven(decision.situation[id])) return undefined;
  const value = answers[id as QuestionId] ?? (kind === 'yes-no' && decision.assumed.some((one) => one.question === id) ? false : undefined);
  return Array.isArray(value) && value.length === 0 ? ['none'] : value;
}

function isGiven(value: AnswerValue | undefined): value is AnswerValue {
  return value !== undefined && value !== unknownAnswer;
}

function chip(page: Page, question: Question): TemplateResult {
  const source = page.sources[question.id as QuestionId];
  // The chip names only the file. The tab Options has the whole evidence.
  const origin = source ? html`<em class="quiet">from ${prose(/`[^`]+\.[a-z]+`$/.exec(source)?.[0] ?? source)}</em>` : nothing;
  const text = chipText(page, question);
  const spoken = `${question.text} ${assumptionFor(page, question) === undefined ? '' : 'Assumed:'}`;
  return answerButton(page, question, html`<span class="quiet-caption">${spoken}</span> <strong>${text}</strong> ${origin}`);
}

/** Words an answer so that it is clear without its question. */
function chipText(page: Page, question: Question): string {
  const given = page.decision.situation[question.id];
  const value = isGiven(given) ? given : assumptionFor(page, question);
  const stated = page.decision.assumed.find((one) => one.question === question.id)?.text.slice(0, -1);
  if (value === undefined) return stated ?? `${capitalize(question.id)} not known`;
  if (stated && question.kind === 'yes-no') return stated;
  if (question.kind === 'number' || question.kind === 'many') return answerText(question, value);
  return question.id === 'network' && value === 'private' ? 'Private network' : capitalize(clauseOf(question.id as QuestionId, value));
}

export function assumptionText(page: Page, question: Question): string {
  return assumptionFor(page, question) === undefined ? 'Not known' : `Assumed: ${chipText(page, question)}`;
}

function answerButton(page: Page, question: Question, content: TemplateResult): TemplateResult {
  const otherwise = page.decision.assumed.find((one) => one.question === question.id)?.otherwise;
  return html`<button type="button" id="answer-${question.id}" class="answered" title=${otherwise ?? question.text} @click=${() => page.open(question)}>${content}</button>`;
}
