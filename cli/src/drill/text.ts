/** The text report of `netsplit drill --verbose`: each failure with its timeline, then each drill's scenarios and coverage. */

import { countWithNoun, formatSeconds } from '../../../core/text/words';
import type { DrillFailure, DrillResult, DrillStatus } from '../../../lab/drill/result';
import type { PathFormatter } from '../files/shown-paths';
import { joinParagraphs } from '../lab/summary';
import { countByStatus, describeStatusCounts, findingHead } from '../lab/text';
import { type Report, severities } from '../output/report';
import { type Colours, oneLine } from '../terminal/text';
import { type DrillFinding, drillFindingsOf, type JudgedDrill } from './findings';
import { keptDrillSteps } from './kept-steps';
import { measurementLines } from './measurement';
import { answerLines } from './script-answers';

export const drillStatuses: readonly DrillStatus[] = ['failed', 'passed', 'survived', 'inconclusive', 'not-run'];

const maxStepsShown = 30;

/** Returns a block of lines per finding, preceded by any caveats that make a pass meaningless, and the measured consistency. */
export function findingBlocks(
  report: Report,
  results: readonly DrillResult[],
  shown: PathFormatter,
  colours: Colours,
): readonly (readonly string[])[] {
  const findings = [...drillFindingsOf(report)]
    .sort((a, b) => severities.indexOf(a.finding.severity) - severities.indexOf(b.finding.severity))
    .map(({ path, finding }) => [
      ...findingHead(report, path, finding, colours),
      '',
      ...failureDetailLines(finding, results.length > 1, shown, colours),
    ]);
  const caveats = [...new Set(results.flatMap(({ caveat }) => caveat ?? []))].map((text) => [colours.yellow(oneLine(text))]);
  const measured = results.map((result) => measurementLines(result, results.length > 1, colours)).filter(({ length }) => length > 0);
  return [...caveats, ...measured, ...findings];
}

export function formatDrill(report: Report, drills: readonly JudgedDrill[], shown: PathFormatter, colours: Colours): string {
  const results = drills.map(({ result }) => result);
  return joinParagraphs([
    ...findingBlocks(report, results, shown, colours),
    ...drills.map((drill) => summaryOf(drill, shown, colours)),
    [colours.bold(report.conclusion ?? '')],
  ]);
}

export const describeFailedRunCount = ({ failed, of }: DrillFailure['runs']): string => `${failed} of ${countWithNoun(of, 'run')}`;

export function timelineLines(failure: DrillFailure, shown: PathFormatter, colours: Colours): readonly string[] {
  const rows = failure.steps.map(({ at, node = '', text, place }) => ({
    time: formatSeconds(at),
    node: oneLine(node),
    text: oneLine(text),
    where: place ? `  ${colours.dim(oneLine(`${shown(place.path)}:${place.line}`))}` : '',
  }));
  const kept = keptDrillSteps(failure.scenario, rows, maxStepsShown, (text) => ({ time: '', node: '', text, where: '' }));
  const widest = (part: 'time' | 'node') => Math.max(0, ...kept.map((row) => row[part].length));
  return kept.map(
    ({ time, node, text, where }) =>
      `  ${colours.dim(time.padStart(widest('time')))}  ${colours.bold(node.padEnd(widest('node')))}${widest('node') > 0 ? '  ' : ''}${text}${where}`,
  );
}

function failureDetailLines(
  { failure, occurrences }: DrillFinding,
  hasSeveral: boolean,
  shown: PathFormatter,
  colours: Colours,
): readonly string[] {
  const steps = timelineLines(failure, shown, colours);
  const seen = occurrences.map(
    ({ failure: { scenario, runs }, source }) =>
      `${scenario}${hasSeveral ? ` of "${source.drill.name}"` : ''} (${describeFailedRunCount(runs)})`,
  );
  const [first, ...others] = new Set(seen);
  return [
    ...steps,
    ...(steps.length > 0 ? [''] : []),
    ...failure.details.map((text) => `  ${oneLine(text)}`),
    colours.dim(oneLine(`  scenario: ${first}${others.length > 0 ? `; also ${others.join(', ')}` : ''}`)),
  ];
}

/** Returns a heading, a line for each scenario, and the drill's coverage notes. */
function summaryOf(judged: JudgedDrill, shown: PathFormatter, colours: Colours): readonly string[] {
  const { drill, scenarios, coverage, caveat } = judged.result;
  const paints: Partial<Record<DrillStatus, Colours['dim']>> = { failed: colours.red, passed: colours.green, inconclusive: colours.yellow };
  const width = (texts: readonly string[]) => Math.max(0, ...texts.map(({ length }) => length));
  const nameWidth = width(scenarios.map(({ scenario }) => scenario));
  const statusWidth = width(scenarios.map(({ status }) => status));
  const timeWidth = width(scenarios.map(({ durationMs }) => formatSeconds(durationMs)));
  const lines = scenarios.flatMap(({ scenario, status, reason, runs, notes, durationMs }) => {
    const time = status === 'not-run' ? '' : formatSeconds(durationMs);
    const times = status === 'failed' ? describeFailedRunCount(runs) : runs.of > 1 ? countWithNoun(runs.of, 'run') : undefined;
    const [remark = '', ...more] = [times, reason?.split('\n')[0], ...notes].flatMap((text) => (text ? [oneLine(text)] : []));
    const word = (paints[status] ?? String)(status.replace('-', ' ').padEnd(statusWidth));
    return [
      `  ${scenario.padEnd(nameWidth)}  ${word}  ${colours.dim(time.padStart(timeWidth))}  ${remark}`.trimEnd(),
      ...more.map((text) => `${' '.repeat(nameWidth + statusWidth + timeWidth + 8)}${text}`),
    ];
  });
  const where = drill.place ? ` (${shown(drill.place.path)}:${drill.place.line})` : '';
  const shape = countWithNoun(drill.nodes, 'node') + (drill.script ? '' : `, split ${drill.split.join(' | ')}`);
  return [
    `${colours.bold(oneLine(drill.name))}${oneLine(where)}: ${shape}`,
    ...lines,
    ...answerLines(judged, colours),
    ...coverage.filter((text) => text !== caveat).map(oneLine),
  ];
}

/** Returns totals such as `2 drills, 9 scenarios: 1 failed, 8 passed.` */
export function describeScenarioTotals(results: readonly DrillResult[]): string {
  const scenarios = results.flatMap((result) => result.scenarios);
  if (scenarios.length === 0) return 'No scenario ran.';
  const drills = results.length > 1 ? `${countWithNoun(results.length, 'drill')}, ` : '';
  return `${drills}${countWithNoun(scenarios.length, 'scenario')}: ${describeStatusCounts(countByStatus(drillStatuses, scenarios))}.`;
}

/** Returns the coverage notes, which state what each drill did and did not monitor. */
export function coverageOf(results: readonly DrillResult[]): readonly string[] {
  return results.flatMap(({ drill, coverage }) => coverage.map((text) => (results.length > 1 ? `${drill.name}: ${text}` : text)));
}
