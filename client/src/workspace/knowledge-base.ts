/** Writes sections to a folder's knowledge base (a Markdown file), as undoable editor edits. */

import { commands, languages, RelativePattern, type TextDocument, Uri, type WorkspaceFolder, window, workspace } from 'vscode';
import { type ByteOrderMark, decodeLossy, decodeText, isUtf16, withMark } from '../../../core/text/encoding';
import { knowledgeBasePaths, plainTitleOf, type Section, type UpsertResult, upsert } from '../../../design/shared/learnings';
import { changeFiles } from '../edits/apply';
import { isSameText } from '../edits/changes';
import { readRegularFile } from './files';
import { chooseFolder, exists } from './folders';

/** The result of an action, for a notification. `done` is false on failure; `file` is offered for opening. */
export interface Outcome {
  readonly done: boolean;
  readonly text: string;
  readonly file?: Uri;
}

/**
 * Returns the URI of the folder's knowledge base, which may not exist yet. Throws if `netsplit.learnings.path` does not name a Markdown
 * file inside the folder.
 */
export async function knowledgeBaseOf(folder: WorkspaceFolder): Promise<Uri> {
  const chosen = workspace.getConfiguration('netsplit', folder.uri).get<string>('learnings.path', '').trim();
  if (chosen !== '') {
    const parts = chosen.split(/[\\/]/).filter((part) => part !== '' && part !== '.');
    if (!/\.(md|markdown)$/i.test(chosen) || parts.includes('..') || /^([\\/]|[a-z]:)/i.test(chosen)) {
      throw new Error(
        `The setting netsplit.learnings.path must name a Markdown file in the folder, such as docs/project-learnings.md, not “${chosen}”.`,
      );
    }
    return Uri.joinPath(folder.uri, ...parts);
  }
  const files = knowledgeBasePaths.map((name) => Uri.joinPath(folder.uri, name));
  const [first, other] = files as [Uri, Uri];
  return (await exists(first)) ? first : other;
}

/** Puts a section into the knowledge base of the folder that is open, or that the user picks, and saves it. Undefined when no folder is picked. */
export async function writeSectionInChosenFolder(section: Section): Promise<Outcome | undefined> {
  const folder = await chooseFolder('Folder of the knowledge base', 'Open a folder first. The knowledge base is a file in it.');
  return folder && writeSection(section, folder);
}

/**
 * Adds or updates a section in this folder's knowledge base. Errors are returned as a failed outcome. Unless the caller has settled that it
 * `mayReplace` a section, this asks, since the stored one may be about another project. Returns undefined if the user declines.
 */
export async function writeSection(section: Section, folder: WorkspaceFolder, { mayReplace = false } = {}): Promise<Outcome | undefined> {
  try {
    const file = await knowledgeBaseOf(folder);
    const shown = workspace.asRelativePath(file, false);
    const replaces = !mayReplace && upsert((await knowledgeBaseText(folder)) ?? '', section).outcome === 'replaced';
    const detail = `${shown} has another version of it.`;
    if (replaces && !(await window.showWarningMessage(`Replace “${plainTitleOf(section)}”?`, { modal: true, detail }, 'Replace')))
      return undefined;
    return (await exists(file)) ? await updateKnowledgeBase(file, shown, section) : await createKnowledgeBase(file, shown, section);
  } catch (error) {
    return { done: false, text: error instanceof Error ? error.message : String(error) };
  }
}

async function createKnowledgeBase(file: Uri, shown: string, section: Section): Promise<Outcome> {
  await changeFiles([{ uri: file, before: undefined, text: upsert('', section).text }], { saving: 'asked' });
  return { done: true, text: `Created ${shown} with “${plainTitleOf(section)}”.`, file };
}

function describeUpsert({ outcome, notes }: UpsertResult, section: Section, shown: string): string {
  const title = `“${plainTitleOf(section)}”`;
  const sentences = {
    appended: `Added ${title} to ${shown}.`,
    replaced: `Updated ${title} in ${shown}.`,
    unchanged: `${title} is already in ${shown}.`,
  };
  return [sentences[outcome], ...notes].join(' ');
}

async function updateKnowledgeBase(file: Uri, shown: string, section: Section): Promise<Outcome> {
  const stored = decodeText(await readRegularFile(file));
  if ('reason' in stored) return { done: false, text: `${shown} was not changed: it is ${stored.reason}.`, file };
  const document = await workspace.openTextDocument(file);
  if (isReadOnlyBySetting(document))
    return { done: false, text: `${shown} was not changed: files.readonlyInclude makes it read-only.`, file };
  const unsaved = document.isDirty;
  // Bypass the editor if it has not yet read another program's change, would normalise mixed line endings, or would not keep UTF-16.
  const isStale = normalizeText(stored.text) !== normalizeText(document.getText());
  if (!unsaved && (isStale || hasMixedLineEndings(stored.text) || isUtf16(stored.bom)))
    return await updateKnowledgeBaseOnDisk(file, shown, stored.text, stored.bom, section);
  const before = document.getText();
  const result = upsert(before, section);
  const outcome = { done: true, text: describeUpsert(result, section, shown), file };
  if (result.edits.length === 0) return outcome;
  try {
    await changeFiles([{ uri: file, before, text: result.text }], { saving: 'asked' });
    return outcome;
  } catch (error) {
    if (unsaved || !isSameText(document.getText(), result.text)) throw error;
  }
  await window.showTextDocument(document, { preview: false });
  await commands.executeCommand('workbench.action.files.revert');
  return {
    done: false,
    text: `Could not save ${shown}. It may be read-only, or another program may have changed it.`,
    file,
  };
}

/** VS Code enforces these settings only in its editor, which a write to the disk bypasses. */
function isReadOnlyBySetting(document: TextDocument): boolean {
  const folder = workspace.getWorkspaceFolder(document.uri);
  const isIn = (setting: string) =>
    Object.entries(workspace.getConfiguration('files', document).get<object>(setting) ?? {}).some(
      ([glob, isOn]) =>
        isOn && languages.match([{ pattern: glob }, ...(folder ? [{ pattern: new RelativePattern(folder, glob) }] : [])], document) > 0,
    );
  return isIn('readonlyInclude') && !isIn('readonlyExclude');
}

async function updateKnowledgeBaseOnDisk(
  file: Uri,
  shown: string,
  stored: string,
  bom: ByteOrderMark | undefined,
  section: Section,
): Promise<Outcome> {
  const result = upsert(stored, section);
  const { text } = result;
  const said = describeUpsert(result, section, shown);
  if (text === stored) return { done: true, text: said, file };
  if (decodeLossy(await readRegularFile(file)) !== stored) return { done: false, text: concurrentChangeMessage(shown), file };
  await workspace.fs.writeFile(file, new TextEncoder().encode(withMark(text, bom)));
  return { done: true, text: said, file };
}

function concurrentChangeMessage(shown: string): string {
  return `Another program has just changed ${shown}, so nothing was written. Try again.`;
}

function normalizeText(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}

function hasMixedLineEndings(text: string): boolean {
  return new Set(text.match(/\r\n|\r|\n/g)).size > 1 || /\r(?!\n)/.test(text);
}

/** The whole text of the folder's knowledge base; undefined where there is none. */
export async function knowledgeBaseText(folder: WorkspaceFolder): Promise<string | undefined> {
  const file = await knowledgeBaseOf(folder);
  if (!(await exists(file))) return undefined;
  const document = await workspace.openTextDocument(file);
  // A saved document follows the disk with a delay.
  return document.isDirty ? document.getText() : decodeLossy(await readRegularFile(file));
}
