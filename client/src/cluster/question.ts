/**
 * A question that stays in sight for as long as it is open. It is a progress notification with links, because VS Code hides a warning
 * after 12 seconds, and an extension cannot close an error whose question has become void.
 */
import { commands, ProgressLocation, window } from 'vscode';
import { firstOf } from './terminals';

/**
 * Each `[Answer]` in `question` becomes a link. Returns the chosen answer, or else the result of `outcome` as soon as it has one. Throws a
 * `CancellationError` after *Cancel*.
 */
export async function askUntil<T>(outcome: Promise<T>, question: string): Promise<T | string> {
  const command = `netsplit.answer.${crypto.randomUUID()}`;
  const title = question.replace(/\[(.+?)]/g, (link, answer) => `${link}(command:${command}?${encodeURIComponent(`["${answer}"]`)})`);
  const options = { location: ProgressLocation.Notification, title, cancellable: true };
  let choose: (answer: string) => void;
  const chosen = new Promise<string>((resolve) => (choose = resolve));
  const listener = commands.registerCommand(command, (answer: string) => choose(answer));
  try {
    return await window.withProgress(options, (_progress, token) => firstOf<T | string>(token, outcome, chosen));
  } finally {
    listener.dispose();
  }
}
