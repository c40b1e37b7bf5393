/** Renders the one-screen summary of a decision as Markdown, as shown in the terminal. */
import { bullets, codeSpan, fencedCodeLines, joinLines, languageOf, numberedList, proseMarkdown } from '../../core/text/markdown';
import type { GeneratedCode } from '../code/types';
import { capChoiceText } from '../decide/cap-choice';
import { referToCode } from '../decide/code-marks';
import { headlineOf, isUndecided, maxQuestionsAsked, rivalIn } from '../decide/decide';
import { obviousLoserReasons } from '../decide/shortlist';
import type { ConsideredOption, Decision, Lesson } from '../decide/types';
import { subjectOf } from '../evaluate/evaluate';
import { capLabel, sidesOf } from '../evaluate/guarantee';
import { excerpt, shownCode } from './code';
import type { Report } from './report';

const maxWords = 500;

/** Renders the decision, its CAP position, partition behaviour, steps, risks and code. Shortens the lists to approach `maxWords`. */
export function answerMarkdown(report: Report): string {
  if (report.verbatim !== undefined) return `${report.verbatim}\n`;
  const code = codeLines(report.code);
  let text = nothingFitsMarkdown(report.decision) ?? renderSummary(report, code, maxQuestionsAsked);
  for (let most = maxQuestionsAsked - 1; most > 0 && text.split(/\s+/).length > maxWords; most--) text = renderSummary(report, code, most);
  const { kept = [] } = report.decision.situation;
  if (kept.length === 0) return text;
  return joinLines([text, `**${unmigratedAnswersTitle}**: ${unmigratedAnswersExplanation}`, '', ...bullets(kept.map(codeSpan))]);
}

/** What precedes the files where the code is written: the decision and its cost. Without code, the summary's steps are all that there is. */
export function briefMarkdown(report: Report): string {
  const { decision, selected, code } = report;
  // The list of the files says why there are none.
  if (code.files.length === 0 && !code.exists) return answerMarkdown({ ...report, code: { ...code, none: undefined } });
  const warning = decision.chosen?.ruledOut || decision.nothingFits ? [`**Score**: ${scoreLine(selected)}`, ''] : [];
  return joinLines([
    decisionLine(report),
    '',
    ...warning,
    ...fewerNodesLines(report),
    `**Cost in a partition**: ${proseMarkdown(selected.guarantee.partitionCost)}`,
    '',
  ]);
}

const fewerNodesLines = ({ fewerNodes }: Report): readonly string[] => (fewerNodes ? [`**Nodes**: ${proseMarkdown(fewerNodes)}`, ''] : []);

const decisionLine = ({ decision, selected }: Report): string =>
  `**${decision.chosen?.ruledOut ? 'Your choice, not recommended' : 'Decision'}**: ${proseMarkdown(headlineOf(decision, selected))}`;

/** Renders the "nothing fits" explanation, or returns undefined if an option fits or was picked. */
export function nothingFitsMarkdown(decision: Decision): string | undefined {
  const { recommended, nothingFits } = decision;
  if (!recommended || !nothingFits || !isUndecided(decision)) return undefined;
  const { lesson, relax } = nothingFits;
  const idsOf = (options: readonly ConsideredOption[]) => options.map(({ option }) => codeSpan(option)).join(', ');
  const relaxed = titledBlock(relaxTitle, bullets(relax.map((one) => `If ${one.condition}: ${scoreLine(one)}`)));
  if (lesson) {
    const ids = idsOf([recommended, ...decision.others]);
    return joinLines([...lessonLines(lesson), ...relaxed, `To evaluate an option anyway, give its id as \`option\`: ${ids}.`, '']);
  }
  const obstacles = obstaclesOf(decision).map(({ options, why }) => proseMarkdown(`${idsOf(options)}: ${why}`));
  return joinLines([
    `**Decision**: ${recommended.sentence} ${nothingFitsText}`,
    '',
    ...relaxed,
    ...titledBlock(obstaclesTitle, bullets(obstacles.slice(0, 8))),
    'To evaluate one of them anyway, give its id as `option`.',
    '',
  ]);
}

