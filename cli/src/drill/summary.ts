/** The short summary of `netsplit drill`. The long one is in `text.ts`. */
import { capitalize, countWithNoun, truncateLine } from '../../../core/text/words';
import type { DrillResult, ScenarioOutcome } from '../../../lab/drill/result';
import type { DrillHistory, ScenarioName } from '../../../lab/history/drill';
import type { PathFormatter } from '../files/shown-paths';
import type { Problem } from '../lab/command';
import { abbreviateList, abbreviateReasons, describeHiddenFindings, joinParagraphs, rowLines, type SummaryRow } from '../lab/summary';
import { countByStatus, describeStatusCounts } from '../lab/text';
import type { Report } from '../output/report';
import { type Colours, oneLine } from '../terminal/text';
import { drillFindingsOf, type JudgedDrill } from './findings';
import { answerLines } from './script-answers';
import { describeFailedRunCount, findingBlocks } from './text';

/** Formats the findings, a row per scenario and the verdict. `timeline` is the path of the HTML timeline, if one was written. */
export function formatSummary(
  report: Report,
  drills: readonly JudgedDrill[],
  shown: PathFormatter,
  colours: Colours,
  timeline?: string,
): string {
  const results = drills.map(({ result }) => result);
  return joinParagraphs([
    ...findingBlocks(report, results, shown, colours),
    ...drills.map((drill) => drillSummaryLines(drill, report, drills.length > 1, colours)),
    [`${colours.bold(oneLine(report.conclusion ?? ''))}${timeline ? ` Timeline: ${oneLine(timeline)}` : ''}`],
  ]);
}

/** The failures of a drill that no baseline, comment or configuration hides. */
const reportedFailures = (report: Report, result: DrillResult) =>
  drillFindingsOf(report).flatMap(({ finding }) =>
    finding.occurrences.flatMap(({ failure, source }) => (source === result ? failure : [])),
  );

function drillSummaryLines(judged: JudgedDrill, report: Report, hasOthers: boolean, colours: Colours): readonly string[] {
  const { history, result } = judged;
  const { drill, scenarios, gaps = [] } = result;
  const checked = result.status === 'passed' ? describeChecks(result) : '';
  const timeOf = ({ status, durationMs }: ScenarioOutcome) =>
    status === 'not-run' ? '' : `${Math.max(1, Math.round(durationMs / 1000))} s`;
  const timeWidth = Math.max(...scenarios.map((outcome) => timeOf(outcome).length));
  const rows = scenarios.map((outcome): SummaryRow => {
    const { scenario, status, reason, runs, notes } = outcome;
    const failures = reportedFailures(report, result).filter((failure) => failure.scenario === scenario);
    const worst = failures.find(({ severity }) => severity === 'error') ?? failures[0];
    const what = worst?.headline ?? worst?.message ?? reason?.split('\n')[0] ?? (scenarios.length === 1 ? checked : '');
    return {
      status: status === 'failed' && !worst ? 'known' : status,
      name: scenario + formatCutSides(history.clusters, scenario),
      remark: `${timeOf(outcome).padStart(timeWidth)}  ${what}${worst && runs.of > 1 ? ` (${describeFailedRunCount(worst.runs)})` : ''}`,
      notes: status === 'failed' ? [] : notes,
    };
  });
  return [
    ...(drill.place || hasOthers ? [colours.bold(oneLine(drill.name))] : []),
    ...rowLines(rows, colours),
    ...answerLines(judged, colours),
    ...[...(checked && scenarios.length > 1 ? [`${capitalize(checked)}.`] : []), ...gaps].map(oneLine),
  ];
}

