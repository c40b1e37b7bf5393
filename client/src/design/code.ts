/** The code of a decision as files of the project: what is missing is created, what exists is changed only where the user says so. */
import { Uri, WorkspaceEdit, window, workspace } from 'vscode';
import { changesFor, conflictIn } from '../../../design/code/changes';
import { dependencyText } from '../../../design/code/mix-file';
import type { Decision } from '../../../design/decide/types';
import { offeredCode } from '../../../design/show/report';
import { chooseFolder } from '../folders';
import type { Outcome } from '../knowledge-base';
import { offerEdits } from './edits';
import { isMisread, mixFolder, projectOf, textOf } from './project';

/** Creates the files and shows the first. Edits to files that exist, mix.exs among them, are offered: the outcome is then told later. */
export async function createFiles(decision: Decision, root?: Uri): Promise<Outcome | undefined> {
  const folder =
    root ?? (await mixFolder()) ?? (await chooseFolder('Folder for the files', 'Open a folder first. The files are created in it.'))?.uri;
  if (!folder) return undefined;
  const uriOf = (path: string) => Uri.joinPath(folder, path);
  const project = await projectOf(folder);
  const code = offeredCode(decision, project);
  const [first] = code.files;
  if (!first) return { done: true, text: [code.none ?? 'There is no code for this decision.', ...code.notes].join(' ') };
  if (code.refused) return { done: false, text: `Nothing was created. ${code.refused}` };
  const changes = await changesFor(code, (path) => textOf(uriOf(path)));
  const conflict = conflictIn(changes);
  if (conflict) return { done: false, text: `Nothing was created: ${conflict}` };

  const { created, edited, differing } = changes;
  for (const { path, before } of edited)
    if (await isMisread(uriOf(path), before)) return { done: false, text: `Nothing was created: ${path} is not UTF-8. Save it as UTF-8.` };
  const creation = new WorkspaceEdit();
  for (const { path, text } of created) creation.createFile(uriOf(path), { contents: new TextEncoder().encode(text) });
  if (created.length > 0 && !(await workspace.applyEdit(creation))) return { done: false, text: 'Could not create the files.' };
  await window.showTextDocument(uriOf(first.path), { preview: false });

  const paths = (files: readonly { readonly path: string }[]) => files.map(({ path }) => path).join(', ');
  const text = created.length > 0 ? `Created ${paths(created)}.` : 'The files already exist.';
  const unlisted = project.files.has('mix.exs') ? [] : code.dependencies;
  const notes = [
    ...(differing.length > 0 ? [`Kept your version of ${paths(differing)}.`] : []),
    ...(unlisted.length > 0 ? [`The code needs ${unlisted.map(dependencyText).join(', ')}.`] : []),
    ...code.notes,
  ];
  if (edited.length === 0) return { done: true, text: [text, ...notes].join(' ') };
  const question = `${text} The code also needs changes in ${paths(edited)}.`;
  offerEdits({ folder, edits: edited, text: question, notes, name: 'generated changes', again: 'Create the files' });
  return undefined;
}
