import { window } from 'vscode';
import type { Outcome } from '../workspace/knowledge-base';

/** Shows the outcome, if any, as a notification, with an Open button if it has a file. Does not wait for the user to close it. */
export async function showOutcome(outcome: Outcome | undefined): Promise<void> {
  if (!outcome) return;
  const { done, text, file } = outcome;
  const show = done ? window.showInformationMessage : window.showErrorMessage;
  const open = 'Open';
  void show(text, ...(file ? [open] : [])).then(async (choice) => {
    if (choice === open && file) await window.showTextDocument(file);
  });
}
