/** Builds the report for a confirmed crash-and-retry failure: rule, message, location and steps. */

import { effectKindOf, effectNameOf, effectNoun } from '../history/effects';
import type { Place } from '../history/place';
import type { Frame, Step } from '../history/race';
import { isNumber, isValueChange, referencedTable } from '../oracles/race/changes';
import { differenceLines, shownValue, withoutReferenceChanges } from '../oracles/race/differences';
import { type DurableStep, durableSteps, involvesTable } from '../oracles/race/durable';
import type { Outcome } from '../oracles/race/outcome';
import type { Damage, RetryFailure } from '../oracles/race/retry';
import type { RatedDamage } from '../oracles/race/retry-harm';
import { createSecretMasker, maskSource, secretPlaceholder } from '../oracles/race/secrets';
import { causeOf } from './culprit';
import { raceFileFields, shownStep } from './failure';
import type { RaceFailure, ShownStep } from './reported';
import type { Call, Scenario } from './scenario';
import { isOperation } from './search';
import { withSentences, wordingOf } from './wording';

type RedactSecrets = (text: string) => string;

/** Builds the failure report. Both sides of `scenario` are the same call: `a` is killed and `b` is its retry. */
export function describeCrash(damaged: RetryFailure, harm: RatedDamage, scenario: Scenario, name: string): RaceFailure {
  const { run, whole } = damaged;
  const { damage, severity, weight } = harm;
  const hide = createSecretMasker([run, whole]);
  const calls = { a: maskSource(name), b: maskSource(name) };
  const blame = blameOf(damaged, damage, scenario.a);
  const fallback = scenario.a.place ?? scenario.place ?? { path: 'mix.exs', line: 1 };
  const place = placeOf(blame.frame) ?? fallback;
  const write = placeOf(blame.durable?.step.stack.find(({ own }) => own)) ?? place;
  const headline = `${problemText(calls.a, damaged, damage, blame, hide)}: ${consequenceText(damaged, damage, hide)}`;
  return {
    rule: `race-${damage.fault}`,
    severity,
    kind: 'state',
    ...withSentences(wordingOf(headline), ...[crashAdvice(damaged, harm, blame)].flat()),
    place,
    ...((write.path !== place.path || write.line !== place.line) && { write }),
    nodes: run.nodes,
    isRetry: true,
    calls,
    steps: stepsOf(damaged),
    differences: differencesOf(damaged, hide),
    rank: -weight,
    run,
    ...(hasWrongAmount(damage) && { differsInAmount: true as const }),
    // An `info` failure gets no race file, because the file would pass.
    ...(severity !== 'info' && raceFileFields(scenario, calls, run)),
  };
}

const hasWrongAmount = ({ total, changes }: Damage): boolean =>
  total !== undefined || changes.filter(isValueChange).some(({ got, wanted }) => isNumber(got) && isNumber(wanted));

const placeOf = (frame: Frame | undefined): Place | undefined => frame && { path: frame.path, line: frame.line };

interface Blame {
  /**
   * The commit, write or external effect that the first attempt completed, and that the retry either repeats or takes as a sign that the
   * work is done.
   */
  readonly durable: DurableStep | undefined;
  /**
   * The later step that the crash prevented, and that should have been atomic with `durable`. Undefined if a completed job was run again.
   */
  readonly missed: DurableStep | undefined;
  readonly frame: Frame | undefined;
}

function blameOf({ run, whole }: RetryFailure, { fault, table }: Damage, call: Call): Blame {
  const isAtTable = ({ writes }: DurableStep) => table !== undefined && writes.some((step) => involvesTable(step, table));
  const done = durableSteps(run.steps.slice(0, run.diedAfter).filter(({ side }) => side === 'a'));
  const rest = run.diedAfter === undefined ? [] : durableSteps(whole.steps).slice(done.length);
  const durable = (fault === 'done-twice' ? done.filter(isAtTable).at(-1) : undefined) ?? done.at(-1);
  const missed = (fault === 'half-done' ? rest.find(isAtTable) : rest.find((later) => !isAtTable(later))) ?? rest[0];
  if (!durable) return { durable, missed, frame: undefined };
  // Blame the function that runs both `durable` and `missed`. A completed job that runs again has no missed step: blame the repeated
  // statement if it is in a transaction, and otherwise the outermost function, normally `perform/1`.
  const step = (missed ? undefined : durable.writes.find((one) => table !== undefined && involvesTable(one, table))) ?? durable.step;
  const sequel: Step = missed?.step ?? { ...step, stack: [] };
  const isInTransaction = step !== durable.step;
  const frame = isInTransaction ? step.stack.find(({ own }) => own) : causeOf({ read: step, write: sequel, sequel }, [], call)?.frame;
  return { durable, missed, frame };
}

/** Returns the step's name for a message: "`UPDATE orders`" or "the commit of `UPDATE orders`". */
function describeDurableStep({ step, writes: [first = step] }: DurableStep): string {
  return first === step ? `\`${step.label}\`` : `the commit of \`${first.label}\``;
}

function problemText(call: string, { run, actual }: RetryFailure, { fault }: Damage, { durable }: Blame, hide: RedactSecrets): string {
  if (run.diedAfter === undefined) return `${call} is not idempotent, and Oban runs it again if it dies before it is acknowledged`;
  const dies = `if it dies ${durable ? `after ${describeDurableStep(durable)}` : 'halfway'}`;
  if (fault === 'done-twice') return `${call} does its work twice ${dies} and is retried`;
  return `${call} stays half done ${dies}, since its retry ${retryAnswer(run, actual, hide)} without finishing`;
}

