/**
 * Offers to add what a document's snippets need: in the light bulb, and after an insertion also above the snippet.
 * A notification would take the Escape key from the snippet's tab stops, and cannot be withdrawn.
 */
import {
  type CodeAction,
  type CodeActionContext,
  CodeActionKind,
  CodeActionTriggerKind,
  CodeLens,
  type Command,
  commands,
  Disposable,
  EventEmitter,
  languages,
  Range,
  type TextDocument,
  type TextDocumentChangeEvent,
  Uri,
  window,
  workspace,
} from 'vscode';
import { bullets, joinLines, proseMarkdown } from '../../../core/text/markdown';
import { countWithNoun } from '../../../core/text/words';
import { changesFor } from '../../../design/code/changes';
import { unreadProjectText } from '../../../design/code/code';
import { outlookNotes } from '../../../design/code/outlook';
import { type SnippetOffer, snippetsInDocument } from '../../../design/code/snippet-needs';
import type { Snippet } from '../../../design/code/snippets';
import { section } from '../../../design/show/evaluation';
import { localClusterButton } from '../cluster/offer';
import { outlookIn } from '../design/analysis';
import { showNextSteps } from '../design/documents';
import { conflictsIn, plannedTextsIn, projectOf } from '../design/project';
import { unsavedDocuments } from '../edits/before-reading';
import type { FileChange } from '../edits/changes';
import { showPreview } from '../preview/preview';
import { showOutcome } from '../ui/outcome';
import { pathWithin } from '../workspace/folders';
import type { Outcome } from '../workspace/knowledge-base';
import { linePatternsOf } from './snippet-lines';
import { chooseApplication, mixFolderOf, offersIn } from './snippet-project';

const snippetNeedsCommand = 'netsplit.addSnippetNeeds';
const refreshDelayMs = 300;

/** No snippet is shorter, so most edits need no search. */
const minSnippetLength = 40;

interface Offer extends SnippetOffer {
  /** The snippet's file, which may be among the new ones. */
  readonly uri: Uri;
  readonly root: Uri;
}

/** The documents whose steps the user has not seen. The files do not tell whether a step is done, so steps alone are offered once. */
const unread = new WeakSet<TextDocument>();

export function offerSnippetNeeds(shipped: () => Promise<readonly Snippet[]>): Disposable {
  /** The documents with a new snippet that may still lack something. */
  const inserted = new WeakSet<TextDocument>();
  const lensesChanged = new EventEmitter<void>();
  let shown: Offer | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;

  /** Undefined if the server has not read the project. */
  async function offersFor(document: TextDocument, isCommand = false): Promise<readonly Offer[] | undefined> {
    const wantsSteps = isCommand || unread.has(document);
    const snippets = await shipped();
    const { isUntitled, uri } = document;
    if (snippetsInDocument(snippets, { path: isUntitled ? undefined : uri.path, text: document.getText() }).length === 0) return [];
    const root = await mixFolderOf(document);
    if (!root) return [];
    const project = await projectOf(root);
    const offers = await offersIn(snippets, { path: isUntitled ? undefined : pathWithin(root, uri), text: document.getText() }, project);
    return offers?.filter(({ files }) => wantsSteps || files.length > 0).map((offer) => ({ ...offer, uri, root }));
  }

  function refresh(): void {
    clearTimeout(timer);
    const document = window.activeTextEditor?.document;
    if (shown && shown.uri !== document?.uri) show(undefined);
    timer = undefined;
    if (!document || !inserted.has(document)) return;
    const own = setTimeout(async () => {
      const [offer] = (await offersFor(document)) ?? [];
      if (timer === own) show(offer);
    }, refreshDelayMs);
    timer = own;
  }

  function show(offer: Offer | undefined): void {
    shown = offer;
    lensesChanged.fire();
  }

  /** VS Code has no event for *Insert Snippet*, so this looks at the inserted text. */
  async function noticeInsertion({ document, contentChanges }: TextDocumentChangeEvent): Promise<void> {
    if (document.languageId !== 'elixir') return;
    const texts =
      document === window.activeTextEditor?.document ? contentChanges.filter(({ text }) => text.length >= minSnippetLength) : [];
    for (const { text } of texts)
      if (snippetsInDocument(await shipped(), { path: undefined, text }).length > 0) {
        inserted.add(document);
        unread.add(document);
      }
    refresh();
  }

  async function provideCodeActions(document: TextDocument, { start }: Range, { triggerKind }: CodeActionContext): Promise<CodeAction[]> {
    const [offer] = (await offersFor(document)) ?? [];
    const isInSnippet = offer?.matches.some(({ line, snippet }) => start.line >= line && start.line <= line + snippet.body.length);
    if (!offer || (!isInSnippet && triggerKind === CodeActionTriggerKind.Automatic)) return [];
    const action = commandFor(offer);
    return [{ title: action.title, kind: CodeActionKind.QuickFix, command: action }];
  }

  function provideCodeLenses(document: TextDocument): CodeLens[] {
    if (shown?.uri !== document.uri) return [];
    const action = commandFor(shown);
    return shown.matches.map(({ line }) => new CodeLens(new Range(line, 0, line, 0), action));
  }

  return Disposable.from(
    lensesChanged,
    new Disposable(() => clearTimeout(timer)),
    workspace.onDidChangeTextDocument(noticeInsertion),
    window.onDidChangeActiveTextEditor(refresh),
    languages.registerCodeActionsProvider('elixir', { provideCodeActions }, { providedCodeActionKinds: [CodeActionKind.QuickFix] }),
    languages.registerCodeLensProvider('elixir', { provideCodeLenses, onDidChangeCodeLenses: lensesChanged.event }),
    commands.registerCommand(snippetNeedsCommand, async (uri?: unknown) => {
      const document = uri instanceof Uri ? await workspace.openTextDocument(uri) : window.activeTextEditor?.document;
      const offers = document ? await offersFor(document, true) : [];
      if (!offers) return showOutcome({ done: false, text: unreadProjectText });
      const offer = await chooseApplication(offers);
      if (offer && document) unread.delete(document);
      refresh();
      if (offer) await showOutcome(await previewOffer(offer, commandFor(offer).title));
      else if (offers.length === 0) await showOutcome({ done: true, text: 'Found nothing to add for the snippets in this file.' });
    }),
  );
}

