/** Puts the results of `netsplit drill` in the drill panel. See docs/lab/drill.md. */
import type { ExtensionContext } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import type { LabFile } from '../../../core/workspace/protocol';
import { isShownDrill, type Picture, pageStateVersion, type ShownDrill } from '../../webview/drill/messages';
import type { Presenter, RunAgain } from '../lab/presenter';
import { createDrillPanel } from './panel';

export const showDrillCommand = 'netsplit.showDrill';

const unsavedDrillFileKey = (item: string): string => `drill.file:${item}`;

/**
 * Returns the drill file generated from the last failed run of a test item that has no file. Like the result page, it survives a window
 * reload.
 */
export const unsavedDrillFile = ({ workspaceState }: ExtensionContext, item: string): LabFile | undefined =>
  workspaceState.get(unsavedDrillFileKey(item));

export function createDrillPresenter(context: ExtensionContext, client: BaseLanguageClient, runAgain: RunAgain): Presenter<ShownDrill> {
  return {
    ...createDrillPanel(context, client, runAgain),
    tool: 'drill',
    showCommand: showDrillCommand,
    nothingToShow: 'No drill has run in this window. Run one from the Testing view, or open a saved history.',
    onBuiltInReport(item, { drillFile }, results) {
      if (results.some(({ status }) => status === 'failed')) void context.workspaceState.update(unsavedDrillFileKey(item), drillFile);
    },
    // The result of a drill always has a picture.
    pageOf: (origin, { picture }) => ({ format: pageStateVersion, ...origin, picture: picture as Picture }),
    subjectOf: ({ picture }) => picture,
    isShown: isShownDrill,
    choiceOf: ({ picture }) => ({ label: picture.name, detail: picture.status.replace('-', ' ') }),
  };
}
