/** Finds the side effects that run twice when two requests both pass a check on an Ecto row, and estimates their cost. */

import { type CallSite, callSitesIn, defineCallSearch, libraryEntryOf, placeOf, stepAt } from '../../../analysis/calls/call-graph';
import { clientOrWordsPattern, hasExternalEffect } from '../../../analysis/calls/external-effects';
import type { ProcessEntryPoint } from '../../../analysis/processes/entry-points';
import type { RaceToRank } from '../../../analysis/ranking';
import { lastPart } from '../../../analysis/sources/project-sources';
import { type Stake, valuableKindIn } from '../../../analysis/stores/stakes';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import type { Step } from '../../../analysis/summaries/summary';
import { dependenciesInFileOf, precedes } from '../../../analysis/values/data-flow';
import { hasWord, splitIntoWords, wordsOfExprs } from '../../../analysis/values/name-words';
import { type FileFacts, type FunctionClause, functionClauseOf } from '../../../elixir/facts';
import { type Call, descendants, stringValue } from '../../../elixir/ir';
import { firstUpTo, noteDepth } from '../../../incremental/caps';
import { bareFunctionNames, hasAnyEffect, knownBehaviours, modulesWithEffect, splitName } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import type { ConditionalInsert } from './repo-conditional-inserts';
import { claimBefore } from './row-claims';
import type { Transition } from './row-transitions';
import { additionBy, isSpendable } from './row-updates';

export interface RepeatedEffect {
  readonly what: string;
  /** Whether the repetition may be harmless: a second job may find nothing to do, or an external system may deduplicate the request. */
  readonly isMild: boolean;
  readonly at: Call;
  /** Set if the effect adds to a field of a row. */
  readonly isSum?: true;
  /** What is at risk (money, stock), if the effect makes a payment or a delivery. */
  readonly stake?: Stake;
  /** Whether the external system is expected to reject the second request. */
  readonly isRefused?: boolean;
}

/** Bounds the work for each check, which may guard the whole rest of its function. */
const maxEffectsPerCheck = 40;

/**
 * Returns the most harmful effect that two requests both perform after passing the transition's check, whether before, during or after the
 * update.
 */
export function worstRepeatedEffect(
  file: FileFacts,
  transition: Transition,
  noticed: readonly RepeatedEffect[],
  project: ProjectFacts | undefined,
): RepeatedEffect | undefined {
  const { update, test, guarded, row } = transition;
  // The check of an earlier step of a Multi may be in a function further down.
  const start = test.range.start < guarded.range.end ? Math.max(test.range.start, guarded.range.start) : guarded.range.start;
  const afterCheck = noticed.filter(({ at }) => at.range.start >= start && at.range.end <= guarded.range.end);
  const all = firstUpTo(afterCheck, maxEffectsPerCheck, 'effects after a check', noteDepth).filter(({ at, isSum }) => {
    if (at === update) return !isSum;
    const isOnTheWay = precedes(file, update, at) || precedes(file, at, update);
    return isOnTheWay && (!isSum || additionBy(file, at, row, project) !== undefined);
  });
  const byHarm = [...all.filter(({ isMild }) => !isMild), ...all.filter(({ stake }) => stake), ...all];
  return byHarm.find(({ at }) => !claimBefore(file, transition, at)) ?? byHarm[0];
}

