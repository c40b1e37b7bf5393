/** Scores a kind's options for a set of answers, with reasons. */

import type { UseCase } from './assessment';
import { capByAnswer, capConflict } from './cap-choice';
import type { OptionId } from './ids';
import { kinds } from './kinds/index';
import { type Kind, missingInfrastructureFor, type Option } from './option';
import { options } from './options/index';
import { type Answers, amountOf, delayLevels, type NumericQuestionId, type Service, thousandsFormat } from './questions';
import type { ConsideredOption } from './types';

/** An option with its score. */
export interface RankedOption extends Omit<ConsideredOption, 'guarantee'> {
  readonly option: OptionId;
  /** The reason for the option's base score for this kind, before any drawbacks. */
  readonly reason: string;
  /** The drawbacks that follow from the answers, worst first. */
  readonly drawbacks: readonly string[];
}

type Ranking = readonly [RankedOption, ...RankedOption[]];

/** An option with its kind's overrides and base score applied. */
interface Candidate {
  readonly id: OptionId;
  readonly option: Option;
  readonly fit: number;
  readonly reason: string;
  /** The penalty for running in several regions. */
  readonly distance: ScorePenalty | undefined;
  /** The penalty for replicating data that may be lost. */
  readonly replication: ScorePenalty | undefined;
  /** Whether it is on the chosen side of CAP, or none is chosen. Lazy, because it renders the option's guarantee. */
  readonly suffices: () => boolean;
}

type ScorePenalty = readonly [points: number, why: string];

/** The lowest score that counts as a good fit. If no option reaches it, the decision reports that nothing fits. */
export const minFitScore = 5;

/** At or below this base score, the kind's reason already argues against the option, so it is shown along with the worst drawback. */
const maxPoorFitScore = 6;

/** Returns the option with the kind's overrides, and those for missing infrastructure, applied. */
export function optionFor({ fits }: Kind, id: OptionId, answers: Answers): Option {
  const difference = fits[id]?.[2];
  const option = withLimitsFor(withOverrides(options[id], typeof difference === 'function' ? difference(answers) : difference), answers);
  return missingInfrastructureFor(option, answers).reduce((result, absent) => withOverrides(result, option.without?.[absent]), option);
}

function withLimitsFor(option: Option, { nodes = 0 }: Answers): Option {
  const { most, mostAbove } = option;
  return withOverrides(option, mostAbove && nodes > mostAbove[0] && { most: { ...most, ...mostAbove[1] } });
}

/** Copies the option only if there are overrides: a decision scores hundreds of options, and copying costs more than scoring. */
const withOverrides = (option: Option, change: Partial<Option> | false | undefined): Option => (change ? { ...option, ...change } : option);

/** All options for a use case, the best first, those that are ruled out last. One that fits and is on the chosen side of CAP wins. */
export function rank(use: UseCase): Ranking {
  const [kind, { answers }] = [kinds[use.kind], use];
  if (answers.partition === undefined) return rankByScore(kind, answers, () => true);
  const cap = capByAnswer[answers.partition];
  const isOnSide = (option: Option) => option.guarantee(use).cap === cap;
  const ranked = rankByScore(kind, answers, isOnSide);
  const winner = ranked.find(({ option, score }) => score >= minFitScore && isOnSide(optionFor(kind, option, answers)));
  if (!winner) return ranked;
  const why = `It is not ${cap}, and you chose ${cap === 'CP' ? 'consistency' : 'availability'}.`;
  const at = ranked.indexOf(winner);
  const others = [...ranked.slice(0, at).map((one) => demoteBelow(winner, one, why)), ...ranked.slice(at + 1)];
  return [winner, ...others.sort((one, other) => other.score - one.score)];
}

/** An option loses points for being heavier than another only if that one `suffices`. */
function rankByScore(kind: Kind, answers: Answers, suffices: (option: Option) => boolean): Ranking {
  const candidates = (Object.entries(kind.fits) as [OptionId, readonly [number, string]][]).map(([id, [fit, reason]]): Candidate => {
    const option = optionFor(kind, id, answers);
    return {
      id,
      option,
      fit,
      reason: option.why ?? reason,
      distance: regionPenaltyOf(kind, option, answers),
      replication: replicationPenaltyOf(kind, option, answers),
      suffices: () => suffices(option),
    };
  });
  const ranked = scoreAndSort(candidates, answers);
  if (!answers.regions) return ranked;
  // If nothing fits, rank again without the penalty for unavoidable cross-region latency. It is still listed as a drawback.
  const waived = (one: Candidate): Candidate =>
    one.distance && usesCentralServiceOrQuorum(one.option) ? { ...one, distance: [0, one.distance[1]] } : one;
  return withoutSharedLatency(ranked[0].score >= minFitScore ? ranked : scoreAndSort(candidates.map(waived), answers), candidates);
}

