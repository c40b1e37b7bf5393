/** The Troubleshoot command: a quick pick for showing the log, restarting the server or copying debug information. */
import { commands } from 'vscode';
import { askOne } from '../ui/quick-input';

export async function troubleshoot(): Promise<void> {
  const command = await askOne('Troubleshoot Netsplit', [
    { label: '$(output) Show Log', value: 'netsplit.showLog' },
    { label: '$(debug-restart) Restart Server', value: 'netsplit.restartServer' },
    { label: '$(copy) Copy Debug Information', description: 'versions and settings, for a bug report', value: 'netsplit.copyDebugInfo' },
  ]);
  if (command) await commands.executeCommand(command);
}
