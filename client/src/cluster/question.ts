/**
 * A question that stays in sight for as long as it is open. It is a progress notification with links, because VS Code hides a warning
 * after 12 seconds, and an extension cannot close an error whose question has become void.
 */
import { commands, ProgressLocation, window } from 'vscode';
import { firstOf } from './terminals';

/** Returns the chosen answer, or else the result of `outcome` as soon as it has one. Throws a `CancellationError` after *Cancel*. */
export async function askUntil<T>(outcome: Promise<T>, question: string, answers: readonly string[], note: string): Promise<T | string> {
  const command = `netsplit.answer.${crypto.randomUUID()}`;
  const links = answers.map((answer) => `[${answer}](command:${command}?${encodeURIComponent(JSON.stringify([answer]))})`);
  const options = {
    location: ProgressLocation.Notification,
    title: `${question} Choose ${links.join(' or ')}. ${note}`,
    cancellable: true,
  };
  let choose: (answer: string) => void;
  const chosen = new Promise<string>((resolve) => (choose = resolve));
  const listener = commands.registerCommand(command, (answer: string) => choose(answer));
  try {
    return await window.withProgress(options, (_progress, token) => firstOf<T | string>(token, outcome, chosen));
  } finally {
    listener.dispose();
  }
}