/** Whether requests go to a service or a quorum, which cannot be local to every region. */
const usesCentralServiceOrQuorum = ({ on, decides }: Option): boolean => on !== undefined || decides === 'majority';

/** Returns the multi-region penalty. It is the same for all service-backed options, unless they respond near the caller. */
function regionPenaltyOf({ background }: Kind, option: Option, { regions, reads }: Answers): ScorePenalty | undefined {
  const { multiRegionDrawback, on, local } = option;
  if (!regions || (background && usesCentralServiceOrQuorum(option))) return undefined;
  if (multiRegionDrawback !== undefined) return [3, multiRegionDrawback];
  if (!on || local === 'requests' || (local === 'reads' && reads === 'often')) return undefined;
  return [3, `A call from another region waits for ${serviceNamesOf(option)}: 50 to 200 ms.`];
}

/**
 * Applies only to kinds with a default for `survives`. In the others, the base score of in-memory replicas already assumes that the data
 * may be lost, so confirming that must cost nothing.
 */
function replicationPenaltyOf({ normal }: Kind, { keeps, readEverywhere }: Option, { survives }: Answers): ScorePenalty | undefined {
  const isNeedless = normal.survives !== undefined && survives === false && keeps === 'copies' && !readEverywhere;
  return isNeedless ? [2, 'It replicates data that you can afford to lose.'] : undefined;
}

/** If the winner also has cross-region latency, a loser whose worst drawback is that latency is explained by its next drawback instead. */
function withoutSharedLatency([first, ...others]: Ranking, candidates: readonly Candidate[]): Ranking {
  const latencyOf = (one: RankedOption) =>
    candidates.find(({ id, option }) => id === one.option && usesCentralServiceOrQuorum(option))?.distance?.[1];
  const explained = (one: RankedOption) =>
    latencyOf(one) !== undefined && one.drawbacks[0] === latencyOf(one) ? { ...one, why: one.drawbacks[1] ?? one.reason } : one;
  return [first, ...(latencyOf(first) === undefined ? others : others.map(explained))];
}

function scoreAndSort(candidates: readonly Candidate[], answers: Answers): Ranking {
  const lighter = simplerSufficientOptionName(candidates, answers);
  const running = bestOnExistingService(candidates, answers) ?? inMemoryOption(candidates, answers);
  const mergers = candidates.filter(({ option }) => option.decides === 'each-side');
  const merging = answers.offline ? bestThatFits(mergers, answers) : undefined;
  const ranked = candidates
    .map((candidate) => {
      const one = scoreCandidate(candidate, answers, needsServiceOrQuorum(candidate.option, answers) ? lighter : undefined);
      if (merging && candidate.option.takesQueue && one.score >= merging.score)
        return { one: demoteBelow(merging, one, queueReason), last: 1 };
      const yields = running !== undefined && one.score >= running.score && addsStatefulCluster(candidate.option, answers);
      return { one: yields ? demoteBelow(running, one, newServiceReason) : one, last: one.ruledOut ? 2 : Number(yields) };
    })
    .sort((first, second) => second.one.score - first.one.score || first.last - second.last)
    .map(({ one }) => one);
  return ranked as [RankedOption, ...RankedOption[]];
}

/** Returns the best fitting option on a service that the team already runs. Redis does not qualify if duplicates do damage. */
function bestOnExistingService(candidates: readonly Candidate[], answers: Answers): RankedOption | undefined {
  const serves = (service: Service) => answers.runs?.includes(service) && (service !== 'redis' || answers.twice !== 'damage');
  const running = candidates.filter(({ option, fit, suffices }) => fit > minFitScore && option.on?.some(serves) && suffices());
  return bestThatFits(running, answers);
}

/** Returns the best option that needs no service or quorum and has no drawbacks, provided that the data may be lost and may be stale. */
function inMemoryOption(candidates: readonly Candidate[], answers: Answers): RankedOption | undefined {
  if (answers.survives !== false || (answers.late ?? 'now') === 'now') return undefined;
  return candidates
    .filter(({ option }) => !option.on && !needsServiceOrQuorum(option, answers))
    .map((one) => scoreCandidate(one, answers))
    .filter(({ score, drawbacks }) => score > minFitScore && drawbacks.length === 0)
    .sort((one, other) => other.score - one.score)[0];
}

function bestThatFits(candidates: readonly Candidate[], answers: Answers): RankedOption | undefined {
  const scored = candidates.map((one) => scoreCandidate(one, answers));
  return scored.filter(({ score }) => score >= minFitScore).sort((one, other) => other.score - one.score)[0];
}

