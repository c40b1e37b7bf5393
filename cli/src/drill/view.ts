/** The view of `netsplit drill`. */
import { isFor } from '../../../core/lab/advice';
import { tableOfSides } from '../../../core/lab/sides';
import type { FailureView, ResultView, Row, RunView, Section } from '../../../core/picture/view';
import { placeText } from '../../../core/picture/view-lines';
import { capitalize, countWithNoun, formatSeconds } from '../../../core/text/words';
import type { DrillFailure, DrillResult, ScenarioOutcome } from '../../../lab/drill/result';
import type { PathFormatter } from '../files/shown-paths';
import { findingViews, jsonPlace, shownPlace } from '../lab/findings';
import { type Report, severities } from '../output/report';
import { type DrillFinding, drillFindingsOf, type JudgedDrill } from './findings';
import { answerLines } from './script-answers';
import { describeChecks, describeFailedRunCount, describeScenarioTotals, formatCutSides, reportedFailures, verdictOf } from './summary';

export function drillView(report: Report, drills: readonly JudgedDrill[], shown: PathFormatter, isVerbose: boolean): RunView {
  const results = drills.map(({ result }) => result);
  const hasOthers = drills.length > 1;
  const caveats = [...new Set(results.flatMap(({ caveat }) => caveat ?? []))];
  const bySeverity = (a: DrillFinding, b: DrillFinding) => severities.indexOf(a.severity) - severities.indexOf(b.severity);
  return {
    opening: [
      ...caveats.map((text): Section => ({ notes: [{ text, tone: 'caution' }] })),
      ...results.flatMap((result) => measurementOf(result, hasOthers) ?? []),
    ],
    findings: findingViews(drillFindingsOf(report), bySeverity, ({ failure, occurrences }) => {
      const [first, ...others] = new Set(
        occurrences.map(
          ({ failure: { scenario, runs }, source }) =>
            `${scenario}${hasOthers ? ` of "${source.drill.name}"` : ''} (${describeFailedRunCount(runs)})`,
        ),
      );
      return {
        failure: failureView(failure, shown),
        results: [...new Set(occurrences.map(({ source }) => source.drill.id))],
        sources: [`scenario: ${first}${others.length > 0 ? `; also ${others.join(', ')}` : ''}`],
      };
    }),
    sections: drills.map((judged) => {
      const { drill, status, scenarios, coverage, caveat, gaps = [] } = judged.result;
      const checked = status === 'passed' && !isVerbose ? describeChecks(judged.result) : '';
      const where = drill.place ? ` (${placeText(shownPlace(drill.place, shown))})` : '';
      const shape = countWithNoun(drill.nodes, 'node') + (drill.script ? '' : `, split ${drill.split.join(' | ')}`);
      return {
        title: isVerbose || drill.place || hasOthers ? drill.name : undefined,
        subtitle: isVerbose ? `${where}: ${shape}` : '',
        rows: rowsOf(judged, reportedFailures(report, judged.result), scenarios.length === 1 ? checked : '', isVerbose),
        notes: [
          ...answerLines(judged),
          ...(checked && scenarios.length > 1 ? [`${capitalize(checked)}.`] : []),
          ...(isVerbose || !isFor('terminal') ? coverage.filter((text) => text !== caveat) : gaps),
        ],
      };
    }),
    verdict: isVerbose ? describeScenarioTotals(results) : verdictOf(report, results),
    coverage: isVerbose
      ? results.flatMap(({ drill, coverage }) => coverage.map((text) => (hasOthers ? `${drill.name}: ${text}` : text)))
      : [...new Set(results.flatMap(({ caveat, gaps = [] }) => [...(caveat ? [caveat] : []), ...gaps]))],
  };
}

/** `reported` are the failures that nothing hides. `checked` is the remark of a scenario that has no other. */
function rowsOf({ history, result }: JudgedDrill, reported: readonly DrillFailure[], checked: string, isVerbose: boolean): readonly Row[] {
  const timeOf = ({ status, durationMs }: ScenarioOutcome) => {
    if (status === 'not-run') return '';
    return isVerbose ? formatSeconds(durationMs) : `${Math.max(1, Math.round(durationMs / 1000))} s`;
  };
  const timeWidth = Math.max(...result.scenarios.map((outcome) => timeOf(outcome).length));
  return result.scenarios.map((outcome) => {
    const { scenario, status, reason, runs, notes } = outcome;
    const failures = reported.filter((failure) => failure.scenario === scenario);
    const worst = failures.find(({ severity }) => severity === 'error') ?? failures[0];
    const what = worst?.headline ?? worst?.message ?? reason?.split('\n')[0] ?? checked;
    const often = status === 'failed' ? describeFailedRunCount(worst?.runs ?? runs) : countWithNoun(runs.of, 'run');
    const isCounted = isVerbose ? status === 'failed' || runs.of > 1 : worst && runs.of > 1;
    return {
      status: status === 'failed' && !worst ? 'known' : status,
      name: scenario + formatCutSides(history.clusters, scenario),
      remark: `${timeOf(outcome).padStart(timeWidth)}  ${[what, isCounted && `(${often})`].filter(Boolean).join(' ')}`,
      notes: status === 'failed' && !isVerbose ? [] : notes,
    };
  });
}

/** The opening of a drill with `put` and `get`. */
function measurementOf({ drill, consistency }: DrillResult, hasOthers: boolean): Section | undefined {
  if (!consistency) return undefined;
  const rows = tableOfSides(consistency.sides);
  const widthOf = (column: number) => Math.max(...rows.map((row) => row[column]?.length ?? 0)) + 3;
  const table = rows.map((row) => `  ${row.map((cell, column) => cell.padEnd(widthOf(column))).join('')}`.trimEnd());
  const notes = [...(table.length > 0 ? ['', ...table, ''] : []), consistency.conclusion];
  return { title: consistency.headline, subtitle: hasOthers ? ` (${drill.name})` : '', notes };
}

export function failureView(
  { rule, severity, message, scenario, place, steps, details, possibleCauses = [] }: DrillFailure,
  shown: PathFormatter,
): FailureView {
  return {
    ...{ rule, severity, message, scenario, differences: details, ...shownPlace(place, shown) },
    steps: steps.map(({ at, node, text, place: own }) => ({ at, node, label: text, ...jsonPlace(own, shown) })),
    possibleCauses: possibleCauses.map((cause) => ({ rule: cause.rule, message: cause.message, ...shownPlace(cause.place, shown) })),
  };
}

export function resultView(judged: JudgedDrill, shown: PathFormatter): ResultView {
  const { drill, status, scenarios, failures, coverage } = judged.result;
  return {
    ...{ id: drill.id, name: drill.name, status, notes: coverage, ...jsonPlace(drill.place, shown) },
    reason: (scenarios.find((each) => each.status === status) ?? scenarios.find(({ reason }) => reason))?.reason,
    durationMs: scenarios.reduce((sum, { durationMs }) => sum + durationMs, 0),
    rows: rowsOf(judged, failures, '', true),
    failures: failures.map((failure) => failureView(failure, shown)),
    picture: judged.picture(),
  };
}
