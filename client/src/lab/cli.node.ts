/** Starts the bundled `netsplit race` or `netsplit drill` with the editor's own Node. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { type ExtensionContext, Uri } from 'vscode';
import type { LabCli, LabEvent, Report, ScenarioResult } from './cli';
import { inEditorWords } from './events';

export function createLabCli({ extensionUri, subscriptions }: ExtensionContext): LabCli {
  const program = Uri.joinPath(extensionUri, 'dist', 'server.js').fsPath;
  const running = new Set<ChildProcess>();
  subscriptions.push({
    dispose() {
      for (const child of running) child.kill();
    },
  });
  return {
    mixEnv: process.env.MIX_ENV,
    async run(invocation, onEvent, token) {
      const { tool, cwd, args, env } = invocation;
      const child = spawn(process.execPath, [program, tool, ...args, '--format', 'events'], {
        cwd,
        env: { ...process.env, ...env, ELECTRON_RUN_AS_NODE: '1' },
        stdio: ['ignore', 'pipe', 'pipe'],
      });
      let [hasEnded, errors] = [false, ''];
      running.add(child);
      // On SIGTERM it stops the nodes, drops the database and reports the results so far.
      const cancellation = token.onCancellationRequested(() => child.kill());
      child.stderr.setEncoding('utf8').on('data', (text: string) => (errors = (errors + text).slice(-4000)));
      createInterface({ input: child.stdout }).on('line', (line) => {
        const event: Parameters<typeof onEvent>[0] = inEditorWords(eventOf(line), invocation);
        hasEnded ||= event.type === 'report' || event.type === 'error';
        onEvent(event);
      });
      const end = await new Promise<string>((resolve) => {
        child.on('error', (error) => resolve(`could not start: ${error.message}`));
        child.on('close', (status, signal) => resolve(`ended with ${signal ?? `status ${status}`}`));
      });
      running.delete(child);
      cancellation.dispose();
      if (!hasEnded) onEvent(inEditorWords({ type: 'error', message: errors.trim() || `netsplit ${tool} ${end}.` }, invocation));
    },
  };
}

/** An argument from the settings, such as `--help`, can make it print other text. */
function eventOf<Result extends ScenarioResult, Whole extends Report>(line: string): LabEvent<Result, Whole> {
  try {
    const event = JSON.parse(line);
    return typeof event.type === 'string' ? event : { type: 'message', text: line };
  } catch {
    return { type: 'message', text: line };
  }
}