const queueReason = 'It takes an offline client’s changes too, but not on a node that is cut off.';

/** Whether an option is a stateful cluster that the team does not run yet. */
function addsStatefulCluster({ decides, on }: Option, { runs = [] }: Answers): boolean {
  return on ? on.every((service) => service !== 'postgres' && service !== 'store' && !runs.includes(service)) : decides === 'majority';
}

const newServiceReason = 'It would be a new stateful service, and what you already run does the job.';

function demoteBelow(better: RankedOption, one: RankedOption, why: string): RankedOption {
  return { ...one, score: Math.max(minFitScore, better.score - 1), why, drawbacks: [why, ...one.drawbacks] };
}

/** Scores one option. `lighter` is the name of a simpler option that would suffice, for which this one loses points. */
function scoreCandidate({ id, option, fit, reason, distance, replication }: Candidate, answers: Answers, lighter?: string): RankedOption {
  const { name } = option;
  const ruledOut = ruleOutReason(option, answers);
  if (ruledOut !== undefined) return { option: id, name, score: 0, why: ruledOut, reason, drawbacks: [ruledOut], ruledOut: true };
  const excess: readonly ScorePenalty[] =
    lighter === undefined ? [] : [[3, `Duplicates are harmless and nothing must survive a deploy, so “${lighter}” is enough.`]];
  const unmet = unmetRequirements(option, answers);
  const against = [
    ...unmet,
    ...[...(replication ? [replication] : []), ...penaltiesFor(option, answers), ...(distance ? [distance] : []), ...excess].sort(
      ([one], [other]) => other - one,
    ),
  ];
  const drawbacks = against.map(([, why]) => why);
  const score = against.reduce((left, [points]) => left - points, fit);
  const [worst] = drawbacks;
  const why = worst === undefined ? reason : fit <= maxPoorFitScore ? `${reason} ${worst}` : worst;
  return { option: id, name, score: Math.max(0, unmet.length > 0 ? Math.min(score, minFitScore - 1) : score), why, reason, drawbacks };
}

/**
 * Returns the name of the best-fitting option without a service, quorum or in-memory replicas, provided that duplicates are harmless and
 * data may be lost.
 */
function simplerSufficientOptionName(candidates: readonly Candidate[], answers: Answers): string | undefined {
  if (answers.twice !== 'harmless' || answers.survives !== false) return undefined;
  const light = candidates
    .filter(({ option, suffices }) => !needsServiceOrQuorum(option, answers) && option.keeps !== 'copies' && suffices())
    .map((one) => scoreCandidate(one, answers));
  return light.filter(({ score }) => score > minFitScore).sort((one, other) => other.score - one.score)[0]?.name;
}

/** Whether an option needs a quorum or a service. Non-durable use of an existing Redis does not count. */
function needsServiceOrQuorum({ on, decides, keeps }: Option, { runs = [] }: Answers): boolean {
  if (on?.includes('redis') && runs.includes('redis') && keeps !== 'disk') return false;
  return on !== undefined || decides === 'majority' || decides === 'outside';
}

