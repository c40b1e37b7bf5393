/** Puts the results of `netsplit race` and of `drill --from-tests` in the race panel, which they share. */
import { isShownRace, pageStateVersion, type ShownRace } from '../../webview/race/messages';
import type { Presenter } from '../lab/presenter';
import { kindOf } from '../lab/tree';
import type { RacePanel } from './panel';

export const showRaceCommand = 'netsplit.showRace';
export const showTwoNodesCommand = 'netsplit.showTwoNodes';

export function createRacePresenter(tool: 'race' | 'twoNodes', panel: RacePanel): Presenter<ShownRace> {
  const isTwoNodes = tool === 'twoNodes';
  return {
    ...panel,
    tool,
    showCommand: isTwoNodes ? showTwoNodesCommand : showRaceCommand,
    nothingToShow: isTwoNodes
      ? 'No test has failed on two nodes in this window. Run them from the Testing view.'
      : 'No race has failed in this window. Run one from the Testing view.',
    pageOf(origin, { name, path, line, status, reason, tried = [], notes, failures }, failure, run) {
      const scenario = { name, notes, ...(path !== undefined && line !== undefined && { path, line }), ...failure?.test };
      const isSaved = isTwoNodes || kindOf({ id: origin.item }) === 'race';
      const page = { format: pageStateVersion, ...origin, scenario, isSaved, ...(isTwoNodes && { isTwoNodes }) } as const;
      if (failure || status === 'failed') return { ...page, ...(failure && { failure }) };
      const outcome = { status, tried, coverage: run?.coverage ?? [], ...(isTwoNodes ? { verdict: run?.verdict } : { reason }) };
      const information = failures.map((each) => `${each.path}:${each.line}: ${each.message}`);
      return { ...page, scenario: { ...scenario, notes: [...information, ...notes] }, outcome };
    },
    subjectOf: ({ scenario, failure }) => ({ name: scenario.name, failure }),
    isShown: isShownRace,
    choiceOf: ({ failure, scenario }) => ({
      label: failure ? `${failure.path}:${failure.line}` : scenario.name,
      detail: failure?.message ?? '',
    }),
  };
}
