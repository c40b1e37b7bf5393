/** The design engine: recommends an option for one use case, and picks the next question to ask. */

import { capitalize } from '../../core/text/words';
import type { UseCase } from './assessment';
import { capAnswerOf, capByAnswer, capShortfallOf, hasCapChoice } from './cap-choice';
import { loadLimitationOf, recipeLimitationOf } from './code-limits';
import { forGeneratedCode } from './code-marks';
import type { KindId, OptionId } from './ids';
import { partitionOf } from './in-cluster';
import { kinds } from './kinds/index';
import { conflictLesson, lessonFor } from './lesson';
import type { Kind } from './option';
import { options } from './options/index';
import { type Answers, amountOf, answersOf, clauseOf, type QuestionId, questionOf, questions, thousandsFormat } from './questions';
import { minFitScore, optionFor, type RankedOption, rank } from './rank';
import { relaxations } from './relax';
import type { AnswerValue, CapAnswer, CapChoice, ConsideredOption, Decision, Question, Recommendation, Situation } from './types';

export { optionFor };

/** Limits the questions asked after the kind (the user may still answer more), and the assumptions that a document lists. */
export const maxQuestionsAsked = 5;

/** Returns the next question for an interactive session, or undefined if there is none or the limit is reached. */
export function nextQuestionToAsk({ situation, next }: Decision, given: Situation): Question | undefined {
  return Object.keys(given).filter((id) => id in questions && situation[id] !== undefined).length < maxQuestionsAsked ? next : undefined;
}

/** A question is asked only if it would change the result for at least this estimated share of users. */
const minAffectedShare = 0.05;

/**
 * Ranks the options for a situation. `project` holds answers inferred from the project's files: they affect the ranking, but do not count
 * towards the question limit.
 */
export function decide(situation: Situation, project: Situation = {}): Decision {
  const known = { ...project, ...situation };
  const use = useCaseOf(known);
  if (!use) return { situation: known, others: [], assumed: [], next: kindQuestion };
  const kind: Kind = kinds[use.kind];
  const answers = answersOf(known);
  const assumed = use.answers;
  const [first, ...others] = rank(use);
  const chosen = (isGoodFit(first) ? others : [first, ...others]).find(({ option }) => option === known.option);

  // For any kind, consider asking `survives` if in-memory replicas rank first, and `rolling` and `late` if they have assumed values.
  const { keeps, most, decides } = optionFor(kind, first.option, assumed);
  const isInMemory = keeps === 'copies';
  const fitsLoad = (given: Answers) => !isOverloaded(use.kind, first.option, given);
  const open = new Set([
    ...Object.keys({ ...kind.normal, ...commonDefaults }),
    ...(isInMemory ? ['survives'] : []),
    ...['rolling', 'late'].filter((id) => id in assumed),
    // The limits of generated code count even if the kind assumes no such amount.
    ...(isInMemory && most?.count ? ['count'] : []),
    ...(decides === 'majority' ? ['writesPerSecond'] : []),
    ...(answers.writesPerSecond !== undefined && !fitsLoad(assumed) ? ['sustainedWrites'] : []),
  ]);
  // Find the unanswered questions that could change the recommendation. They are ordered by expected regret: the share of users who would
  // get another result, times the score that they would gain.
  const decisiveQuestions = ([...open] as QuestionId[]).flatMap((id) => {
    if (answers[id] !== undefined) return [];
    const changes = questions[id].usual.flatMap(([value, share]) => {
      const changed = withAssumedAnswers(kind, { ...answers, ...answersOf({ [id]: value }) });
      const ranked = rank({ ...use, answers: changed });
      const [other] = ranked;
      if (!isGoodFit(other) && !isGoodFit(first)) return [];
      if (other.option === first.option && isGoodFit(other) === isGoodFit(first)) {
        const verdict = `the generated code ${fitsLoad(changed) ? 'fits' : 'does not fit'}`;
        if (fitsLoad(assumed) !== fitsLoad(changed)) return [{ value, share, result: verdict, regret: share * minFitScore }];
        const [before, after] = [assumed, changed].map((one) => optionFor(kind, first.option, one));
        const needs = before?.recipe !== after?.recipe ? 'code' : id === kind.asks && before?.steps !== after?.steps && 'steps';
        return needs ? [{ value, share, result: `the same design needs other ${needs}`, regret: share }] : [];
      }
      const left = ranked.find(({ option }) => option === first.option)?.score ?? 0;
      const result = isGoodFit(other) ? `choose “${other.name}”` : 'nothing fits well';
      return [{ value, share, result, regret: share * Math.max(1, other.score - left) }];
    });
    const share = changes.reduce((sum, change) => sum + change.share, 0);
    const regret = changes.reduce((sum, change) => sum + change.regret, 0);
    const [likeliest] = changes;
    return likeliest && share >= minAffectedShare ? [{ id, likeliest, regret }] : [];
  });
  decisiveQuestions.sort(
    (one, other) => Number(other.id === kind.asksFirst) - Number(one.id === kind.asksFirst) || other.regret - one.regret,
  );
  const decisiveIds = decisiveQuestions.map(({ id }) => id);
  const next = decisiveQuestions.find(({ id }) => known[id] === undefined && !kind.neverAsks?.includes(id));
  const nothingFits = isGoodFit(first) ? undefined : alternativesFor(use, answers);
  const best = withTableGrowthWarning(bestRecommendationFor(use, first), use, answers);
  const considered = others.map((other) => toConsideredOption(other, use));
  const side = hasCapChoice(kind) || kind.onlyCopies ? answers.partition : undefined;
  const capShortfall = side && !nothingFits && !chosen && capShortfallOf(side, best, considered);
  return {
    situation: known,
    recommended: nothingFits?.lesson ? { ...best, sentence: nothingFits.lesson.headline } : best,
    ...(nothingFits && { nothingFits }),
    ...(chosen && { chosen: withTableGrowthWarning(toRecommendation(chosen, use), use, answers) }),
    others: considered,
    assumed: decisiveQuestions.map(({ id, likeliest }) => ({
      question: id,
      text: `${capitalize(assumed[id] === undefined ? (unassumedClauses[id] ?? clauseOf(id, undefined)) : clauseOf(id, assumed[id]))}.`,
      otherwise: `If ${conditionOf(use, answers, id, likeliest.value, decisiveIds)}, ${likeliest.result}.`,
    })),
    ...(next && { next: questionFor(kind, next.id) }),
    ...(hasCapChoice(kind) && { capChoice: capChoiceOf(use, answers, (chosen ?? first).option) }),
    ...(capShortfall && { capShortfall }),
  };
}