/** Returns the clause's side effects that are observable when repeated, such as emails, jobs and payments. */
export function observableEffectsIn(
  file: FileFacts,
  { clause }: FunctionClause,
  project: ProjectFacts | undefined,
): readonly RepeatedEffect[] {
  const code = codeAround(file, project);
  const sites = new Map(callSitesIn(file, clause.body).map((site) => [placeOf(site).range.start, site]));
  return [...descendants(clause.body)].flatMap((at): readonly RepeatedEffect[] => {
    const site = at.kind === 'call' ? sites.get(at.callee.start) : undefined;
    if (at.kind !== 'call' || !site) return [];
    const sum = additionBy(file, at, undefined, project);
    const stake: Stake = { kind: valuableKindIn(splitIntoWords(sum?.field ?? '')) ?? 'money' };
    const does = observableEffectSearch(code, site);
    const changed: readonly RepeatedEffect[] =
      sum && isSpendable(sum) ? [{ what: `\`${sum.field}\` is changed twice`, isMild: false, at, isSum: true, stake }] : [];
    // A repeat is rejected if it has an idempotency key, or refunds or captures a charge in full.
    const isRefused =
      hasKey(file, at, /idempoten/i) ||
      (does !== undefined && /Refund\.create|\.capture$/.test(stepAt(does).calls) && !hasKey(file, at, /^amount$/));
    const paid = isRefused || changed.length > 0 ? undefined : stakeOfStep(code, site, at.replaces);
    if (paid) return [{ what: `\`${(at.replaces ?? at).name}\` runs twice`, isMild: true, at, stake: paid }];
    return does ? [...changed, { what: describeRepetition(stepAt(does)), isMild: true, at, isRefused }] : changed;
  });
}

/** Whether the call's arguments contain an option, field or header that matches `key`. */
const hasKey = (file: FileFacts, call: Call, key: RegExp): boolean =>
  dependenciesInFileOf(file, call).some((e) => key.test(e.kind === 'atom' ? e.value : (stringValue(e) ?? '')));

const payingWords = /^(?:credit|debit|refund|payout|charge|deposit|withdraw|award|reward|bonus|coins|credits|wallets?|ledger)$/;
const idempotenceMarkers = /on_conflict|exists\?|idempoten/;
const deliveryWords = /^(?:fulfil+(?:ment)?|ship|shipments?)$/;

/**
 * Returns what is at risk if the callee is a project function named after paying or delivering. It must reach an insert, an increment or an
 * external request, and show no sign of being idempotent. If its module is not written yet, the name is trusted.
 */
function stakeOfStep(code: Code, site: CallSite, wrapper: Call | undefined): Stake | undefined {
  const called = wrapper ? `${wrapper.module}.${wrapper.name}` : stepAt(site).calls;
  const { module, name } = splitName(called);
  // The module name counts for `Credits.add`, but not for `Credits.update_withdrawal`, which only edits a row.
  const named = module === site.function.module || /^(?:update|change|set|mark)_/.test(name) ? name : `${lastPart(module)} ${name}`;
  const kind = hasWord(named, payingWords) ? 'money' : hasWord(named, deliveryWords) ? 'stock' : undefined;
  // Exclude notifications about a payment, such as `send_refund_email`.
  if (!kind || hasWord(named, /^(?:e?mails?|notif\w+|log|audit|track|broadcast)$/)) return undefined;
  if (!code.defines(module)) return isUnwrittenStep(code, site, module, name) ? { kind } : undefined;
  const effect = cumulativeEffectSearch(code, site);
  const mayFindItDone = code.mayReach(called, idempotenceMarkers, 1);
  return effect && !mayFindItDone && !/Refund\.create/.test(stepAt(effect).calls) ? { kind } : undefined;
}

/** Whether a function without source is the project's own, judging by its namespace, and is not named like a query. */
function isUnwrittenStep(code: Code, site: CallSite, module: string, name: string): boolean {
  const isOwn = /^[A-Z]\w*$/.test(module) || module.split('.')[0] === site.function.module.split('.')[0]?.replace(/Web$/, '');
  const isQuery = name.endsWith('?') || hasWord(name, /^(?:get|fetch|find|list|calculate|validate|new|changeset|amount|balance)$/);
  return isOwn && !isQuery && !libraryEntryOf(code, stepAt(site));
}

const cumulativeEffectSearch = defineCallSearch(clientOrWordsPattern('insert', 'update_all'), (code, step) =>
  libraryEntryOf(code, step)?.does === 'inserts rows' ? hasExternalEffect(step) : isObservableEffect(code, step) && !isMail(step),
);

const mailAndJobModuleNames = bareFunctionNames([...modulesWithEffect('sends mail'), ...modulesWithEffect('inserts job')]);
const observableEffectSearch = defineCallSearch(clientOrWordsPattern(...mailAndJobModuleNames, 'update_all'), isObservableEffect);