/** Returns why an option cannot be used at all, or undefined if it can. */
function ruleOutReason(option: Option, answers: Answers): string | undefined {
  if (option.connected && answers.network === 'none') return 'It needs connections between the nodes, and yours cannot connect.';
  if (option.connected === 'trusted' && answers.network === 'open') {
    return 'It runs over distributed Erlang, where any connected peer controls every node, and others can reach your nodes.';
  }
  if (option.decides === 'each-side' && answers.twice === 'damage')
    return `${option.repeats ?? 'Both sides of a partition would act independently'}, and here that causes damage.`;
  if (option.decides === 'majority' && answers.twice === 'merges')
    return `${option.quorumSetting ? `With \`${option.quorumSetting}\` it` : 'It'} stops writes on the minority side of a partition, and here both sides must continue.`;
  if (option.decides === 'majority' && answers.disks === false)
    return 'Its members need stable names and disks, and here a deploy can change at least one of the two.';
  if (option.decides === 'each-node' && answers.alone && answers.twice === 'damage' && answers.nodes !== 1)
    return 'Every node would do the work, and here that causes damage.';
  if (option.decides === 'each-node' && !answers.alone) return 'Every node would do the work, and here the nodes must coordinate.';
  if (option.on && answers.runs?.includes('embedded')) return `It needs ${serviceNamesOf(option)}, and you cannot add a service.`;
  for (const [id, limit, why] of limitsOf(option.most)) {
    const value = answers[id] ?? 0;
    if (value > limit) return `${amountOf(id, value)} are more than its assumed limit of ${thousandsFormat.format(limit)}: ${why}.`;
  }
  return undefined;
}

/** Returns the requirements that an option fails. Any of them caps its score below `minFitScore`. */
function unmetRequirements(option: Option, answers: Answers): readonly ScorePenalty[] {
  const { decides, keeps, propagationDelay, unordered } = option;
  const { runs = [], survives, ordered, offline } = answers;
  return applicablePenalties([
    [keeps === 'memory' && survives, 6, 'It saves nothing, and here the data must survive a deploy.'],
    [keeps === 'copies' && survives && !answers.rolling, 2, 'It is in memory only, and here it must survive a stop of all nodes.'],
    [runs.includes('mysql'), 5, option.postgresOnly],
    [true, 4, option.lacks],
    [true, 4, capConflict(option, answers)],
    [
      (decides === 'outside' || decides === 'majority') && offline && !option.takesQueue,
      4,
      `Writes must continue while disconnected, and a node that is cut off from ${decides === 'majority' ? 'the quorum' : serviceNamesOf(option)} rejects them.`,
    ],
    [
      propagationDelay && delayLevels.indexOf(propagationDelay[0]) > delayLevels.indexOf(answers.late ?? 'minutes'),
      4,
      propagationDelay?.[1],
    ],
    [ordered, 4, unordered],
  ]);
}

/** Whether the option depends on a service, such as a database, that the user does not run yet. */
export const needsNewService = ({ on }: Option, { runs = [] }: Answers): boolean =>
  on !== undefined && !on.some((service) => runs.includes(service));

/** Returns the score penalties that apply to an option for these answers. */
function penaltiesFor(option: Option, answers: Answers): readonly ScorePenalty[] {
  const { on, decides, keeps, singleRegionDrawback, unconnectedDrawback, least } = option;
  const { runs = [], twice, survives, regions, alone, reads, held } = answers;
  const isMissing = needsNewService(option, answers);
  return applicablePenalties([
    [
      isMissing,
      Math.min(...(on ?? []).map((service) => services[service].effort)),
      `You would have to run ${serviceNamesOf(option)} as well.`,
    ],
    [
      decides === 'majority' && (runs.includes('postgres') || runs.includes('store')),
      3,
      'Its quorum would be a second stateful system to operate, beside your database.',
    ],
    [
      decides === 'majority' && (twice === 'harmless' || twice === 'refused') && !survives,
      3,
      'Each change waits for a quorum, although a duplicate would do no damage.',
    ],
    [
      decides === 'outside' && twice === 'merges',
      3,
      `A side that cannot reach ${serviceNamesOf(option)} cannot write, and here both must continue.`,
    ],
    [(on || decides === 'outside') && keeps === 'disk' && survives === false, 2, 'It needlessly persists disposable data.'],
    [true, option.against?.[0] ?? 0, option.against?.[1]],
    [twice === 'harmless', 4, option.harmless],
    [reads === 'often', 4, option.frequentReadDrawback],
    [held !== undefined, 4, held && option.held?.[held]],
    [keeps === 'copies' && survives, 2, 'The replicas are in memory only: restarting all nodes at once loses them.'],
    [regions === false, 4, singleRegionDrawback],
    [alone === false, 4, unconnectedDrawback],
    ...limitsOf(least).flatMap(([id, limit, why]) => {
      const value = answers[id] ?? limit;
      return value < limit ? [[true, 4, `${amountOf(id, value)}: ${why}.`] as const] : [];
    }),
  ]);
}

function applicablePenalties(
  found: readonly (readonly [applies: boolean | undefined, points: number, why: string | undefined])[],
): readonly ScorePenalty[] {
  const against: ScorePenalty[] = [];
  for (const one of found) if (one[0] && one[2] !== undefined) against.push([one[1], one[2]]);
  return against;
}

function limitsOf(limits: Option['most']): readonly (readonly [id: NumericQuestionId, limit: number, why: string])[] {
  if (!limits) return [];
  return (Object.entries(limits) as [NumericQuestionId, readonly [number, string]][]).map(([id, [limit, why]]) => [id, limit, why]);
}

/** Names the services that an option runs on, for use in a sentence. */
function serviceNamesOf({ on }: Option): string {
  return on?.map((service) => services[service].name).join(' or ') ?? 'the owner';
}

/** Each service's display name, and the score penalty for having to add it. */
const services = {
  postgres: { name: 'a SQL database', effort: 4 },
  store: { name: 'a key-value or object store', effort: 4 },
  redis: { name: 'Redis', effort: 2 },
  etcd: { name: 'etcd or Consul', effort: 4 },
  kafka: { name: 'a broker', effort: 4 },
} as const;
