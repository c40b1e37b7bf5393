/** The single panel that shows a race, and the handlers of its links and buttons. */
import { commands, type ExtensionContext, Uri } from 'vscode';
import { designCommand, explainCommand } from '../../../core/workspace/protocol';
import { isRaceRequest, isShownRace, type ShownRace } from '../../webview/race/messages';
import { subjectsOfRace } from '../chat/subjects';
import { createRunPanel, type RunPanel, verifyCommand } from '../lab/panel';
import { saveLabFile } from '../lab/save';
import { tools } from '../lab/tools';
import { openLine } from '../ui/panels';

export const findFixCommand = 'netsplit.findRaceFix';
export const previewFixCommand = 'netsplit.previewRaceFix';

export type RacePanel = RunPanel<ShownRace>;

export function createRacePanel(context: ExtensionContext, runAgain: (shown: ShownRace) => Promise<void>): RacePanel {
  return createRunPanel(context, {
    tool: 'race',
    title: ({ isTwoNodes }) => tools[isTwoNodes ? 'twoNodes' : 'race'].tab,
    isShown: isShownRace,
    subjectsOf: subjectsOfRace,
    async receive(message, shown, column) {
      if (!isRaceRequest(message)) return;
      const root = Uri.parse(shown.root, true);
      switch (message.type) {
        case 'open-place':
          return openLine(Uri.joinPath(root, message.path), message.line, column);
        case 'save-race':
          if (shown.failure?.raceFile) await saveLabFile(root, shown.failure.raceFile, column);
          return;
        case 'run-race':
          return runAgain(shown);
        case 'verify-fix':
          return commands.executeCommand(verifyCommand, shown);
        case 'find-fix':
          return commands.executeCommand(findFixCommand, shown);
        case 'preview-fix':
          return commands.executeCommand(previewFixCommand, shown);
        case 'design-store': {
          const { kind, name, project = '.' } = shown.failure?.store?.design ?? {};
          return commands.executeCommand(designCommand, {
            answers: { kind, ...(name && { name }) },
            project: Uri.joinPath(root, project).toString(),
          });
        }
        case 'explain-race':
          return commands.executeCommand(explainCommand, shown.failure?.rule);
      }
    },
  });
}
