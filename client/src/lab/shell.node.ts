/** Gives races and drills the variables of the user's shell, also those that the MCP server runs. Each run reads them anew. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { CancellationError, type CancellationToken, CancellationTokenSource, type ExtensionContext, Uri } from 'vscode';
import type { ShellReply, Variables } from '../../../core/lab/variables';
import { isShellSupported, runInShell, scriptsOf } from '../cluster/shell.node';

export interface LabShell {
  /** The whole environment of a run in `root`. Throws a `CancellationError` if the user cancels. */
  environment(root: Uri, token: CancellationToken): Promise<Variables>;
  /** The path of a socket that replies to a line with a folder, in JSON, with a `ShellReply`. Only this user can open it. */
  socket(): Promise<string>;
}

export function createLabShell({ extensionUri, subscriptions }: ExtensionContext): LabShell {
  const job = { name: 'Netsplit', script: path.join(scriptsOf(extensionUri), 'variables.sh'), shell: 'default' } as const;
  /** Lasts as long as the window, so that a shell which never reports its prompt does not ask at each run. */
  let isDeclined = false;
  let socket: Promise<string> | undefined;

  async function environment(root: Uri, token: CancellationToken): Promise<Variables> {
    if (isDeclined || !(await isShellSupported(token))) return process.env as Variables;
    const variables = await runInShell(root, token, job);
    isDeclined = !variables;
    // The user has agreed to a run with VS Code's MIX_ENV.
    const { MIX_ENV: _, ...others } = variables ?? (process.env as Variables);
    return process.env.MIX_ENV ? { ...others, MIX_ENV: process.env.MIX_ENV } : others;
  }

  async function replyTo(line: string, token: CancellationToken): Promise<ShellReply> {
    try {
      return { variables: await environment(Uri.file(JSON.parse(line)), token) };
    } catch (error) {
      return { error: error instanceof CancellationError ? 'The user cancelled the run.' : (error as Error).message };
    }
  }

  function serve(client: Socket): void {
    const cancellation = new CancellationTokenSource();
    client.on('close', () => cancellation.cancel()).on('error', () => client.destroy());
    createInterface({ input: client })
      .on('error', () => client.destroy())
      .once('line', async (line) => client.end(JSON.stringify(await replyTo(line, cancellation.token))));
  }

  async function listen(): Promise<string> {
    const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-'));
    const file = path.join(folder, 'shell');
    const server = createServer(serve).listen(file);
    subscriptions.push({
      dispose() {
        server.close();
        rmSync(folder, { recursive: true, force: true });
      },
    });
    await once(server, 'listening');
    return file;
  }

  return { environment, socket: () => (socket ??= listen()) };
}
