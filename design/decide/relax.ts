/** When no option fits, finds the answers that would have to change, and the option that would then fit. */
import { type Answers, answersOf, clauseOf, type QuestionId } from './questions';
import { minFitScore, type RankedOption } from './rank';
import type { AnswerValue, Relaxation } from './types';

type AnswerChange = readonly [QuestionId, AnswerValue];

/** Less demanding answers to each question, the smallest concession first. */
const weakerAnswers: Readonly<Partial<Record<QuestionId, readonly AnswerValue[]>>> = {
  partition: ['refuse', 'continue'],
  disks: [true],
  network: ['private'],
  runs: ['postgres', 'redis', 'store', 'kafka'],
  offline: [false],
  twice: ['refused', 'harmless'],
  late: ['seconds', 'minutes'],
  rolling: [true],
  outage: [false],
  survives: [false],
  ordered: [false],
  numbering: ['increasing', 'time'],
  purge: [false],
  held: ['minutes', 'moment'],
  lives: ['on-demand'],
  shared: [false],
  regions: [false],
  reads: ['seldom'],
  nodes: [50, 20, 3],
  writesPerSecond: [100_000, 10_000, 1_000, 100],
  count: [1_000_000, 10_000, 1_000],
  gigabytes: [100, 1],
};

/**
 * Returns single-answer changes that each make an option fit, for up to three questions. If there are none, tries one combined change.
 * `bestWith` returns the best option with the given answers replaced.
 */
export function relaxations(answers: Answers, bestWith: (changed: Answers) => RankedOption): readonly Relaxation[] {
  const byQuestion = (Object.keys(weakerAnswers) as QuestionId[]).map((id) => relaxedAnswersFor(id, answers));
  const best = (changes: readonly AnswerChange[]) => bestWith(answersOf(Object.fromEntries(changes)));
  const helps = (changes: readonly AnswerChange[]) => best(changes).score >= minFitScore;
  const relaxation = (changes: readonly AnswerChange[]): Relaxation => {
    const { option, name, score, reason } = best(changes);
    const condition = changes.map(([id, value]) => (id === 'runs' ? addedServiceClause(value) : clauseOf(id, value))).join(', and ');
    return { answers: Object.fromEntries(changes), condition, option, name, score, why: reason };
  };
  // Keep the smallest change that helps per question. For `twice` keep all, since its answers are alternatives rather than degrees.
  const singles = byQuestion
    .map((changes) => changes.filter((change) => helps([change])).filter(([id], index) => index === 0 || id === 'twice'))
    .filter((changes) => changes.length > 0);
  if (singles.length > 0)
    return singles
      .slice(0, 3)
      .flat()
      .map((change) => relaxation([change]));
  // Relax every answer as far as possible, then undo each change that is not needed for a fit.
  const allWith = (service: number) =>
    byQuestion.flatMap((changes) => (changes[0]?.[0] === 'runs' ? changes.slice(service, service + 1) : changes.slice(-1)));
  let needed = weakerAnswers.runs?.map((_, service) => allWith(service)).find(helps) ?? allWith(0);
  for (const change of [...needed].reverse()) {
    const fewer = needed.filter((one) => one !== change);
    if (helps(fewer)) needed = fewer;
  }
  return helps(needed) ? [relaxation(needed)] : [];
}

function relaxedAnswersFor(id: QuestionId, answers: Answers): readonly AnswerChange[] {
  const [now, values = []] = [answers[id], weakerAnswers[id]];
  if (now === undefined) return [];
  // Neither CAP answer is weaker than the other, so always try the opposite one.
  if (id === 'partition') return values.filter((value) => value !== now).map((value) => [id, value]);
  if (typeof now === 'object') {
    // Add a service to the existing ones instead of replacing them.
    const kept: readonly string[] = now.filter((one) => one !== 'embedded' && !(one === 'postgres' && now.includes('mysql')));
    return values.map(String).flatMap((value) => (kept.includes(value) ? [] : [[id, [...kept, value]] as const]));
  }
  // Fewer than three nodes make no quorum that tolerates a failure.
  if (id === 'nodes' && Number(now) < 3) return [[id, 3]];
  const less = typeof now === 'number' ? values.filter((value) => Number(value) < now) : values.slice(values.indexOf(now) + 1);
  return less.map((value) => [id, value]);
}

function addedServiceClause(services: AnswerValue): string {
  const service = [services].flat().at(-1);
  return service === 'postgres' ? 'you run Postgres' : clauseOf('runs', service);
}
