/** The preview of every edit that needs one: templates, what a snippet needs, the wizard's files and proven fixes. */
import { commands, Disposable, type TextEditor, ViewColumn, type WebviewPanel, window, workspace } from 'vscode';
import { designCommand } from '../../../core/workspace/protocol';
import { conflictId, type PreviewText, previewPage, previewTitle } from '../../webview/preview/page';
import { showOutcome } from '../ui/outcome';
import type { Outcome } from '../workspace/knowledge-base';
import { applyChanges, type FileChange, type FileState, namesOf, readFileStates, staleFiles } from './changes';
import { describeConflict, type ProposedConflict, remindOfConflicts, showConflict } from './conflicts';
import { saveChanges, saveOnUndo } from './save';

export interface Proposal extends Omit<PreviewText, 'conflicts' | 'offersRace'> {
  readonly conflicts?: readonly ProposedConflict[];
  /** Writes a race file that can judge the edit. */
  writeRace?(): Thenable<unknown>;
  /** The first file gets the focus after *Apply*, so that its tab stops and *Undo* work. */
  readonly files: readonly FileChange[];
  /** The label of the action that computes the changes again. Named in the error when files have changed meanwhile. */
  readonly again: string;
  /** Returns the outcome to show, if any. */
  onApplied?(): Promise<Outcome | undefined>;
}

const applyCommand = 'netsplit.applyProposedChanges';

/** The open preview. A new one replaces it. */
let pending: { readonly proposal: Proposal; readonly shown: readonly FileState[]; readonly panel: WebviewPanel } | undefined;
/** The editor that the open preview was started from. A page restores its own focus. */
let origin: TextEditor | undefined;
let latestProposal: Proposal | undefined;
let undoListener: Disposable | undefined;

export function registerPreview(): Disposable {
  return Disposable.from(
    commands.registerCommand(applyCommand, () => report(apply())),
    commands.registerCommand('netsplit.discardProposedChanges', discardAndReturn),
    new Disposable(discard),
    new Disposable(() => undoListener?.dispose()),
  );
}

/** Opens the preview. The changes stay pending until they are applied or the preview is closed. */
export const showPreview = (proposal: Proposal): Promise<void> => report(open(proposal));

const report = async (work: Promise<Outcome | undefined>): Promise<void> =>
  showOutcome(await work.catch((error: Error) => ({ done: false, text: error.message })));

function refuseStale(stale: readonly FileState[], { again }: Proposal): void {
  if (stale.length > 0) throw new Error(`Nothing was applied, because ${namesOf(stale)} changed in the meantime. Choose ${again} again.`);
}

async function open(proposal: Proposal): Promise<undefined> {
  latestProposal = proposal;
  const shown = await readFileStates(proposal.files);
  const conflicts = await Promise.all((proposal.conflicts ?? []).map(describeConflict));
  if (proposal !== latestProposal) return;
  refuseStale(staleFiles(shown), proposal);
  origin = window.activeTextEditor;
  discard();
  const options = { enableScripts: true, enableFindWidget: true, enableCommandUris: [designCommand], localResourceRoots: [] };
  const panel = window.createWebviewPanel('netsplit.preview', previewTitle, ViewColumn.Active, options);
  const files = shown.map(({ uri, before, text }) => ({ path: workspace.asRelativePath(uri), before, text }));
  panel.webview.html = previewPage({ ...proposal, conflicts, offersRace: proposal.writeRace !== undefined }, files, crypto.randomUUID());
  const listener = panel.webview.onDidReceiveMessage((button: unknown) => onClick(button, proposal));
  panel.onDidDispose(() => {
    listener.dispose();
    if (pending?.panel === panel) setPending(undefined);
  });
  setPending({ proposal, shown, panel });
}

async function onClick(id: unknown, { conflicts = [], writeRace }: Proposal): Promise<void> {
  if (id === 'apply') return report(apply());
  const conflict = conflicts.find((_, index) => id === conflictId(index));
  if (conflict) return void (await showConflict(conflict, ViewColumn.Beside));
  await discardAndReturn();
  if (id === 'race') await writeRace?.();
}

function setPending(preview: typeof pending): void {
  pending = preview;
  void commands.executeCommand('setContext', 'netsplit.hasProposedChanges', preview !== undefined);
}

function discard(): void {
  pending?.panel.dispose();
}

/** VS Code shows the editor behind a closed webview, but does not focus it. */
async function discardAndReturn(): Promise<void> {
  if (!pending) return;
  discard();
  if (origin && !origin.document.isClosed) await window.showTextDocument(origin.document, origin.viewColumn);
}

async function apply(): Promise<Outcome | undefined> {
  if (!pending) return undefined;
  const { proposal, shown, panel } = pending;
  const [first] = shown;
  const viewColumn = panel.viewColumn ?? ViewColumn.Active;
  const focusFirst = () => first && window.showTextDocument(first.uri, { viewColumn, preview: false });
  setPending(undefined);
  try {
    // VS Code keeps tab stops only in the active editor. If the file is gone, the check below says so.
    if (first?.document) await focusFirst()?.then(undefined, () => undefined);
    const files = await readFileStates(proposal.files);
    refuseStale(staleFiles(files, shown), proposal);
    await applyChanges(files);
    if (!first?.document) await focusFirst();
    if (proposal.saves) {
      await saveChanges(files);
      undoListener?.dispose();
      undoListener = saveOnUndo(files);
    }
  } finally {
    // Closed last: its editor group could close with it, and the file would then cover a result page.
    panel.dispose();
  }
  void remindOfConflicts(proposal.conflicts ?? [], proposal.files);
  return proposal.onApplied?.();
}
