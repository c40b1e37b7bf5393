/** Computes the verdict from the results of both versions, without side effects. */
import { quotedOption } from '../../core/lab/advice';
import { countWithNoun, joinWithAnd, truncateLine } from '../../core/text/words';
import { mayBeChance, repeatFor } from './chance';
import { describeFailedTests, describeOpenState, describeWhatRan, editedFileNotes, openStateNotes } from './conclusion';
import { drillLosses } from './drill-losses';
import { earlyStopReasons, withoutEarlyStops } from './first-fault';
import { raceChanges } from './race-changes';
import type { Check, Comparison, Failure, Verdict, VerdictReason } from './result';
import { hasHeld } from './status';
import { testChanges } from './test-changes';
import { twoNodeChanges } from './two-node-changes';

/** The fewest runs of each version that can rule out chance, if every run of the old one fails. */
export const minDrillRuns = 3;

const kindsBySeverity: readonly VerdictReason['kind'][] = ['worse', 'not-fixed', 'unknown', 'accepted', 'note'];

interface Context {
  readonly ref: string;
  readonly silenced: ReadonlySet<Failure>;
  /** Whether a failure of any race or drill file has been fixed. */
  readonly hasFixedFailure: boolean;
}

/**
 * Decides whether the bug is fixed. `silenced` are the failures of either version that a comment, baseline or setting of that version
 * suppresses.
 */
export function verdictOf(comparison: Comparison, silenced: ReadonlySet<Failure> = new Set()): Verdict {
  const { ref, before, after, problems, edited = [], editedDuringRun = [], isCodeUnchanged, open = [] } = comparison;
  const tests = twoNodeChanges(comparison, silenced);
  const pairs = after.checks
    .filter(({ kind }) => kind !== 'test')
    .map((now) => ({ now, old: before.checks.find(({ id }) => id === now.id) }));
  const reproduced = before.checks.filter(({ kind, status }) => (kind === 'race' || kind === 'drill') && status === 'failed');
  const fixedPairs = pairs
    .flatMap(({ now, old }) => (old && reproduced.includes(old) ? { now, old: withoutEarlyStops(old, now) } : []))
    .filter(({ old, now }) => hasFixedFailure(old, now));
  const fixed = [...fixedPairs.map(({ now }) => now), ...tests.fixed];
  const context = { ref, silenced, hasFixedFailure: fixed.length > 0 };
  const missed = problems.length > 0 ? [] : reproduced.filter((check) => !pairs.some(({ old }) => old === check));
  const doubts = [
    ...editedDuringRun.map((file) => `${file} changed during the run, so the results may not be those of your present code.`),
    ...problems,
    ...(isCodeUnchanged && fixed.length > 0
      ? [
          `no code or configuration differs from ${ref} outside the tests, yet the failure is gone.\nIt depends on timing, on a change to the tests or their configuration, or on something outside git. ${quotedOption('no-cache')} runs ${ref} again.`,
        ]
      : []),
    ...missed.map(({ name }) => `${name}: it did not run again.`),
  ];
  const reasons = [
    ...doubts.map((message): VerdictReason => ({ kind: 'unknown', message })),
    ...chanceReasons(fixedPairs, ref),
    ...editedFileNotes(edited, ref),
    ...pairs.flatMap(({ now, old }) =>
      [...statusReasons(old, now, context), ...(old ? [...earlyStopReasons(old, now, ref), ...behaviourReasons(old, now)] : [])].map(
        (reason): VerdictReason => ({ ...reason, message: `${now.name}: ${reason.message}`, place: now.place, check: now.id }),
      ),
    ),
    ...tests.reasons,
    ...(reproduced.length === 0 && tests.fixed.length === 0 ? rareFailureNotes(before.checks, ref) : []),
    ...testChanges(before.tests, after.tests, ref),
  ].sort((x, y) => kindsBySeverity.indexOf(x.kind) - kindsBySeverity.indexOf(y.kind));

  const has = (wanted: VerdictReason['kind']) => reasons.some(({ kind }) => kind === wanted);
  const conclude = (verdict: Verdict['verdict'], conclusion: string, inconclusive = false): Verdict => ({
    verdict,
    inconclusive,
    conclusion: verdict === 'worse' || !tests.advice ? conclusion : `${conclusion} ${tests.advice}`,
    reasons: verdict === 'fixed' ? [...reasons, ...openStateNotes(open)] : reasons,
  });
  const failedTests = describeFailedTests(before, after);
  // A test that failed before too is no reason for either verdict.
  const named = (hadPassed: true | undefined) => {
    const names = describeFailedTests(before, after, (result) => result === hadPassed);
    return names ? ` (${names})` : '';
  };
  if (has('worse')) return conclude('worse', `Worse: something that worked at ${ref} no longer does${named(true)}.`);
  if (has('not-fixed')) return conclude('not-fixed', `Not fixed: it still fails${named(undefined)}.`);
  if (reasons[0]?.kind === 'unknown') return conclude('not-reproduced', `Inconclusive: ${firstSentenceOf(reasons[0].message)}`, true);
  const candidates = after.twoNodes ? 'test, race or drill file' : 'race or drill file';
  if (fixed.length === 0) return conclude('not-reproduced', `Not reproduced: no ${candidates} failed at ${ref}.`);
  const outcome = fixed.every((now) => now.status === 'survived' || now.info) ? 'no longer fails' : 'now passes';
  const notes = reasons.filter(({ kind }) => kind === 'note');
  const remarks = [
    ...(has('accepted') ? ['an accepted loss of availability'] : []),
    ...(notes.every(({ isAsBefore }) => isAsBefore) ? [] : [`${countWithNoun(notes.length, 'note')} to review`]),
  ];
  const rest = remarks.length > 0 ? `, with ${joinWithAnd(remarks)}` : '';
  const failing = after.checks.filter(({ kind, status }) => kind === 'default' && status === 'failed').map(({ name }) => name);
  const flaky = after.tests?.flaky ?? [];
  const caveats = [
    ...(failing.length > 0 ? [`${joinWithAnd(failing)} still ${failing.length === 1 ? 'fails' : 'fail'}`] : []),
    ...(failedTests ? [failedTests] : []),
    ...(flaky.length > 0 ? [flaky.length === 1 ? `${flaky[0]} is flaky` : `${flaky.length} tests are flaky`] : []),
  ];
  const ran = describeWhatRan(after, fixed);
  const subject = failing.length > 0 || failedTests ? 'what your files reproduced' : 'what failed';
  return conclude(
    'fixed',
    `Fixed: ${subject} at ${ref} ${outcome} (ran ${ran})${rest}${caveats.length > 0 ? `, but ${caveats.join(', and ')}` : ''}.${describeOpenState(open)}`,
  );
}

