/** The status bar item that says that findings may be missing. Unlike a language status, it does not depend on the active editor. */
import { Disposable, type Event, StatusBarAlignment, type Uri, window, workspace } from 'vscode';
import type { FileStatus } from '../../../core/workspace/protocol';
import { unsavedDocuments } from '../edits/before-reading';
import { mixFileIn, workspaceProjects } from '../workspace/projects';
import { uncheckedRow } from './status-rows';

const delayMs = 1000;

export function showUncheckedSign(
  statusOf: (file: Uri) => Promise<FileStatus | undefined>,
  ...changes: readonly Event<unknown>[]
): Disposable {
  const item = window.createStatusBarItem('netsplit.unchecked', StatusBarAlignment.Left);
  item.name = 'Netsplit: Not Fully Checked';
  let projects: Promise<readonly Uri[]> | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function update(): Promise<void> {
    const own = timer;
    projects ??= workspaceProjects();
    // The file that is being typed is often incomplete, and has its language status.
    const unsaved = unsavedDocuments((uri) => uri !== window.activeTextEditor?.document.uri).map(({ uri }) => uri);
    const files = [...(await projects).map(mixFileIn), ...unsaved];
    const row = uncheckedRow(await Promise.all(files.map(async (uri) => ({ uri: `${uri}`, ...(await statusOf(uri)) }))));
    if (timer !== own) return;
    if (!row) return item.hide();
    item.text = `$(warning) ${row.text}`;
    item.tooltip = row.detail;
    item.command = row.command && { ...row.command, arguments: [...(row.command.arguments ?? [])] };
    item.show();
  }

  function refresh(): void {
    clearTimeout(timer);
    timer = setTimeout(update, delayMs);
  }

  const manifests = workspace.createFileSystemWatcher('**/mix.exs', false, true);
  return Disposable.from(
    item,
    manifests,
    new Disposable(() => clearTimeout(timer)),
    ...[manifests.onDidCreate, manifests.onDidDelete, workspace.onDidChangeWorkspaceFolders].map((event) =>
      event(() => (projects = undefined)),
    ),
    ...changes.map((event) => event(refresh)),
  );
}
