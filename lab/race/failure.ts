/** Builds the report for a confirmed failure: rule, message, location of the cause and steps. */

import { maskValues } from '../../core/text/mask';
import { truncateLine } from '../../core/text/words';
import type { Place } from '../history/place';
import type { Frame, Run, Side, Step } from '../history/race';
import { involvesTable } from '../oracles/race/durable';
import { harmWeights, hasWrongAmount, type OrderingTie } from '../oracles/race/harm';
import { sides } from '../oracles/race/outcome';
import { createSecretMasker, holdsSecretOf, maskSource, secretPlaceholder, secretsOf } from '../oracles/race/secrets';
import type { FailedVerdict } from '../oracles/race/verdict';
import type { HarmlessReason } from '../oracles/race/weigh';
import { acceptedFailuresFor, isHarmlessFailure, judgeDoubleSuccess } from './accepted';
import { conflictsOf } from './conflicts';
import {
  causeOf,
  isTransactionCallSite,
  localWritesFirst,
  rankStepsByBlame,
  type StaleRead,
  type StaleReadCause,
  staleReadOf,
  withWriteOfAction,
} from './culprit';
import type { LocalStateCause } from './local-state';
import { isAshAction } from './own-code';
import { actionFrameOf, onlyAppends, operationFrames } from './plumbing';
import { type AcceptedFailures, raceFileOf } from './race-file';
import type { RaceFailure, ShownStep } from './reported';
import type { Scenario } from './scenario';
import { isOperation } from './search';
import { withStandIns } from './stand-ins';
import { isNamedForSpending } from './two-successes';
import { type Wording, withSentences, wordingOf } from './wording';

type CallNames = Readonly<Record<Side, string>>;
type Oracle = 'nodes' | 'schedule';

/**
 * Builds a failure report. `oracle` is `nodes` for a serial order that differs on two nodes, and `schedule` for an interleaving. `accepted`
 * are the unreported failures of other schedules, which the race file must accept.
 */
export function describeFailure(
  oracle: Oracle,
  failed: FailedVerdict,
  scenario: Scenario,
  names: CallNames,
  accepted: readonly FailedVerdict[] = [],
): RaceFailure {
  const { run, kind, harm } = failed;
  const { cause, ...evidence } = commonFailureFields(oracle, failed, scenario, names);
  const problem = oracle === 'nodes' ? nodesProblem(evidence.calls) : scheduleProblem(failed, qualifyCallNames(evidence.calls, scenario));
  const failure = {
    ...problem,
    ...(isOnlyExtraMail(failed, scenario) && { severity: 'warning' as const }),
    rank: -harm,
    ...(hasWrongAmount(harm) && { differsInAmount: true as const }),
    ...((names.a !== names.b || scenario.a.text !== scenario.b.text) && { callsDiffer: true as const }),
    ...evidence,
    ...(failed.bothSucceed && { conflicts: { ...evidence.conflicts, bothSucceed: true as const } }),
    differences: [...failed.differences, ...exceptionLines(run)],
    run,
    ...raceFileFields(scenario, evidence.calls, run, acceptedFailuresFor(accepted, kind)),
  };
  if (failed.excuse && isHarmlessFailure(scenario, failed))
    return downgradeToInfo({ ...failure, ...(failed.isOnlyLog && { isOnlyLog: true }) }, harmlessReasonTexts[failed.excuse]);
  if (differsOnlyInLog(failed, scenario))
    return { ...withSentences(failure, 'Only a log of the step differs.', ...cause), rank: logRank, isOnlyLog: true };
  return failed.isOnlySubject
    ? downgradeToInfo(failure, 'Each recipient gets as many mails as in a serial order.')
    : withSentences(failure, ...cause);
}

/** Whether `failed` should be reported in place of `other`, from another schedule: an error goes before a warning, whatever their harm. */
export function isWorseFailure(failed: FailedVerdict, other: FailedVerdict, scenario: Scenario): boolean {
  const isError = (each: FailedVerdict) =>
    scheduleProblem(each, { a: 'a', b: 'b' }).severity === 'error' && !isOnlyExtraMail(each, scenario);
  const harmOf = (each: FailedVerdict) => (differsOnlyInLog(each, scenario) ? harmWeights.cosmetic : each.harm);
  return (Number(isError(failed)) - Number(isError(other)) || harmOf(failed) - harmOf(other)) > 0;
}

