/** Writes sections to a folder's knowledge base (a Markdown file), as undoable editor edits. */

import { commands, Range, TextEdit, Uri, WorkspaceEdit, type WorkspaceFolder, window, workspace } from 'vscode';
import { type ByteOrderMark, decodeLossy, decodeText, isUtf16, withMark } from '../../../core/text/encoding';
import { knowledgeBasePaths, type Section, type UpsertResult, upsert } from '../../../design/shared/learnings';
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

/** Adds or updates a section in this folder's knowledge base. Errors are returned as a failed outcome. */
export async function writeSection(section: Section, folder: WorkspaceFolder): Promise<Outcome> {
  try {
    const file = await knowledgeBaseOf(folder);
    const shown = workspace.asRelativePath(file, false);
    return (await exists(file)) ? await updateKnowledgeBase(file, shown, section) : await createKnowledgeBase(file, shown, section);
  } catch (error) {
    return { done: false, text: error instanceof Error ? error.message : String(error) };
  }
}

async function createKnowledgeBase(file: Uri, shown: string, section: Section): Promise<Outcome> {
  const edit = new WorkspaceEdit();
  edit.createFile(file, { contents: new TextEncoder().encode(upsert('', section).text) });
  if (!(await workspace.applyEdit(edit))) return { done: false, text: `Could not create ${shown}.` };
  return { done: true, text: `Created ${shown} with “${titleOf(section)}”.`, file };
}

function describeUpsert({ outcome, notes }: UpsertResult, section: Section, shown: string): string {
  const title = `“${titleOf(section)}”`;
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
  const unsaved = document.isDirty;
  if (!unsaved) {
    // The editor's copy may be stale if another program has changed the file.
    if (normalizeText(stored.text) !== normalizeText(document.getText()))
      return { done: false, text: concurrentChangeMessage(shown), file };
    // Bypass the editor, which would normalise mixed line endings, and keep UTF-16.
    if (hasMixedLineEndings(stored.text) || isUtf16(stored.bom))
      return await updateKnowledgeBaseOnDisk(file, shown, stored.text, stored.bom, section);
  }
  const result = upsert(document.getText(), section);
  const { edits } = result;
  const said = describeUpsert(result, section, shown);
  if (edits.length === 0) return { done: true, text: said, file };
  const edit = new WorkspaceEdit();
  edit.set(
    file,
    edits.map(({ range, newText }) => new TextEdit(new Range(document.positionAt(range.start), document.positionAt(range.end)), newText)),
  );
  if (!(await workspace.applyEdit(edit))) return { done: false, text: `Could not edit ${shown}.`, file };
  if (unsaved) return { done: true, text: `${said} The file has other unsaved changes, so save it yourself.`, file };
  if (await document.save()) return { done: true, text: said, file };
  await window.showTextDocument(document, { preview: false });
  await commands.executeCommand('workbench.action.files.revert');
  return {
    done: false,
    text: `Could not save ${shown}. It may be read-only, or another program may have changed it.`,
    file,
  };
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

function titleOf({ heading }: Section): string {
  return heading.replace(/^#+\s*/, '');
}

/** The whole text of the folder's knowledge base; undefined where there is none. */
export async function knowledgeBaseText(folder: WorkspaceFolder): Promise<string | undefined> {
  const file = await knowledgeBaseOf(folder);
  return (await exists(file)) ? (await workspace.openTextDocument(file)).getText() : undefined;
}
