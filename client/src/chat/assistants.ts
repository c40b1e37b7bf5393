/** Registers the `netsplit mcp` server with VS Code, which starts it when a chat needs its tools. */
import { Disposable, type ExtensionContext, lm, McpStdioServerDefinition, Uri, workspace } from 'vscode';
import { mcpShellName, mcpVariablesName, type Variables, variablesOf } from '../../../core/lab/variables';
import { listOf } from '../lab/settings';
import { allowRunSetting, mayAssistantsRun } from './run-consent';

const allowingSettings = { 'lab.allowHosts': 'allow-host', 'lab.allowPrograms': 'allow-program', 'lab.allowWrites': 'allow-write' };

const followedSettings = [
  allowRunSetting,
  'netsplit.lab.offline',
  ...Object.keys(allowingSettings).map((name) => `netsplit.${name}`),
  'netsplit.lab.ignoreHosts',
  'netsplit.race.env',
  'netsplit.drill.env',
];

/** The settings' variables are passed as data, since they differ between the tools and must not affect the server itself. */
function runSettings(folder: Uri): { readonly flags: readonly string[]; readonly variables: Variables } {
  if (!mayAssistantsRun()) return { flags: [], variables: {} };
  const settings = workspace.getConfiguration('netsplit', folder);
  const [race, drill] = ['race.env', 'drill.env'].map((name) => variablesOf(settings.get(name)));
  // No dialog shows these runs' settings, and a clone or the assistant may have written the workspace's.
  const allowed = Object.entries(allowingSettings).flatMap(([name, flag]) =>
    listOf(settings.inspect(name)?.globalValue).flatMap((value) => (value ? `--${flag}=${value}` : [])),
  );
  const ignored = listOf(settings.get('lab.ignoreHosts')).map((host) => `--ignore-host=${host}`);
  const isOffline = settings.inspect('lab.offline')?.globalValue || settings.get('lab.offline');
  return {
    flags: ['--allow-run', ...(isOffline ? ['--offline'] : []), ...allowed, ...ignored],
    variables: { [mcpVariablesName]: JSON.stringify({ race, drill }) },
  };
}

export function registerMcpProvider({ extension, extensionUri }: ExtensionContext, shellSocket: () => Promise<string>): Disposable {
  // Other editors that run VS Code extensions may lack this API.
  if (typeof lm?.registerMcpServerDefinitionProvider !== 'function') return new Disposable(() => undefined);
  const server = Uri.joinPath(extensionUri, 'dist', 'server.js').fsPath;
  return lm.registerMcpServerDefinitionProvider('netsplit', {
    onDidChangeMcpServerDefinitions: (listener) =>
      Disposable.from(
        workspace.onDidChangeWorkspaceFolders(() => listener()),
        workspace.onDidGrantWorkspaceTrust(() => listener()),
        workspace.onDidChangeConfiguration((change) => followedSettings.some((name) => change.affectsConfiguration(name)) && listener()),
      ),
    provideMcpServerDefinitions() {
      const folders = (workspace.workspaceFolders ?? []).filter(({ uri }) => uri.scheme === 'file');
      // The editor caches the list of tools for each version.
      const version = `${extension.packageJSON.version}${mayAssistantsRun() ? '+run' : ''}`;
      return folders.map(({ name, uri }) => {
        const label = folders.length === 1 ? 'Netsplit' : `Netsplit: ${name}`;
        const { flags, variables } = runSettings(uri);
        const env = { ...variables, ELECTRON_RUN_AS_NODE: '1' };
        return new McpStdioServerDefinition(label, process.execPath, [server, 'mcp', ...flags, uri.fsPath], env, version);
      });
    },
    // VS Code starts the server for any chat, so the shell is read only later, when the user has approved a run.
    async resolveMcpServerDefinition(definition: McpStdioServerDefinition) {
      if (mayAssistantsRun() && process.platform !== 'win32') definition.env = { ...definition.env, [mcpShellName]: await shellSocket() };
      return definition;
    },
  });
}
