/** The summary of `netsplit verify`: a row for each check, what failed at the old commit, the reasons, the verdict, and what to do next. */
import { describeFailureRate } from '../../../core/lab/failure-rate';
import type { Check, Verdict, VerdictReason, VerifyRun } from '../../../lab/verify/result';
import type { PathFormatter } from '../files/shown-paths';
import { blockedAdvice, namesAllowFlag } from '../lab/blocked';
import { formatProjectCommand, type NextStepContext } from '../lab/next-command';
import { abbreviateList, joinParagraphs, rowLines, type SummaryRow } from '../lab/summary';
import { countByStatus, describeStatusCounts } from '../lab/text';
import { type Colours, oneLine } from '../terminal/text';
import { describeDefaultScenarios } from './default-scenarios';
import { testCountsOf } from './json';
import { describeOldFailure, oldFailuresOf } from './old-failures';
import { shownStatusOf } from './status';

const maxRowsInFull = 10;
const maxReasonsPerKind = 5;

const labelByReasonKind: Readonly<Record<VerdictReason['kind'], string>> = {
  worse: 'worse',
  'not-fixed': 'not fixed',
  unknown: 'cannot tell',
  accepted: 'accepted',
  note: 'note',
};

export function formatVerdict(run: VerifyRun, verdict: Verdict, isVerbose: boolean, shown: PathFormatter, colours: Colours): string {
  return joinParagraphs([
    rowLines(rowsOf(run, isVerbose), colours),
    oldFailureLines(run, isVerbose, shown),
    reasonLines(verdict, isVerbose, shown),
    [colours.bold(oneLine(verdict.conclusion))],
  ]);
}

function rowsOf({ ref, before, after }: VerifyRun, isVerbose: boolean): readonly SummaryRow[] {
  const former = new Map(before.checks.map((check) => [check.id, check]));
  const written = after.checks.filter(({ kind }) => kind !== 'default');
  const isTelling = (check: Check) =>
    written.length <= maxRowsInFull || shownStatusOf(check) !== 'passed' || former.get(check.id)?.status !== 'passed';
  const listed = isVerbose ? after.checks : written.filter(isTelling);
  const rows = listed.map((check): SummaryRow => {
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

function groupRow(name: string, amounts: Readonly<Record<string, number>>, remark = describeStatusCounts(amounts)): readonly SummaryRow[] {
  const status = ['failed', 'inconclusive', 'passed', 'survived'].find((each) => amounts[each]);
  return status ? [{ status, name, remark }] : [];
}

function oldFailureLines({ before, ref }: VerifyRun, isVerbose: boolean, shown: PathFormatter): readonly string[] {
  const all = oldFailuresOf(before, shown).map((failure) => describeOldFailure(failure, ref));
  const more = isVerbose ? 0 : all.length - maxReasonsPerKind;
  return more > 0 ? [...all.slice(0, maxReasonsPerKind), oneLine(`at ${ref}: ${more} more, which \`--verbose\` lists.`)] : all;
}

export function reasonLines({ reasons }: Verdict, isVerbose: boolean, shown: PathFormatter): readonly string[] {
  return Object.entries(labelByReasonKind).flatMap(([kind, label]) => {
    const all = reasons.filter((reason) => reason.kind === kind);
    const listed = isVerbose ? all : all.slice(0, maxReasonsPerKind);
    const lines = listed.flatMap(({ message, place }) => {
      const [first, ...excerpt] = message.split('\n');
      return [`${label}: ${first}${place ? ` (${shown(place.path)}:${place.line})` : ''}`, ...excerpt].map((line) => oneLine(line));
    });
    return listed.length < all.length ? [...lines, `${label}: ${all.length - listed.length} more, which \`--verbose\` lists.`] : lines;
  });
}

export function nextStep(
  run: VerifyRun,
  { verdict, reasons }: Verdict,
  ending: Omit<NextStepContext, 'kind' | 'saved'>,
  shown: PathFormatter,
): string {
  if (run.stopped) return run.stopped === 'time-budget' ? 'Raise `--time-budget` to run the rest.' : 'Run it again for the rest.';
  if (verdict === 'fixed') {
    const writeHint = ending.parsed.has('write') ? '' : ' `--write` records the investigation.';
    const guards = run.before.checks.flatMap(({ status, place }) => (status === 'failed' && place ? shown(place.path) : []));
    return `${ending.parsed.has('no-tests') ? 'The tests did not run. ' : ''}Keep ${abbreviateList([...new Set(guards)], 3)} with the fix.${writeHint}`;
  }
  if (reasons[0]?.kind === 'unknown' && namesAllowFlag(reasons[0].message)) return blockedAdvice;
  if (reasons[0]?.kind === 'unknown')
    return reasons[0].repeat
      ? `Run it again with \`--repeat ${reasons[0].repeat}\`.`
      : 'Remove what made it inconclusive, and run it again.';
  if (verdict === 'not-reproduced') return 'If the fix is committed, name a commit that has the bug with `--against`.';
  if (reasons[0]?.isAcceptable) return 'If that loss is meant, add `accept_unavailable "REASON"` to the race or drill.';
  const failed = run.after.checks.find(({ status, name }) => status === 'failed' && reasons[0]?.message.startsWith(name));
  if (!failed) return 'Change the fix, and run it again.';
  const words = failed.place ? [failed.kind, `${shown(failed.place.path)}:${failed.place.line}`] : ['drill', '--no-files'];
  return `${formatProjectCommand(ending, ...words)} shows the steps.`;
}