/** After every other failure, but before information. */
const logRank = -0.25;

/** A second success that spends something, such as a voucher or a balance, is harm in itself, whichever rows show it. */
function differsOnlyInLog({ isOnlyLog, bothSucceed }: FailedVerdict, { a, b }: Scenario): boolean {
  const calls = [a, b].map((call) => ({ function: call.kind === 'recorded' ? call.function : call.text }));
  return isOnlyLog === true && !(bothSucceed && (bothSucceed.takesAmount || isNamedForSpending(calls, bothSucceed)));
}

const harmlessReasonTexts: Readonly<Record<HarmlessReason, string>> = {
  toggle: 'Two calls that undo each other count as one, and nothing else differs.',
  record: 'The extra row holds no amount, and no other row refers to it.',
  merge: 'Each row is as one of the calls wanted it.',
  unlinked: 'A new row only lacks an optional reference.',
  order: 'Only the order of the rows differs.',
};

/**
 * Adds context to the call names for a message. A lookup followed by an insert is named "create after get", because the race needs both
 * parts. A second call on a different row is named as such, so that the failure is not mistaken for a double submit.
 */
function qualifyCallNames(names: CallNames, scenario: Scenario): CallNames {
  const titled = (side: Side, call = scenario[side]) =>
    call.kind === 'recorded' && call.after ? `${names[side]} after ${call.after}` : names[side];
  return { a: titled('a'), b: scenario.derived === 'sibling' || scenario.derived === 'copy' ? 'itself on a similar row' : titled('b') };
}

export function withoutRaceFile(failure: RaceFailure): RaceFailure {
  const { raceFile: _file, raceFileWithheld: _withheld, hasStandIns: _standIns, whyNoRaceFile: _why, ...rest } = failure;
  return rest;
}

/** Downgrades a failure to `info`, and drops its race file because the scenario passes. */
function downgradeToInfo(failure: RaceFailure, why: string): RaceFailure {
  return { ...withSentences(withoutRaceFile(failure), why), severity: 'info', rank: 0 };
}

export const downgradeIfUnlikely = (failure: RaceFailure, { unlikely }: Scenario): RaceFailure =>
  unlikely === undefined ? failure : downgradeToInfo(failure, unlikely);

export function raceFileFields(
  scenario: Scenario,
  names: CallNames,
  run: Run,
  accepted?: AcceptedFailures,
): Pick<RaceFailure, 'raceFile' | 'raceFileWithheld' | 'hasStandIns' | 'whyNoRaceFile'> {
  const { setup } = scenario;
  const source = setup?.kind === 'recorded' && setup.source?.bind(setup, Object.keys(run.rows));
  const raceFile = raceFileOf(source ? { ...scenario, setup: { ...setup, source } } : scenario, names, accepted);
  if (!raceFile) return {};
  // Unlike a password in a test, a secret from the environment or an ignored file is not in the repository yet.
  const text = withStandIns(raceFile.text);
  if (text === undefined) return { raceFileWithheld: true, whyNoRaceFile: 'the file would hold a secret. Give the tests a made-up value' };
  return {
    raceFile: { ...raceFile, text },
    ...(text !== raceFile.text && { hasStandIns: true }),
    ...(!scenario.revealsRaceFile && holdsSecrets(text, scenario, run) && { raceFileWithheld: true }),
  };
}

/**
 * Whether the failure is only a warning, because the state differs in nothing but mail. If both calls succeed where one should be rejected,
 * that must also be judged harmless or unclear, with no explicit `accept`.
 */
function isOnlyExtraMail(failed: FailedVerdict, scenario: Scenario): boolean {
  if (!failed.isOnlyMail) return false;
  return !failed.bothSucceed || (scenario.accept === undefined && /harmless|unclear/.test(judgeDoubleSuccess(scenario, failed) ?? ''));
}

/** Reports two rows with the same ordering value as `info`. There is no race file, because it would pass. */
export function describeTie(
  { table, column, value }: OrderingTie,
  failed: FailedVerdict,
  scenario: Scenario,
  names: CallNames,
): RaceFailure {
  const { cause, ...evidence } = commonFailureFields('schedule', failed, scenario, names);
  const what = `two \`${table}\` rows get \`${column}\` ${value}, so their order is undefined`;
  return {
    rule: 'race-ordering-tie',
    severity: 'info',
    ...withSentences(raceWording(evidence.calls, what), ...cause),
    rank: 0,
    ...evidence,
    differences: failed.differences.filter((line) => line.startsWith(`${table}.${column}`)),
  };
}