function isObservableEffect(code: Code, step: Step): boolean {
  const { calls, args } = step;
  if (isJob(step))
    return !args.some(({ from }) => from.some((source) => typeof source === 'string' && isUniqueWorker(code, splitName(source).module)));
  if (/Repo\.update_all$/.test(calls)) return args.some(({ options }) => options !== undefined && 'inc' in options);
  const { does, idempotent } = libraryEntryOf(code, step) ?? {};
  return isMail(step) || (does === 'asks another system' && !idempotent && /\.(?:post|request|create|capture)!?$/.test(calls));
}

const isJob = ({ calls }: Step): boolean => hasAnyEffect(splitName(calls), 'inserts job');
const isMail = ({ calls }: Step): boolean => hasAnyEffect(splitName(calls), 'sends mail');

export const isUniqueWorker = (code: Code, worker: string): boolean =>
  code.moduleNamed(worker)?.uses.some(({ module, options }) => knownBehaviours.get(module)?.per === 'job' && 'unique' in options) ?? false;

function describeRepetition(step: Step): string {
  if (isMail(step)) return 'the email is sent twice';
  if (isJob(step)) return 'the job is inserted twice';
  return step.calls.endsWith('update_all') ? 'a number is changed twice' : `\`${step.calls}\` runs twice`;
}

const paymentStateWords =
  /^(?:paid|payments?|payouts?|refund(?:ed|s)?|purchases?|checkout|charged?|withdrawals?|redeem(?:ed)?|redemptions?)$/;

/**
 * Describes a state transition as a race. If the repeated effect has no `stake` (what is at risk), infers one from the row: it is a
 * payment, or is being assigned an owner.
 */
export function raceOf(
  file: FileFacts,
  project: ProjectFacts | undefined,
  transition: Transition,
  twice: RepeatedEffect | undefined,
): RaceToRank {
  const { update, row, field, test, value = '' } = transition;
  const code = codeAround(file, project);
  // Use the surrounding names only for status fields: a payment's `reminded_at` has nothing to do with paying.
  const around = hasWord(field, /^(?:status|state|processed|completed)$/)
    ? [value, functionClauseOf(file, update)?.def.name ?? '', ...wordsOfExprs(row, test)]
    : [];
  const isPayment =
    [field, ...around].some((name) => hasWord(name, paymentStateWords)) && !hasWord(value, /^(?:failed|expired|cancell?ed)$/);
  // An id set after the side effect is usually the id of what that effect created, not an owner.
  const setsOwner = value === '' && (field.endsWith('_id') || valuableKindIn(splitIntoWords(field)) === 'ownership');
  const isClaim = !twice || (setsOwner && twice.at !== update && precedes(file, update, twice.at));
  const ofRow: Stake | undefined = isPayment ? { kind: 'payment' } : isClaim ? { kind: 'ownership' } : undefined;
  // Some entry points cannot race with themselves: a LiveView handles a double click sequentially, and a unique job exists once per row.
  const meets = ({ function: fn }: ProcessEntryPoint): boolean =>
    !isUniqueWorker(code, fn.module) && (twice?.stake !== undefined || !isPayment || !knownBehaviours.get(fn.behaviour ?? '')?.isProcess);
  return { write: update, field, stake: twice?.stake ?? (twice?.isRefused ? undefined : ofRow), meets };
}

/** Returns what a duplicate row puts at risk, if it is a payment or is inserted along with a payment or delivery. */
export function stakeOfInsert(
  file: FileFacts,
  project: ProjectFacts | undefined,
  { insert, schema, branch }: ConditionalInsert,
): Stake | undefined {
  const code = codeAround(file, project);
  if (hasWord(lastPart(schema), paymentStateWords) && !hasWord(lastPart(schema), /^(?:method|setting|account|config)s?$/))
    return { kind: 'payment' };
  const others = callSitesIn(file, branch).filter((site) => placeOf(site).range.start !== insert.callee.start);
  const wrappers = new Map(
    [...descendants(branch)].flatMap((e) => (e.kind === 'call' && e.replaces ? [[e.callee.start, e.replaces] as const] : [])),
  );
  return others.map((site) => stakeOfStep(code, site, wrappers.get(placeOf(site).range.start))).find(Boolean);
}
