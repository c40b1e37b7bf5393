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
import { getOrCreate } from '../../../core/text/collections';
import { completionAt, readsBuildEnvironment } from '../../../design/code/snippet-completion';
import { withDevelopmentFirst } from '../../../design/code/snippet-discovery';
import { bodyFor, isTopology, type KnownNames, refersToModule, type Snippet } from '../../../design/code/snippets';
import type { ProjectFacts } from '../../../design/code/types';
import { plan } from '../design/analysis';
import { projectOf } from '../design/project';
import { pathWithin } from '../workspace/folders';
import { readShippedSnippets } from './shipped';
import { offerSnippetNeeds } from './snippet-needs';
import { mixFolderOf, sourcesIn, withApplications } from './snippet-project';
import { previewInProject, trySnippet } from './try-snippet';

const previewCommand = 'netsplit.previewSnippet';

interface Surroundings {
  readonly place: string;
  readonly project: Promise<ProjectFacts> | undefined;
  /** By whether the project's other modules were searched. */
  readonly known: Map<boolean, Promise<KnownNames | undefined>>;
}

export function provideSnippets({ extensionUri }: ExtensionContext): Disposable {
  let parsed: readonly Snippet[] | undefined;
  async function shipped(): Promise<readonly Snippet[]> {
    parsed ??= await readShippedSnippets(extensionUri);
    return parsed;
  }
  /** Caches the project while one prefix is being typed, because VS Code requests completions on every keystroke. */
  let cached: Surroundings | undefined;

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
    if (cached?.place !== place) cached = { place, project: root && projectOf(root, 'settings'), known: new Map() };
    const { project: reading, known: byReach } = cached;
    const searches = snippets.some(refersToModule);
    const known = await getOrCreate(byReach, searches, async () => {
      const own = text.slice(0, offset - typed.length) + text.slice(offset);
      return plan('names', [own, ...(searches ? await sourcesIn(root, reading) : [])], await reading);
    });
    const project = await reading;
    const target = { project, path: root && pathWithin(root, document.uri), after: text.slice(offset), known };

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
        ...(readsBuildEnvironment(snippet, document.uri.path, project) && asPreview(snippet, root)),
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
