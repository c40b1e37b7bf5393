/** The summary of `netsplit verify`: a row for each check, the reasons, the verdict, and what to do next. */
import type { Check, Reason, Verdict, VerifyRun } from '../../../lab/verify/result';
import type { Shown } from '../files/shown-paths';
import { commandFor, type Ending } from '../lab/next-command';
import { firstOf, paragraphs, type Row, rowLines } from '../lab/summary';
import { amountsOf, describeAmounts } from '../lab/text';
import { type Colours, oneLine } from '../terminal/text';
import { countsOf } from './json';

const mostRows = 10;
const mostOfKind = 5;

const labels: Readonly<Record<Reason['kind'], string>> = {
  worse: 'worse',
  'not-fixed': 'not fixed',
  unknown: 'cannot tell',
  accepted: 'accepted',
  note: 'note',
};

export function formatVerdict(run: VerifyRun, verdict: Verdict, isVerbose: boolean, shown: Shown, colours: Colours): string {
  return paragraphs([
    rowLines(rowsOf(run, isVerbose), colours),
    reasonLines(verdict, isVerbose, shown),
    [colours.bold(oneLine(verdict.conclusion))],
  ]);
}

function rowsOf({ ref, before, after }: VerifyRun, isVerbose: boolean): readonly Row[] {
  const former = new Map(before.checks.map(({ id, status }) => [id, status]));
  const written = after.checks.filter(({ kind }) => kind !== 'default');
  const isTelling = ({ id, status }: Check) => written.length <= mostRows || status !== 'passed' || former.get(id) !== 'passed';
  const listed = isVerbose ? after.checks : written.filter(isTelling);
  const rows = listed.map(({ id, name, status, runs = 0 }): Row => {
    const remarks = [status === 'passed' && runs > 1 && `${runs} times`, former.has(id) && `${former.get(id)} at ${ref}`];
    return { status, name, remark: remarks.filter(Boolean).join('; ') };
  });
  const rest = after.checks.filter((check) => !listed.includes(check));
  const amounts = (isDefault: boolean) =>
    amountsOf(
      ['failed', 'inconclusive', 'passed'],
      rest.filter(({ kind }) => (kind === 'default') === isDefault),
    );
  return [
    ...rows,
    ...groupRow('other scenarios', amounts(false)),
    ...groupRow('default scenarios', amounts(true)),
    ...groupRow('tests', after.tests ? countsOf(after.tests) : {}),
  ];
}

function groupRow(name: string, amounts: Readonly<Record<string, number>>): readonly Row[] {
  const status = ['failed', 'inconclusive', 'passed'].find((each) => amounts[each]);
  return status ? [{ status, name, remark: describeAmounts(amounts) }] : [];
}

export function reasonLines({ reasons }: Verdict, isVerbose: boolean, shown: Shown): readonly string[] {
  return Object.entries(labels).flatMap(([kind, label]) => {
    const all = reasons.filter((reason) => reason.kind === kind);
    const listed = isVerbose ? all : all.slice(0, mostOfKind);
    const lines = listed.flatMap(({ message, place }) => {
      const [first, ...excerpt] = message.split('\n');
      return [`${label}: ${first}${place ? ` (${shown(place.path)}:${place.line})` : ''}`, ...excerpt].map((line) => oneLine(line));
    });
    return listed.length < all.length ? [...lines, `${label}: ${all.length - listed.length} more, which \`--verbose\` lists.`] : lines;
  });
}

export function nextStep(run: VerifyRun, { verdict, reasons }: Verdict, ending: Omit<Ending, 'kind' | 'saved'>, shown: Shown): string {
  if (run.stopped) return run.stopped === 'time-budget' ? 'Raise `--time-budget` to run the rest.' : 'Run it again for the rest.';
  if (verdict === 'fixed') {
    const offer = ending.parsed.has('write') ? '' : ' `--write` records the investigation.';
    const guards = run.before.checks.flatMap(({ status, place }) => (status === 'failed' && place ? shown(place.path) : []));
    return `${ending.parsed.has('no-tests') ? 'The tests did not run. ' : ''}Keep ${firstOf([...new Set(guards)], 3)} with the fix.${offer}`;
  }
  if (reasons[0]?.kind === 'unknown') return 'Remove what made it inconclusive, and run it again.';
  if (verdict === 'not-reproduced') return 'If the fix is committed, name a commit that has the bug with `--against`.';
  if (reasons[0]?.isAcceptable) return 'If that loss is meant, add `accept_unavailable "REASON"` to the race or drill.';
  const failed = run.after.checks.find(({ status, name }) => status === 'failed' && reasons[0]?.message.startsWith(name));
  if (!failed) return 'Change the fix, and run it again.';
  const words = failed.place ? [failed.kind, `${shown(failed.place.path)}:${failed.place.line}`] : ['drill', '--no-files'];
  return `${commandFor(ending, ...words)} shows the steps.`;
}
