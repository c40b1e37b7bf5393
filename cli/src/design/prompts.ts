/** The wizard's terminal prompts. The recommendation is shown between questions whenever it changes. */
import { createInterface } from 'node:readline/promises';
import { didYouMean } from '../../../core/text/nearest';
import type { ProjectFacts } from '../../../design/code/types';
import { decide, headlineOf, isGoodFit, nextQuestionToAsk } from '../../../design/decide/decide';
import { type KindChoice, kindChoices, searchKinds } from '../../../design/decide/kind-search';
import { withProjectNote } from '../../../design/decide/project';
import { type ParseResult, parseAnswer, unknownAnswer } from '../../../design/decide/situation';
import type { AnswerValue, Decision, Question, Recommendation, Situation } from '../../../design/decide/types';
import { capLabel } from '../../../design/evaluate/guarantee';
import { Failure } from '../failure';
import type { Host } from '../terminal/host';
import { type Colours, coloursFor, printable } from '../terminal/text';

/**
 * Asks questions while an answer can still change the decision. `known` has the answers that need no question. Throws a `Failure` if the input
 * ends early.
 */
export async function askDecision(known: Situation, project: ProjectFacts, host: Host): Promise<Decision> {
  const { stdin, stderr } = host;
  const colours = coloursFor(stderr, host.env);
  const lines = createInterface({ input: stdin, output: stderr, terminal: true, prompt: '> ' });
  // Ctrl-C ends the input.
  lines.on('SIGINT', () => lines.close());
  let answers: Situation = {};
  let decision = decide(answers, known);
  let shown: string | undefined;
  const ask = (question: Question): void => {
    stderr.write(
      `\n${question.id === 'kind' ? kindMenu(question, stderr.columns || 80, colours) : questionText(withProjectNote(question, project), colours)}\n`,
    );
    lines.prompt();
  };
  try {
    if (!decision.next) return decision;
    ask(decision.next);
    for await (const line of lines) {
      const { next: question } = decision;
      if (!question) return decision;
      const read = parseAnswerLine(question, line);
      if ('expected' in read && question.id === 'kind') {
        stderr.write(`${matchingKindsText(line.trim(), colours)}\n`);
        lines.prompt();
        continue;
      }
      if ('expected' in read) stderr.write(`${colours.yellow(printable(`Expected ${read.expected}`))}\n`);
      else {
        answers = { ...answers, [question.id]: read.value };
        decision = decide(answers, known);
        if (!nextQuestionToAsk(decision, answers) || !decision.recommended) return decision;
        const option = decision.nothingFits ? 'none' : decision.recommended.option;
        stderr.write(
          `\n${option === shown ? 'The recommendation is unchanged.' : shortRecommendation(decision, decision.recommended, colours)}\n`,
        );
        shown = option;
      }
      ask(decision.next ?? question);
    }
  } finally {
    lines.close();
  }
  stderr.write('\n');
  throw new Failure('input ended before the last question. Nothing was written.');
}

/** Asks a question whose default is no. */
export async function confirm(question: string, { stdin, stderr }: Host): Promise<boolean> {
  const lines = createInterface({ input: stdin, output: stderr, terminal: true, prompt: '> ' });
  stderr.write(`${question} (y or n; Enter for no)\n`);
  lines.on('SIGINT', () => lines.close());
  lines.prompt();
  try {
    for await (const line of lines) return /^y(?:es)?$/i.test(line.trim());
    return false;
  } finally {
    lines.close();
  }
}

function shortRecommendation(decision: Decision, recommended: Recommendation, colours: Colours): string {
  const { name, score, guarantee } = recommended;
  const sentence = headlineOf(decision, recommended);
  if (!isGoodFit({ score })) return colours.bold(sentence);
  return `${colours.bold(printable(sentence))}\n${name}, ${score} of 10. ${capLabel(guarantee)}.`;
}

const kindHelp = `(1 to ${kindChoices.length}, or describe it in a few words)`;

/** Lists the use cases in two columns and without details, so that the question stays on the screen. */
function kindMenu({ text: question }: Question, columns: number, colours: Colours): string {
  const width = Math.min(46, Math.floor(columns / 2));
  const cells = kindChoices
    .map(({ text }, index) => `${String(index + 1).padStart(4)}  ${text}`)
    .map((cell) => (cell.length > width ? `${cell.slice(0, width - 1)}…` : cell));
  const half = Math.ceil(cells.length / 2);
  const rows = cells.slice(0, half).map((cell, index) => cell.padEnd(width) + (cells[half + index] ?? ''));
  return [colours.bold(question), ...rows, colours.dim(kindHelp)].join('\n');
}

/** Lists the use cases that match the typed words. They keep their numbers, because the menu is still on the screen. */
function matchingKindsText(typed: string, colours: Colours): string {
  if (!/\p{L}/u.test(typed)) return colours.yellow(kindHelp);
  const matches = searchKinds(typed).slice(0, 5);
  if (matches.length > 0) return [colours.bold('These match; type a number:'), ...choiceLines(matches, kindChoices, colours)].join('\n');
  const ids = kindChoices.map(({ id }) => id);
  return colours.yellow(`Nothing matches.${didYouMean(typed, ids)} If no use case fits, \`state\` asks the general questions.`);
}

function choiceLines(shown: readonly KindChoice[], all: readonly KindChoice[], colours: Colours): readonly string[] {
  const width = Math.max(0, ...shown.map(({ text }) => text.length));
  return shown.map((one) => `${String(all.indexOf(one) + 1).padStart(4)}  ${one.text.padEnd(width)}  ${colours.dim(one.detail)}`);
}

function questionText({ text, help, note, kind, choices = [], range }: Question, colours: Colours): string {
  const expected = {
    one: `1 to ${choices.length}`,
    many: `1 to ${choices.length}, several separated by commas`,
    'yes-no': 'y or n',
    number: `a number, ${range?.unit}`,
  }[kind];
  return [
    colours.bold(text),
    help,
    ...(note ? [printable(note)] : []),
    ...choiceLines(choices, choices, colours),
    colours.dim(`(${expected}; Enter if you do not know)`),
  ].join('\n');
}

/** Parses a typed line as the answer to a question. Choices may be given by number or by id. */
function parseAnswerLine(question: Question, line: string): ParseResult {
  const typed = line.trim().toLowerCase();
  const { kind, choices = [] } = question;
  const chosen = (word: string): string => choices[Number(word) - 1]?.id ?? word;
  const value = (): AnswerValue => {
    if (typed === '') return unknownAnswer;
    if (kind === 'yes-no' || kind === 'number') return typed;
    return kind === 'many' ? typed.split(/[\s,]+/).map(chosen) : chosen(typed);
  };
  return parseAnswer(question, value());
}