/** Words another answer, together with those of the `listed` assumptions that it changes, if its result depends on that. */
function conditionOf(use: UseCase, given: Answers, id: QuestionId, value: AnswerValue, listed: readonly QuestionId[]): string {
  const changed = withAssumedAnswers(kinds[use.kind], { ...given, ...answersOf({ [id]: value }) });
  const winnerWith = (more: Answers) => rank({ ...use, answers: { ...changed, ...more } })[0].option;
  const implied = listed.flatMap((other) => {
    if (other === id || changed[other] === use.answers[other] || winnerWith({ [other]: use.answers[other] }) === winnerWith({})) return [];
    // An assumption that is only dropped has no new value, so the likeliest one with that result stands for it.
    const instead = changed[other] ?? questions[other].usual.find(([one]) => winnerWith({ [other]: one }) === winnerWith({}))?.[0];
    return instead === undefined ? [] : clauseOf(other, instead);
  });
  return [clauseOf(id, value), ...implied].join(', and ');
}

/** What the wizard takes for granted about an amount for which a kind has no default. */
const unassumedClauses: Partial<Record<QuestionId, string>> = {
  count: 'the entries stay within the limit',
  writesPerSecond: 'the rate stays within the limit',
  sustainedWrites: 'the peak lasts for hours',
};

/** Whether the load alone withholds an option's code. */
function isOverloaded(kind: KindId, option: OptionId, answers: Answers): boolean {
  const limitation = recipeLimitationOf(kind, option);
  const hasCode = !limitation || !('none' in limitation || limitation.instead);
  return hasCode && loadLimitationOf(kind, option, answers, optionFor(kinds[kind], option, answers).recipe) !== undefined;
}

function alternativesFor(use: UseCase, given: Answers): Decision['nothingFits'] {
  const kind = kinds[use.kind];
  const relax = relaxations(use.answers, (changed) => rank({ ...use, answers: withAssumedAnswers(kind, { ...given, ...changed }) })[0]);
  const lesson = lessonFor(use, relax);
  return { relax, ...(lesson && { lesson }) };
}

