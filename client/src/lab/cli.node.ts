/** Starts the bundled `netsplit race`, `drill`, `verify` or `check` with the editor's own Node. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { type CancellationToken, type ExtensionContext, Uri } from 'vscode';
import { frontEndName, withOwnNodeOptions } from '../../../core/lab/variables';
import { refsIn } from '../drill/refs.node';
import { parseExploreList } from '../drill/survey';
import type { Invocation, LabCli, LabEvent } from './cli';
import type { LabShell } from './shell.node';
import { exploreFlag } from './tools';

export function createLabCli({ extensionUri, subscriptions }: ExtensionContext, { environment }: LabShell): LabCli {
  const program = Uri.joinPath(extensionUri, 'dist', 'server.js').fsPath;
  const running = new Set<ChildProcess>();
  subscriptions.push({
    dispose() {
      for (const child of running) child.kill();
    },
  });

  /** Runs the CLI until it exits. Resolves with its stderr, or else a description of the exit, to show if it printed no result. */
  async function start(
    { tool, cwd, args, env, shell }: Omit<Invocation, 'tool'> & { readonly tool: Invocation['tool'] | 'check' },
    format: string,
    onLine: (line: string) => void,
    token: CancellationToken,
  ): Promise<string> {
    const child = spawn(process.execPath, [program, tool, ...args, '--format', format], {
      cwd,
      env: {
        ...withOwnNodeOptions({ ...(shell ?? process.env), ...env }, process.env),
        ELECTRON_RUN_AS_NODE: '1',
        [frontEndName]: 'editor',
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let errors = '';
    running.add(child);
    // On SIGTERM the CLI stops the nodes, drops the database and reports the results so far.
    const cancellation = token.onCancellationRequested(() => child.kill());
    child.stderr.setEncoding('utf8').on('data', (text: string) => (errors = (errors + text).slice(-4000)));
    createInterface({ input: child.stdout }).on('line', onLine);
    const end = await new Promise<string>((resolve) => {
      child.on('error', (error) => resolve(`could not start: ${error.message}`));
      child.on('close', (status, signal) => resolve(`ended with ${signal ?? `status ${status}`}`));
    });
    running.delete(child);
    cancellation.dispose();
    return errors.trim() || `netsplit ${tool} ${end}.`;
  }

  return {
    isOnWindows: process.platform === 'win32',
    mixEnv: process.env.MIX_ENV,
    refsIn,
    environment,
    async run(invocation, onEvent, token) {
      let hasEnded = false;
      const onLine = (line: string): void => {
        const event = eventOf(line);
        hasEnded ||= event.type === 'report' || event.type === 'error';
        onEvent(event);
      };
      const message = await start(invocation, 'events', onLine, token);
      if (!hasEnded) onEvent({ type: 'error', message });
    },
    async writeBaseline(cwd, folder, file, token) {
      // The report is printed only after the baseline has been written.
      let hasReport = false;
      // Use `--jobs=1`, because the extension does not ship the bundle for parser threads.
      const notes = await start(
        { tool: 'check', cwd, args: ['--no-cache', '--jobs=1', `--write-baseline=${file}`, `./${folder}`], env: {} },
        'json',
        () => (hasReport = true),
        token,
      );
      return {
        done: hasReport,
        text: notes
          .replace(/^netsplit: /gm, '')
          .replaceAll('`', '')
          .replaceAll('\n', ' '),
      };
    },
    async survey(invocation, token) {
      const lines: string[] = [];
      const args = invocation.args.map((each) => (each === exploreFlag ? '--explore-list' : each));
      const errors = await start({ ...invocation, args }, 'json', (line) => lines.push(line), token);
      const survey = parseExploreList(lines.join('\n'));
      // Strip the build output that precedes the error on stderr.
      return survey ?? { error: errors.replace(/^.*^netsplit: /ms, '') };
    },
  };
}

/** Parses a line of CLI output. Other text becomes a `message` event: an argument from the settings, such as `--help`, can produce some. */
function eventOf(line: string): LabEvent {
  try {
    const event = JSON.parse(line);
    return typeof event.type === 'string' ? event : { type: 'message', text: line };
  } catch {
    return { type: 'message', text: line };
  }
}
