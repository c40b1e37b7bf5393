/** *Find a fix*: the CLI tries candidates for one finding in a copy of the project, and the proven fix is previewed. */
import {
  type Command,
  commands,
  Disposable,
  type ExtensionContext,
  ProgressLocation,
  Range,
  type TestItem,
  Uri,
  window,
  workspace,
} from 'vscode';
import { type Fix, isShownRace, type ShownRace } from '../../webview/race/messages';
import { saveBeforeProof } from '../edits/before-reading';
import { isSameText } from '../edits/changes';
import type { Invocation, LabCli } from '../lab/cli';
import { canRun, confirmRun } from '../lab/consent';
import { jobsOf } from '../lab/jobs';
import { progressText } from '../lab/results';
import type { RunScheduler } from '../lab/runs';
import { mergeJobAndSettingArguments } from '../lab/settings';
import type { Squiggles } from '../lab/squiggles';
import { kindOf } from '../lab/tree';
import { showPreview } from '../preview/preview';
import { whyOutdated } from '../ui/freshness';
import { findFixCommand, previewFixCommand, type RacePanel } from './panel';

export const findFixAction: Command = { title: 'Find a fix', command: findFixCommand };

interface FixDependencies extends Pick<RunScheduler, 'inTurn'> {
  readonly context: ExtensionContext;
  readonly cli: LabCli;
  readonly pages: RacePanel;
  squigglesOf(shown: ShownRace): Squiggles<ShownRace>;
  /** Looks up an item of the Testing view by id. */
  itemWith(id: string): Promise<TestItem | undefined>;
}

/** Registers the commands that find and preview a fix. Their argument is a `ShownRace` with a failure. */
export function registerFixes(parts: FixDependencies): Disposable {
  const { context, cli, pages, squigglesOf } = parts;
  const searching = new Set<string>();
  /** Offers the last applied fix again when it is undone. */
  let undoListener: Disposable | undefined;

  async function find(shown: ShownRace): Promise<void> {
    const { failure, scenario } = shown;
    const kind = shown.isTwoNodes ? 'twoNodes' : 'race';
    if (!failure || !canRun(cli, kind)) return;
    const root = Uri.parse(shown.root, true);
    const item = await parts.itemWith(shown.item);
    // Run the scenario's parent item: a fix must not break sibling scenarios, and a derived scenario needs several tests.
    const [job] = item ? jobsOf([kindOf(item) === 'scenario' && item.parent ? item.parent : item]) : [];
    if (!job) return void window.showErrorMessage(`“${scenario.name}” is no longer in the Testing view. Run it again from there.`);
    const invocation = await confirmRun(context, cli, kind, root);
    if (!invocation || !(await saveBeforeProof(root))) return;
    const place = `${failure.path}:${squigglesOf(shown).lineOf(shown.root, failure)}`;
    const key = `${shown.root} ${place}`;
    if (searching.has(key)) return void window.showInformationMessage(`Netsplit is already looking for a fix for ${place}.`);
    searching.add(key);
    const args = mergeJobAndSettingArguments(job.tool, job.args, invocation.args);
    const fix = await Promise.resolve(searchForFix(parts, { ...invocation, args }, place)).finally(() => searching.delete(key));
    if (!fix) return;
    pages.show({ ...shown, fix }, { preserveFocus: true });
    await preview({ ...shown, fix });
  }

  async function preview(shown: ShownRace): Promise<void> {
    const { root, failure, fix } = shown;
    if (!failure || !fix?.files) return;
    // The diffs open in the active group, and must not cover the page.
    await commands.executeCommand('workbench.action.focusFirstEditorGroup');
    const paths = fix.files.map(({ path }) => path).join(', ');
    const folder = Uri.parse(root, true);
    const files = fix.files.map(({ path, before, after }) => ({
      uri: Uri.joinPath(folder, path),
      before: before ?? undefined,
      text: after,
    }));
    const conflicts = (fix.conflicts ?? []).map(({ path, line, message }) => ({
      message,
      uri: Uri.joinPath(folder, path),
      range: new Range(line - 1, 0, line - 1, 0),
    }));
    const caveats = fix.caveats?.slice(conflicts.length) ?? [];
    const basis = { roots: [folder], at: Date.now(), kind: 'analysis' } as const;
    await showPreview({
      title: `Fix for ${failure.path}`,
      caveats,
      conflicts,
      files,
      saving: 'now',
      again: findFixAction.title,
      recheck: async () => (whyOutdated(basis) ? undefined : caveats),
      async onApplied(isSaved) {
        // Remove the squiggle without a rerun: the race already passed with exactly this code.
        squigglesOf(shown).remove(root, failure);
        const showApplied = (applied: boolean) =>
          pages.update((open) =>
            open.fix?.files === fix.files && open.fix?.applied !== applied ? { ...open, fix: { ...fix, applied } } : undefined,
          );
        showApplied(true);
        undoListener?.dispose();
        undoListener = workspace.onDidChangeTextDocument(({ document }) => {
          const file = files.find(({ uri }) => `${uri}` === `${document.uri}`);
          if (file && isSameText(document.getText(), file.before)) showApplied(false);
          else if (file && isSameText(document.getText(), file.text)) showApplied(true);
        });
        return { done: true, text: [`Changed ${isSaved ? 'and saved ' : ''}${paths}.`, ...caveats].join(' ') };
      },
    });
  }

  return Disposable.from(
    new Disposable(() => undoListener?.dispose()),
    commands.registerCommand(findFixCommand, (shown: unknown) => isShownRace(shown) && find(shown)),
    commands.registerCommand(previewFixCommand, (shown: unknown) => isShownRace(shown) && preview(shown)),
  );
}

/** Runs the CLI to find a fix. Returns undefined if cancelled, or after showing why there is no result. */
function searchForFix({ cli, inTurn }: FixDependencies, invocation: Invocation, place: string): Thenable<Fix | undefined> {
  const args = [...invocation.args, '--diff', '--reveal-secrets', `--finding=${place}`];
  const options = { location: ProgressLocation.Notification, title: `Finding a fix for ${place}`, cancellable: true };
  return window.withProgress(options, async (progress, token) => {
    let fix: Fix | undefined;
    const [where, what] = invocation.tool === 'race' ? ['in a race', 'the race'] : ['on two nodes', 'the tests'];
    let why = `${place} no longer fails ${where}, so there is nothing to fix. Run ${what} again to update its findings.`;
    const tell = (message: string) => progress.report({ message });
    tell('Waiting for the other run');
    await inTurn(async () => {
      if (token.isCancellationRequested) return;
      tell('Starting');
      await cli.run(
        { ...invocation, args },
        (event) => {
          if (event.type === 'message' && !event.isAnnouncement) tell(event.text);
          if (event.type === 'progress') tell(progressText(event));
          if (event.type === 'error') why = `Could not look for a fix: ${event.message}`;
          if (event.type !== 'report') return;
          fix = event.findings.map(({ race, twoNodes }) => (race ?? twoNodes)?.fix).find(Boolean);
          if (event.problems?.[0]) why = `Could not look for a fix: ${event.problems[0]}`;
        },
        token,
      );
    });
    if (token.isCancellationRequested) return undefined;
    // With a button, VS Code shows more than the first line.
    if (!fix)
      void window
        .showWarningMessage(why, 'Open the Testing View')
        .then((choice) => choice && commands.executeCommand('workbench.view.testing.focus'));
    return fix;
  });
}
