/** The results of `netsplit race` as texts and as the race page. See docs/lab.md. */
import type { ExtensionContext } from 'vscode';
import type { Place } from '../../../core/picture/types';
import { type Failure, isShownRace, type ShownRace, shownFormat } from '../../webview/race/messages';
import type { Finding, Report, ScenarioResult } from '../lab/cli';
import type { Presenter, RunAgain } from '../lab/presenter';
import { kindOf } from '../lab/tree';
import { createRacePanel } from './panel';

export const showRaceCommand = 'netsplit.showRace';

interface RaceResult extends ScenarioResult {
  readonly reason?: string;
  readonly failures: readonly Failure[];
  readonly schedules: number;
  readonly notes: readonly string[];
  readonly durationMs: number;
}

interface RaceReport extends Report {
  readonly findings: readonly (Finding & { readonly race: Failure & { readonly scenarios: readonly string[] } })[];
  readonly unexercised: readonly (Place & { readonly name: string })[];
  readonly coverage: readonly string[];
}

export function createRacePresenter(context: ExtensionContext, runAgain: RunAgain): Presenter<RaceResult, RaceReport, ShownRace> {
  const { show, passed } = createRacePanel(context, ({ item, scenario }) => runAgain(item, scenario.name));
  return {
    tool: 'race',
    showCommand: showRaceCommand,
    nothingToShow: 'No race has failed in this window. Run one from the Testing view.',
    reasonOf: ({ reason }) => reason,
    durationOf: ({ durationMs }) => durationMs,
    linesOf: ({ name, status, reason, failures, schedules, notes }) => [
      `${name}: ${status.replace('-', ' ')}${reason === undefined ? ` after ${schedules} runs` : `: ${reason}`}`,
      ...failures.flatMap((failure) => [failure.message, ...stepLines(failure), ...failure.differences]),
      ...notes,
    ],
    detailsOf: (failure) => [...failure.differences, '', ...stepLines(failure)],
    summaryOf: ({ coverage, unexercised }) => [
      ...coverage,
      ...(unexercised.length > 0 ? ['No test exercised these writing functions:'] : []),
      ...unexercised.map(({ name, path, line }) => `  ${name}  ${path}:${line}`),
    ],
    causeOf: ({ race }) => ({ failure: race, scenarios: race.scenarios }),
    pageOfFailure({ root, item }, { name, notes, path, line }, failure) {
      const scenario = { name, notes, ...(path !== undefined && line !== undefined && { path, line }) };
      return { format: shownFormat, root, item, scenario, failure, isSaved: kindOf({ id: item }) === 'race' };
    },
    isShown: isShownRace,
    choiceOf: ({ failure }) => ({ label: `${failure.path}:${failure.line}`, detail: failure.message }),
    show,
    passed,
  };
}

function stepLines({ steps, nodes }: Failure): readonly string[] {
  return steps.map(({ side, node, label, process, path, line }, index) => {
    const who = `call ${side}${nodes === 2 ? ` on node ${node}` : ''}${process ? ` in ${process}` : ''}`;
    return `${index + 1}. ${who}: ${label}${path === undefined ? '' : `  ${path}:${line}`}`;
  });
}
