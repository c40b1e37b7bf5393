/** Hosts the webviews of the design wizard and the simulator. This module does their file access, and gets the code for a project. */

import { commands, type ExtensionContext, type Uri, ViewColumn, type WebviewPanel, window } from 'vscode';
import type { ProjectFacts } from '../../../design/code/types';
import { decide } from '../../../design/decide/decide';
import { readSituation } from '../../../design/decide/situation';
import type { Situation } from '../../../design/decide/types';
import { titleOf } from '../../../design/show/report';
import { toFile } from '../../../design/simulate/file/format';
import { scenarioOfDecision } from '../../../design/simulate/scenario-for';
import type { Scenario } from '../../../design/simulate/types';
import { createOutbox, isAcknowledgement } from '../../webview/delivery';
import { isRecord, isToExtension, type Reopened, type ToExtension, type ToPage } from '../../webview/messages';
import { showDrillCommand } from '../drill/presenter';
import type { Lab } from '../lab/lab';
import { onDidChangeFiles } from '../ui/freshness';
import { showOutcome } from '../ui/outcome';
import { copyToClipboard, loadPage } from '../ui/panels';
import type { Outcome } from '../workspace/knowledge-base';
import { onlyProject } from '../workspace/projects';
import { codeFor } from './analysis';
import { previewGeneratedFiles } from './code';
import { parseProjectUri, projectOf } from './project';
import { saveDecision } from './save';
import { createTrials, type Trials } from './trials';

type PageKind = 'design' | 'simulator';

const titles: Readonly<Record<PageKind, string>> = { design: 'CAP Design Wizard', simulator: 'Partition Simulator' };

/** How long after an edit a visible page learns that its test is out of date. */
const markDelayMs = 500;

const viewType = (kind: PageKind): string => `netsplit.${kind}`;

interface Page {
  readonly panel: WebviewPanel;
  isClosed: boolean;
  /** Aborted, and replaced, when an answer changes. */
  answers: AbortController;
  tell(message: ToPage): void;
}

/** There is at most one simulator panel, whereas each decision gets its own design panel. */
let simulator: Page | undefined;

/** Shared by all design panels, because a run may outlive its panel. Set on activation. */
let trials: Trials;

/** Opens a design page prefilled with `answers`. `root` is the folder of the Mix project, if known. */
export function openDesignPage(context: ExtensionContext, answers: Situation, root?: Uri, reopened?: Reopened): void {
  const page = openPagePanel(context, 'design', root);
  // Set the title here: when several panels open together, only the last one loads and can name itself.
  if (answers.kind !== undefined) setTabTitle(page.panel, titleOf(answers));
  page.tell({ type: 'answers', answers, ...reopened, ...(root && { root: root.toString() }) });
}

/** Opens the simulator, and loads `scenario` if given. */
export function openSimulator(context: ExtensionContext, scenario?: Scenario): void {
  simulator ??= openPagePanel(context, 'simulator');
  simulator.panel.reveal();
  if (scenario !== undefined) simulator.tell({ type: 'simulation', scenario: toFile(scenario) });
}

/** Restores the panels after a window reload. Each webview reads its own saved state. */
export function registerDesignPage(context: ExtensionContext, lab: Lab): void {
  trials = createTrials(context.workspaceState, lab);
  for (const kind of ['design', 'simulator'] as const) {
    const deserializeWebviewPanel = async (panel: WebviewPanel, state: unknown) =>
      void attachPageToPanel(context, kind, panel, parseProjectUri(isRecord(state) && state.root));
    context.subscriptions.push(window.registerWebviewPanelSerializer(viewType(kind), { deserializeWebviewPanel }));
  }
}

function openPagePanel(context: ExtensionContext, kind: PageKind, root?: Uri): Page {
  return attachPageToPanel(context, kind, window.createWebviewPanel(viewType(kind), titles[kind], ViewColumn.Active), root);
}

