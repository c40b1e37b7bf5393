/** The command that reviews the cluster of a project and shows the review as a page. */
import {
  commands,
  type Disposable,
  type ExtensionContext,
  env,
  ProgressLocation,
  Range,
  Uri,
  ViewColumn,
  type WebviewOptions,
  type WebviewPanel,
  window,
} from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { designCommand, explainCommand, type FileParams, type ProjectReview, reviewOfProject } from '../../core/workspace/protocol';
import { reviewPage } from '../webview/review/page';
import { reviewFilesCommand } from './chat/review-commands';
import { onDidChangeFiles, whyOutdated } from './ui/freshness';
import type { Basis } from './ui/outdated';
import { sendWithProgress } from './ui/request-progress';
import { chooseProject, mixFileIn } from './workspace/projects';

/** The command behind the page's source links. Opens a file at a one-based line. */
const openCommand = 'netsplit.openPlace';
const copyCommand = 'netsplit.copyCommand';
const pageCommands = {
  open: openCommand,
  explain: explainCommand,
  copy: copyCommand,
  check: 'netsplit.lintWorkspace',
  design: designCommand,
  twoNodes: 'netsplit.drillFromTests',
  reviewFiles: reviewFilesCommand,
};

const noReviewMessages = {
  noProject: 'No Mix project found: open a folder that has a mix.exs.',
  tooLarge: 'The project has more files than netsplit.maxFiles allows. Increase that setting to review it.',
} as const;

const viewType = 'netsplit.review';
const title = 'Cluster Review';
const options: WebviewOptions = { enableCommandUris: Object.values(pageCommands), localResourceRoots: [] };

/** The workspace state key of the file whose project was last reviewed, to restore the page after a window reload. */
const lastReviewedFileKey = 'netsplit.reviewed';

export function registerReview({ workspaceState }: ExtensionContext, client: BaseLanguageClient): Disposable {
  let panel: WebviewPanel | undefined;
  let basis: Basis<Uri> | undefined;

  /** The tab has the mark, because the page has no script, and drawing it again would close its sections. */
  function markTab(): void {
    if (panel) panel.title = basis && whyOutdated(basis) ? `${title} (out of date)` : title;
  }

  function adopt(opened: WebviewPanel): WebviewPanel {
    panel = opened;
    opened.onDidDispose(() => {
      panel = undefined;
    });
    return opened;
  }

  /** Creates the panel. It stays alive while hidden, so that expanded sections are still open when the user returns from a link. */
  const newPage = (): WebviewPanel =>
    adopt(
      window.createWebviewPanel(viewType, title, ViewColumn.Active, {
        ...options,
        enableFindWidget: true,
        retainContextWhenHidden: true,
      }),
    );

  async function deserializeWebviewPanel(restored: WebviewPanel): Promise<void> {
    restored.webview.options = options;
    adopt(restored);
    const file = workspaceState.get<string>(lastReviewedFileKey);
    try {
      if (file !== undefined) await show(Uri.parse(file, true));
    } finally {
      // Close the panel if the review could not be rebuilt, for example because the project is gone.
      if (restored.webview.html === '') restored.dispose();
    }
  }

  async function review(): Promise<void> {
    const root = await chooseProject();
    if (!root) void window.showInformationMessage(noReviewMessages.noProject);
    else if (root !== 'cancelled' && (await show(mixFileIn(root)))) panel?.reveal();
  }

  /** Reviews the file's project and renders the page. Returns false if cancelled or if no review is possible. */
  async function show(file: Uri): Promise<boolean> {
    const at = Date.now();
    const found = await window.withProgress(
      { location: ProgressLocation.Notification, title: 'Reviewing the cluster', cancellable: true },
      async (progress, token) => {
        const params: FileParams = { uri: file.toString() };
        try {
          const answer = await sendWithProgress<ProjectReview>(client, reviewOfProject, params, progress, token);
          return token.isCancellationRequested ? undefined : answer;
        } catch (error) {
          if (token.isCancellationRequested) return undefined;
          throw error;
        }
      },
    );
    if (!found) return false;
    if ('none' in found) {
      void window.showInformationMessage(noReviewMessages[found.none]);
      return false;
    }
    const root = Uri.parse(found.root, true);
    const page = panel ?? newPage();
    page.webview.html = reviewPage(found.review, {
      nonce: crypto.randomUUID(),
      commands: pageCommands,
      uriOf: (path) => Uri.joinPath(root, path).toString(),
    });
    basis = { roots: [root], at, kind: 'analysis' };
    markTab();
    await workspaceState.update(lastReviewedFileKey, file.toString());
    return true;
  }

  const registrations = [
    onDidChangeFiles(markTab),
    commands.registerCommand('netsplit.review', () => review()),
    window.registerWebviewPanelSerializer(viewType, { deserializeWebviewPanel }),
    commands.registerCommand(copyCommand, async (text: string) => {
      await env.clipboard.writeText(text);
      window.setStatusBarMessage('Copied.', 3000);
    }),
    commands.registerCommand(openCommand, (uri: string, line: number) =>
      window.showTextDocument(Uri.parse(uri, true), { selection: new Range(line - 1, 0, line - 1, 0) }),
    ),
  ];
  return { dispose: () => registrations.forEach((registration) => void registration.dispose()) };
}
