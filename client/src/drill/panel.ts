/** The one panel that shows the picture of a drill, and does what its links and buttons ask. */
import { commands, type ExtensionContext, Uri } from 'vscode';
import { explainCommand } from '../../../core/workspace/protocol';
import { isDrillRequest, isShownDrill, type ShownDrill } from '../../webview/drill/messages';
import { createRunPanel, type RunPanel } from '../lab/panel';
import { openLine } from '../panels';

export type DrillPanel = RunPanel<ShownDrill>;

export function createDrillPanel(context: ExtensionContext, runAgain: (shown: ShownDrill) => Promise<void>): DrillPanel {
  return createRunPanel(context, {
    tool: 'drill',
    title: 'Drill',
    isShown: isShownDrill,
    async receive(message, shown, column) {
      if (!isDrillRequest(message)) return;
      switch (message.type) {
        case 'open-place':
          return openLine(Uri.joinPath(Uri.parse(shown.root, true), message.path), message.line, column);
        case 'run-drill':
          return runAgain(shown);
        case 'explain-drill':
          return commands.executeCommand(explainCommand, message.rule);
      }
    },
  });
}