/** Reports as `info` that both calls succeed when the harm is unknown. There is no race file, because the scenario passes. */
export function describeUnclearDoubleSuccess(failed: FailedVerdict, scenario: Scenario, names: CallNames): RaceFailure {
  const { cause, ...evidence } = commonFailureFields('schedule', failed, scenario, names);
  const doubt = 'The rows are as after one call, so this is a bug only if a success grants something, such as a payout or an entry.';
  return {
    ...withSentences(scheduleProblem(failed, evidence.calls), doubt, ...cause),
    severity: 'info',
    rank: 0,
    ...evidence,
    differences: failed.differences,
  };
}

function commonFailureFields(
  oracle: Oracle,
  { run, kind, written, lostIn, differing = [] }: FailedVerdict,
  scenario: Scenario,
  names: CallNames,
) {
  const steps = run.steps.filter(isOperation);
  const isRecorded = scenario.a.kind === 'recorded';
  const ranked = oracle === 'nodes' ? localWritesFirst(steps) : rankStepsByBlame(steps, isRecorded && run.nodes === 2);
  const frames = ranked.flatMap(({ stack }) => stack);
  const frame = frames.find(({ own }) => own) ?? frames[0];
  const write = frame ? placeOf(frame) : (scenario.a.place ?? scenario.place ?? { path: 'mix.exs', line: 1 });
  const found = oracle === 'schedule' && kind !== 'hangs' ? staleReadOf(steps, lostIn) : undefined;
  const stale = found && withWriteOfAction(found, steps, scenario[found.read.side], differing);
  const cause = stale && causeOf(stale, written, scenario[stale.read.side]);
  const blamed = cause?.frame ?? (oracle === 'schedule' ? frameOfOwnWrite(ranked, scenario, differing) : frame);
  const place = blamed ? placeOf(blamed) : ((isRecorded ? scenario.a.place : undefined) ?? write);
  return {
    kind,
    place,
    ...((place.path !== write.path || place.line !== write.line) && { write }),
    cause: stale && cause ? [causeText(stale, cause, steps, isRecorded)] : [],
    nodes: run.nodes,
    calls: { a: maskSource(names.a), b: maskSource(names.b) },
    steps: steps.map(shownStep),
    conflicts: { ...conflictsOf(run, stale, written), ...(cause?.plug && { plug: placeOf(cause.plug) }) },
  };
}

/** The line to report if no read went stale: that of the likeliest write, other than an entry in a log or a plug's bookkeeping. */
function frameOfOwnWrite(ranked: readonly Step[], scenario: Scenario, differing: readonly string[]): Frame | undefined {
  const isInAction = ({ stack, side }: Step) => actionFrameOf(stack, scenario[side]) !== undefined;
  const hasAction = ranked.some(isInAction);
  const isIncidental = (step: Step) =>
    onlyAppends(step, ranked) || (hasAction && !isInAction(step) && !differing.some((table) => involvesTable(step, table)));
  const instead = ranked[0] && isIncidental(ranked[0]) ? ranked.filter((step) => step.effect === 'write' && !isIncidental(step)) : [];
  return [...instead, ...ranked].flatMap(({ stack, side }) => operationFrames(stack, scenario[side]))[0];
}