/** Formats the sides of the partition as ` (a | b c)`. Returns '' for scenarios other than `cut` and `kill-in-cut`. */
export function formatCutSides(clusters: DrillHistory['clusters'], scenario: ScenarioName): string {
  if (scenario !== 'cut' && scenario !== 'kill-in-cut') return '';
  let current: ScenarioName | undefined;
  for (const event of clusters.flatMap(({ events }) => events)) {
    if (event.type === 'scenario') current = event.scenario;
    if (current === scenario && event.type === 'links' && event.sides.length > 1)
      return ` (${event.sides
        .map((side) => side.join(' '))
        .sort()
        .join(' | ')})`;
  }
  return '';
}

/** Describes what a passing drill checked. Writes are counted over all its scenarios. */
function describeChecks({ drill: { expressions, invariants }, watched: { own, writes } }: DrillResult): string {
  const read = writes ? writes.acknowledged - writes.unchecked : 0;
  const data = read > 0 ? [expressions.write?.text, expressions.observe?.text] : [];
  const written = (own?.expressions ?? [])
    .filter((text) => !data.includes(text))
    .map((text) => (invariants.some(({ name }) => name === text) ? `"${text}"` : text));
  const names = [...new Set([...written, ...(own?.names ?? []), ...(own?.views ?? [])])].map((name) => truncateLine(name, 60));
  return [
    read > 0 &&
      `${read === 1 ? 'the one checked write is' : `all ${read} checked writes are`} in ${truncateLine(expressions.observe?.text ?? '', 60)} on every node`,
    names.length > 0 && `${read > 0 ? 'also ' : ''}checked ${abbreviateList(names, 4)}`,
  ]
    .filter(Boolean)
    .join('; ');
}

export const coverageGapsOf = (results: readonly DrillResult[]): readonly string[] => [
  ...new Set(results.flatMap(({ caveat, gaps = [] }) => [...(caveat ? [caveat] : []), ...gaps])),
];

/** `problems` are those that give the exit status 2. A run that only survived has none, yet could not tell either. */
export function whyInconclusive(report: Report, results: readonly DrillResult[], problems: readonly Problem[]): string | undefined {
  if (results.some((result) => reportedFailures(report, result).length > 0)) return undefined;
  if (problems.length > 0) {
    const reasons = results.flatMap(({ scenarios }) =>
      scenarios.flatMap(({ status, reason }) => (status === 'inconclusive' && reason) || []),
    );
    return abbreviateReasons(reasons.length > 0 ? reasons : problems.map(({ message }) => message));
  }
  const has = (wanted: DrillResult['status']) => results.some(({ status }) => status === wanted);
  if (!has('survived') || has('passed') || has('failed')) return undefined;
  const unchecked = results.some(({ caveat }) => caveat) ? 'no write' : 'no name, group or state';
  return `the nodes survived, but ${unchecked} of your own was checked`;
}

export function verdictOf(report: Report, results: readonly DrillResult[]): string {
  const failed = results.filter((result) => reportedFailures(report, result).length > 0).length;
  const { failed: known = 0, passed = 0, ...open } = countByStatus(['failed', 'passed', 'survived', 'inconclusive', 'not-run'], results);
  const share = (amount: number) =>
    results.length === 1 ? 'The drill' : `${amount === results.length ? 'All' : `${amount} of`} ${results.length} drills`;
  const rest = `${describeHiddenFindings(report)}${describeStatusCounts(open) && `; ${describeStatusCounts(open)}`}.`;
  if (failed > 0) return `${share(failed)} failed${rest}`;
  if (known > 0) return `No new failure${rest}`;
  if (passed > 0) {
    const runs = Math.min(
      ...results.flatMap(({ scenarios }) => scenarios.flatMap((each) => (each.status === 'passed' ? each.runs.of : []))),
    );
    return `${share(passed)} passed, in ${runs === 1 ? 'one run' : countWithNoun(runs, 'run')}${rest}`;
  }
  if (!open.inconclusive && !open.survived) return 'No scenario ran.';
  if (results.length > 1) return `${results.length} drills: ${describeStatusCounts(open)}.`;
  // `whyInconclusive` has the verdict of a drill that survived.
  return open.survived ? '' : 'Not a pass.';
}
