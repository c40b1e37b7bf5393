/** The one panel that shows the picture of a drill, and does what its links and buttons ask. */
import { commands, type ExtensionContext, languages, type Range, Uri, type ViewColumn, window } from 'vscode';
import { explainCommand } from '../../../core/workspace/protocol';
import { isDrillRequest, isShownDrill, type ShownDrill } from '../../webview/drill/messages';
import { createRunPanel, type RunPanel } from '../lab/panel';
import type { RunAgain } from '../lab/presenter';
import { unwrittenId } from '../lab/tree';
import { openLine } from '../panels';

export type DrillPanel = RunPanel<ShownDrill>;

export function createDrillPanel(context: ExtensionContext, run: RunAgain): DrillPanel {
  return createRunPanel(context, {
    tool: 'drill',
    title: () => 'Drill',
    isShown: isShownDrill,
    async receive(message, shown, column) {
      if (!isDrillRequest(message)) return;
      const { name, from, isExplored = false } = shown.picture;
      switch (message.type) {
        case 'open-place':
          return openLine(Uri.joinPath(Uri.parse(shown.root, true), message.path), message.line, column);
        case 'fix-cause':
          return offerFixes(Uri.joinPath(Uri.parse(shown.root, true), message.path), message, column);
        case 'run-drill':
          return run(shown.item, name, from === undefined ? undefined : { from, explores: isExplored });
        case 'explore':
          return from === undefined
            ? run(unwrittenId('explore', shown.root), name)
            : run(unwrittenId('deploy', shown.root), name, { from, explores: true });
        case 'explain-drill':
          return commands.executeCommand(explainCommand, message.rule);
      }
    },
  });
}

/** Opens the light bulb of the finding, which may have moved since the drill. Most of these edits need the user's choice. */
async function offerFixes(
  uri: Uri,
  { rule, line }: { readonly rule: string; readonly line: number },
  viewColumn: ViewColumn,
): Promise<void> {
  await openLine(uri, line, viewColumn);
  const [selection] = (await rangesOf(rule, uri)).sort((a, b) => Math.abs(a.start.line + 1 - line) - Math.abs(b.start.line + 1 - line));
  if (!selection) return void window.showInformationMessage(`This file has no finding of ${rule} now. Run the drill again.`);
  await window.showTextDocument(uri, { viewColumn: window.activeTextEditor?.viewColumn ?? viewColumn, selection });
  await commands.executeCommand('editor.action.quickFix');
}

const checkTimeoutMs = 5000;

/** A file that has just been opened is not checked yet. */
function rangesOf(rule: string, uri: Uri): Promise<Range[]> {
  return new Promise((resolve) => {
    const look = (isLast: boolean) => {
      const ranges = languages
        .getDiagnostics(uri)
        .flatMap(({ code, range }) => ((typeof code === 'object' ? code.value : code) === rule ? range : []));
      if (ranges.length === 0 && !isLast) return;
      listener.dispose();
      clearTimeout(timer);
      resolve(ranges);
    };
    const listener = languages.onDidChangeDiagnostics(() => look(false));
    const timer = setTimeout(() => look(true), checkTimeoutMs);
    look(false);
  });
}
