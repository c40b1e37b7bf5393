/**
 * The entry point of this folder: registers races and drills in the Testing view, and their commands. The CLI runs them in a child process.
 */
import { type Command, commands, Disposable, type ExtensionContext, type TestItem, tests, Uri, window } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { hasTodo } from '../../../core/drafts/placeholders';
import { drillFindingCommand, type ReproduceArguments, reproduceCommand } from '../../../core/workspace/protocol';
import type { ShownRace } from '../../webview/race/messages';
import { createExploreConsent } from '../drill/explore-consent';
import { createDrillPresenter, showDrillCommand } from '../drill/presenter';
import { openHistory, openHistoryCommand } from '../drill/saved-history';
import type { ConfirmedFindingFilter } from '../findings/confirmed';
import { findFixAction, registerFixes } from '../race/fix';
import { createRacePanel } from '../race/panel';
import { createRacePresenter, showRaceCommand, showTwoNodesCommand } from '../race/presenter';
import { registerVerify } from '../verify/verify';
import { pathWithin } from '../workspace/folders';
import { chooseAmong } from '../workspace/projects';
import { labChoices } from './choices';
import type { LabCli } from './cli';
import { agreesToRun, canRun, refusalOf } from './consent';
import { verifyCommand } from './panel';
import type { RunAgain } from './presenter';
import { createRunner, type Runner } from './runner';
import { createRunScheduler, type RunOptions } from './runs';
import { saveForFinding } from './save';
import { createSquiggles } from './squiggles';
import { type RunKind, runFileCommand, runKinds, type ToolName, toolNames, tools } from './tools';
import { builtInItemId, childrenOf, createTree, isFileBacked, rootOf, toolOf, withDescendants } from './tree';

const commandIdsByTool = {
  race: { files: 'netsplit.race', unwritten: 'netsplit.raceFromTests', show: showRaceCommand },
  drill: { files: 'netsplit.drill', unwritten: 'netsplit.drillApplication', show: showDrillCommand },
  twoNodes: { unwritten: 'netsplit.drillFromTests', show: showTwoNodesCommand },
} as const;

const showResultCommandFor = (tool: ToolName): Command => ({
  title: `Show the result of this ${tool}`,
  command: commandIdsByTool[tool].show,
});

export interface Lab extends Disposable {
  /** Runs a drill file as the Testing view does, or tells the user why it cannot. */
  runDrillFile(file: Uri, options: RunOptions): Promise<void>;
}

export function registerLab(
  context: ExtensionContext,
  client: BaseLanguageClient,
  cli: LabCli | undefined,
  confirmed: ConfirmedFindingFilter,
): Lab {
  const reproducing = commands.registerCommand(reproduceCommand, async (file: ReproduceArguments) => void (await saveForFinding(file)));
  const choosing = commands.registerCommand('netsplit.testOnRealNodes', () => chooseLabCommand(cli));
  const { parts, runDrillFile } = cli
    ? registerRuns(context, client, cli, confirmed)
    : { parts: registerBrowserStubs(), runDrillFile: async () => void canRun(undefined, 'drill') };
  return { runDrillFile, dispose: () => Disposable.from(reproducing, choosing, ...parts).dispose() };
}

/** *Test on Real Nodes…*. Where nothing can run, the list says why before the user chooses. */
async function chooseLabCommand(cli: LabCli | undefined): Promise<void> {
  const placeHolder = refusalOf(cli)?.message ?? 'Choose a test. Netsplit needs Elixir, and asks before it first runs your code.';
  const chosen = await window.showQuickPick(labChoices, { title: 'Test on Real Nodes', placeHolder, matchOnDetail: true });
  if (chosen) await commands.executeCommand(chosen.command);
}

/** Registers the commands for the browser, where they explain that nothing can run. Race and drill files can still be written. */
function registerBrowserStubs(): readonly Disposable[] {
  return [
    ...runKinds.flatMap((tool) =>
      Object.values(commandIdsByTool[tool]).map((id) => commands.registerCommand(id, () => canRun(undefined, tool))),
    ),
    commands.registerCommand(
      drillFindingCommand,
      async (file: ReproduceArguments) => (await saveForFinding(file)) && canRun(undefined, 'drill'),
    ),
    ...[verifyCommand, runFileCommand].map((id) => commands.registerCommand(id, () => canRun(undefined))),
    commands.registerCommand(openHistoryCommand, () => {
      void window.showErrorMessage('A browser cannot draw a drill history. Open it on a desktop or in a codespace.');
    }),
  ];
}

