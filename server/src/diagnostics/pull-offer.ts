/** Offers the client to pull diagnostics, those of the workspace only while they are wanted: what is offered is asked for again and again. */
import { type Connection, type Disposable, DocumentDiagnosticRequest } from 'vscode-languageserver';
import { lintedDocuments } from '../../../core/workspace/protocol';

export function pullOptions(workspaceDiagnostics: boolean) {
  return { identifier: 'netsplit', interFileDependencies: true, workspaceDiagnostics };
}

/** Returns what brings the offer up to date. */
export function createPullOffer(connection: Connection, wantsWorkspace: () => Promise<boolean>): () => Promise<void> {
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
