/** Tells whether what a page shows still belongs to the user's files. See "Three rules" in docs/contributing/front-ends.md. */
import { Disposable, EventEmitter, type Uri, workspace } from 'vscode';
import { reloadedText } from '../../webview/messages';
import { exists, pathWithin } from '../workspace/folders';
import { type Basis, type FileHistory, isGenerated, whyOutdatedIn } from './outdated';

/** By URI. */
const histories = new Map<string, FileHistory & { readonly uri: Uri }>();
const openedAt = Date.now();
const changed = new EventEmitter<void>();

/** A checkout changes thousands of files, and each listener reads all histories. So changes are announced in batches. */
const batchMs = 50;
let isDue = false;

function announce(): void {
  if (isDue) return;
  isDue = true;
  setTimeout(() => {
    isDue = false;
    changed.fire();
  }, batchMs);
}

/** Fires after any change that can alter the answer of `whyOutdated` or `isDeleted`. */
export const onDidChangeFiles = changed.event;

/** Returns a sentence on what differs from the files that a result was computed from, or undefined if nothing does. */
export function whyOutdated(basis: Basis<Uri>): string | undefined {
  if (basis.at < openedAt) return reloadedText;
  const within = (uri: Uri) => basis.roots.flatMap((root) => pathWithin(root, uri) ?? []);
  const unsaved = workspace.textDocuments.flatMap(({ uri, isDirty }) =>
    isDirty && uri.scheme === basis.roots[0]?.scheme ? within(uri) : [],
  );
  const files = [...histories.values()].flatMap((history) => within(history.uri).map((path) => ({ ...history, path })));
  return whyOutdatedIn(basis, files, unsaved);
}

/** Whether the file, or a folder around it, is gone, and no tab holds unsaved text of it. */
export function isDeleted(file: Uri): boolean {
  const own = histories.get(`${file}`);
  const isGone = [...histories.values()].some(
    ({ uri, deletedAt }) => deletedAt !== undefined && (uri === own?.uri || pathWithin(uri, file) !== undefined),
  );
  return isGone && !workspace.textDocuments.some(({ uri, isDirty }) => isDirty && `${uri}` === `${file}`);
}

export function followFiles(): Disposable {
  const isFollowed = (uri: Uri) => !isGenerated(workspace.asRelativePath(uri, false));
  function record(uri: Uri, change: FileHistory): void {
    histories.set(`${uri}`, { ...histories.get(`${uri}`), ...change, uri });
    announce();
  }
  // An event can arrive after the start of a run that has the change, so the file's own time counts.
  async function onDisk(uri: Uri): Promise<void> {
    if (!isFollowed(uri)) return;
    const stat = await workspace.fs.stat(uri).then(undefined, () => undefined);
    if (!stat) return record(uri, { deletedAt: Date.now() });
    // A folder that comes back may have a single event.
    for (const other of histories.values())
      if (other.deletedAt !== undefined && (pathWithin(uri, other.uri) ?? pathWithin(other.uri, uri)) && (await exists(other.uri)))
        record(other.uri, { deletedAt: undefined, savedAt: other.deletedAt });
    const { deletedAt = 0 } = histories.get(`${uri}`) ?? {};
    record(uri, { deletedAt: undefined, savedAt: Math.max(stat.mtime, deletedAt), createdAt: stat.ctime });
  }
  const disk = workspace.createFileSystemWatcher('**');
  return Disposable.from(
    disk,
    ...[disk.onDidCreate, disk.onDidChange, disk.onDidDelete].map((event) => event(onDisk)),
    workspace.onDidSaveTextDocument(({ uri }) => onDisk(uri).then(() => announce())),
    workspace.onDidCloseTextDocument(() => announce()),
    workspace.onDidChangeTextDocument(({ document: { uri }, contentChanges }) => {
      if (!workspace.getWorkspaceFolder(uri)) return;
      if (contentChanges.length > 0) record(uri, { editedAt: Date.now() });
      else announce();
    }),
  );
}
