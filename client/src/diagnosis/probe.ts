/** Copies the probe (a read-only script for a live node) to the clipboard, alone or inside a command that runs it. */
import { commands, env, window } from 'vscode';
import { probeScript } from '../../../doctor/probe/script';
import { probeCommands, withProbeScript } from '../../../doctor/probe-commands';
import { askOne } from '../ui/quick-input';

/** `way` is the label of one of `probeCommands`; any other copies the script alone. Without it, the user is asked. */
export async function copyProbe(release: string | undefined, way?: string): Promise<void> {
  const ways = probeCommands(release);
  const chosen =
    way ??
    (await askOne('How do you reach a node? The probe is copied with the command', [
      ...ways.map(({ label, command }) => ({ label, description: command, value: label })),
      { label: 'Remote shell', description: 'only the script, to paste into IEx', value: '' },
    ]));
  if (chosen === undefined) return;
  const command = ways.find(({ label }) => label === chosen)?.command;
  await env.clipboard.writeText(command === undefined ? probeScript : withProbeScript(command, probeScript));
  const next = `Paste it into ${command === undefined ? 'IEx on one of the nodes' : 'a shell'}, then copy what it prints.`;
  void window.showInformationMessage(`Copied the probe. ${next}`, 'Diagnose the Clipboard').then((choice) => {
    if (choice) void commands.executeCommand('netsplit.diagnose', { from: 'clipboard' });
  });
}
