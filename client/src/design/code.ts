/** Adds a decision's generated code to the project. New and changed files are previewed and applied together. */
import { type Memento, Uri, window, workspace } from 'vscode';
import { bullets, codeSpan, joinLines, numberedList, proseMarkdown } from '../../../core/text/markdown';
import { countWithNoun, joinWithAnd } from '../../../core/text/words';
import { changesFor, conflictIn, differenceText } from '../../../design/code/changes';
import { dependencyText } from '../../../design/code/mix-file';
import { withOutlook } from '../../../design/code/outlook';
import { nextSteps } from '../../../design/code/steps';
import type { GeneratedCode, ProjectFacts } from '../../../design/code/types';
import type { Decision } from '../../../design/decide/types';
import { manualEditLines } from '../../../design/show/code';
import { checklistLines, checklistOf, checklistTitle } from '../../../design/show/deployment';
import { section } from '../../../design/show/evaluation';
import { reportOf } from '../../../design/show/report';
import { leftToYouTitle, standaloneWarningsOf, warningLines, warningsTitle } from '../../../design/show/warnings';
import { type TrialSubject, trialSubjectOf } from '../../webview/design/trial-state';
import { localClusterButton } from '../cluster/offer';
import { showPreview } from '../preview/preview';
import type { Outcome } from '../workspace/knowledge-base';
import { chooseProjectOrFolder } from '../workspace/projects';
import { codeFor, judgedIn, outlookIn } from './analysis';
import { showDiff, showNextSteps } from './documents';
import { conflictsIn, plannedTextsIn, projectOf } from './project';

/** The key under which the workspace remembers the project's state before this code was applied, for saving the decision later. */
export function stateBeforeCodeKey({ app }: ProjectFacts, { module }: GeneratedCode): string {
  return `netsplit.design.stateBefore.${app}.${module}`;
}

export interface TrialOffer {
  /** Called once the drill file exists. */
  add(folder: Uri, subject: TrialSubject): Promise<void>;
  accept(folder: Uri, path: string): Promise<void>;
}

