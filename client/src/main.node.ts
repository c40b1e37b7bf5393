/** The extension's entry point under Node: on the desktop, or in a remote extension host. */
import { type ExtensionContext, Uri } from 'vscode';
import { LanguageClient, TransportKind } from 'vscode-languageclient/node';
import { registerMcpProvider } from './chat/assistants';
import { findChange } from './chat/change.node';
import { createLocalCluster } from './cluster/local-cluster.node';
import { streamFile } from './diagnosis/file.node';
import * as extension from './extension';
import { createLabCli } from './lab/cli.node';
import { createLabShell } from './lab/shell.node';

export { deactivate } from './extension';

export function activate(context: ExtensionContext): Promise<void> {
  const shell = createLabShell(context);
  context.subscriptions.push(registerMcpProvider(context, shell.socket));
  const createClient: extension.CreateClient = (options) => {
    const server = { module: Uri.joinPath(context.extensionUri, 'dist', 'server.js').fsPath, transport: TransportKind.ipc };
    return new LanguageClient(
      'netsplit',
      'Netsplit',
      { run: server, debug: { ...server, options: { execArgv: ['--inspect=6009'] } } },
      options,
    );
  };
  return extension.activate(context, createClient, streamFile, createLabCli(context, shell), createLocalCluster(context), findChange);
}
