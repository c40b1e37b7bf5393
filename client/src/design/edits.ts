/** Previews edits to the project's files as diffs, which the user applies or discards together. */
import {
  commands,
  Disposable,
  EndOfLine,
  Range,
  type Tab,
  type TextDocument,
  ThemeColor,
  Uri,
  WorkspaceEdit,
  window,
  workspace,
} from 'vscode';
import { minimalEditBetween } from '../../../core/text/positions';
import { exists } from '../folders';
import type { Outcome } from '../knowledge-base';
import { showOutcome } from './outcome';
import { textOf } from './project';

interface Edit {
  readonly path: string;
  /** The file's text when the edit was computed; undefined for a new file. */
  readonly before: string | undefined;
  readonly text: string;
}

export interface ProposedChanges {
  readonly folder: Uri;
  readonly edits: readonly Edit[];
  /** Completes the status bar label “Apply …”. */
  readonly name: string;
  /** The label of the button that regenerates the edits. Named in the error when files have changed meanwhile. */
  readonly again: string;
  /** Runs once all files are saved. Returns the outcome to show, or undefined if it has shown its own message. */
  onApplied(): Promise<Outcome | undefined>;
}

const scheme = 'netsplit-proposed';
const applyCommand = 'netsplit.applyProposedChanges';
const reviewTitle = 'Proposed Changes';

/** The changes being previewed. A new preview replaces them. */
let pendingPreview: { readonly proposal: ProposedChanges; readonly resources: Disposable[] } | undefined;
let latestPreviewId = 0;

/** Registers the buttons in the preview's title bar. A notification would hide before the diffs are read, and cannot be withdrawn. */
export function registerProposedChanges(): Disposable {
  return Disposable.from(
    commands.registerCommand(applyCommand, applyPendingChanges),
    commands.registerCommand('netsplit.discardProposedChanges', discardPendingChanges),
  );
}

/** Opens the diffs. The changes stay pending until they are applied or the preview is closed. */
export function offerEdits(proposal: ProposedChanges): void {
  void openPreview(proposal).catch((error: Error) => showOutcome({ done: false, text: error.message }));
}

async function openPreview(proposal: ProposedChanges): Promise<void> {
  const id = ++latestPreviewId;
  await discardPendingChanges();
  // If a file has changed since the edits were computed, applying them would undo that change.
  const changed = await stalePaths(proposal);
  if (id !== latestPreviewId) return;
  if (changed.length > 0) return showOutcome(staleFilesOutcome(changed, proposal.again));
  const { folder, edits } = proposal;
  const proposed = (path: string) => Uri.joinPath(folder, path).with({ scheme, query: String(id) });
  const resources = [
    workspace.registerTextDocumentContentProvider(scheme, {
      provideTextDocumentContent: (uri) => edits.find(({ path }) => proposed(path).path === uri.path)?.text,
    }),
    window.tabGroups.onDidChangeTabs(({ closed }) =>
      closed.some(isPreviewTab) && previewTabs().length === 0 ? discardPendingChanges() : updateTitleBar(),
    ),
  ];
  pendingPreview = { proposal, resources };
  const diffs = edits.map(({ path, before }) => {
    const file = Uri.joinPath(folder, path);
    return [file, before === undefined ? undefined : file, proposed(path)];
  });
  await commands.executeCommand('vscode.changes', reviewTitle, diffs);
  // Otherwise the next file that the user opens would replace the tab.
  await commands.executeCommand('workbench.action.keepEditor');
  if (pendingPreview?.proposal === proposal) resources.push(statusButton(proposal));
  updateTitleBar();
}

const isPreviewTab = ({ label }: Tab): boolean => label.startsWith(reviewTitle);

const previewTabs = (): readonly Tab[] => window.tabGroups.all.flatMap(({ tabs }) => tabs.filter(isPreviewTab));

function updateTitleBar(): void {
  void commands.executeCommand(
    'setContext',
    'netsplit.showsProposedChanges',
    pendingPreview !== undefined && previewTabs().some(({ isActive }) => isActive),
  );
}

/** Adds an Apply button to the status bar, which stays visible while the user reads another file. */
function statusButton({ name, edits }: ProposedChanges): Disposable {
  const button = window.createStatusBarItem();
  button.text = `$(check) Apply ${name}`;
  button.tooltip = `Netsplit: change and save ${edits.map(({ path }) => path).join(', ')}`;
  button.backgroundColor = new ThemeColor('statusBarItem.warningBackground');
  button.command = applyCommand;
  button.show();
  return button;
}

async function discardPendingChanges(): Promise<void> {
  for (const resource of pendingPreview?.resources ?? []) resource.dispose();
  pendingPreview = undefined;
  updateTitleBar();
  await window.tabGroups.close(previewTabs().filter(({ isDirty }) => !isDirty));
}

async function applyPendingChanges(): Promise<void> {
  if (!pendingPreview) return;
  const { proposal } = pendingPreview;
  await discardPendingChanges();
  await showOutcome(await applyAndSave(proposal).catch((error: Error) => ({ done: false, text: error.message })));
}

/** Converts all line endings to `ending`. VS Code does the same to a document whose file mixes them. */
const withLineEndings = (text: string, ending: string): string => text.replace(/\r?\n/g, ending);

/** Returns the paths of the files whose current text, saved or not, is neither the edit's `before` nor its result. */
async function stalePaths({ folder, edits }: ProposedChanges): Promise<readonly string[]> {
  const changed = await Promise.all(
    edits.map(async ({ path, before, text }) => {
      const [now, ...expected] = [await textOf(Uri.joinPath(folder, path)), before, text].map(
        (each) => each && withLineEndings(each, '\n'),
      );
      return expected.includes(now) ? [] : [path];
    }),
  );
  return changed.flat();
}

function staleFilesOutcome(changed: readonly string[], again: string): Outcome {
  return { done: false, text: `Nothing was applied, because ${changed.join(', ')} changed in the meantime. Choose ${again} again.` };
}

async function applyAndSave(proposal: ProposedChanges): Promise<Outcome | undefined> {
  const { folder, edits } = proposal;
  const changed = await stalePaths(proposal);
  if (changed.length > 0) return staleFilesOutcome(changed, proposal.again);
  const change = new WorkspaceEdit();
  const documents: TextDocument[] = [];
  for (const { path, text } of edits) {
    const uri = Uri.joinPath(folder, path);
    if (!(await exists(uri))) {
      change.createFile(uri, { contents: new TextEncoder().encode(text) });
      continue;
    }
    const document = await workspace.openTextDocument(uri);
    const { range, newText } = minimalEditBetween(
      document.getText(),
      withLineEndings(text, document.eol === EndOfLine.CRLF ? '\r\n' : '\n'),
    );
    change.replace(uri, new Range(document.positionAt(range.start), document.positionAt(range.end)), newText);
    documents.push(document);
  }
  if (!(await workspace.applyEdit(change))) return { done: false, text: 'Could not apply the changes.' };
  await Promise.all(documents.map((document) => document.save()));
  const unsaved = documents.filter(({ isDirty }) => isDirty).map(({ uri }) => workspace.asRelativePath(uri));
  if (unsaved.length > 0) return { done: false, text: `Applied the changes, but could not save ${unsaved.join(', ')}.` };
  return proposal.onApplied();
}