function causeText(
  { read, write }: StaleRead,
  { frame, argument, plug }: StaleReadCause,
  steps: readonly Step[],
  isRecorded: boolean,
): string {
  const when = write ? `by the time of \`${write.label}\`` : 'before the call returns';
  if (plug) return `The \`${read.label}\` that runs before this action, at ${plug.path}:${plug.line}, is stale ${when}.`;
  if (!argument && read.effect !== 'read') {
    const next = write ? `\`${write.label}\`` : 'step';
    return `The other call runs after the \`${read.label}\` here, and before this call's next ${next}.`;
  }
  if (!argument && isAshAction(frame.function)) return `In this action, \`${read.label}\` is stale ${when}.`;
  // The steps of an `Ecto.Multi` all point to the line that runs the transaction.
  if (!argument && isTransactionCallSite(frame, steps)) return `This line runs a transaction whose \`${read.label}\` is stale ${when}.`;
  if (!argument) return `What is read here is stale ${when}.`;
  const loader = isRecorded ? 'Netsplit loads it before the call, as a caller would' : 'it is loaded before the call';
  return `This ${isAshAction(frame.function) && !argument.field ? 'action' : 'line'} uses ${argument.field ? `\`${argument.field}\` of ` : ''}an argument that is stale ${when}: ${loader}.`;
}

type FailureHeadline = Pick<RaceFailure, 'rule' | 'severity'> & Wording;

const raceWording = ({ a, b }: CallNames, what: string, brief = what): Wording =>
  wordingOf(`${a} races with ${a === b ? 'itself' : b}: ${what}`, `${a} ${a === b ? 'twice' : `with ${b}`}: ${brief}`);

function nodesProblem({ a, b }: CallNames): FailureHeadline {
  const subject = a === b ? `${a} behaves` : `${a} and ${b} behave`;
  return {
    rule: 'race-nodes-differ',
    severity: 'error',
    ...wordingOf(`${subject} differently on two nodes than on one, even without an overlap`),
  };
}

/** Moves a difference between one node and two to the in-memory state behind it. */
export function withLocalStateCause(failure: RaceFailure, { steps, culprit, tables }: LocalStateCause): RaceFailure {
  const frame = culprit.stack.find(({ own }) => own);
  const names = tables.map((table) => `\`${table}\``).join(' and ');
  return {
    ...(names ? withSentences(failure, `Both calls use ${names}, of which each node has its own copy.`) : failure),
    ...(frame && { place: placeOf(frame), formerPlace: failure.place }),
    steps: steps.map(shownStep),
  };
}

function scheduleProblem({ kind, bothSucceed, effect, briefEffect, run }: FailedVerdict, names: CallNames): FailureHeadline {
  const problem = (rule: string, severity: FailureHeadline['severity'], what: string, brief?: string): FailureHeadline => ({
    rule,
    severity,
    ...raceWording(names, what, brief),
  });
  if (bothSucceed)
    return problem(
      'race-not-serializable',
      'error',
      `both calls succeed, but in any serial order one is refused${effect ? `; ${effect}` : ''}`,
      `both succeed${briefEffect ? `; ${briefEffect}` : ''}`,
    );
  if (effect) return problem('race-not-serializable', 'error', effect, briefEffect);
  if (kind === 'hangs') return problem('race-call-fails', 'error', 'a call never returns, but in any serial order both do');
  if (kind === 'answers') return problem('race-not-serializable', 'warning', 'no serial order gives these answers');
  const [name] = Object.values(run.answers).flatMap((answer) => ('raised' in answer ? [answer.raised] : []));
  const how = name === 'exit' || name === 'throw' ? `${name}s` : `raises ${name}`;
  return problem('race-call-fails', 'warning', `a call ${how}, which it does in no serial order`);
}

const placeOf = ({ path, line }: Frame): Place => ({ path, line });

export function shownStep({ side, node, process, label, uses, stack: [frame] }: Step): ShownStep {
  return {
    side,
    node: sides[node] ?? 'a',
    ...(process !== null && { process }),
    label: uses ? `${label} (loads an argument)` : label,
    ...(frame && { place: placeOf(frame) }),
  };
}

function exceptionLines(run: Run): readonly string[] {
  const hide = createSecretMasker([run]);
  return sides.flatMap((side) => {
    const answer = run.answers[side];
    if (!answer || !('raised' in answer)) return [];
    const [frame] = answer.stack;
    return [
      `call ${side}${frame ? ` at ${frame.path}:${frame.line}` : ''}: ${truncateLine(hide(answer.message.replace(/\s+/g, ' ')), 200)}`,
    ];
  });
}

/**
 * Whether the race file's text may contain secrets. A recorded setup includes every row of its test, so any secret in those rows counts,
 * unless it has got a stand-in.
 */
function holdsSecrets(text: string, { setup }: Scenario, run: Run): boolean {
  if (text.includes('Netsplit.Request.run') && /\bsession: |\{"(?:cookie|authorization|[\w-]{0,40}(?:key|token))",/.test(text)) return true;
  if (maskSource(text) !== text || holdsSecretOf([run], text)) return true;
  return setup?.kind === 'recorded' && secretsOf([{ ...run, rows: {} }]).some((value) => maskValues(value) !== secretPlaceholder);
}
