/** The single panel that shows a drill's diagram, and the handlers of its links and buttons. */
import { commands, type ExtensionContext, Uri } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { explainCommand } from '../../../core/workspace/protocol';
import { isDrillRequest, isShownDrill, type ShownDrill } from '../../webview/drill/messages';
import { subjectsOfDrill } from '../chat/subjects';
import { chooseFix } from '../findings/fixes';
import { createRunPanel, type RunPanel, verifyCommand } from '../lab/panel';
import type { RunAgain } from '../lab/presenter';
import { tools } from '../lab/tools';
import { builtInItemId } from '../lab/tree';
import { openLine } from '../ui/panels';

export type DrillPanel = RunPanel<ShownDrill>;

export function createDrillPanel(context: ExtensionContext, client: BaseLanguageClient, run: RunAgain): DrillPanel {
  return createRunPanel(context, {
    tool: 'drill',
    title: () => tools.drill.tab,
    isShown: isShownDrill,
    subjectsOf: subjectsOfDrill,
    async receive(message, shown, column) {
      if (!isDrillRequest(message)) return;
      const { name, from, isExplored = false } = shown.picture;
      switch (message.type) {
        case 'open-place':
          return openLine(Uri.joinPath(Uri.parse(shown.root, true), message.path), message.line, column);
        case 'fix-cause':
          return chooseFix(client, Uri.joinPath(Uri.parse(shown.root, true), message.path), message, column);
        case 'run-drill':
          return run(shown.item, name, from === undefined ? undefined : { from, explores: isExplored });
        case 'verify-fix':
          return commands.executeCommand(verifyCommand, shown);
        case 'explore':
          return from === undefined
            ? run(builtInItemId('explore', shown.root), name)
            : run(builtInItemId('deploy', shown.root), name, { from, explores: true });
        case 'explain-drill':
          return commands.executeCommand(explainCommand, message.rule);
      }
    },
  });
}
