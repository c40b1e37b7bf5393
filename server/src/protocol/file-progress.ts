/** Keeps the client informed, and the server responsive, during a pass over many files. */
import type { WorkDoneProgressReporter } from 'vscode-languageserver';

const yieldIntervalMs = 20;

/** Lets the server handle waiting messages, such as a cancellation. */
export const yieldToMessages = (): Promise<void> => new Promise((resume) => setTimeout(resume));

/** Returns a function to call once for each file. At intervals, it reports the count and yields to the event loop. */
export function createFileProgress(total: number, reporters: () => readonly (WorkDoneProgressReporter | undefined)[]): () => Promise<void> {
  let count = 0;
  let yieldedAt = performance.now();
  return async () => {
    count++;
    if (performance.now() - yieldedAt <= yieldIntervalMs) return;
    for (const progress of reporters()) progress?.report(Math.round((100 * count) / total), `${count} of ${total} files`);
    await yieldToMessages();
    yieldedAt = performance.now();
  };
}
