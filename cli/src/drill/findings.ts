/** Turns drill histories into results, findings, and the problems that made a run inconclusive. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { command } from '../../../core/lab/advice';
import type { PossibleCause } from '../../../core/picture/types';
import { maskElixir } from '../../../core/text/mask';
import { formatSeconds } from '../../../core/text/words';
import { disk } from '../../../host/disk';
import { isWithin } from '../../../host/paths';
import type { Picture } from '../../../lab/drill/picture/picture';
import type { DrillFailure, DrillResult } from '../../../lab/drill/result';
import type { DrillHistory } from '../../../lab/history/drill';
import type { Place } from '../../../lab/history/place';
import type * as Lab from '../../../lab/index';
import type { PathFormatter } from '../files/shown-paths';
import type { Problem } from '../lab/command';
import { type LabFinding, labFindingsOf, type Occurrence } from '../lab/findings';
import { severities } from '../output/report';
import { type CauseCandidate, possibleCausesOf } from './possible-causes';
import { hasHeld } from './untested-findings';

export interface JudgedDrill {
  readonly history: DrillHistory;
  readonly result: DrillResult;
  picture(): Picture;
}

export function judgeDrill(history: DrillHistory, root: string, lab: typeof Lab): JudgedDrill {
  const verdict = lab.judge(history);
  // A drill that was stopped before its first scenario has no coverage or gaps to report.
  const result =
    verdict.status === 'not-run' && history.stopped ? { ...verdict, coverage: [], gaps: [] } : withFromTestsHint(verdict, root);
  let picture: Picture | undefined;
  return { history, result, picture: () => (picture ??= lab.pictureOf(history, result, (place) => maskedSourceLine(place, root))) };
}

export function usesPhoenix(root: string): boolean {
  return ['mix.exs', 'mix.lock'].some((file) => {
    const source = disk.read(path.join(root, file));
    return source.kind === 'text' && /\{:phoenix,|"phoenix":/.test(source.text);
  });
}

/**
 * Recommends `--from-tests` if a scenario of a Phoenix application only `survived` (it had no state to lose). The application's workload is
 * requests, which only its tests make.
 */
function withFromTestsHint(result: DrillResult, root: string): DrillResult {
  if (!result.scenarios.some(({ status }) => status === 'survived') || !usesPhoenix(root)) return result;
  const pointer = `This drill made no requests. ${command('drill', '--from-tests')} serves the requests and LiveViews of your tests from two nodes.`;
  return { ...result, coverage: [...result.coverage, pointer] };
}

/**
 * Adds possible causes to each failure whose source file exists. The timeline links to them; other reports list them in `details`. A drill
 * that held gets the notes on `untested` findings.
 */
export function withPossibleCauses(
  { history, result: judged }: JudgedDrill,
  candidates: readonly CauseCandidate[],
  root: string,
  shown: PathFormatter,
  lab: typeof Lab,
  untested: readonly string[] = [],
): JudgedDrill {
  const notes = hasHeld(judged) ? untested : [];
  const result = { ...judged, coverage: [...judged.coverage, ...notes], gaps: [...(judged.gaps ?? []), ...notes] };
  const failures = result.failures.map((failure): DrillFailure => {
    const possibleCauses = existsSync(path.resolve(root, failure.place.path)) ? possibleCausesOf(failure, candidates) : [];
    return possibleCauses.length > 0 ? { ...failure, possibleCauses } : failure;
  });
  const detailOf = ({ rule, message, place }: PossibleCause) => `Possible cause: ${shown(place.path)}:${place.line} (${rule}): ${message}`;
  const detailed = failures.map((failure) => ({
    ...failure,
    details: [...(failure.possibleCauses ?? []).map(detailOf), ...failure.details],
  }));
  let picture: Picture | undefined;
  return {
    history,
    result: { ...result, failures: detailed },
    picture: () => (picture ??= lab.pictureOf(history, { ...result, failures }, (place) => maskedSourceLine(place, root))),
  };
}

