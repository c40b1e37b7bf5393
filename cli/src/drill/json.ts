/** The JSON report of `netsplit drill`: that of `check`, plus the drills. See docs/lab/json.md. */

import type { DrillFailure } from '../../../lab/drill/result';
import type { DrillHistory } from '../../../lab/history/drill';
import type { PathFormatter } from '../files/shown-paths';
import { jsonReport } from '../format/json';
import { jsonOutline, jsonPlace } from '../lab/findings';
import { countByStatus } from '../lab/summary';
import type { Report } from '../output/report';
import { drillFindingsOf, firstStopReason, type JudgedDrill } from './findings';
import { distinctAnswers } from './script-answers';
import { drillStatuses } from './summary';

export function jsonDrillReport(report: Report, drills: readonly JudgedDrill[], shown: PathFormatter): object {
  const { findings, summary, ...rest } = jsonReport(report);
  const details = drillFindingsOf(report).map(({ finding: { failure, occurrences } }) => ({
    drill: { ...jsonFailure(failure, shown), drills: [...new Set(occurrences.map(({ source }) => source.drill.id))] },
  }));
  const results = drills.map(({ result }) => result);
  const scenarios = results.flatMap((result) => result.scenarios);
  const stop = firstStopReason(drills);
  return {
    ...rest,
    findings: findings.map((finding, index) => ({ ...finding, ...details[index] })),
    drills: drills.map((drill) => jsonDrill(drill, shown)),
    ...(stop && { stopped: stop.why }),
    summary: { ...summary, drills: countByStatus(drillStatuses, results), scenarios: countByStatus(drillStatuses, scenarios) },
  };
}

export function jsonDrill(
  { history, result: { drill, failures, splitRead: _, scriptDoubts: __, ...rest }, picture }: JudgedDrill,
  shown: PathFormatter,
): object {
  return {
    ...jsonOutline(drill, shown),
    nodes: drill.nodes,
    split: drill.split,
    repeat: drill.repeat,
    settle: history.settle,
    ...(drill.calls && { calls: drill.calls.map(({ role, text, only }) => ({ role, text, only })) }),
    ...(history.drill.script && { answers: scriptAnswers(history, shown) }),
    ...(history.explored && { explored: history.explored }),
    ...(drill.from && { from: { ref: drill.from, commit: history.deploy?.commit } }),
    ...(drill.acceptUnavailable && { acceptUnavailable: drill.acceptUnavailable }),
    ...rest,
    failures: failures.map((failure) => jsonFailure(failure, shown)),
    picture: picture(),
  };
}

function scriptAnswers(history: DrillHistory, shown: PathFormatter): readonly object[] {
  return distinctAnswers(history).map(({ node, text, outcome, answer, place }) => ({
    node,
    text,
    outcome,
    answer,
    ...jsonPlace(place, shown),
  }));
}

export function jsonFailure(failure: DrillFailure, shown: PathFormatter): object {
  const { place, steps, possibleCauses, isHang: _isHang, repetitions: _repetitions, ...rest } = failure;
  return {
    ...rest,
    ...jsonPlace(place, shown),
    steps: steps.map(({ place: at, label: _, ...step }) => ({ ...step, ...jsonPlace(at, shown) })),
    ...(possibleCauses && { possibleCauses: possibleCauses.map(({ place: at, ...cause }) => ({ ...cause, ...jsonPlace(at, shown) })) }),
  };
}
