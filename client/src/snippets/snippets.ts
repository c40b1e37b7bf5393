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
  RelativePattern,
  SnippetString,
  type TextDocument,
  Uri,
  workspace,
} from 'vscode';
import { completionAt } from '../../../design/code/snippet-completion';
import { withDevelopmentFirst } from '../../../design/code/snippet-discovery';
import { bodyFor, isTopology, likelySources, refersToModule, type Snippet } from '../../../design/code/snippets';
import type { ProjectFacts } from '../../../design/code/types';
import { pathWithin } from '../workspace/folders';
import { readShippedSnippets } from './shipped';
import { offerSnippetNeeds } from './snippet-needs';
import { mixFolderOf, projectIn, readTextOrUndefined, withApplications } from './snippet-project';
import { trySnippet } from './try-snippet';

export function provideSnippets({ extensionUri }: ExtensionContext): Disposable {
  let parsed: readonly Snippet[] | undefined;
  async function shipped(): Promise<readonly Snippet[]> {
    parsed ??= await readShippedSnippets(extensionUri);
    return parsed;
  }
  /** Caches the project while one prefix is being typed, because VS Code requests completions on every keystroke. */
  let cached: { readonly place: string; readonly project: Promise<ProjectFacts> | undefined; sources?: Promise<string[]> } | undefined;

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
    if (cached?.place !== place) cached = { place, project: root && projectIn(root) };
    if (snippets.some(refersToModule)) cached.sources ??= sourcesIn(root, cached.project);
    const [project, sources = []] = await Promise.all([cached.project, cached.sources]);
    const target = { project, path: root && pathWithin(root, document.uri), after: text.slice(offset), sources: [text, ...sources] };

    const hasHyphen = typed.includes('-');
    const projects = root && project && snippets.some(isTopology) ? await withApplications(root, project) : [];
    const items = withDevelopmentFirst(snippets, projects).map(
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
      }),
    );
    return { items, isIncomplete: hasHyphen };
  }

  return Disposable.from(
    languages.registerCompletionItemProvider('elixir', { provideCompletionItems }, '-'),
    commands.registerCommand('netsplit.trySnippet', async (prefix: unknown) => trySnippet(await shipped(), prefix)),
    offerSnippetNeeds(shipped),
  );
}

/**
 * Returns an invisible item, so that VS Code asks again. While the list is open, it re-queries only providers that returned an item and
 * `isIncomplete`.
 */
function placeholderCompletionList(typed: string): CompletionList {
  return { items: [{ label: typed, filterText: ' ' }], isIncomplete: true };
}

/**
 * Returns the texts of the project's `lib` sources: the open documents, newest first, and then the likely files. Does not search a virtual
 * file system, which is too slow while typing.
 */
async function sourcesIn(root: Uri | undefined, project: Promise<ProjectFacts> | undefined): Promise<string[]> {
  if (!root) return [];
  const open = workspace.textDocuments.filter(({ uri }) => /^(?:apps\/[^/]+\/)?lib\/.*\.ex$/.test(pathWithin(root, uri) ?? ''));
  const pattern = new RelativePattern(root, '{lib,apps/*/lib}/**/*.ex');
  const files = root.scheme === 'file' ? await workspace.findFiles(pattern) : [];
  const paths = files.flatMap((file) => pathWithin(root, file) ?? []);
  const stored = await Promise.all(likelySources(paths, await project).map((path) => readTextOrUndefined(Uri.joinPath(root, path))));
  return [...open.reverse().map((document) => document.getText()), ...stored.filter((text) => text !== undefined)];
}
