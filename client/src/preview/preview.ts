/** The preview of every edit that needs one: templates, what a snippet needs, the wizard's files and proven fixes. */
import { commands, Disposable, type TextEditor, type Uri, ViewColumn, type WebviewPanel, window, workspace } from 'vscode';
import { designCommand } from '../../../core/workspace/protocol';
import { conflictId, type PreviewText, previewPage, previewTitle } from '../../webview/preview/page';
import { applyAndSave, savePlanFor } from '../edits/apply';
import { type FileChange, type FileState, namesOf, readFileStates, staleFiles } from '../edits/changes';
import type { Saving } from '../edits/save-plan';
import { onDidChangeFiles } from '../ui/freshness';
import { showOutcome } from '../ui/outcome';
import { askOne } from '../ui/quick-input';
import type { Outcome } from '../workspace/knowledge-base';
import { describeConflict, type ProposedConflict, remindOfConflicts, showConflict } from './conflicts';

export interface Proposal extends Omit<PreviewText, 'conflicts' | 'offersRace' | 'saveNote'> {
  readonly conflicts?: readonly ProposedConflict[];
  /** Writes a race file that can judge the edit. */
  writeRace?(): Thenable<unknown>;
  /** The first file gets the focus after *Apply*, so that its tab stops and *Undo* work. */
  readonly files: readonly FileChange[];
  readonly saving: Saving;
  /** The label of the action that computes the changes again. Named when files or answers have changed meanwhile. */
  readonly again: string;
  /** Aborted when the answers that the changes were computed from change. */
  readonly answers?: AbortSignal;
  /**
   * For changes that depend on files which they do not edit. Called when any file has changed, and before *Apply*. Returns the caveats as
   * they are now, or undefined if the changes or their conflicts may now be different.
   */
  recheck?(): Promise<readonly string[] | undefined>;
  /** Returns the outcome to show, if any. */
  onApplied?(isSaved: boolean): Promise<Outcome | undefined>;
}

interface Preview {
  readonly proposal: Proposal;
  readonly shown: readonly FileState[];
  readonly panel: WebviewPanel;
  /** The editor that it was started from. A page restores its own focus. */
  readonly origin: TextEditor | undefined;
  /** Resolves when the server has been told of the files that have changed. */
  settled?: Promise<unknown>;
}

/** The language client holds back file events for 250 ms. */
const settleMs = 500;

/** The open previews, by `keyOf`. Only a new preview of the same edit replaces one. */
const pending = new Map<string, Preview>();
const latestProposals = new Map<string, Proposal>();

const keyOf = ({ title, files }: Proposal): string => JSON.stringify([title, ...files.map(({ uri }) => `${uri}`).sort()]);

export function registerPreview(): Disposable {
  return Disposable.from(
    commands.registerCommand('netsplit.applyProposedChanges', async () => report(apply(await choosePreview('Apply which changes?')))),
    commands.registerCommand('netsplit.discardProposedChanges', async () =>
      discardAndReturn(await choosePreview('Discard which changes?')),
    ),
    new Disposable(() => [...pending.values()].map(({ panel }) => panel.dispose())),
  );
}

async function choosePreview(question: string): Promise<Preview | undefined> {
  const all = [...pending.values()];
  const items = all.map((value) => ({ label: value.proposal.title, value }));
  return all.find(({ panel }) => panel.active) ?? (all.length > 1 ? askOne(question, items) : all[0]);
}

/** Opens the preview. The changes stay pending until they are applied, the preview is closed, or their files or answers change. */
export const showPreview = (proposal: Proposal): Promise<void> => report(open(proposal));

const report = async (work: Promise<Outcome | undefined>): Promise<void> =>
  showOutcome(await work.catch((error: Error) => ({ done: false, text: error.message })));

const refusal = (changed: string, { again }: Proposal): string =>
  `Nothing was applied, because ${changed} changed in the meantime. Choose ${again} again.`;

const otherFiles = 'the rest of the project';

function refuseStale(stale: readonly FileState[], proposal: Proposal): void {
  if (proposal.answers?.aborted) throw new Error(refusal('the answers', proposal));
  if (stale.length > 0) throw new Error(refusal(namesOf(stale), proposal));
}

async function open(proposal: Proposal): Promise<undefined> {
  const key = keyOf(proposal);
  latestProposals.set(key, proposal);
  const shown = await readFileStates(proposal.files);
  const conflicts = await Promise.all((proposal.conflicts ?? []).map(describeConflict));
  if (proposal !== latestProposals.get(key)) return;
  latestProposals.delete(key);
  refuseStale(staleFiles(shown), proposal);
  const origin = window.activeTextEditor;
  pending.get(key)?.panel.dispose();
  const options = { enableScripts: true, enableFindWidget: true, enableCommandUris: [designCommand], localResourceRoots: [] };
  const tab = pending.size > 0 ? `${previewTitle}: ${proposal.title.replaceAll('`', '')}` : previewTitle;
  const preview = { proposal, shown, origin, panel: window.createWebviewPanel('netsplit.preview', tab, ViewColumn.Active, options) };
  const { panel } = preview;
  const changed = shown.filter(({ before, text }) => before !== text);
  const diffs = changed.map(({ uri, before, text }) => ({ path: workspace.asRelativePath(uri), before, text }));
  const nonce = crypto.randomUUID();
  const offersRace = proposal.writeRace !== undefined;
  const render = (files: readonly FileState[], caveats: readonly string[]): void => {
    const saveNote = savePlanFor(files, proposal.saving).promise;
    panel.webview.html = previewPage({ ...proposal, caveats, conflicts, offersRace, saveNote }, diffs, nonce);
  };
  render(shown, proposal.caveats);
  const listeners = Disposable.from(
    panel.webview.onDidReceiveMessage((button: unknown) => onClick(button, preview)),
    followChanges(preview, render),
  );
  panel.onDidDispose(() => {
    listeners.dispose();
    withdraw(preview);
  });
  pending.set(key, preview);
  void commands.executeCommand('setContext', 'netsplit.hasProposedChanges', true);
}

