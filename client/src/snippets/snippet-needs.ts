/**
 * Offers to add what a document's snippets need: in the light bulb, and after an insertion also above the snippet and in the status bar.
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
import { withOutlook } from '../../../design/code/outlook';
import { type SnippetNeeds, snippetNeeds, snippetsInDocument } from '../../../design/code/snippet-needs';
import type { Snippet } from '../../../design/code/snippets';
import { section } from '../../../design/show/evaluation';
import { outlookIn } from '../design/analysis';
import { showNextSteps } from '../design/next-steps';
import { hasDecodingErrors, textOf } from '../design/project';
import { showPreview } from '../preview/preview';
import { showOutcome } from '../ui/outcome';
import { pathWithin } from '../workspace/folders';
import type { Outcome } from '../workspace/knowledge-base';
import { mixFolderOf, projectIn } from './snippet-project';

const command = 'netsplit.addSnippetNeeds';
const refreshDelayMs = 300;

/** No snippet is shorter, so most edits need no search. */
const minSnippetLength = 40;

interface Offer extends SnippetNeeds {
  readonly document: TextDocument;
  readonly folder: Uri;
}

export function offerSnippetNeeds(shipped: () => Promise<readonly Snippet[]>): Disposable {
  /** The documents with a new snippet that may still lack something. */
  const inserted = new WeakSet<TextDocument>();
  const migrations = new Map<string, string | undefined>();
  const lensesChanged = new EventEmitter<void>();
  const button = window.createStatusBarItem('snippetNeeds');
  button.name = 'Netsplit: What a Snippet Needs';
  let shown: Offer | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function offerFor(document: TextDocument): Promise<Offer | undefined> {
    const snippets = await shipped();
    const { isUntitled, uri } = document;
    if (snippetsInDocument(snippets, { path: isUntitled ? undefined : uri.path, text: document.getText() }).length === 0) return undefined;
    const folder = await mixFolderOf(document);
    if (!folder) return undefined;
    const project = await projectIn(folder, migrations);
    const needs = snippetNeeds(snippets, { path: isUntitled ? undefined : pathWithin(folder, uri), text: document.getText() }, project);
    return needs.files.length > 0 ? { ...needs, document, folder } : undefined;
  }

  function refresh(): void {
    clearTimeout(timer);
    const document = window.activeTextEditor?.document;
    if (shown && shown.document !== document) show(undefined);
    timer = undefined;
    if (!document || !inserted.has(document)) return;
    const own = setTimeout(async () => {
      const offer = await offerFor(document);
      if (timer === own) show(offer);
    }, refreshDelayMs);
    timer = own;
  }

  function show(offer: Offer | undefined): void {
    shown = offer;
    lensesChanged.fire();
    if (!offer) return void button.hide();
    button.command = commandFor(offer);
    button.text = `$(lightbulb) ${button.command.title}`;
    button.tooltip = button.command.tooltip;
    button.show();
  }

  /** VS Code has no event for *Insert Snippet*, so this looks at the inserted text. */
  async function noticeInsertion({ document, contentChanges }: TextDocumentChangeEvent): Promise<void> {
    if (document.languageId !== 'elixir') return;
    const texts =
      document === window.activeTextEditor?.document ? contentChanges.filter(({ text }) => text.length >= minSnippetLength) : [];
    for (const { text } of texts) if (snippetsInDocument(await shipped(), { path: undefined, text }).length > 0) inserted.add(document);
    refresh();
  }

  async function provideCodeActions(document: TextDocument, { start }: Range, { triggerKind }: CodeActionContext): Promise<CodeAction[]> {
    const offer = await offerFor(document);
    const isInSnippet = offer?.matches.some(({ line, snippet }) => start.line >= line && start.line <= line + snippet.body.length);
    if (!offer || (!isInSnippet && triggerKind === CodeActionTriggerKind.Automatic)) return [];
    const action = commandFor(offer);
    return [{ title: action.title, kind: CodeActionKind.QuickFix, command: action }];
  }

  function provideCodeLenses(document: TextDocument): CodeLens[] {
    if (shown?.document !== document) return [];
    const action = commandFor(shown);
    return shown.matches.map(({ line }) => new CodeLens(new Range(line, 0, line, 0), action));
  }

  return Disposable.from(
    button,
    lensesChanged,
    new Disposable(() => clearTimeout(timer)),
    workspace.onDidChangeTextDocument(noticeInsertion),
    workspace.onDidSaveTextDocument(({ uri }) => migrations.delete(`${uri}`)),
    window.onDidChangeActiveTextEditor(refresh),
    languages.registerCodeActionsProvider('elixir', { provideCodeActions }, { providedCodeActionKinds: [CodeActionKind.QuickFix] }),
    languages.registerCodeLensProvider('elixir', { provideCodeLenses, onDidChangeCodeLenses: lensesChanged.event }),
    commands.registerCommand(command, async (uri?: unknown) => {
      migrations.clear();
      const document = uri instanceof Uri ? await workspace.openTextDocument(uri) : window.activeTextEditor?.document;
      const offer = document && (await offerFor(document));
      refresh();
      await showOutcome(offer ? await preview(offer) : { done: true, text: 'Found nothing to add for the snippets in this file.' });
    }),
  );
}

function commandFor({ document, matches, files }: Offer): Command {
  return {
    command,
    title: `Add what ${matches.length === 1 ? `${matches[0]?.snippet.prefix} needs` : 'the snippets need'}…`,
    tooltip: `Netsplit: preview changes to ${files.map(({ path }) => path).join(', ')}`,
    arguments: [document.uri],
  };
}

/** Opens the preview. Returns an outcome only if there is none to open. */
async function preview(offer: Offer): Promise<Outcome | undefined> {
  const { folder } = offer;
  const changes = await changesFor(offer, (path) => textOf(Uri.joinPath(folder, path)));
  for (const { path, before } of changes.edited)
    if (await hasDecodingErrors(Uri.joinPath(folder, path), before))
      return { done: false, text: `Nothing was added: ${path} is not UTF-8. Save it as UTF-8.` };
  const edits = [...changes.created.map((file) => ({ ...file, before: undefined })), ...changes.edited];
  const { notes } = withOutlook(offer, await outlookIn(folder, edits));
  const steps = [...changes.differing.map(({ path }) => `Kept your version of ${path}.`), ...notes];
  if (edits.length === 0) return { done: true, text: ['Nothing was added.', ...steps].join(' ') };
  const files = edits.map(({ path, before, text }) => ({ uri: Uri.joinPath(folder, path), before, text }));
  const isOwn = ({ uri }: { readonly uri: Uri }) => `${uri}` === `${offer.document.uri}`;
  await showPreview({
    title: commandFor(offer).title.replace('…', ''),
    caveats: steps,
    files: files.sort((a, b) => Number(isOwn(b)) - Number(isOwn(a))),
    saves: true,
    name: 'what the snippet needs',
    again: `“${commandFor(offer).title}”`,
    async onApplied() {
      const saved = [`Saved ${countWithNoun(edits.length, 'file')}.`, ...steps.slice(0, 1)].join(' ').replaceAll('`', '');
      if (steps.length <= 1) return { done: true, text: saved };
      const page = joinLines(section(1, 'Next steps', bullets(steps.map(proseMarkdown))));
      void window.showInformationMessage(saved, 'Show Next Steps').then((choice) => choice && showNextSteps(page));
      return undefined;
    },
  });
  return undefined;
}
