/** Finds the files to lint for workspace diagnostics. */
import type { TextDocuments } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { URI } from 'vscode-uri';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import { innermostFolderOf } from '../../../core/workspace/ancestor-lookup';
import { folderOf } from '../../../core/workspace/places';
import type { Workspace } from '../../../core/workspace/workspace';
import type { LintService } from '../document/linting';
import type { Settings, SettingsSource } from '../protocol/settings';
import { normalizedPathOf, uriOf } from '../protocol/uris';

export interface FoundFiles {
  readonly uris: readonly string[];
  /** False if the search was cut short by `netsplit.maxFiles` or by cancellation. */
  readonly complete: boolean;
}

export interface WorkspaceFiles {
  /** The setting `project` counts as `off` in a virtual workspace, where each file would be a download. */
  scopeFor(settings: Settings): Settings['workspaceDiagnostics'];
  scope(): Promise<Settings['workspaceDiagnostics']>;
  /** Sets the scope to `all` for the rest of the session, overriding the settings. */
  askForAll(): void;
  /** Sets the files that the editor's tabs show. A restored tab, or one in another language, has no open document. */
  setTabs(uris: readonly string[]): void;
  /** The folders in `scope()`: all open folders, the projects in which a file is or was open, or none. */
  roots(): Promise<readonly string[]>;
  /** Finds the distinct Elixir files and deployment manifests below these folders, up to `netsplit.maxFiles`. */
  findBelow(roots: readonly string[], isCancelled: () => boolean): Promise<FoundFiles>;
}

interface Options {
  readonly documents: TextDocuments<TextDocument>;
  readonly workspace: Workspace;
  readonly settings: SettingsSource;
  readonly documentSettingsOf: LintService['documentSettingsOf'];
  readonly hasDisk: boolean;
  folders(): readonly string[];
  log(message: string): void;
}

const isVirtual = (place: string): boolean => place.includes('://');

export function createWorkspaceFiles(options: Options): WorkspaceFiles {
  const { documents, workspace, settings, documentSettingsOf, hasDisk, folders, log } = options;
  let everything = false;
  let tabs: ReadonlySet<string> = new Set();
  /** The URIs of files that have been open. A project stays listed after its last tab has closed. */
  const visited = new Set<string>();
  documents.onDidOpen(({ document }) => visited.add(document.uri));

  const scopeFor: WorkspaceFiles['scopeFor'] = ({ workspaceDiagnostics: wanted }) => {
    const isLocal = hasDisk && (folders().length === 0 || !folders().every(isVirtual));
    return wanted === 'project' && !isLocal ? 'off' : wanted;
  };
  const scope = async () => (everything ? 'all' : scopeFor(await settings.of()));

  const rootOf = (file: string): Promise<string | undefined> => workspace.projects.rootOf(folderOf(file) ?? file);

  /** Runs whenever a document opens or closes, so it forgets the documents that add nothing. */
  async function visitedRoots(): Promise<readonly string[]> {
    const roots: string[] = [];
    const covered = new Set<string>();
    for (const uri of visited) {
      const file = normalizedPathOf(URI.parse(uri));
      const folder = innermostFolderOf(folders(), file);
      // Nothing watches a project outside the open folders, so it is listed only while its file is open.
      const counts = !isVirtual(file) && (folder !== undefined || ((tabs.has(uri) || documents.get(uri)) && !isFetchedOrBuilt(file)));
      const standing = counts ? await documentSettingsOf(uri) : undefined;
      const root = standing && standing.notLinted !== 'foreign' ? await rootOf(file) : undefined;
      if (!standing || standing.notLinted === 'foreign') visited.delete(uri);
      else if (root !== undefined) {
        const key = JSON.stringify([folder ?? uri, root]);
        if (covered.has(key)) visited.delete(uri);
        else if (standing.notLinted !== 'off') roots.push(root);
        covered.add(key);
      }
    }
    return roots;
  }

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
    scopeFor,
    askForAll() {
      everything = true;
    },
    setTabs(uris) {
      for (const uri of uris) if (!tabs.has(uri)) visited.add(uri);
      tabs = new Set(uris);
    },
    findBelow,
    async roots() {
      const wanted = await scope();
      const roots = new Set(wanted === 'all' ? folders() : []);
      for (const uri of wanted === 'open' ? [...documents.keys(), ...tabs] : []) {
        const root = await rootOf(normalizedPathOf(URI.parse(uri)));
        if (root !== undefined) roots.add(root);
      }
      for (const root of wanted === 'project' ? await visitedRoots() : []) roots.add(root);
      return [...roots];
    },
  };
}