const isPending = (preview: Preview): boolean => pending.get(keyOf(preview.proposal)) === preview;

function withdraw(preview: Preview): void {
  if (isPending(preview)) pending.delete(keyOf(preview.proposal));
  void commands.executeCommand('setContext', 'netsplit.hasProposedChanges', pending.size > 0);
}

/** Closes the preview, and says why, once it no longer shows what *Apply* would do. A save changes only what it says of saving. */
function followChanges(preview: Preview, render: (files: readonly FileState[], caveats: readonly string[]) => void): Disposable {
  const { proposal, shown, panel } = preview;
  let { caveats } = proposal;
  const isIn = (list: readonly { readonly uri: Uri }[], file: Uri) => list.some(({ uri }) => `${uri}` === `${file}`);
  function close(changed: string): void {
    if (!isPending(preview)) return;
    panel.dispose();
    void window.showWarningMessage(`${refusal(changed, proposal)} Its preview is closed.`);
  }
  async function check(): Promise<void> {
    // *Apply* reports a file that cannot be read.
    const files = await readFileStates(proposal.files).catch(() => shown);
    const stale = staleFiles(files, shown);
    if (stale.length > 0) close(namesOf(stale));
    else if (isPending(preview)) render(files, caveats);
  }
  async function recheck(): Promise<void> {
    const settled = new Promise((resolve) => setTimeout(resolve, settleMs));
    preview.settled = settled;
    await settled;
    const isLatest = () => preview.settled === settled && isPending(preview);
    // *Apply* reports a failure.
    const now = isLatest() ? await proposal.recheck?.().catch(() => caveats) : undefined;
    if (!isLatest()) return;
    if (!now) return close(otherFiles);
    caveats = now;
    await check();
  }
  const onFile = (uri: Uri) => isIn(shown, uri) && check();
  proposal.answers?.addEventListener('abort', () => close('the answers'));
  const disk = workspace.createFileSystemWatcher('**');
  return Disposable.from(
    disk,
    disk.onDidChange(onFile),
    disk.onDidCreate(onFile),
    disk.onDidDelete(check),
    onDidChangeFiles(() => proposal.recheck && recheck()),
    workspace.onDidSaveTextDocument(({ uri }) => onFile(uri)),
    workspace.onDidChangeConfiguration((event) => event.affectsConfiguration('files.refactoring.autoSave') && check()),
    workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
      if (contentChanges.length > 0 && isIn([...shown, ...(proposal.conflicts ?? [])], document.uri)) close(namesOf([document]));
    }),
  );
}

async function onClick(id: unknown, preview: Preview): Promise<void> {
  const { conflicts = [], writeRace } = preview.proposal;
  const conflict = conflicts.find((_, index) => id === conflictId(index));
  if (conflict) await showConflict(conflict, ViewColumn.Beside);
  if (id === 'apply') await report(apply(preview));
  if (id === 'discard') await discardAndReturn(preview);
  if (id === 'race') await writeRace?.();
}

/** VS Code shows the editor behind a closed webview, but does not focus it. */
async function discardAndReturn(preview: Preview | undefined): Promise<void> {
  if (!preview) return;
  const { panel, origin } = preview;
  panel.dispose();
  if (origin && !origin.document.isClosed) await window.showTextDocument(origin.document, origin.viewColumn);
}

async function apply(preview: Preview | undefined): Promise<Outcome | undefined> {
  if (!preview || !isPending(preview)) return undefined;
  const { proposal, shown, panel } = preview;
  const [first] = shown;
  const viewColumn = panel.viewColumn ?? ViewColumn.Active;
  const focusFirst = () => first && window.showTextDocument(first.uri, { viewColumn, preview: false });
  withdraw(preview);
  let isSaved: boolean;
  try {
    await preview.settled;
    const isCurrent = !proposal.recheck || (await proposal.recheck()) !== undefined;
    // VS Code keeps tab stops only in the active editor. If the file is gone, the check below says so.
    if (first?.document) await focusFirst()?.then(undefined, () => undefined);
    const files = await readFileStates(proposal.files);
    refuseStale(staleFiles(files, shown), proposal);
    if (!isCurrent) throw new Error(refusal(otherFiles, proposal));
    isSaved = await applyAndSave(files, { saving: proposal.saving, afterEdit: () => (first?.document ? undefined : focusFirst()) });
  } finally {
    // Closed last: its editor group could close with it, and the file would then cover a result page.
    panel.dispose();
  }
  void report(remindOfConflicts(proposal.conflicts ?? [], proposal.files));
  return proposal.onApplied?.(isSaved);
}