/** Groups the options by the reason for their score. */
export function obstaclesOf({
  recommended,
  others,
}: Decision): readonly { readonly why: string; readonly options: readonly ConsideredOption[] }[] {
  const all = recommended ? [recommended, ...others] : others;
  return [...new Set(all.map(({ why }) => why))].map((why) => ({ why, options: all.filter((one) => one.why === why) }));
}

function lessonLines({ headline, reason, example, compromises }: Lesson): readonly string[] {
  return [
    `**Trade-off**: ${proseMarkdown(`${headline} ${reason}`)}`,
    '',
    ...(example ? titledBlock('In a partition', bullets(exampleSentences(example))) : []),
    ...titledBlock(compromisesTitle, bullets(compromises.map(({ label, text }) => `${label}: ${text}`))),
  ];
}

export function exampleSentences({ before, sides, outcome }: NonNullable<Lesson['example']>): readonly string[] {
  return [`Before: ${before}.`, `One side: ${sides[0]}.`, `Other side: ${sides[1]}.`, `Result: ${outcome}`];
}

export const compromisesTitle = 'The usual compromises';
export const nothingFitsText = 'No option that Netsplit knows is sound for these answers, so it recommends none.';
export const relaxTitle = 'Relax a requirement';
export const obstaclesTitle = 'What stands in the way';

export const unmigratedAnswersTitle = 'Kept from answers format 1';
export const unmigratedAnswersExplanation =
  'These answers have no exact equivalent today. The closest one was used where there is one, so check the decision against them.';

function renderSummary(report: Report, code: readonly string[], most: number): string {
  const { decision, selected } = report;
  const { module, files } = report.code;
  const { guarantee, steps, watch } = selected;
  const { chosen, assumed, nothingFits } = decision;
  const rival = rivalIn(decision);
  const { option } = subjectOf(decision, report.code);
  // The shortest form has no words to spare.
  const introducesModule = most > 1 && files.length > 0 && referToCode([...option.steps, ...watch]);
  return joinLines([
    decisionLine(report),
    '',
    `**Score**: ${scoreLine(selected)}`,
    '',
    ...(rival ? [`**${chosen ? 'Recommended instead' : 'Runner-up'}**: ${scoreLine(rival)}`, ''] : []),
    ...obviousLoserReasons(decision).flatMap(({ name, why }) => [`**Why not ${proseMarkdown(name)}**: ${proseMarkdown(why)}`, '']),
    ...(nothingFits ? ['**Not recommended**: no option fits these answers well.', ''] : []),
    ...fewerNodesLines(report),
    `**CAP**: ${capLabel(guarantee)}. ${proseMarkdown(guarantee.scope)}`,
    '',
    ...bullets(
      [
        ...(decision.capChoice ? [`Choice: ${capChoiceText(decision.capChoice)}`] : []),
        `Cost in a partition: ${guarantee.partitionCost}`,
        `Normal latency: ${guarantee.latency}`,
      ].map(proseMarkdown),
    ),
    ...titledBlock('In a partition', bullets(sidesOf(selected).map(([side, happens]) => `${side}: ${proseMarkdown(happens)}`))),
    ...(introducesModule ? [`**Generated module**: ${codeSpan(module)}`, ''] : []),
    ...titledBlock('Steps', numberedList(steps.map(proseMarkdown))),
    ...titledBlock('What goes wrong', bullets(watch.slice(0, most).map(proseMarkdown))),
    ...titledBlock(
      'Assumed',
      bullets(assumed.slice(0, most).map(({ text, otherwise }) => `${proseMarkdown(text)} ${proseMarkdown(otherwise)}`)),
    ),
    ...code,
  ]);
}

function codeLines(code: GeneratedCode): readonly string[] {
  const shown = shownCode(code);
  if (!shown) return [];
  if ('none' in shown) return [`**Code**: ${proseMarkdown(shown.none)}`, ''];
  const about = [shown.start, code.tested && proseMarkdown(code.tested.text)].filter((text) => text !== undefined);
  return [[`**Code**: ${codeSpan(shown.path)}.`, ...about].join(' '), '', ...fencedCodeLines(languageOf(shown.path), excerpt(shown.text))];
}

function titledBlock(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [`**${title}**`, '', ...lines];
}

function scoreLine({ name, score, why }: Pick<ConsideredOption, 'name' | 'score' | 'why'>): string {
  return `${proseMarkdown(name)}, ${score} of 10. ${proseMarkdown(why)}`;
}
