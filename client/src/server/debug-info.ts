/** Collects information for a bug report, without the user's code, names or paths. */
import { type ExtensionContext, env, extensions, languages, UIKind, version, window, workspace } from 'vscode';
import { type BaseLanguageClient, State } from 'vscode-languageclient';

const otherElixirExtensions = [
  'jakebecker.elixir-ls',
  'expert-lsp.expert',
  'lexical-lsp.lexical',
  'elixir-tools.elixir-tools',
  'phoenixframework.phoenix',
];

/** Copies versions, settings and the state of the server as Markdown. */
export async function copyDebugInfo(context: ExtensionContext, client: BaseLanguageClient): Promise<void> {
  const { name, version: ownVersion } = context.extension.packageJSON as { readonly name: string; readonly version: string };
  const settings = JSON.stringify(workspace.getConfiguration('netsplit'), withoutPrivateValues);
  const findings = languages.getDiagnostics().map(([, diagnostics]) => diagnostics.filter(({ source }) => source === 'netsplit').length);
  const found = findings.filter((count) => count > 0);
  const lines = [
    `${name} ${ownVersion}`,
    `${env.appName} ${version}, ${env.uiKind === UIKind.Web ? 'web' : 'desktop'}${env.remoteName ? ', remote' : ''}`,
    `server: ${stateName(client.state)}`,
    `folders: ${(workspace.workspaceFolders ?? []).map(({ uri }) => uri.scheme).join(', ') || 'none'}`,
    `settings: ${settings}`,
    `findings: ${found.reduce((sum, count) => sum + count, 0)} in ${found.length} files`,
    `other Elixir extensions: ${otherElixirExtensions.filter((id) => extensions.getExtension(id)).join(', ') || 'none'}`,
  ];
  await env.clipboard.writeText(`${lines.map((line) => `- ${line}`).join('\n')}\n`);
  void window.showInformationMessage('Debug information copied to the clipboard.');
}

/** Omits `learnings`, a path, and `env`, which may hold passwords. Lists hold hosts, paths and names, so only their length is shown. */
function withoutPrivateValues(key: string, value: unknown): unknown {
  if (key === 'learnings' || key === 'env') return undefined;
  return Array.isArray(value) && value.length > 0 ? `${value.length} hidden` : value;
}

function stateName(state: State): string {
  return { [State.Running]: 'running', [State.Starting]: 'starting', [State.Stopped]: 'stopped', [State.StartFailed]: 'failed to start' }[
    state
  ];
}
