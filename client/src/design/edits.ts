/** Edits to files of the project, which the user can see as diffs and apply with one click: all of them or none. */
import { commands, Disposable, EndOfLine, Range, type TextDocument, Uri, WorkspaceEdit, window, workspace } from 'vscode';
import { difference } from '../../../core/text/positions';
import { exists } from '../folders';
import type { Outcome } from '../knowledge-base';
import { tell } from './outcome';
import { textOf } from './project';

interface Edit {
  readonly path: string;
  /** The text that the edit was made for; undefined for a new file. */
  readonly before: string | undefined;
  readonly text: string;
}

export interface Offer {
  readonly folder: Uri;
  readonly edits: readonly Edit[];
  /** The message that offers them. */
  readonly text: string;
  /** After “Apply” in the status bar. */
  readonly name: string;
  /** The button that makes the edits anew, for files that have changed. */
  readonly again: string;
  /** Runs once all files are saved. Returns what to tell the user, unless it has told them itself. */
  onApplied(): Promise<Outcome | undefined>;
}

const scheme = 'netsplit-proposed';
const applyCommand = 'netsplit.applyProposedChanges';
const reviewTitle = 'Proposed Changes';

/** The latest offer; an earlier one ends with it. */
let open: Disposable | undefined;
let offers = 0;

/** Opens the diffs, and offers them in a message, and in the status bar, since a message hides before the diffs are read. */
export function offerEdits(offer: Offer): void {
  open?.dispose();
  const { folder, edits } = offer;
  const query = String(++offers);
  const proposed = (path: string) => Uri.joinPath(folder, path).with({ scheme, query });
  const button = window.createStatusBarItem();
  const close = () => {
    if (open === own) open = undefined;
    own.dispose();
  };
  const apply = async () => {
    if (open === own) {
      close();
      const tabs = window.tabGroups.all.flatMap((group) => group.tabs);
      await window.tabGroups.close(tabs.filter(({ label, isDirty }) => label.startsWith(reviewTitle) && !isDirty));
    }
    await tell(await applied(offer).catch((error: Error) => ({ done: false, text: error.message })));
  };
  const own = Disposable.from(
    button,
    commands.registerCommand(applyCommand, apply),
    workspace.registerTextDocumentContentProvider(scheme, {
      provideTextDocumentContent: (uri) => edits.find(({ path }) => proposed(path).path === uri.path)?.text,
    }),
  );
  open = own;
  button.text = `$(check) Apply ${offer.name}`;
  button.tooltip = `Netsplit: change and save ${edits.map(({ path }) => path).join(', ')}`;
  button.command = applyCommand;
  button.show();

  const review = async (): Promise<void> => {
    // The diff of a file that has changed would undo that change.
    const changed = await changedSince(offer);
    if (changed.length > 0) {
      close();
      return tell(refusal(changed, offer.again));
    }
    const diffs = edits.map(({ path, before }) => {
      const file = Uri.joinPath(folder, path);
      return [file, before === undefined ? undefined : file, proposed(path)];
    });
    await commands.executeCommand('vscode.changes', reviewTitle, diffs);
    if (await window.showInformationMessage(offer.text, 'Apply')) await apply();
  };
  void review();
}

/** A document has one kind of line ending, whatever its file has. */
const withEndings = (text: string, ending: string): string => text.replace(/\r?\n/g, ending);

/** The paths of the files that have neither the text that their edit was made for nor its result. An unsaved text counts. */
async function changedSince({ folder, edits }: Offer): Promise<readonly string[]> {
  const changed = await Promise.all(
    edits.map(async ({ path, before, text }) => {
      const [now, ...expected] = [await textOf(Uri.joinPath(folder, path)), before, text].map((each) => each && withEndings(each, '\n'));
      return expected.includes(now) ? [] : [path];
    }),
  );
  return changed.flat();
}

function refusal(changed: readonly string[], again: string): Outcome {
  return { done: false, text: `Nothing was applied, because ${changed.join(', ')} changed in the meantime. Choose ${again} again.` };
}

async function applied(offer: Offer): Promise<Outcome | undefined> {
  const { folder, edits } = offer;
  const changed = await changedSince(offer);
  if (changed.length > 0) return refusal(changed, offer.again);
  const change = new WorkspaceEdit();
  const documents: TextDocument[] = [];
  for (const { path, text } of edits) {
    const uri = Uri.joinPath(folder, path);
    if (!(await exists(uri))) {
      change.createFile(uri, { contents: new TextEncoder().encode(text) });
      continue;
    }
    const document = await workspace.openTextDocument(uri);
    const { range, newText } = difference(document.getText(), withEndings(text, document.eol === EndOfLine.CRLF ? '\r\n' : '\n'));
    change.replace(uri, new Range(document.positionAt(range.start), document.positionAt(range.end)), newText);
    documents.push(document);
  }
  if (!(await workspace.applyEdit(change))) return { done: false, text: 'Could not apply the changes.' };
  await Promise.all(documents.map((document) => document.save()));
  const unsaved = documents.filter(({ isDirty }) => isDirty).map(({ uri }) => workspace.asRelativePath(uri));
  if (unsaved.length > 0) return { done: false, text: `Applied the changes, but could not save ${unsaved.join(', ')}.` };
  return offer.onApplied();
}
