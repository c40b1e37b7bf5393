/** Registers the `netsplit mcp` server with VS Code, which starts it when a chat needs its tools. */
import { Disposable, type ExtensionContext, lm, McpStdioServerDefinition, Uri, workspace } from 'vscode';

const allowRunSetting = 'netsplit.mcp.allowRun';

/**
 * Whether assistants may run the project: the workspace must be trusted, and the user's own settings must allow it. Workspace settings are
 * ignored.
 */
const mayAssistantsRun = (): boolean => workspace.isTrusted && workspace.getConfiguration().inspect(allowRunSetting)?.globalValue === true;

export function registerMcpProvider({ extension, extensionUri }: ExtensionContext): Disposable {
  // Other editors that run VS Code extensions may lack this API.
  if (typeof lm?.registerMcpServerDefinitionProvider !== 'function') return new Disposable(() => undefined);
  const server = Uri.joinPath(extensionUri, 'dist', 'server.js').fsPath;
  return lm.registerMcpServerDefinitionProvider('netsplit', {
    onDidChangeMcpServerDefinitions: (listener) =>
      Disposable.from(
        workspace.onDidChangeWorkspaceFolders(() => listener()),
        workspace.onDidGrantWorkspaceTrust(() => listener()),
        workspace.onDidChangeConfiguration((change) => change.affectsConfiguration(allowRunSetting) && listener()),
      ),
    provideMcpServerDefinitions() {
      const folders = (workspace.workspaceFolders ?? []).filter(({ uri }) => uri.scheme === 'file');
      const flags = mayAssistantsRun() ? ['--allow-run'] : [];
      // The editor caches the list of tools for each version.
      const version = `${extension.packageJSON.version}${mayAssistantsRun() ? '+run' : ''}`;
      return folders.map(({ name, uri }) => {
        const label = folders.length === 1 ? 'Netsplit' : `Netsplit: ${name}`;
        const env = { ELECTRON_RUN_AS_NODE: '1' };
        return new McpStdioServerDefinition(label, process.execPath, [server, 'mcp', ...flags, uri.fsPath], env, version);
      });
    },
  });
}
