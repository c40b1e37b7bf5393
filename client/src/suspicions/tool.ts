/** The language-model tool with which a chat assistant reports its suspicions about one file, or the outcome of one. */
import { Disposable, LanguageModelTextPart, LanguageModelToolResult, lm, type TextDocument, Uri, workspace } from 'vscode';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import { isRecord } from '../../webview/messages';
import { isLabFile } from '../lab/tree';
import { exists } from '../workspace/folders';
import { checkSuspicions } from './input';
import { checkOutcome } from './outcome';
import { createSuspicionSquiggles, type SuspicionSquiggles } from './squiggles';

export function registerSuspicionTool(): Disposable {
  // Other editors that run VS Code extensions may lack this API.
  if (typeof lm?.registerTool !== 'function') return new Disposable(() => undefined);
  const squiggles = createSuspicionSquiggles();
  return Disposable.from(
    squiggles,
    lm.registerTool<unknown>('netsplit_mark_suspicions', {
      prepareInvocation: () => ({ invocationMessage: 'Underlining the suspicions' }),
      invoke: async ({ input }) => new LanguageModelToolResult([new LanguageModelTextPart(await mark(input, squiggles))]),
    }),
  );
}

const refusal = (...problems: readonly string[]): string =>
  ['Nothing was marked. Correct this, and call again with all arguments:', ...problems].join('\n');

async function mark(input: unknown, squiggles: SuspicionSquiggles): Promise<string> {
  if (!isRecord(input) || typeof input.path !== 'string') return refusal('`path` must be a string: the path of the reviewed file.');
  const [document, another] = await workspaceDocumentsAt(input.path);
  if (!document) return refusal('`path` is no text file in the workspace. Give it relative to the workspace folder, or absolute.');
  if (another) return refusal('`path` exists in several workspace folders. Give its absolute path.');
  if (input.outcome !== undefined && input.outcome !== null) return conclude(document, input, squiggles);
  const checked = checkSuspicions(input.suspicions, document.getText());
  if ('problems' in checked) return refusal(...checked.problems);
  const serious = checked.suspicions.filter(({ rating }) => rating === 'serious');
  squiggles.replace(document, serious);
  const marked = serious.length > 0 ? `Underlined at line ${serious.map(({ line }) => line).join(', ')}.` : 'Nothing is underlined.';
  return `${marked} Earlier suspicions of this file are removed. Minor ones are never underlined, so list them in the chat.`;
}

async function conclude(document: TextDocument, input: Readonly<Record<string, unknown>>, squiggles: SuspicionSquiggles): Promise<string> {
  const outcome = checkOutcome(input.outcome, input.suspicions);
  if (typeof outcome === 'string') return refusal(outcome);
  const folder = workspace.getWorkspaceFolder(document.uri);
  const ran = (await workspaceDocumentsAt(outcome.file)).find(({ uri }) => workspace.getWorkspaceFolder(uri)?.index === folder?.index)?.uri;
  // A deleted file can still have a document.
  if (!ran || !isLabFile(ran) || isFetchedOrBuilt(workspace.asRelativePath(ran, false)) || !(await exists(ran)))
    return refusal('`file` must be a `.race.exs` or `.drill.exs` file that exists in this project’s `test/netsplit`.');
  const problem = squiggles.conclude(document, outcome, ran);
  return problem ? refusal(problem) : 'The underline shows this outcome, and lets the user run the file. Other suspicions are kept.';
}

/** Opens the files of the workspace that a path may mean. With several folders, a relative path may start with a folder's name. */
async function workspaceDocumentsAt(written: string): Promise<readonly TextDocument[]> {
  const path = written.replaceAll('\\', '/');
  const isAbsolute = /^(?:[a-z]:)?\//i.test(path);
  const folders = workspace.workspaceFolders ?? [];
  const named = folders.flatMap(({ name, uri }) =>
    folders.length > 1 && path.startsWith(`${name}/`) ? Uri.joinPath(uri, path.slice(name.length + 1)) : [],
  );
  // Joining resolves `..`, which must happen before the check that the file is in the workspace.
  const unnamed = folders.map(({ uri }) =>
    isAbsolute ? Uri.joinPath(uri.with({ path: Uri.file(path).path }), '.') : Uri.joinPath(uri, path),
  );
  const found = await openInWorkspace(named);
  return found.length > 0 ? found : openInWorkspace(unnamed);
}

async function openInWorkspace(uris: readonly Uri[]): Promise<readonly TextDocument[]> {
  const inside = uris.filter((uri) => workspace.getWorkspaceFolder(uri));
  const opened = await Promise.all(inside.map((uri) => workspace.openTextDocument(uri).then(undefined, () => undefined)));
  return [...new Set(opened)].filter((document) => document !== undefined);
}