function commandFor({ uri, matches, files }: Offer): Command {
  return {
    command: snippetNeedsCommand,
    title: `${files.length > 0 ? 'Add' : 'Show'} what ${matches.length === 1 ? `${matches[0]?.snippet.prefix} needs` : 'the snippets need'}…`,
    arguments: [uri],
  };
}

/** Opens the preview of the user's `action`. Returns an outcome only if there is none to open. */
export async function previewOffer(offer: Offer, action: string, title = action.replace('…', '')): Promise<Outcome | undefined> {
  const folder = Uri.joinPath(offer.root, offer.folder);
  const changes = await changesFor(
    offer,
    plannedTextsIn(folder, { files: new Map(offer.files.map(({ path, before = '' }) => [path, before])) }),
  );
  const edits = [...changes.created.map((file) => ({ ...file, before: undefined })), ...changes.edited];
  const outlook = edits.length > 0 ? outlookNotes(await outlookIn(folder, edits), true) : [];
  const steps = [...offer.notes, ...outlook, ...changes.differing.map(({ path }) => `Kept your version of ${path}.`)];
  if (offer.uri.scheme === 'untitled') steps.push('Save the snippet in the project.');
  const page = joinLines(section(1, 'Next steps', bullets(steps.map(proseMarkdown))));
  if (edits.length === 0) return void (await showNextSteps(page));
  const changed: FileChange[] = edits.map(({ path, before, text }) => ({ uri: Uri.joinPath(folder, path), before, text }));
  const isOwn = ({ uri }: { readonly uri: Uri }) => `${uri}` === `${offer.uri}`;
  // The other files need the snippet, so its file is saved with them.
  const unsaved = changed.some(isOwn) ? [] : unsavedDocuments((uri) => isOwn({ uri }));
  const files = [
    ...changed.sort((a, b) => Number(isOwn(b)) - Number(isOwn(a))),
    ...unsaved.map((own) => ({ uri: own.uri, before: own.getText(), text: own.getText() })),
  ];
  const snippetLines = offer.matches.flatMap(linePatternsOf);
  await showPreview({
    title,
    caveats: steps,
    conflicts: conflictsIn(folder, offer.conflicts),
    files: files.map((file) => (isOwn(file) ? { ...file, snippetLines } : file)),
    saving: 'now',
    again: `“${action}”`,
    async onApplied(isSaved) {
      const line = offer.matches[0]?.line ?? 0;
      const { document: own } = await window.showTextDocument(offer.uri, { preview: false, selection: new Range(line, 0, line, 0) });
      unread.delete(own);
      // A local cluster fetches the packages itself.
      const shownSteps = offer.needsMesh ? [] : steps.slice(0, 1);
      const saved = [isSaved ? `Saved ${countWithNoun(files.length, 'file')}.` : 'Applied the changes.', ...shownSteps]
        .join(' ')
        .replaceAll('`', '');
      const buttons = [
        ...(offer.needsMesh ? [localClusterButton(folder)] : []),
        ...(steps.length > shownSteps.length ? [{ title: 'Show Next Steps', run: () => showNextSteps(page) }] : []),
      ];
      void window.showInformationMessage(saved, ...buttons).then((choice) => choice?.run());
      return undefined;
    },
  });
  return undefined;
}