function retryAnswer(
  { answers: { b } }: RetryFailure['run'],
  { answers, resultTags }: RetryFailure['actual'],
  hide: RedactSecrets,
): string {
  const raised = b && 'raised' in b && b.raised;
  if (raised) return raised === 'exit' || raised === 'throw' ? `${raised}s` : `raises ${raised}`;
  const shown = [answers.b, resultTags.b.replace(', %{}', ', _')].map(hide).find(isShortPlainText);
  return shown === undefined || shown === '%{}' ? 'returns' : `returns \`${shown}\``;
}

const isShortPlainText = (text: string): boolean => text.length <= 30 && !text.includes(secretPlaceholder) && !/[\n<`]/.test(text);

function consequenceText({ actual, expected }: RetryFailure, { table, changes, total }: Damage, hide: RedactSecrets): string {
  const telling = withoutReferenceChanges(changes);
  const isAmount = (text: unknown) => /^-?\d/.test(String(text));
  const change = telling.find((one) => !isValueChange(one)) ?? telling.find(({ got }) => isAmount(got)) ?? telling[0];
  if (table === undefined || !change) return '`observe` returns another value than after one whole run';
  if (total) return `the total of \`${table}.${total.column}\` is ${total.got} where whole runs leave ${total.wanted}`;
  if (isValueChange(change)) {
    const [got = '', wanted = ''] = [change.got, change.wanted].map((value) => shownValue(table, change.column, value, hide));
    const name = `\`${table}.${change.column}\``;
    if (isShortPlainText(got) && isShortPlainText(wanted) && !referencedTable(change.got) && !referencedTable(change.wanted))
      return `${name} is ${got} where one whole run leaves ${wanted}`;
    return change.got === 'NULL' ? `${name} is never set` : `${name} has another value than after one whole run`;
  }
  const things = (count: number) =>
    `${count === 0 ? 'no' : count} ${effectKindOf(table) ? effectNoun(table, count || 1) : `\`${table}\` row${count > 1 ? 's' : ''}`}`;
  const earlier = (change.got > change.wanted ? expected : actual).before[table]?.length ?? 0;
  if (Math.min(change.got, change.wanted) < earlier)
    return `${things(change.got)} ${change.got > 1 ? 'are' : 'is'} left where one whole run leaves ${change.wanted || 'none'}`;
  if (change.got === earlier) return `${things(change.wanted - earlier)} ${change.wanted - earlier > 1 ? 'are' : 'is'} lost`;
  return `${things(change.got - earlier)} instead of ${change.wanted - earlier || 'none'}`;
}

function crashAdvice(
  { run }: RetryFailure,
  { damage: { fault, table = '', total, changes }, resumedBy }: RatedDamage,
  { durable, missed }: Blame,
): string | string[] {
  if (resumedBy) return `This is a bug unless something resumes the work through \`${effectNameOf(resumedBy)}\`.`;
  const kind = effectKindOf(table);
  if (fault === 'half-done') {
    if (kind === 'job') return 'Insert the job in the same transaction.';
    if (kind || missed?.step.store !== 'sql') return 'Insert a job for the rest in the same transaction, or mark the work as done last.';
    return `Make this write and \`${missed.writes.find((step) => involvesTable(step, table))?.label ?? missed.step.label}\` one transaction.`;
  }
  if (total) return 'Make both writes one transaction.';
  if (kind === 'provider') return 'Pass an idempotency key that is the same in the retry.';
  if (kind === 'mail' && run.jobs?.a) return 'Only an idempotency key at the mail provider prevents that.';
  const useJob = 'Send it from a job that is inserted in the transaction.';
  if (kind === 'mail') return durable?.isBeforeCommit ? ['The first mail tells of a transaction that was rolled back.', useJob] : useJob;
  if (run.diedAfter !== undefined) return 'Do the work and record it in one transaction.';
  if (kind === 'job') return 'Make that job `unique`.';
  if (changes.every(isValueChange)) return 'Record the work in the same transaction, and skip what is recorded.';
  return 'Add a unique index, and insert with `on_conflict:`.';
}

function stepsOf({ run: { steps, diedAfter }, whole }: RetryFailure): readonly ShownStep[] {
  const end = diedAfter ?? steps.filter(({ side }) => side === 'a').length;
  const place = placeOf(whole.steps.slice(end).find(isOperation)?.stack[0]);
  const label = diedAfter === undefined ? 'dies before the job is acknowledged' : 'the process dies';
  const shown = (some: readonly Step[]) => some.filter(isOperation).map(shownStep);
  return [...shown(steps.slice(0, end)), { side: 'a', node: 'a', label, dies: true, ...(place && { place }) }, ...shown(steps.slice(end))];
}

function differencesOf({ damages, actual, expected }: RetryFailure, hide: RedactSecrets): readonly string[] {
  const isObserved = damages.some(({ table }) => table === undefined);
  const shown = (outcome: Outcome) => ({
    ...outcome,
    resultTags: actual.resultTags,
    observed: isObserved ? outcome.observed.slice(-1) : [],
  });
  const changes = damages.flatMap((damage) => damage.changes);
  return differenceLines({ actual: shown(actual), expected: shown(expected), changes, hide }, 'after one whole run');
}