const firstSentenceOf = (message: string): string => truncateLine(message.split(/\n|(?<=\.) (?=[A-Z`])/)[0] ?? message, 200);

const failuresWithSameRule = ({ rule }: Failure, check: Check | undefined): readonly Failure[] =>
  check?.failures.filter((failure) => failure.rule === rule) ?? [];

const goneFailures = (old: Check, now: Check): readonly Failure[] =>
  old.failures.filter((failure) => failuresWithSameRule(failure, now).length === 0);

const hasFixedFailure = (old: Check, now: Check): boolean => (hasHeld(now) || now.status === 'failed') && goneFailures(old, now).length > 0;

/**
 * Doubts each drill that failed too rarely for its passes to show a fix. It counts whole repetitions, since the scenarios of one may share
 * a cluster. Races control the schedule, and confirm a failure by replays.
 */
function chanceReasons(fixedPairs: readonly Readonly<Record<'old' | 'now', Check>>[], ref: string): readonly VerdictReason[] {
  const drills = new Map(fixedPairs.flatMap(({ now: { drill, place } }) => (drill ? [[drill.id, { ...drill, place }] as const] : [])));
  const reasons = [...drills.values()].flatMap(({ id, name, repeat: runs, place }): readonly VerdictReason[] => {
    const scenarios = fixedPairs.filter(({ now }) => now.drill?.id === id);
    const gone = scenarios.flatMap(({ old, now }) => goneFailures(old, now));
    const failed = new Set(gone.flatMap((failure) => ('repetitions' in failure ? failure.repetitions : []))).size;
    const passed = Math.min(runs, ...scenarios.map(({ now }) => now.runs ?? 0));
    if (!mayBeChance(failed, runs, passed)) return [];
    const repeat = repeatFor(failed / runs);
    const doubt = `it failed in ${failed} of ${runs} runs at ${ref}, so ${countWithNoun(passed, 'run')} without that failure may be chance.`;
    const advice = repeat
      ? `Use ${quotedOption('repeat', repeat)} to tell.`
      : 'It is too rare for more runs to tell, so make the drill provoke it.';
    return [{ kind: 'unknown', place, repeat, message: `${name}: ${doubt} ${advice}` }];
  });
  // The rarest comes first, so that the first `--repeat` is enough for all.
  return reasons.sort((x, y) => (y.repeat ?? Number.MAX_VALUE) - (x.repeat ?? Number.MAX_VALUE));
}

/** Says how many runs would show a failure that is just too rare for those that passed. */
function rareFailureNotes(before: readonly Check[], ref: string): readonly VerdictReason[] {
  const runs = before.find((check) => check.kind === 'drill' && hasHeld(check))?.drill?.repeat;
  const repeat = runs && repeatFor(1 / (runs + 1));
  return repeat
    ? [
        {
          kind: 'note',
          repeat,
          message: `${runs} runs at ${ref} can miss a rare failure. Use ${quotedOption('repeat', repeat)} to look for one.`,
        },
      ]
    : [];
}

function statusReasons(old: Check | undefined, now: Check, context: Context): readonly VerdictReason[] {
  const { ref, hasFixedFailure } = context;
  const isDefault = now.kind === 'default';
  if (now.status === 'failed') return [isDefault ? defaultScenarioFailureReason(old, now, ref) : fileFailureReason(old, now, context)];
  if (now.status === 'skipped') {
    const hasApplied = !isDefault && old?.status === 'failed';
    return hasApplied ? [{ kind: 'unknown', message: `it failed at ${ref}, and is now skipped: ${now.reason}` }] : [];
  }
  if (now.status === 'inconclusive') {
    const hadNoPass = isDefault && old !== undefined && !hasHeld(old);
    return [{ kind: hadNoPass ? 'note' : 'unknown', message: now.reason ?? 'it did not run.' }];
  }
  if (isDefault) return [];
  if (now.kind === 'drill' && (now.runs ?? 0) < minDrillRuns)
    return [{ kind: 'unknown', message: `it ${now.status} in only ${countWithNoun(now.runs ?? 0, 'run')} of ${minDrillRuns}.` }];
  const kind = hasFixedFailure ? 'note' : 'unknown';
  if (old?.status === 'inconclusive') return [{ kind, message: `it has no result at ${ref}: ${old.reason}` }];
  if (now.status !== 'survived') return [];
  return [{ kind, message: 'the nodes survived, but it checked none of your code. Add an assertion, an invariant or a `write`.' }];
}

function defaultScenarioFailureReason(old: Check | undefined, now: Check, ref: string): VerdictReason {
  const added = now.failures.find((failure) => failuresWithSameRule(failure, old).length === 0);
  const message = (added ?? now.failures[0])?.message;
  if (hasHeld(old)) return { kind: 'worse', message: `it ${old?.status} at ${ref}, and now fails: ${message}` };
  if (old?.status !== 'failed') return { kind: 'unknown', message: `it fails, and has no result at ${ref}: ${message}` };
  if (added) return { kind: 'not-fixed', message: `it failed at ${ref}, and now fails in another way: ${message}` };
  return { kind: 'note', isAsBefore: true, message: `it fails as it did at ${ref}: ${message}` };
}

function fileFailureReason(old: Check | undefined, now: Check, { ref, silenced, hasFixedFailure }: Context): VerdictReason {
  const message = now.failures[0]?.message;
  if (hasHeld(old)) return { kind: 'worse', message: `it ${old?.status} at ${ref}, and now fails: ${message}` };
  const reported = now.failures.find((failure) => !silenced.has(failure));
  // Reports list the old failures, so an unchanged one is not repeated.
  const isAsBefore = old?.failures.some((failure) => failure.message === reported?.message);
  if (reported) return { kind: 'not-fixed', message: isAsBefore ? `it fails as it did at ${ref}.` : reported.message };
  // Find a newly suppressed failure: its rule has more failures now than were suppressed before. Compare counts by rule, since an edit
  // moves lines.
  const hidden = now.failures.find(
    (each) => failuresWithSameRule(each, now).length > failuresWithSameRule(each, old).filter((one) => silenced.has(one)).length,
  );
  if (hidden) return { kind: 'not-fixed', message: `a comment, a baseline or a setting now silences ${hidden.rule}: ${hidden.message}` };
  return {
    kind: hasFixedFailure ? 'note' : 'not-fixed',
    isAsBefore: true,
    message: `it fails, and is silenced as it was at ${ref}: ${message}`,
  };
}

function behaviourReasons(old: Check, now: Check): readonly VerdictReason[] {
  const { losses, others } = now.kind === 'race' ? raceChanges(old, now) : drillLosses(old, now);
  const why = now.acceptUnavailable;
  return [
    ...losses.map(
      ({ message, isCrash }): VerdictReason =>
        why
          ? { kind: 'accepted', message: `${message} The file says: ${why}` }
          : { kind: 'worse', message, ...(!isCrash && { isAcceptable: true }) },
    ),
    ...others,
    ...(now.refusal ? [{ kind: 'note', message: now.refusal } as const] : []),
    ...(now.info ? [{ kind: 'note', message: `it has a failure of severity \`info\`: ${now.info}` } as const] : []),
  ];
}