function attachPageToPanel(context: ExtensionContext, kind: PageKind, panel: WebviewPanel, root: Uri | undefined): Page {
  const { webview } = panel;
  const post = (message: ToPage) => void webview.postMessage(message);
  const outbox = createOutbox(post);
  const page: Page = { panel, isClosed: false, answers: new AbortController(), tell: outbox.send };
  const showTrials = async () => {
    const folder = root ?? (await onlyProject());
    const list = folder ? await trials.list(folder) : [];
    if (!page.isClosed) post({ type: 'trials', trials: list });
  };
  let marking: ReturnType<typeof setTimeout> | undefined;
  let reading: Promise<ProjectFacts> | undefined;
  const showCode = async (id: string, answers: unknown) => {
    const code = await codeFor(readSituation(answers).situation, await (reading ?? projectOf(root)));
    if (!page.isClosed) post({ type: 'code', id, code });
  };
  const showProject = async () => {
    const own = projectOf(root);
    reading = own;
    const project = await own;
    if (reading !== own) return void (await reading);
    post({ type: 'project', project: { ...project, files: [...project.files] } });
    await showTrials();
  };
  const subscriptions = [
    webview.onDidReceiveMessage(async (message: unknown) => {
      if (isAcknowledgement(message)) return outbox.acknowledge(message);
      if (!isToExtension(message)) return;
      if (message.type === 'name') return setTabTitle(panel, message.text);
      if (message.type === 'plan') return showCode(message.id, message.answers);
      if (message.type !== 'ready') return showOutcome(await handlePageMessage(message, context, page, root));
      try {
        if (kind === 'design') await showProject();
      } finally {
        outbox.resend();
      }
    }),
    // Reread the project when the panel becomes active: the user may have changed it meanwhile.
    panel.onDidChangeViewState(() => void (kind === 'design' && panel.active && showProject())),
    trials.onDidChange(() => void (kind === 'design' && showTrials())),
    onDidChangeFiles(() => {
      clearTimeout(marking);
      if (kind === 'design' && panel.visible) marking = setTimeout(showTrials, markDelayMs);
    }),
    panel.onDidDispose(() => {
      page.isClosed = true;
      if (simulator === page) simulator = undefined;
      for (const one of subscriptions) one.dispose();
    }),
  ];
  if (kind === 'simulator') {
    simulator = page;
    panel.title = titles.simulator;
  }
  loadPage(context, webview, kind);
  return page;
}

/** Sets the tab's title. VS Code keeps it across a reload, even if the panel stays in the background. */
function setTabTitle(panel: WebviewPanel, decision: string): void {
  panel.title = decision === '' ? titles.design : `Design: ${decision.replace(/\s+/g, ' ').trim()}`;
}

/** Handles a message from the webview. Returns the outcome to show the user, if any. */
async function handlePageMessage(
  message: Exclude<ToExtension, { type: 'ready' | 'name' | 'plan' }>,
  context: ExtensionContext,
  page: Page,
  root: Uri | undefined,
): Promise<Outcome | undefined> {
  try {
    switch (message.type) {
      case 'copy':
        await copyToClipboard(message.text);
        return undefined;
      case 'answered':
        page.answers.abort();
        page.answers = new AbortController();
        return undefined;
      case 'create-files': {
        const { situation } = readSituation(message.answers);
        const accept = (folder: Uri, path: string) => {
          if (page.isClosed) openDesignPage(context, situation, folder);
          else page.panel.reveal();
          return trials.start(folder, path);
        };
        const offer = { add: trials.add, accept };
        return await previewGeneratedFiles(decide(situation), context.workspaceState, offer, page.answers.signal, root).finally(
          () => page.isClosed || page.tell({ type: 'prepared' }),
        );
      }
      case 'start-trial':
      case 'cancel-trial': {
        const folder = root ?? (await onlyProject());
        if (folder) await trials[message.type === 'start-trial' ? 'start' : 'cancel'](folder, message.text);
        return undefined;
      }
      case 'take-trial-step': {
        const folder = root ?? (await onlyProject());
        if (folder) await trials.takeStep(folder, message.text, String(message.button));
        return undefined;
      }
      case 'show-drill':
        return void (await commands.executeCommand(showDrillCommand, { id: message.text }));
      case 'show-output':
        return void (await commands.executeCommand('testing.showMostRecentOutput'));
      case 'save': {
        const update = (origin: string) => page.isClosed || page.tell({ type: 'origin', origin });
        return await saveDecision(decide(readSituation(message.answers).situation), context.workspaceState, root, {
          read: message.origin,
          update,
        });
      }
      case 'open':
        openDesignPage(context, readSituation(message.answers).situation, root);
        return undefined;
      case 'simulate': {
        openSimulator(context, scenarioOfDecision(decide(readSituation(message.answers).situation)));
        return undefined;
      }
    }
  } catch (error) {
    return { done: false, text: error instanceof Error ? error.message : String(error) };
  }
}
