/** Finds the Mix project to diagnose, and fetches its facts from the server. */
import { type CancellationToken, FileType, Uri, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { rowsOf, shownDeployments, titleOf } from '../../../core/project/formation/rows';
import { type ClusterFacts, type ClusterFactsParams, clusterFactsRequest } from '../../../core/workspace/protocol';
import type { InvestigationContext } from '../../../doctor/investigation';
import { askOne } from '../ui/quick-input';

export interface Project extends Required<InvestigationContext> {
  readonly root: string;
}

/** How many levels below an open folder a `mix.exs` is looked for. */
const mixSearchDepth = 2;

/**
 * Returns a file that identifies the project: a visible Elixir file, or else a `mix.exs` in the open folders. Returns `cancelled` if there
 * are several and the user picks none.
 */
export async function chooseProject(): Promise<Uri | 'cancelled' | undefined> {
  const shown = [window.activeTextEditor, ...window.visibleTextEditors].find(
    (editor) => editor?.document.languageId === 'elixir' && isOwnFile(editor.document.uri),
  );
  if (shown) return shown.document.uri;
  const found = (await Promise.all((workspace.workspaceFolders ?? []).map(({ uri }) => mixFilesIn(uri, mixSearchDepth)))).flat();
  if (found.length <= 1) return found[0];
  const items = found.map((value) => ({ label: workspace.asRelativePath(value), value }));
  return (await askOne('Which project is it about?', items)) ?? 'cancelled';
}

/** False for untitled documents, dependencies and build output. If folders are open, also false for files outside them. */
function isOwnFile(uri: Uri): boolean {
  if (uri.scheme === 'untitled' || /\/(?:deps|_build)\//.test(uri.path)) return false;
  return (workspace.workspaceFolders ?? []).length === 0 || workspace.getWorkspaceFolder(uri) !== undefined;
}

async function mixFilesIn(folder: Uri, levels: number): Promise<readonly Uri[]> {
  const entries = await workspace.fs.readDirectory(folder).then(undefined, (): [string, FileType][] => []);
  if (entries.some(([name]) => name === 'mix.exs')) return [Uri.joinPath(folder, 'mix.exs')];
  if (levels === 0) return [];
  const below = entries.filter(([name, type]) => type === FileType.Directory && !/^(?:\.|(?:deps|_build|node_modules)$)/.test(name));
  return (await Promise.all(below.map(([name]) => mixFilesIn(Uri.joinPath(folder, name), levels - 1)))).flat();
}

const noProjectMessages = {
  noProject: 'No Mix project is open, so no project files were checked.',
  tooLarge: 'The project has more files than `netsplit.maxFiles` allows, so its files were not checked.',
} as const;

/** Returns the project's facts, or a message that explains why they are unavailable. */
export async function readProject(
  client: BaseLanguageClient,
  file: Uri | undefined,
  rules: readonly string[],
  token: CancellationToken,
): Promise<Project | string> {
  if (!file) return noProjectMessages.noProject;
  const facts = await client.sendRequest<ClusterFacts>(
    clusterFactsRequest,
    { uri: file.toString(), rules } satisfies ClusterFactsParams,
    token,
  );
  if ('none' in facts) return noProjectMessages[facts.none];
  const { name, root, names, formation, evidence } = facts;
  const byId = new Map(evidence.rules.map((rule) => [rule.id, rule]));
  return {
    project: name,
    root,
    names,
    formation,
    deployments: shownDeployments(formation).map((deployment) => ({ title: titleOf(deployment), rows: rowsOf(deployment) })),
    findings: evidence.findings.flatMap(({ rule: id, uri: _uri, ...finding }) => {
      const rule = byId.get(id);
      return rule ? [{ ...finding, rule }] : [];
    }),
  };
}
