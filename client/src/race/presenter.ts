/** Presents the results of `netsplit race` as text and in the race panel. See docs/lab/race.md. */
import type { ExtensionContext } from 'vscode';
import { callName } from '../../../core/lab/race-calls';
import type { Place } from '../../../core/picture/types';
import { countWithNoun } from '../../../core/text/words';
import { type Failure, isShownRace, pageStateVersion, type ShownRace } from '../../webview/race/messages';
import type { Finding, Report, ScenarioResult } from '../lab/cli';
import type { Presenter, ResultOrigin, RunAgain } from '../lab/presenter';
import { kindOf } from '../lab/tree';
import { createRacePanel } from './panel';

export const showRaceCommand = 'netsplit.showRace';

interface RaceResult extends ScenarioResult {
  readonly reason?: string;
  readonly failures: readonly Failure[];
  readonly schedules: number;
  readonly switches: number;
  /** The number of crash points tried. Absent if crash testing did not run. */
  readonly crashes?: number;
  /** The node counts on which the calls were raced. Empty if the call was only crash-tested. */
  readonly nodes: readonly number[];
  readonly accepted: readonly string[];
  readonly notes: readonly string[];
  readonly durationMs: number;
}

interface RaceReport extends Report {
  readonly findings: readonly (Finding & { readonly race: Failure & { readonly scenarios: readonly string[] } })[];
  readonly unexercised: readonly (Place & { readonly name: string })[];
  readonly coverage: readonly string[];
  readonly checked: { readonly nothing?: string };
}

export function createRacePresenter(context: ExtensionContext, runAgain: RunAgain): Presenter<RaceResult, RaceReport, ShownRace> {
  const { show, update, track } = createRacePanel(context, ({ item, scenario }) => runAgain(item, scenario.name));
  return {
    tool: 'race',
    showCommand: showRaceCommand,
    nothingToShow: 'No race has failed in this window. Run one from the Testing view.',
    reasonOf: ({ reason }) => reason,
    durationOf: ({ durationMs }) => durationMs,
    linesOf: ({ name, status, reason, failures, schedules, crashes, notes }) => [
      `${name}: ${status === 'passed' ? 'no failure' : status === 'info' ? 'a failure of severity info' : status.replace('-', ' ')}${reason === undefined ? ` after ${describeRunCounts(schedules, crashes)}` : `: ${reason}`}`,
      ...failures.flatMap((failure) => [failure.message, ...stepLines(failure), ...failure.differences]),
      ...notes,
    ],
    detailsOf: (failure) => [...failure.differences, '', ...stepLines(failure)],
    summaryOf,
    uncheckedIn: ({ checked }) => checked.nothing,
    causeOf: ({ race }) => ({ failure: race, scenarios: race.scenarios }),
    confirmedBy: ({ race }) => race.confirms ?? [],
    pageOfFailure: (origin, result, failure) => ({ ...pageOf(origin, result), failure }),
    withFinding,
    isShown: isShownRace,
    choiceOf: ({ failure, scenario }) => ({
      label: failure ? `${failure.path}:${failure.line}` : scenario.name,
      detail: failure?.message ?? '',
    }),
    show,
    update,
    track,
    nameOf: ({ scenario }) => scenario.name,
    pageAfter(shown, origin, result, report) {
      const { status, reason, failures } = result;
      if (status === 'failed') {
        const real = failures.filter(({ severity }) => severity !== 'info');
        const failure = real.find(({ rule }) => rule === shown.failure?.rule) ?? real[0];
        const page = { ...pageOf(origin, result), ...(failure && { failure }) };
        const finding = report?.findings.find(
          ({ race }) => race.rule === failure?.rule && race.path === failure.path && race.line === failure.line,
        );
        return finding ? withFinding(page, finding) : page;
      }
      const outcome = {
        status,
        ...(reason !== undefined && { reason }),
        tried: describeAttempts(result),
        coverage: report?.coverage ?? [],
      };
      const notes = [...failures.map(({ message, path, line }) => `${path}:${line}: ${message}`), ...result.notes];
      return { ...pageOf(origin, { ...result, notes }), outcome };
    },
  };
}

function withFinding(shown: ShownRace, { race: { confirms = [], sameCause = [] } }: RaceReport['findings'][number]): ShownRace {
  return shown.failure ? { ...shown, failure: { ...shown.failure, confirms, sameCause } } : shown;
}

function pageOf({ root, item }: ResultOrigin, { name, notes, path, line }: RaceResult): ShownRace {
  const scenario = { name, notes, ...(path !== undefined && line !== undefined && { path, line }) };
  return { format: pageStateVersion, root, item, scenario, isSaved: kindOf({ id: item }) === 'race' };
}

function describeAttempts({ status, schedules, crashes, nodes, accepted }: RaceResult): readonly string[] {
  if (status !== 'passed' && status !== 'info') return [];
  const where = nodes.map((count) => (count === 1 ? 'on one node' : 'on two nodes')).join(' and ');
  return [
    ...(nodes.length > 0 ? [`The two calls ran in ${countWithNoun(schedules, 'order')}, ${where}.`] : []),
    ...(crashes ? [`A call was killed at ${countWithNoun(crashes, 'point')}, and retried.`] : []),
    ...(accepted.length > 0 ? [`These kinds of failure occurred, and are accepted: ${accepted.join(', ')}.`] : []),
  ];
}

function describeRunCounts(schedules: number, crashes = 0): string {
  const points = countWithNoun(crashes, 'crash point');
  return schedules === 0 ? points : `${schedules} runs${crashes > 0 ? ` and ${points}` : ''}`;
}

function summaryOf({ coverage, unexercised }: RaceReport): readonly string[] {
  return [
    ...coverage,
    ...(unexercised.length > 0 ? ['No test exercised these writing functions:'] : []),
    ...unexercised.map(({ name, path, line }) => `  ${name}  ${path}:${line}`),
  ];
}

function stepLines({ steps, nodes, isRetry }: Failure): readonly string[] {
  return steps.map(({ side, node, label, process, path, line }, index) => {
    const who = `${callName(side, isRetry)}${nodes === 2 ? ` on node ${node}` : ''}${process ? ` in ${process}` : ''}`;
    return `${index + 1}. ${who}: ${label}${path === undefined ? '' : `  ${path}:${line}`}`;
  });
}