function capChoiceOf(use: UseCase, answers: Answers, selected: OptionId): CapChoice {
  const kind = kinds[use.kind];
  const option = optionFor(kind, selected, use.answers);
  const answer = answers.partition ?? capAnswerOf(option);
  const given = answers.partition !== undefined;
  const outcome = (partition: CapAnswer) => {
    const changed = { ...use, answers: withAssumedAnswers(kind, { ...answers, partition }) };
    const [best] = rank(changed);
    const unfit = conflictLesson(changed) ? 'Netsplit lists compromises instead' : 'nothing fits yet';
    const result = isGoodFit(best) ? `${best.option === selected ? 'keep' : 'choose'} “${best.name}”` : unfit;
    return `If cut-off nodes must ${partition} (\`partition: ${partition}\`), ${result}.`;
  };
  if (!given && option.guarantee(use).cap !== capByAnswer[answer])
    return { answer, given, open: true, otherwise: `${outcome('refuse')} ${outcome('continue')}` };
  return { answer, given, otherwise: outcome(answer === 'refuse' ? 'continue' : 'refuse') };
}

/** Returns the best option. Skips the search for the next question, which makes `decide` about thirty times as expensive. */
export function bestRecommendationFor(use: UseCase, first = rank(use)[0]): Recommendation {
  return { ...toRecommendation(first, use), ...(!isGoodFit(first) && { sentence: 'Nothing fits well here.', why: first.why }) };
}

/**
 * Prepends a warning if a Postgres table would reach a billion rows, and the user gave the write rate or the retention. Applies only to
 * kinds with a default retention (`days`), which are those that add a row per change.
 */
function withTableGrowthWarning(one: Recommendation, { kind, answers }: UseCase, given: Answers): Recommendation {
  const { writesPerSecond = 0, days = 0 } = answers;
  const billions = (writesPerSecond * 86_400 * days) / 1e9;
  if (billions < 1 || kinds[kind].normal.days === undefined || (given.writesPerSecond ?? given.days) === undefined) return one;
  if (!optionFor(kinds[kind], one.option as OptionId, answers).on?.includes('postgres')) return one;
  const amount = (id: 'writesPerSecond' | 'days') => `${amountOf(id, answers[id] ?? 0)}${given[id] === undefined ? ' (assumed)' : ''}`;
  const rows = `${thousandsFormat.format(Number(billions.toPrecision(2)))} billion rows`;
  const warning = `${amount('writesPerSecond')} and ${amount('days')} give up to ${rows}: keep fewer, or partition the table. A unique index must then include the partition key.`;
  return { ...one, watch: [warning, ...one.watch].slice(0, 5) };
}

const commonDefaults: Answers = { network: 'private', disks: true };

/** Fills in unanswered questions with the common defaults, the kind's defaults and the implied answers. */
export function withAssumedAnswers(kind: Kind, given: Answers): Answers {
  const { normal, implied } = kind;
  const answers = given.partition && !hasCapChoice(kind) ? answersOf({ ...given, partition: undefined }) : given;
  const assumed = { ...commonDefaults, ...normal, ...implied?.({ ...normal, ...answers }), ...answers };
  // Continuing on both sides of a partition implies accepting duplicates, unless `twice` was answered explicitly.
  if (answers.partition === 'continue' && assumed.twice === 'damage') assumed.twice = answers.twice ?? 'merges';
  // Two nodes that read a stale copy can both act on it, so where duplicates do damage only the user can allow that.
  if (assumed.twice === 'damage' && hasCapChoice(kind) && Object.keys(kind.fits).some((id) => options[id as OptionId].local === 'reads'))
    assumed.late = answers.late ?? 'now';
  // In-memory replicas lose their data unless deploys are rolling, so cautiously default `rolling` to false.
  if (assumed.survives && Object.keys(kind.fits).some((id) => options[id as OptionId].keeps === 'copies')) assumed.rolling ??= false;
  return assumed;
}

/** The first question. */
export const kindQuestion: Question = {
  id: 'kind',
  text: 'What is it?',
  help: 'This alone decides most of the answer.',
  kind: 'one',
  choices: Object.entries(kinds).map(([id, { text, detail, keywords }]) => ({ id, text, detail, keywords })),
};

const questionFor = (kind: Kind | undefined, id: QuestionId): Question => ({ ...questionOf(id), ...kind?.wording?.[id] });

/** Returns the questions after the first, in the words of a kind. */
export function questionsFor(kind: string | undefined): readonly Question[] {
  return (Object.keys(questions) as QuestionId[]).map((id) => questionFor(isKind(kind) ? kinds[kind] : undefined, id));
}

