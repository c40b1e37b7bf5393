/** A question that goes away when it no longer applies. VS Code can withdraw only a progress notification, whose answers must be links. */
import { CancellationError, commands, ProgressLocation, window } from 'vscode';

/** Returns the Markdown link that chooses an answer. */
export type AnswerLink = (answer: string) => string;

/** Returns the chosen answer, or `outcome` if that comes first. Throws a `CancellationError` if the user cancels. */
export async function askUntil<Outcome>(outcome: Promise<Outcome>, question: (link: AnswerLink) => string): Promise<Outcome | string> {
  const command = `_netsplit.answer.${crypto.randomUUID()}`;
  const { promise: answer, resolve, reject } = Promise.withResolvers<string>();
  const registration = commands.registerCommand(command, resolve);
  const title = question((text) => `[${text}](command:${command}?${encodeURIComponent(JSON.stringify([text]))})`);
  try {
    return await window.withProgress({ location: ProgressLocation.Notification, title, cancellable: true }, (_, token) => {
      token.onCancellationRequested(() => reject(new CancellationError()));
      return Promise.race([outcome, answer]);
    });
  } finally {
    registration.dispose();
  }
}
