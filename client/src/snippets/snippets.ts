/** Provides snippet completions, filled in with names from the file's Mix project. */

import {
  type CompletionItem,
  CompletionItemKind,
  type CompletionList,
  commands,
  Disposable,
  type ExtensionContext,
  languages,
  type Position,
  Range,
  SnippetString,
  type TextDocument,
  type Uri,
} from 'vscode';
import { once } from '../../../core/incremental/reads';
import { completionAt, readsBuildEnvironment } from '../../../design/code/snippet-completion';
import { withDevelopmentFirst } from '../../../design/code/snippet-discovery';
import { bodyFor, type Snippet, type SnippetTarget } from '../../../design/code/snippets';
import { projectOf } from '../design/project';
import { pathWithin } from '../workspace/folders';
import { readShippedSnippets } from './shipped';
import { offerSnippetNeeds } from './snippet-needs';
import { knownNamesAt, mixFolderOf } from './snippet-project';
import { previewInProject, trySnippet } from './try-snippet';

const previewCommand = 'netsplit.previewSnippet';

export function provideSnippets({ extensionUri }: ExtensionContext): Disposable {
  const shipped = once(() => readShippedSnippets(extensionUri));
  /** Caches the project while one prefix is being typed, because VS Code requests completions on every keystroke. */
  let cached: { readonly place: string; readonly target: Promise<SnippetTarget> } | undefined;

  async function provideCompletionItems(document: TextDocument, position: Position): Promise<CompletionList | undefined> {
    const [text, offset] = [document.getText(), document.offsetAt(position)];
    const completion = completionAt(await shipped(), text.slice(0, offset), document.isUntitled ? undefined : document.uri.path);
    if (!completion?.snippets.length) {
      cached = undefined;
      return completion && placeholderCompletionList(completion.typed);
    }
    const { typed, snippets } = completion;
    const root = await mixFolderOf(document);
    const place = `${document.uri}:${offset - typed.length}`;
    const targetOf = async (): Promise<SnippetTarget> => {
      const [project, after] = [root && (await projectOf(root)), text.slice(offset)];
      const known = await knownNamesAt(root, text.slice(0, offset - typed.length) + after, project);
      return { project, path: root && pathWithin(root, document.uri), after, known };
    };
    if (cached?.place !== place) cached = { place, target: targetOf() };
    const target = await cached.target;

    const hasHyphen = typed.includes('-');
    const items = withDevelopmentFirst(snippets, target.project).map(
      ({ snippet, reason }, rank): CompletionItem => ({
        label: { label: snippet.prefix, description: snippet.title },
        kind: CompletionItemKind.Snippet,
        detail: reason ? `${reason} ${snippet.description}` : snippet.description,
        insertText: new SnippetString(bodyFor(snippet, target)),
        range: new Range(position.translate(0, -typed.length), position),
        // Until a hyphen is typed, any further letter must close the list. Otherwise `rate` would fuzzy-match `ra-start-cluster`.
        filterText: hasHyphen ? snippet.prefix : typed,
        sortText: String(rank).padStart(3, '0'),
        preselect: hasHyphen,
        ...(readsBuildEnvironment(snippet, document.uri.path, target.project) && asPreview(snippet, root)),
      }),
    );
    return { items, isIncomplete: hasHyphen };
  }

  return Disposable.from(
    languages.registerCompletionItemProvider('elixir', { provideCompletionItems }, '-'),
    commands.registerCommand('netsplit.trySnippet', async (prefix: unknown) => trySnippet(await shipped(), prefix)),
    commands.registerCommand(previewCommand, async (prefix: string, root: Uri) => {
      const snippet = (await shipped()).find((one) => one.prefix === prefix);
      if (snippet) await previewInProject(snippet, await shipped(), root);
    }),
    offerSnippetNeeds(shipped),
  );
}

/** Makes a completion remove the typed prefix, and open the preview for the runtime configuration. Without a project, it opens a new file. */
function asPreview({ prefix, description }: Snippet, root: Uri | undefined): Partial<CompletionItem> {
  return {
    detail: `Opens a preview: here it would read the environment of the build. ${description}`,
    insertText: '',
    command: { title: `Insert ${prefix}`, command: root ? previewCommand : 'netsplit.trySnippet', arguments: [prefix, root] },
  };
}

/**
 * Returns an invisible item, so that VS Code asks again. While the list is open, it re-queries only providers that returned an item and
 * `isIncomplete`.
 */
function placeholderCompletionList(typed: string): CompletionList {
  return { items: [{ label: typed, filterText: ' ' }], isIncomplete: true };
}