/** Returns the questions that a kind does not ask. */
export const neverAsked = (kind: string | undefined): readonly string[] => (isKind(kind) && kinds[kind].neverAsks) || [];

function isKind(value: unknown): value is KindId {
  return typeof value === 'string' && Object.hasOwn(kinds, value);
}

/** Returns the option used for code, evaluation and simulation: the user's pick, or else the recommendation. */
export function selectedOptionOf({ chosen, recommended }: Decision): Recommendation | undefined {
  return chosen ?? recommended;
}

/** Returns the selected option's sentence, and whether it misses the chosen side of CAP. A picked or reopened option has only its sentence. */
export function headlineOf({ capShortfall, situation }: Decision, { sentence }: Recommendation): string {
  return capShortfall && situation.option === undefined ? `${sentence} ${capShortfall.text}` : sentence;
}

/** Returns the situation's use case with defaults filled in, or undefined if its kind is not known yet. */
export function useCaseOf(situation: Situation): UseCase | undefined {
  const { kind, name } = situation;
  // Sentences mark code with backticks, so an unpaired one in the name would turn the rest of a sentence into code.
  const subject = name?.replace(/(`[^`]*`)|`/g, (_, span?: string) => span ?? "'");
  return isKind(kind)
    ? { kind, subject: subject ?? kinds[kind].subject, answers: withAssumedAnswers(kinds[kind], answersOf(situation)) }
    : undefined;
}

function toConsideredOption({ reason: _, drawbacks: __, ...scored }: RankedOption, use: UseCase): ConsideredOption {
  return { ...scored, guarantee: optionFor(kinds[use.kind], scored.option, use.answers).guarantee(use) };
}

function toRecommendation(ranked: RankedOption, use: UseCase): Recommendation {
  const option = optionFor(kinds[use.kind], ranked.option, use.answers);
  const { sentence, steps, watch, references } = option;
  const partition = partitionOf(option, option.guarantee(use), use.answers);
  const [worst] = ranked.drawbacks;
  const drawback = worst && `${ranked.ruledOut ? 'Unmet requirement' : 'Drawback'}: ${worst}`;
  const isOtherSql = option.on?.includes('postgres') && use.answers.runs?.includes('mysql');
  const dialect = isOtherSql ? ' You run MySQL or SQL Server: translate the PostgreSQL statements and settings named here.' : '';
  return {
    ...toConsideredOption(ranked, use),
    why: drawback ? `${ranked.reason} ${drawback}` : ranked.reason,
    ...(drawback && { drawback }),
    sentence: sentence(use.subject, use.answers) + dialect,
    partition,
    steps: steps.map(forGeneratedCode),
    watch,
    references,
  };
}

export function isGoodFit({ score }: Pick<ConsideredOption, 'score'>): boolean {
  return score >= minFitScore;
}

/**
 * Returns the option to compare with the selected one: the recommendation if the user picked an option, otherwise the runner-up. Returns
 * undefined if that is a poor fit.
 */
export function rivalIn({ chosen, recommended, others }: Decision): ConsideredOption | undefined {
  const rival = chosen ? recommended : others[0];
  return rival && isGoodFit(rival) ? rival : undefined;
}

/** Whether there is no design to show: nothing fits, and no option was picked in spite of that. */
export function isUndecided({ nothingFits, chosen }: Decision): boolean {
  return nothingFits !== undefined && chosen === undefined;
}

/**
 * Returns the answered questions that are irrelevant: the kind never asks them, and no typical value changes any option's score, reason or
 * steps.
 */
export function irrelevantAnswers(situation: Situation): readonly QuestionId[] {
  const use = useCaseOf(situation);
  if (!use) return [];
  const kind: Kind = kinds[use.kind];
  const outcome = (changed: Situation) => {
    const answers = withAssumedAnswers(kind, answersOf({ ...situation, ...changed }));
    return JSON.stringify(
      rank({ ...use, answers }).map((one) => [one, toRecommendation(one, { ...use, answers }), optionFor(kind, one.option, answers)]),
    );
  };
  const given = outcome({});
  // These always matter, because they shape or limit the generated code.
  const used = ['nodes', 'count', 'platform', 'sustainedWrites', ...Object.keys({ ...kind.normal, ...commonDefaults })];
  return (Object.keys(answersOf(situation)) as QuestionId[]).filter(
    (id) => !used.includes(id) && questions[id].usual.every(([value]) => outcome({ [id]: value }) === given),
  );
}
