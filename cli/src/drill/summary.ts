/** The verdict of `netsplit drill`, and the phrases of its rows. */
import { countWithNoun, truncateLine } from '../../../core/text/words';
import type { DrillFailure, DrillResult, DrillStatus } from '../../../lab/drill/result';
import type { DrillHistory, ScenarioName } from '../../../lab/history/drill';
import type { Problem } from '../lab/command';
import { abbreviateList, abbreviateReasons, countByStatus, describeHiddenFindings, describeStatusCounts } from '../lab/summary';
import type { Report } from '../output/report';
import { drillFindingsOf } from './findings';

export const drillStatuses: readonly DrillStatus[] = ['failed', 'passed', 'survived', 'inconclusive', 'not-run'];

export const describeFailedRunCount = ({ failed, of }: DrillFailure['runs']): string => `${failed} of ${countWithNoun(of, 'run')}`;

/** The failures of a drill that no baseline, comment or configuration hides. */
export const reportedFailures = (report: Report, result: DrillResult) =>
  drillFindingsOf(report).flatMap(({ finding }) =>
    finding.occurrences.flatMap(({ failure, source }) => (source === result ? failure : [])),
  );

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
export function describeChecks({ drill: { expressions, invariants }, watched: { own, writes } }: DrillResult): string {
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

/** Returns totals such as `2 drills, 9 scenarios: 1 failed, 8 passed.` */
export function describeScenarioTotals(results: readonly DrillResult[]): string {
  const scenarios = results.flatMap((result) => result.scenarios);
  if (scenarios.length === 0) return 'No scenario ran.';
  const drills = results.length > 1 ? `${countWithNoun(results.length, 'drill')}, ` : '';
  return `${drills}${countWithNoun(scenarios.length, 'scenario')}: ${describeStatusCounts(countByStatus(drillStatuses, scenarios))}.`;
}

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
  const { failed: known = 0, passed = 0, ...open } = countByStatus(drillStatuses, results);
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