function maskedSourceLine({ path: file, line }: Place, root: string): string | undefined {
  const absolute = path.resolve(root, file);
  const source = isWithin(root, absolute) ? disk.read(absolute) : undefined;
  const text = source?.kind === 'text' ? source.text.split(/\r\n?|\n/)[line - 1] : undefined;
  return text && maskElixir(text);
}

export type DrillFinding = LabFinding<DrillFailure, DrillResult>;

export const drillFindingsOf = labFindingsOf<DrillFailure, DrillResult>;

/** Returns all failures, sorted by severity and then by fewest steps. */
export function occurrencesOf(drills: readonly JudgedDrill[]): readonly Occurrence<DrillFailure, DrillResult>[] {
  const rankOf = ({ severity }: DrillFailure) => severities.indexOf(severity);
  const all = drills.flatMap(({ result }) => result.failures);
  return drills
    .flatMap(({ result }) =>
      result.failures.map((failure) => ({
        failure: withOtherScenarios(failure, all),
        source: result,
        related: relatedLocationsOf(failure),
      })),
    )
    .sort((a, b) => rankOf(a.failure) - rankOf(b.failure) || a.failure.steps.length - b.failure.steps.length);
}

/**
 * Appends "Also in: …" to the message. Failures with the same rule and line merge into one finding, and most formats show only its message.
 */
function withOtherScenarios(failure: DrillFailure, all: readonly DrillFailure[]): DrillFailure {
  const same = all.filter(
    ({ rule, place }) => rule === failure.rule && place.path === failure.place.path && place.line === failure.place.line,
  );
  const others = [...new Set(same.map(({ scenario }) => scenario))].filter((scenario) => scenario !== failure.scenario);
  return others.length === 0 ? failure : { ...failure, message: `${failure.message} Also in: ${others.join(', ')}.` };
}

function relatedLocationsOf({ steps, possibleCauses = [] }: DrillFailure): Occurrence['related'] {
  const own = steps.flatMap(({ at, node, text, place }) =>
    place ? [{ message: `At ${formatSeconds(at)}${node === undefined ? '' : ` on node ${node}`}: ${text}`, place }] : [],
  );
  return [...own, ...possibleCauses.map(({ rule, message, place }) => ({ message: `Possible cause (${rule}): ${message}`, place }))];
}

/** The first reason why the run ended early. */
export const firstStopReason = (drills: readonly JudgedDrill[]): DrillHistory['stopped'] =>
  drills.find(({ history }) => history.stopped)?.history.stopped;

/**
 * Reports the scenarios that were inconclusive or did not run. A scenario that does not apply to the application is a problem only if its
 * drill ran nothing, and never with `--shard`.
 */
export function problemsOf(drills: readonly JudgedDrill[], isShard: boolean): readonly Problem[] {
  const inconclusive = drills.flatMap(({ history, result: { drill, scenarios, scriptDoubts = [] } }) => {
    const reasons = new Map<string, string[]>();
    for (const { status, scenario, reason = '' } of scenarios)
      if (status === 'inconclusive' && reason !== history.stopped?.message) reasons.set(reason, [...(reasons.get(reason) ?? []), scenario]);
    const prefix = drills.length > 1 ? `${drill.name}: ` : '';
    return [...reasons].map(([reason, names]) => {
      // A script that could not go on has its reason at the step's line.
      const own = scriptDoubts.find((doubt) => doubt.reason === reason);
      if (own) return { message: prefix + own.message, place: own.place };
      return { message: `${prefix}${names.join(', ')}: ${reason}`, place: drill.place };
    });
  });
  const missed = drills.flatMap(({ history: { stopped, skipped = [] }, result }) => {
    const isExcused = (name: string) => (isShard || result.status !== 'not-run') && skipped.some(({ scenario }) => scenario === name);
    return stopped?.message ?? result.scenarios.find(({ status, scenario }) => status === 'not-run' && !isExcused(scenario))?.reason ?? [];
  });
  if (drills.length === 0 && !isShard) return [{ message: 'no drill ran.' }];
  return [...inconclusive, ...[...new Set(missed)].map((reason) => ({ message: `not all scenarios ran: ${reason}` }))];
}
