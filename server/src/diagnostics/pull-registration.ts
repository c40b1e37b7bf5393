/**
 * Registers the pull diagnostics capability. Workspace diagnostics are advertised only while they are wanted, because clients poll them
 * continuously.
 */
import { type Connection, type Disposable, DocumentDiagnosticRequest } from 'vscode-languageserver';
import { lintedDocuments } from '../../../core/workspace/protocol';

export function pullOptions(workspaceDiagnostics: boolean) {
  return { identifier: 'netsplit', interFileDependencies: true, workspaceDiagnostics };
}

/** Returns a function that updates the registration if the result of `wantsWorkspace` has changed. */
export function createPullRegistration(connection: Connection, wantsWorkspace: () => Promise<boolean>): () => Promise<void> {
  let offered: { readonly workspace: boolean; readonly registration: Disposable } | undefined;
  let offering: Promise<void> = Promise.resolve();

  async function offer(): Promise<void> {
    const workspace = await wantsWorkspace();
    if (offered?.workspace === workspace) return;
    offered?.registration.dispose();
    const options = { documentSelector: [...lintedDocuments], ...pullOptions(workspace) };
    offered = { workspace, registration: await connection.client.register(DocumentDiagnosticRequest.type, options) };
  }

  return () => (offering = offering.then(offer));
}