/** Previews the generated files as diffs. Returns an outcome only if it stops early; the result of applying them is shown later. */
export async function previewGeneratedFiles(
  decision: Decision,
  memory: Memento,
  offer: TrialOffer,
  answers: AbortSignal,
  root?: Uri,
): Promise<Outcome | undefined> {
  const folder = root ?? (await chooseProjectOrFolder('Folder for the files', 'Open a folder first. The files are created in it.'));
  if (!folder) return undefined;
  const uriOf = (path: string) => Uri.joinPath(folder, path);
  const shown = (path: string) => workspace.asRelativePath(uriOf(path), false);
  const project = await projectOf(folder);
  const report = reportOf(decision, project, await codeFor(decision.situation, project));
  const { code, selected, evaluation } = report;
  const [first] = code.files;
  if (!first && !code.manual && !code.requirements)
    return { done: true, text: [code.none ?? 'There is no code for this decision.', ...code.notes.map(({ text }) => text)].join(' ') };
  if (code.refused) return { done: false, text: `Nothing was created. ${code.refused}` };
  const changes = await changesFor(code, plannedTextsIn(folder, project));
  const { created, edited, differing } = changes;
  const diffButton = { title: 'Show Diff', run: () => showDiff(folder, differing) };
  const conflict = conflictIn(changes, code.naming?.free);
  if (conflict) return void window.showErrorMessage(`Nothing was created: ${conflict}`, diffButton).then((choice) => choice?.run());

  const paths = (files: readonly { readonly path: string }[]) => [...new Set(files.map(({ path }) => path))].join(', ');
  const unlisted = project.files.has('mix.exs') ? [] : code.dependencies;
  const hasMixFile = project.files.has('mix.exs');
  const judged = hasMixFile ? await judgedIn(folder, code, [...created, ...edited]) : code;
  const checked = first && hasMixFile ? withOutlook(judged, await outlookIn(folder, [...created, ...edited]), true) : judged;
  const checklist = checklistOf(checked, true);
  const warnings = standaloneWarningsOf(report);
  const kept = [
    ...(differing.length > 0 ? [`${differenceText(differing.map(({ path }) => shown(path)))} Your version stays.`] : []),
    ...(code.keptMembers ? [code.keptMembers] : []),
  ];
  const remaining = [
    ...(unlisted.length > 0 ? [`Add ${unlisted.map(dependencyText).join(', ')} to your dependencies.`] : []),
    ...nextSteps(checked),
    ...(hasMixFile ? localRunSteps(code) : []),
  ];
  const edits = [...created.map((file) => ({ ...file, before: undefined })), ...edited];
  const steps = joinLines([
    ...section(1, 'Next steps', [proseMarkdown([selected.sentence, first ? [] : (code.none ?? [])].flat().join(' ')), '']),
    ...section(2, warningsTitle, warningLines(warnings.filter(({ title }) => title !== leftToYouTitle))),
    ...section(2, 'Remaining steps', numberedList(remaining.map(proseMarkdown))),
    ...section(2, 'Change by hand', manualEditLines(code)),
    ...section(2, checklistTitle, checklistLines(checklist)),
    ...section(2, 'Implementation', numberedList(selected.steps.map(proseMarkdown))),
    ...section(2, 'Files', bullets(code.files.map(({ path, what }) => `${codeSpan(shown(path))}: ${proseMarkdown(what)}`))),
  ]);
  if (!first) return void (await showNextSteps(steps));
  const left = code.manual ? ` Change ${paths(code.manual)} by hand.` : '';
  const trial = hasMixFile ? trialSubjectOf(decision, { code, selected }) : undefined;
  const finish = async (text: string): Promise<undefined> => {
    if (trial) await offer.add(folder, trial);
    if (edits.length === 0) await window.showTextDocument(uriOf(first.path), { preview: false });
    const stepsButton = { title: 'Show Next Steps', run: () => showNextSteps(steps) };
    const usual = [
      ...(code.needsMesh && hasMixFile ? [localClusterButton(folder)] : []),
      stepsButton,
      ...(trial ? [{ title: 'Test It on Real Nodes', run: () => offer.accept(folder, trial.path) }] : []),
    ];
    // A notification has room for three buttons.
    const buttons = differing.length > 0 ? [diffButton, stepsButton] : usual;
    const show = kept.length > 0 ? window.showWarningMessage : window.showInformationMessage;
    void show([text, ...kept].join(' ').replaceAll('`', '') + left, ...buttons).then((choice) => choice?.run());
  };
  if (edits.length === 0) return finish(kept.length > 0 ? 'Nothing was created.' : 'The files already exist.');
  const amount = joinWithAnd([
    ...(created.length > 0 ? [countWithNoun(created.length, 'new file')] : []),
    ...(edited.length > 0 ? [`changes to ${countWithNoun(edited.length, 'file')}`] : []),
  ]);
  await showPreview({
    title: `Create the files for ${code.module}`,
    caveats: [code.naming?.text ?? [], kept, left.trim() || []].flat(),
    conflicts: conflictsIn(folder, code.conflicts),
    warnings,
    steps: remaining,
    checklist,
    files: edits.map(({ path, before, text }) => ({ uri: uriOf(path), before, text })),
    saving: 'now',
    answers,
    again: 'Create the files',
    async onApplied(isSaved) {
      if (created.includes(first)) await memory.update(stateBeforeCodeKey(project, code), evaluation.currentState);
      return finish(`${isSaved ? 'Saved' : 'Applied'} ${amount}.`);
    },
  });
  return undefined;
}

/** Also points to the comment with the start commands, if the settings have it. */
function localRunSteps({ files, needsMesh }: GeneratedCode): readonly string[] {
  const settings = files.find(({ text }) => text.includes('# For three nodes'));
  const path = settings?.path.replace(/^(?:\.\.\/)+/, '');
  const folder = settings?.path.startsWith('../') ? 'the umbrella’s root' : 'the project’s folder';
  const byHand = path ? ` Or, in ${folder}, start three nodes with the commands in \`${path}\`, one after the other.` : '';
  return needsMesh ? [`Try it on this machine: run the command “Netsplit: Start a Local Cluster”.${byHand}`] : [];
}
