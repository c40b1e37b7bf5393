/** Saves a decision as a section of the knowledge base or as a separate decision record. */
import { FileType, type Memento, Uri, type WorkspaceFolder, window, workspace } from 'vscode';
import { checksum } from '../../../core/text/checksum';
import { changesFor } from '../../../design/code/changes';
import type { Decision, Situation } from '../../../design/decide/types';
import { upsert } from '../../../design/shared/learnings';
import type { SavedChoice } from '../../../design/show/choice';
import { decisionRecord } from '../../../design/show/document';
import { reportOf, titleOf, withoutFiles } from '../../../design/show/report';
import { planSaveOne, savedDecisions } from '../../../design/show/saved';
import { changeFiles } from '../edits/apply';
import { isSameText } from '../edits/changes';
import { askOne } from '../ui/quick-input';
import { chooseFolder, exists } from '../workspace/folders';
import { knowledgeBaseOf, knowledgeBaseText, type Outcome, writeSection } from '../workspace/knowledge-base';
import { codeFor, judgedIn, plan } from './analysis';
import { stateBeforeCodeKey } from './code';
import { projectOf, textOf } from './project';

/** Conventional folders for decision records. The first is the default. */
const recordFolders = ['docs/decisions', 'docs/adr', 'doc/adr', 'doc/decisions', 'adr', 'decisions'];

/** Identifies a decision in a knowledge base, and what is stored for it, so that a page can remember what it has read. */
export function originOf(file: Uri, situation: Situation, choice: SavedChoice | undefined): string {
  return identityOf(file, situation) + checksum(JSON.stringify([situation, choice?.text]));
}

const identityOf = (file: Uri, situation: Situation): string =>
  JSON.stringify([`${file}`, situation.kind, situation.design, titleOf(situation)]);

/** Returns the origin of what the knowledge base has for this decision, if anything. */
function storedOrigin(file: Uri, text: string, situation: Situation): string | undefined {
  const all = savedDecisions(text).flatMap(({ situations, choices }) => situations.map((one, at) => originOf(file, one, choices[at])));
  return all.find((origin) => origin.startsWith(identityOf(file, situation)));
}

/** The saved decision that a page was opened from. */
export interface PageOrigin {
  readonly read: string | undefined;
  /** Called when the page itself has saved that decision. */
  update(origin: string): void;
}

/** Asks where the decision is to be saved, and writes it there; undefined when the user picks nothing. */
export async function saveDecision(
  decision: Decision,
  memory: Memento,
  root: Uri | undefined,
  origin: PageOrigin,
): Promise<Outcome | undefined> {
  const folder =
    (root && workspace.getWorkspaceFolder(root)) ??
    (await chooseFolder('Folder for the decision', 'Open a folder first. The decision is saved in it.'));
  if (!folder) return undefined;
  const project = await projectOf(root ?? folder.uri);
  const current = reportOf(decision, project, await codeFor(decision.situation, project));
  const currentState = memory.get(stateBeforeCodeKey(project, current.code), current.evaluation.currentState);
  const home = root ?? folder.uri;
  const { created, edited } = await changesFor(current.code, (path) => textOf(Uri.joinPath(home, path)));
  const code = project.files.has('mix.exs') ? await judgedIn(home, current.code, [...created, ...edited]) : current.code;
  const report = { ...current, code, evaluation: { ...current.evaluation, currentState } };
  const record = decisionRecord(report);
  const [base, file] = await Promise.all([knowledgeBaseOf(folder), decisionRecordUri(folder, record.fileName)]);
  const name = (uri: Uri) => workspace.asRelativePath(uri, false);
  const chosen = await askOne('Where should the decision be saved?', [
    { label: name(base), detail: 'A section of the knowledge base, which the wizard can reopen.', value: base },
    { label: name(file), detail: 'A separate decision record (MADR).', value: file },
  ]);
  if (chosen !== base) return chosen && writeRecord(file, record.text);
  const read = async () => (await knowledgeBaseText(folder).catch(() => undefined)) ?? '';
  const text = await read();
  const stored = storedOrigin(base, text, decision.situation);
  const isReopened = origin.read?.startsWith(identityOf(base, decision.situation)) === true;
  const { section, replaced, changed } = (await plan('save', report, text, project)) ?? planSaveOne(report, text, withoutFiles(project));
  const differences = [
    ...(isReopened && stored && stored !== origin.read ? ['The saved decision has changed since this page read it.'] : []),
    ...(replaced.length > 0 ? [`Saved: ${replaced.join(' ')}`, `New: ${report.selected.sentence}`] : []),
    ...(changed.length > 0 ? [['These answers change:', ...changed].join('\n')] : []),
  ];
  const isAsRead = isReopened && stored === origin.read;
  if (differences.length > 0 && !isAsRead && !(await confirmReplace(base, differences))) return undefined;
  if ((await read()) !== text) return { done: false, text: `${name(base)} changed in the meantime, so nothing was written. Try again.` };
  const outcome = await writeSection(section, folder, { mayReplace: true });
  const written = outcome?.done && isReopened && storedOrigin(base, upsert(text, section).text, decision.situation);
  if (written) origin.update(written);
  return outcome;
}

async function confirmReplace(file: Uri, differences: readonly string[]): Promise<boolean> {
  const detail = differences.join('\n\n').replaceAll('`', '');
  const question = `Replace the decision in ${workspace.asRelativePath(file, false)}?`;
  return (await window.showWarningMessage(question, { modal: true, detail }, 'Replace')) !== undefined;
}

/** Returns the existing record with this name, ignoring its number prefix, or else a new path with the next number. */
async function decisionRecordUri({ uri }: WorkspaceFolder, fileName: string): Promise<Uri> {
  const homes = recordFolders.map((name) => Uri.joinPath(uri, name));
  const there = await Promise.all(homes.map(exists));
  const home = homes[Math.max(0, there.indexOf(true))] as Uri;
  const entries = there.includes(true) ? await workspace.fs.readDirectory(home) : [];
  const names = entries.flatMap(([name, type]) => (type === FileType.File ? [name] : []));
  const next = Math.max(0, ...names.map((name) => Number(/^(\d{1,6})-/.exec(name)?.[1] ?? 0))) + 1;
  const known = names.find((name) => name.replace(/^\d+-/, '') === fileName);
  return Uri.joinPath(home, known ?? `${String(next).padStart(4, '0')}-${fileName}`);
}

/** Creates the decision record. An existing record is edited but left unsaved, so that the user can review the change. */
async function writeRecord(file: Uri, text: string): Promise<Outcome | undefined> {
  const shown = workspace.asRelativePath(file, false);
  const before = await textOf(file);
  if (isSameText(before, text)) return { done: true, text: `The decision is already in ${shown}.`, file };
  if (before !== undefined) {
    const [saved = shown, next = ''] = [before, text].map((record) => /^# (.+)/m.exec(record)?.[1]);
    const differences =
      saved === next ? ['The saved record has the same option, but other answers or text.'] : [`Saved: ${saved}`, `New: ${next}`];
    if (!(await confirmReplace(file, differences))) return undefined;
  }
  await changeFiles([{ uri: file, before, text }], { saving: 'later' });
  await window.showTextDocument(file, { preview: false });
  return { done: true, text: before === undefined ? `Created ${shown}.` : `Updated ${shown}. Review the change and save it.` };
}