function registerRuns(
  context: ExtensionContext,
  client: BaseLanguageClient,
  cli: LabCli,
  confirmed: ConfirmedFindingFilter,
): Pick<Lab, 'runDrillFile'> & { readonly parts: readonly Disposable[] } {
  const controller = tests.createTestController('netsplit', 'Netsplit');
  const projects = () => childrenOf(controller.items);
  const allItems = () => projects().flatMap(withDescendants);
  const itemWith = (id: string) => allItems().find((item) => item.id === id);
  const entriesOf = (tool: ToolName) => projects().flatMap(({ children }) => childrenOf(children).filter((item) => toolOf(item) === tool));
  const tree = createTree(controller, client, cli, () => {
    const ids = new Set(allItems().map(({ id }) => id));
    for (const runner of Object.values(runners)) runner.forget((id) => !ids.has(id));
    for (const tool of toolNames) {
      // These context keys control the Testing view's menu.
      void commands.executeCommand('setContext', `netsplit.${tool}.isOffered`, entriesOf(tool).length > 0);
      void commands.executeCommand('setContext', `netsplit.${tool}.hasFiles`, entriesOf(tool).some(isFileBacked));
    }
  });
  const settledItemWith = (id: string) => tree.settled().then(() => itemWith(id));
  const drills = createDrillPresenter(context, client, runAgain('drill'));
  const confirmCalls = createExploreConsent(context.workspaceState, cli);
  const races = createRacePanel(context, ({ item, scenario }) => runAgain('race')(item, scenario.name));
  const raceSquiggles = createSquiggles<ShownRace>('race', {
    commandsOf: ({ failure }) => [...(failure?.severity === 'info' ? [] : [findFixAction]), showResultCommandFor('race')],
    confirmed,
  });
  const storeSquiggles = createSquiggles<ShownRace>('twoNodes', {
    commandsOf: ({ failure }) => [
      ...(failure?.store?.hasEdit ? [findFixAction] : []),
      { title: 'Show the steps on two nodes', command: showTwoNodesCommand },
    ],
  });
  const runners: Readonly<Record<RunKind, Runner>> = {
    twoNodes: createRunner(createRacePresenter('twoNodes', races), storeSquiggles, cli, tree, confirmCalls),
    race: createRunner(createRacePresenter('race', races), raceSquiggles, cli, tree, confirmCalls),
    drill: createRunner(drills, createSquiggles('drill', { commandsOf: () => [showResultCommandFor('drill')] }), cli, tree, confirmCalls),
  };
  const { runChosen, inTurn } = createRunScheduler({ context, cli, controller, tree, runners });

  function runFound(tool: ToolName, id: string, otherwise: string, options: RunOptions): Promise<void> {
    const choose = async () => {
      // List the item if it is hidden. For example, a library has no Explore item, but its drill's page can request one.
      if (!itemWith(id)) await tree.offer(id);
      const found = itemWith(id);
      if (!found) void window.showErrorMessage(otherwise);
      return found && [found];
    };
    return runChosen(tool, choose, options);
  }

  function runAgain(tool: ToolName): RunAgain {
    return (item, name, deploy) => runFound(tool, item, `“${name}” is no longer in the Testing view. Start a run from there.`, { deploy });
  }

  async function chooseFiles(tool: ToolName): Promise<readonly TestItem[] | undefined> {
    const files = entriesOf(tool).filter(isFileBacked);
    if (files.length > 0) return files;
    void window.showInformationMessage(`There are no ${tool} files in test/netsplit. ${tools[tool].withoutFiles}`);
    return undefined;
  }

  async function chooseInProject(tool: RunKind): Promise<readonly TestItem[] | undefined> {
    const { kind } = tools[tool].unwritten;
    const chosen = await chooseAmong(tree.mixProjects().map((project) => ({ ...project, description: project.obstacles[kind] ?? '' })));
    if (!chosen) return undefined;
    // Like `netsplit drill`, prefer the project's drill files if it has any.
    const files = entriesOf('drill').filter((item) => isFileBacked(item) && `${rootOf(item)}` === `${chosen.root}`);
    if (tool === 'drill' && files.length > 0) return files;
    const id = builtInItemId(kind, chosen.root);
    if (!itemWith(id)) {
      // The files do not show computed configuration, so let the user override it.
      const why = `Judging by its files, ${chosen.label} ${chosen.description}. ${tools[tool].instead}`;
      if (!(await window.showWarningMessage(why, 'Run Anyway'))) return undefined;
      await tree.offer(id);
    }
    const item = itemWith(id);
    return item && [item];
  }

  async function drillFinding(file: ReproduceArguments): Promise<void> {
    // The question comes first, so that *Cancel* leaves no file behind.
    const uri = Uri.parse(file.uri, true);
    await tree.settled();
    const around = tree.mixProjects().filter(({ root }) => pathWithin(root, uri) !== undefined);
    const project = hasTodo(file.text) || refusalOf(cli) ? undefined : await chooseAmong(around, uri);
    if (project && !(await agreesToRun(context, cli, 'drill', project.root))) return;
    const saved = await saveForFinding(file);
    if (!saved) return;
    if (saved.hasPlaceholder) return void window.showInformationMessage('Replace each TODO, then run the drill with the button beside it.');
    await runFile(saved.uri);
  }

  function runFile(file: Uri, options: RunOptions = {}): Promise<void> {
    const tool = file.path.endsWith('.race.exs') ? 'race' : 'drill';
    const why = `The ${tool} file is not in a Mix project of this workspace. If it still exists, open its project’s folder to run it.`;
    return runFound(tool, `file ${file}`, why, options);
  }

  const parts = [
    tree,
    ...Object.values(runners),
    controller,
    registerFixes({
      context,
      cli,
      pages: races,
      squigglesOf: ({ isTwoNodes }) => (isTwoNodes ? storeSquiggles : raceSquiggles),
      inTurn,
      itemWith: settledItemWith,
    }),
    registerVerify({ context, cli, controller, tree, runners, inTurn, itemWith: settledItemWith }),
    ...toolNames.map((tool) => commands.registerCommand(commandIdsByTool[tool].files, () => runChosen(tool, () => chooseFiles(tool)))),
    ...runKinds.map((tool) =>
      commands.registerCommand(commandIdsByTool[tool].unwritten, () => runChosen(tool, () => chooseInProject(tool))),
    ),
    commands.registerCommand(drillFindingCommand, drillFinding),
    commands.registerCommand(runFileCommand, (file: Uri) => runFile(file)),
    commands.registerCommand(openHistoryCommand, async (file?: unknown) => {
      await tree.settled();
      await openHistory(
        cli,
        drills,
        tree.mixProjects().map(({ root }) => root),
        file,
      );
    }),
  ];
  return { parts, runDrillFile: runFile };
}
