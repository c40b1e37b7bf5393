/** Renders the one-screen summary of a decision as Markdown, as shown in the terminal. */
import { bullets, codeSpan, joinLines, numberedList, proseMarkdown } from '../../core/text/markdown';
import type { GeneratedCode } from '../code/types';
import { capChoiceText } from '../decide/cap-choice';
import { headlineOf, isUndecided, maxQuestionsAsked, neverAsked, rivalIn } from '../decide/decide';
import { obviousLoserReasons } from '../decide/shortlist';
import type { ConsideredOption, Decision, Lesson } from '../decide/types';
import { capLabel, sidesOf } from '../evaluate/guarantee';
import type { Report } from './report';
import { assumptionsText, standaloneWarningsOf, warningLines } from './warnings';

const maxWords = 360;

/** Renders the decision, its CAP position, partition behaviour, steps and risks. Explains fewer assumptions to approach `maxWords`. */
export function answerMarkdown(report: Report): string {
  if (report.verbatim !== undefined) return `${report.verbatim}\n`;
  const nothingFits = nothingFitsWithInferences(report);
  let text = nothingFits ?? renderSummary(report, maxQuestionsAsked);
  for (let most = maxQuestionsAsked - 1; !nothingFits && most > 0 && text.split(/\s+/).length > maxWords; most--)
    text = renderSummary(report, most);
  const { kept = [] } = report.decision.situation;
  if (kept.length === 0) return text;
  return joinLines([text, `**${unmigratedAnswersTitle}**: ${unmigratedAnswersExplanation}`, '', ...bullets(kept.map(codeSpan))]);
}

/** What precedes the files where the code is written: the decision and its warnings. Without code, the summary's steps are all that there is. */
export function briefMarkdown(report: Report): string {
  const { decision, selected, code } = report;
  // The list of the files says why there are none.
  if (code.files.length === 0 && !code.exists) return answerMarkdown({ ...report, code: { ...code, none: undefined } });
  const warning = selected.drawback || decision.nothingFits ? [`**Score**: ${scoreLine(selected)}`, ''] : [];
  return joinLines([decisionLine(report), '', ...warning, ...fewerNodesLines(report), ...warningLines(standaloneWarningsOf(report))]);
}

function nothingFitsWithInferences(report: Report): string | undefined {
  const text = nothingFitsMarkdown(report.decision);
  return text && report.inferences.length > 0 ? joinLines([text, ...inferenceLines(report)]) : text;
}

const inferenceLines = ({ inferences }: Report): readonly string[] =>
  inferences.flatMap((text) => [`**Inferred**: ${proseMarkdown(text)}`, '']);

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

function renderSummary(report: Report, explained: number): string {
  const { decision, selected } = report;
  const { files } = report.code;
  const { guarantee, steps, watch } = selected;
  const { chosen, nothingFits } = decision;
  const { limit } = report.evaluation;
  const rival = rivalIn(decision);
  // A CP design's cost is that the minority side refuses, which the sides say.
  const cost = guarantee.cap === 'CP' && selected.partition.majority !== selected.partition.minority ? [] : [guarantee.partitionCost];
  return joinLines([
    decisionLine(report),
    '',
    `**Score**: ${scoreLine(selected)}`,
    '',
    ...(rival ? [`**${chosen ? 'Recommended instead' : 'Runner-up'}**: ${scoreLine(rival)}`, ''] : []),
    ...obviousLoserReasons(decision).flatMap(({ name, why }) => [`**Why not ${proseMarkdown(name)}**: ${proseMarkdown(why)}`, '']),
    ...(nothingFits ? ['**Not recommended**: no option fits these answers well.', ''] : []),
    ...fewerNodesLines(report),
    ...inferenceLines(report),
    `**CAP**: ${capLabel(guarantee)}. ${proseMarkdown(guarantee.scope)}`,
    '',
    ...bullets(
      [
        ...(decision.capChoice ? [`Choice: ${capChoiceText(decision.capChoice)}`] : []),
        ...cost.map((text) => `Cost in a partition: ${text}`),
        `Normal latency: ${guarantee.latency}`,
      ].map(proseMarkdown),
    ),
    ...titledBlock('In a partition', bullets(sidesOf(selected).map(([side, happens]) => `${side}: ${proseMarkdown(happens)}`))),
    ...codeLines(report.code),
    ...titledBlock('Steps', numberedList(steps.map(proseMarkdown))),
    ...titledBlock('What goes wrong', bullets(watch.map(proseMarkdown))),
    ...(limit && (files.length > 0 || neverAsked(decision.situation.kind).length > 0) ? [`**Limit**: ${proseMarkdown(limit)}`, ''] : []),
    ...(decision.assumed.length > 0 ? [`**Assumed**: ${proseMarkdown(assumptionsText(report, explained))}`, ''] : []),
  ]);
}

function codeLines(code: GeneratedCode): readonly string[] {
  const { files, module, none, tested, naming } = code;
  if (files.length === 0) return none === undefined ? [] : [`**Code**: ${proseMarkdown(none)}`, ''];
  const name = naming ? [`**Name**: ${proseMarkdown(naming.text)}`, ''] : [];
  const isNamed = files.some(({ text }) => text.includes(`defmodule ${module} `));
  return [`**Code**: ${codeSpan(isNamed ? module : (files[0]?.path ?? ''))}. ${proseMarkdown(tested?.text ?? '')}`.trimEnd(), '', ...name];
}

function titledBlock(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [`**${title}**`, '', ...lines];
}

function scoreLine({ name, score, why }: Pick<ConsideredOption, 'name' | 'score' | 'why'>): string {
  return `${proseMarkdown(name)}, ${score} of 10. ${proseMarkdown(why)}`;
}
