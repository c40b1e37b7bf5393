/** The command that opens the CAP Design Wizard: asks for the use case, and opens the design page with it. */
import { type ExtensionContext, Uri, type WorkspaceFolder, window, workspace } from 'vscode';
import { readAnswers } from '../../../design/decide/answers';
import { kindQuestion } from '../../../design/decide/decide';
import { answersOfInterview } from '../../../design/decide/format1/read';
import { fallbackKind, offeredKinds } from '../../../design/decide/kind-search';
import { isMapping } from '../../../design/decide/situation';
import type { Situation } from '../../../design/decide/types';
import type { SavedChoice } from '../../../design/show/choice';
import { reopen } from '../../../design/show/reopen';
import { titleOf, withoutFiles } from '../../../design/show/report';
import { savedDecisions } from '../../../design/show/saved';
import { chooseApplication } from '../snippets/snippet-project';
import { askBySearch, type PickItem, separator } from '../ui/quick-input';
import { exists } from '../workspace/folders';
import { knowledgeBaseOf, knowledgeBaseText } from '../workspace/knowledge-base';
import { chooseProject, mixFileIn } from '../workspace/projects';
import { openDesignPage } from './design-page';
import { parseProjectUri, projectOf } from './project';
import { originOf } from './save';

/** An item of the wizard's opening quick pick: a use case for a new decision, or the answers of an earlier one. */
interface WizardStart {
  readonly situation: Situation;
  readonly saved?: { readonly choice: SavedChoice | undefined; readonly folder: WorkspaceFolder };
}

/**
 * Opens a page for each decision in `argument`, which is the content of an answers file or `{ answers, page, project }`. Without answers,
 * asks for the use case, unless `page` is true.
 */
export async function design(context: ExtensionContext, argument?: unknown): Promise<void> {
  const { answers = argument, page, project } = isMapping(argument) ? argument : {};
  const given = readAnswers(answers ?? {}).situations.filter(({ kind }) => kind !== undefined || page === true);
  const starts: readonly (WizardStart | undefined)[] =
    given.length > 0 ? given.map((situation) => ({ situation })) : [await pickWizardStart(context)];
  let root = parseProjectUri(project);
  for (const start of starts.filter((each) => each !== undefined)) {
    const savedIn = start.saved?.folder.uri;
    const chosen = root ?? (savedIn && (await exists(mixFileIn(savedIn))) ? savedIn : await chooseProject());
    if (chosen === 'cancelled') return;
    root = chosen;
    await openWizard(context, start, root);
  }
}

async function openWizard(context: ExtensionContext, { situation, saved }: WizardStart, project: Uri | undefined): Promise<void> {
  const root = project && (await applicationFor(project));
  if (!saved) return openDesignPage(context, situation, root);
  const { choice, folder } = saved;
  const { decision, notice, verbatim } = reopen(situation, choice, withoutFiles(await projectOf(root)));
  const file = await knowledgeBaseOf(folder);
  const where = `Saved in ${workspace.asRelativePath(file)}${choice?.date ? ` on ${choice.date}` : ''}.`;
  if (verbatim === undefined)
    return openDesignPage(context, decision.situation, root, { notice, saved: where, origin: originOf(file, situation, choice) });
  const document = await workspace.openTextDocument(file);
  const line = document.lineAt(document.positionAt(document.getText().indexOf(choice?.sentence ?? verbatim.replace(/\n.*/s, ''))));
  await window.showTextDocument(document, { selection: line.range });
  void window.showWarningMessage(notice ?? '', 'Decide Again').then((again) => again && openDesignPage(context, situation, root));
}

/** The root of an umbrella can hold no code, so this asks for one of its applications. Without one, it returns `root`. */
async function applicationFor(root: Uri): Promise<Uri> {
  const chosen = await chooseApplication((await projectOf(root)).applications ?? []);
  return chosen ? Uri.joinPath(root, chosen.folder) : root;
}

async function pickWizardStart(context: ExtensionContext): Promise<WizardStart | undefined> {
  const unsaved = readAnswers(answersOfInterview(context.workspaceState.get('netsplit.design.interview')) ?? {}).situations;
  const saved = [
    ...wizardStartPickItems(await savedDecisionStarts()),
    ...wizardStartPickItems(unsaved.map((situation) => ({ situation }))).map((item) => ({
      ...item,
      detail: 'Answers from the step-by-step wizard of an earlier version',
    })),
  ];
  return askBySearch(
    'CAP Design Wizard: Choose a Use Case',
    `${kindQuestion.text} For example: inventory, offline, singleton, cron, Raft`,
    (query) => {
      const offered = offeredKinds(query);
      const kinds = offered.map(
        ({ id, text, detail }): PickItem<WizardStart> => ({ label: text, detail, value: { situation: { kind: id } } }),
      );
      const matching = saved.filter(({ value: { situation } }) =>
        `${situation.design ?? ''} ${titleOf(situation)}`.toLowerCase().includes(query.trim().toLowerCase()),
      );
      if (matching.length === 0) return kinds;
      const useCases =
        offered.includes(fallbackKind) && query.trim() !== '' ? [] : [separator<WizardStart>('New decision', { situation: {} }), ...kinds];
      return [separator<WizardStart>('Saved decisions', { situation: {} }), ...matching, ...useCases];
    },
  );
}

async function savedDecisionStarts(): Promise<readonly WizardStart[]> {
  const inFolders = (workspace.workspaceFolders ?? []).map(async (folder) => {
    // Ignore an unreadable knowledge base here. The error is reported on saving to it.
    const text = await knowledgeBaseText(folder).catch(() => undefined);
    return savedDecisions(text ?? '').flatMap(({ situations, choices }) =>
      situations.map((situation, index) => ({ situation, saved: { choice: choices[index], folder } })),
    );
  });
  return (await Promise.all(inFolders)).flat();
}

function wizardStartPickItems(starts: readonly WizardStart[]): readonly PickItem<WizardStart>[] {
  return starts
    .filter(({ situation }) => situation.kind !== undefined)
    .map((value) => ({ label: `$(law) ${titleOf(value.situation)}`, description: value.situation.design ?? '', value }));
}
