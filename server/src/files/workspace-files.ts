/** Finds the files to lint for workspace diagnostics. */
import type { TextDocuments } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { URI } from 'vscode-uri';
import { folderOf } from '../../../core/workspace/places';
import type { Workspace } from '../../../core/workspace/workspace';
import type { Settings, SettingsSource } from '../protocol/settings';
import { normalizedPathOf, uriOf } from '../protocol/uris';

export interface FoundFiles {
  readonly uris: readonly string[];
  /** False if the search was cut short by `netsplit.maxFiles` or by cancellation. */
  readonly complete: boolean;
}

export interface WorkspaceFiles {
  scope(): Promise<Settings['workspaceDiagnostics']>;
  /** Sets the scope to `all` for the rest of the session, overriding the settings. */
  askForAll(): void;
  /** The folders in `scope()`: all open folders, the projects with an open file, or none. */
  roots(): Promise<readonly string[]>;
  /** Finds the distinct Elixir files and deployment manifests below these folders, up to `netsplit.maxFiles`. */
  findBelow(roots: readonly string[], isCancelled: () => boolean): Promise<FoundFiles>;
}

interface Options {
  readonly documents: TextDocuments<TextDocument>;
  readonly workspace: Workspace;
  readonly settings: SettingsSource;
  folders(): readonly string[];
  log(message: string): void;
}

export function createWorkspaceFiles({ documents, workspace, settings, folders, log }: Options): WorkspaceFiles {
  let everything = false;
  const scope = async () => (everything ? 'all' : (await settings.of()).workspaceDiagnostics);

  async function findBelow(roots: readonly string[], isCancelled: () => boolean): Promise<FoundFiles> {
    const { maxFiles: limit } = await settings.of();
    let all = true;
    const found = new Set<string>();
    for (const root of roots) {
      const { files: below, complete } = await workspace.filesBelow(root, { limit: limit - found.size, isCancelled });
      for (const { file } of below) found.add(uriOf(file).toString());
      if (!complete) all = false;
      if (!complete && !isCancelled()) log(`Background linting is limited to ${found.size} files (netsplit.maxFiles).`);
    }
    return { uris: [...found], complete: all };
  }

  return {
    scope,
    askForAll() {
      everything = true;
    },
    findBelow,
    async roots() {
      const wanted = await scope();
      const roots = new Set(wanted === 'all' ? folders() : []);
      for (const document of wanted === 'open' ? documents.all() : []) {
        const file = normalizedPathOf(URI.parse(document.uri));
        const root = await workspace.projects.rootOf(folderOf(file) ?? file);
        if (root !== undefined) roots.add(root);
      }
      return [...roots];
    },
  };
}
