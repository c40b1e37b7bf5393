/** The notification after *Heal*. */
import { commands, Uri, window } from 'vscode';
import type { HealReport } from './owner.node';

/** More buttons do not fit. */
const mostModules = 2;

export async function showHealReport({ lines, hasDuplicates, sources }: HealReport): Promise<void> {
  // A registered name may have the syntax of a link, which could run a command.
  const message = lines.join(' ').replaceAll('](', '] (');
  const modules = sources.slice(0, mostModules).map(({ module, file }) => ({
    title: `Open ${module}`,
    run: () => commands.executeCommand('vscode.open', Uri.file(file)),
  }));
  const terminal = { title: 'Show Terminal', run: () => commands.executeCommand('workbench.action.terminal.focus') };
  // With a button, VS Code shows the whole text, and keeps an error until it is closed.
  const show = hasDuplicates ? window.showErrorMessage : window.showInformationMessage;
  await (await show(message, ...(modules.length > 0 ? modules : [terminal])))?.run();
}
