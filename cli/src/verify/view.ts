/** The view of `netsplit verify`: a row for each check, what failed at the old commit, the reasons, the verdict, and what to do next. */
import { isFor, quotedOption, whichLists } from '../../../core/lab/advice';
import type { Comparison, FindingView, Note, Row, RunView } from '../../../core/picture/view';
import { placeText } from '../../../core/picture/view-lines';
import { isOneOf } from '../../../core/text/one-of';
import { countWithNoun } from '../../../core/text/words';
import type { Check, Verdict, VerdictReason, VerifyRun, VersionResults } from '../../../lab/verify/result';
import type { PathFormatter } from '../files/shown-paths';
import { jsonPlace } from '../lab/findings';
import { blockedAdvice, formatProjectCommand, type NextStepContext, stoppedAdvice } from '../lab/next-command';
import { sectionLines } from '../lab/paint';
import { abbreviateList, countByStatus, describeStatusCounts } from '../lab/summary';
import { oneLine } from '../terminal/text';
import { describeDefaultScenarios } from './default-scenarios';
import { failureViewOf } from './findings';
import { testCountsOf } from './json';
import { oldFailuresOf } from './old-failures';
import { shownStatusOf } from './status';

const maxRowsInFull = 10;
const maxReasonsPerKind = 5;

const checkStatuses = ['failed', 'inconclusive', 'passed', 'skipped', 'survived'] as const;

const labelByReasonKind: Readonly<Record<VerdictReason['kind'], string>> = {
  worse: 'worse',
  'not-fixed': 'not fixed',
  unknown: 'cannot tell',
  accepted: 'accepted',
  note: 'note',
  open: 'still open',
};

export function verifyView(run: VerifyRun, verdict: Verdict, shown: PathFormatter, ending: NextStepContext): RunView {
  const isVerbose = ending.parsed.has('verbose');
  const most = isVerbose || isFor('editor') ? Infinity : isFor('assistant') ? 3 * maxReasonsPerKind : maxReasonsPerKind;
  // The place of an old failure is part of its text, because its line is that of the old version.
  const oldFailures = oldFailuresOf(run.before, shown).map(({ name, message, details, ...place }) => ({
    text: [`${name}: ${message} (${placeText(place)})`, ...details.filter((detail) => !message.includes(detail))].map(oneLine).join('\n  '),
  }));
  const reasons = reasonNotes(verdict, shown, most);
  return {
    findings: isFor('assistant') ? newFailures(run, shown) : [],
    sections: [{ rows: rowsOf(run, isVerbose) }, { notes: abridged(`at ${run.ref}`, oldFailures, most) }, { notes: reasons }],
    notes: isFor('assistant') && !run.after.tests ? ['No tests ran.'] : [],
    verdict: verdict.conclusion,
    startsWithVerdict: isFor('assistant'),
    next: nextStep(run, verdict, ending, shown),
    coverage: sectionLines({ notes: reasons }),
    comparison: comparisonOf(run, verdict),
  };
}

function abridged(label: string, notes: readonly Note[], most: number): readonly Note[] {
  const more = notes.length > most ? [{ text: `${notes.length - most} more${whichLists('`--verbose`')}.` }] : [];
  return [...notes.slice(0, most), ...more].map((note) => ({ ...note, label }));
}

export function reasonNotes({ reasons }: Verdict, shown: PathFormatter, most = Infinity): readonly Note[] {
  return Object.entries(labelByReasonKind).flatMap(([kind, label]) => {
    const own = reasons.filter((reason) => reason.kind === kind);
    return abridged(
      label,
      own.map(({ message, place }) => ({ text: message, ...jsonPlace(place, shown) })),
      most,
    );
  });
}

/** An assistant gets the steps at once. In a terminal, the next step names the command that shows them. */
function newFailures({ before, after }: VerifyRun, shown: PathFormatter): readonly FindingView[] {
  const failedBefore = new Set(before.checks.flatMap(({ id, kind, status }) => (kind === 'default' && status === 'failed' ? id : [])));
  return after.checks
    .flatMap(({ id, name, failures }) => (failedBefore.has(id) ? [] : failures.map((failure) => ({ id, name, failure }))))
    .map(({ id, name, failure }, index) => ({
      ...{
        index,
        message: failure.message,
        severity: failure.severity,
        range: { start: 0, end: 0 },
        results: [id],
        sources: [`scenario: ${name}`],
      },
      failure: failureViewOf(failure, shown),
    }));
}

/** Returns ` in 1 of 3 runs` for a drill that failed, to follow its status. */
const describeFailureRate = ({ failedRuns, runs = 0 }: Check): string =>
  failedRuns ? ` in ${failedRuns} of ${countWithNoun(runs, 'run')}` : '';

