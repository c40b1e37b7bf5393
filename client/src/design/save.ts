/** A decision as a document of the project: a section of the knowledge base, or a decision record of its own. */
import { FileType, Range, Uri, WorkspaceEdit, type WorkspaceFolder, window, workspace } from 'vscode';
import type { Decision } from '../../../design/decide/types';
import { decisionRecord } from '../../../design/show/document';
import { reportOf } from '../../../design/show/report';
import { sectionWith } from '../../../design/show/saved';
import { chooseFolder, exists } from '../folders';
import { knowledgeBaseOf, knowledgeBaseText, type Outcome, writeSection } from '../knowledge-base';
import { projectOf } from './project';
import { askOne } from './quick-input';

/** Folders in which projects keep their records, the usual one first. */
const recordFolders = ['docs/decisions', 'docs/adr', 'doc/adr', 'doc/decisions', 'adr', 'decisions'];

/** Asks where the decision is to be saved, and writes it there; undefined when the user picks nothing. */
export async function saveDecision(decision: Decision, root?: Uri): Promise<Outcome | undefined> {
  const folder =
    (root && workspace.getWorkspaceFolder(root)) ??
    (await chooseFolder('Folder for the decision', 'Open a folder first. The decision is saved in it.'));
  if (!folder) return undefined;
  const project = await projectOf(root ?? folder.uri);
  const report = reportOf(decision, project);
  const record = decisionRecord(report);
  const [base, file] = await Promise.all([knowledgeBaseOf(folder), recordFile(folder, record.fileName)]);
  const name = (uri: Uri) => workspace.asRelativePath(uri, false);
  const chosen = await askOne('Where should the decision be saved?', [
    { label: name(base), detail: 'A section of the knowledge base. It is replaced when you decide again.', value: base },
    { label: name(file), detail: 'A separate decision record (MADR).', value: file },
  ]);
  if (chosen === base)
    return writeSection(sectionWith(report, (await knowledgeBaseText(folder).catch(() => undefined)) ?? '', project), folder);
  return chosen && writeRecord(file, record.text);
}

/** The file of a record: the one that has its name already, else one with the next number. */
async function recordFile({ uri }: WorkspaceFolder, fileName: string): Promise<Uri> {
  const homes = recordFolders.map((name) => Uri.joinPath(uri, name));
  const there = await Promise.all(homes.map(exists));
  const home = homes[Math.max(0, there.indexOf(true))] as Uri;
  const entries = there.includes(true) ? await workspace.fs.readDirectory(home) : [];
  const names = entries.flatMap(([name, type]) => (type === FileType.File ? [name] : []));
  const next = Math.max(0, ...names.map((name) => Number(/^(\d{1,6})-/.exec(name)?.[1] ?? 0))) + 1;
  const known = names.find((name) => name.replace(/^\d+-/, '') === fileName);
  return Uri.joinPath(home, known ?? `${String(next).padStart(4, '0')}-${fileName}`);
}

/** A record that exists is edited and left unsaved, so that the difference can be seen. */
async function writeRecord(file: Uri, text: string): Promise<Outcome> {
  const shown = workspace.asRelativePath(file, false);
  const edit = new WorkspaceEdit();
  const isNew = !(await exists(file));
  if (isNew) edit.createFile(file, { contents: new TextEncoder().encode(text) });
  else {
    const document = await workspace.openTextDocument(file);
    edit.replace(file, new Range(document.positionAt(0), document.positionAt(document.getText().length)), text);
  }
  if (!(await workspace.applyEdit(edit))) return { done: false, text: `Could not write ${shown}.` };
  await window.showTextDocument(file, { preview: false });
  return { done: true, text: isNew ? `Created ${shown}.` : `Updated ${shown}. Review the change and save it.` };
}