function comparisonOf({ ref, commit, before, after }: VerifyRun, { verdict }: Verdict): Comparison {
  const row = (name: string, cell: (version: VersionResults) => string | undefined) => ({
    name,
    before: cell(before) || 'not run',
    after: cell(after) || 'not run',
  });
  const [written, defaults] = [false, true].map((isDefault) => after.checks.filter(({ kind }) => (kind === 'default') === isDefault)) as [
    Check[],
    Check[],
  ];
  const sameAs = (checks: readonly Check[], version: VersionResults) =>
    version.checks.filter((check) => checks.some(({ id }) => id === check.id));
  return {
    verdict,
    against: commit.startsWith(ref) ? commit.slice(0, 7) : `${ref} (${commit.slice(0, 7)})`,
    checks: [
      ...written.map((check) =>
        row(check.name, (version) => sameAs([check], version).map((own) => shownStatusOf(own) + describeFailureRate(own))[0]),
      ),
      ...(defaults.length > 0
        ? [row('Default scenarios', (version) => describeStatusCounts(countByStatus(checkStatuses, sameAs(defaults, version))))]
        : []),
      ...(after.tests ? [row('Tests', ({ tests }) => tests && describeStatusCounts(testCountsOf(tests)))] : []),
    ],
    haveAllFilesPassed: written.every((check) => isOneOf(shownStatusOf(check), 'passed', 'survived')),
  };
}

function rowsOf({ ref, before, after }: VerifyRun, isVerbose: boolean): readonly Row[] {
  const former = new Map(before.checks.map((check) => [check.id, check]));
  const written = after.checks.filter(({ kind }) => kind !== 'default');
  const isTelling = (check: Check) =>
    written.length <= maxRowsInFull || shownStatusOf(check) !== 'passed' || former.get(check.id)?.status !== 'passed';
  const listed = isVerbose ? after.checks : written.filter(isTelling);
  const rows = listed.map((check): Row => {
    const { id, name, status, runs = 0 } = check;
    const old = former.get(id);
    const remarks = [
      (status === 'passed' || status === 'survived') && runs > 1 && `${runs} times`,
      describeFailureRate(check).trim(),
      old && `${shownStatusOf(old)} at ${ref}${describeFailureRate(old)}`,
    ];
    return { status: shownStatusOf(check), name, remark: remarks.filter(Boolean).join('; ') };
  });
  const rest = after.checks.filter((check) => !listed.includes(check));
  const amounts = (isDefault: boolean) =>
    countByStatus(
      ['failed', 'inconclusive', 'passed', 'survived'],
      rest.filter(({ kind }) => (kind === 'default') === isDefault),
    );
  return [
    ...rows,
    ...groupRow('other scenarios', amounts(false)),
    ...groupRow('default scenarios', amounts(true), describeDefaultScenarios(rest)),
    ...groupRow('tests', after.tests ? testCountsOf(after.tests) : {}),
  ];
}

function groupRow(name: string, amounts: Readonly<Record<string, number>>, remark = describeStatusCounts(amounts)): readonly Row[] {
  const status = ['failed', 'inconclusive', 'passed', 'survived'].find((each) => amounts[each]);
  return status ? [{ status, name, remark }] : [];
}

function nextStep(run: VerifyRun, { verdict, reasons }: Verdict, ending: NextStepContext, shown: PathFormatter): string {
  const [first] = reasons;
  if (run.stopped) return stoppedAdvice(run.stopped);
  if (verdict === 'fixed') {
    const writeHint = ending.parsed.has('write') ? '' : ` ${quotedOption('write')} records the investigation.`;
    const guards = run.before.checks.flatMap(({ status, place }) => (status === 'failed' && place ? shown(place.path) : []));
    return `${ending.parsed.has('no-tests') ? 'The tests did not run. ' : ''}Keep ${abbreviateList([...new Set(guards)], 3)} with the fix.${writeHint}`;
  }
  if (first?.kind === 'unknown' && first.repeat) return `Run it again with ${quotedOption('repeat', first.repeat)}.`;
  if (first?.kind === 'unknown') return ending.isBlocked ? blockedAdvice() : 'Remove what made it inconclusive, and run it again.';
  if (verdict === 'not-reproduced') {
    const otherwise = isFor('assistant')
      ? ` Otherwise, first make the ${run.after.twoNodes ? 'test' : 'race or drill file'} fail without the fix.`
      : '';
    return `If the fix is committed, name a commit that has the bug with ${quotedOption('against')}.${otherwise}`;
  }
  if (isFor('assistant')) {
    const loss = ' Only the user can accept a loss of availability, with `accept_unavailable "REASON"` in the file.';
    return `Change the fix, not the ${run.after.twoNodes ? 'test or the drill' : 'race or drill'} file, and run it again.${reasons.some(({ isAcceptable }) => isAcceptable) ? loss : ''}`;
  }
  if (first?.isAcceptable) return 'If that loss is meant, add `accept_unavailable "REASON"` to the race or drill.';
  const failed = run.after.checks.find(({ id, status }) => status === 'failed' && id === first?.check);
  if (!failed) return 'Change the fix, and run it again.';
  if (failed.kind === 'test' && failed.place)
    return `${formatProjectCommand(ending, 'drill', '--from-tests', `${shown(failed.place.path)}:${failed.place.line}`)} shows the steps.`;
  const words = failed.place ? [failed.kind, `${shown(failed.place.path)}:${failed.place.line}`] : ['drill', '--no-files'];
  return `${formatProjectCommand(ending, ...words)} shows the steps.`;
}
