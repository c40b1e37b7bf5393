/** *Verify my fix*: runs `netsplit verify`, and shows its progress and its verdict on the page of the race or drill. */

import {
  CancellationTokenSource,
  commands,
  type Disposable,
  type ExtensionContext,
  ProgressLocation,
  type TestController,
  type TestItem,
  TestRunRequest,
  Uri,
  window,
} from 'vscode';
import type { RunView } from '../../../core/picture/view';
import { isShownDrill } from '../../webview/drill/messages';
import { isShownRace } from '../../webview/race/messages';
import { saveBeforeProof } from '../edits/before-reading';
import { offerToAllow, type Proposal, saveProposal } from '../lab/blocked';
import type { Blocked, Invocation, LabCli, LabEvent } from '../lab/cli';
import { canRun, confirmVerify } from '../lab/consent';
import { fileAndLineArgument } from '../lab/jobs';
import { verifyCommand } from '../lab/panel';
import { progressText } from '../lab/results';
import type { Runner } from '../lab/runner';
import type { RunScheduler } from '../lab/runs';
import { type RunKind, toolNames, tools } from '../lab/tools';
import { childrenOf, isFileBacked, projectOf, rootOf, type TestTree, toolOf, withDescendants } from '../lab/tree';
import { openLine } from '../ui/panels';
import { type FindTestItem, needsTwoNodes, targetsInProject, targetsOfPage } from './targets';
import { verificationOf } from './verdict';

interface VerifyDependencies extends Pick<RunScheduler, 'inTurn'> {
  readonly context: ExtensionContext;
  readonly cli: LabCli;
  readonly controller: TestController;
  readonly tree: TestTree;
  readonly runners: Readonly<Record<RunKind, Runner>>;
  readonly itemWith: FindTestItem;
}

interface Request {
  /** Files, races or drills of one project, or its tests on two nodes. */
  readonly targets: readonly TestItem[];
  readonly against: string;
  /** The id of the item whose failure the page shows. */
  readonly origin?: string | undefined;
}

/** Registers the command. Its argument is a failure's page data; without one, it verifies all race and drill files of a project. */
export function registerVerify(parts: VerifyDependencies): Disposable {
  return commands.registerCommand(verifyCommand, async (argument: unknown) => {
    if (!canRun(parts.cli)) return;
    await parts.tree.settled();
    const shown = isShownDrill(argument) || isShownRace(argument) ? argument : undefined;
    const targets = shown ? await targetsOfPage(parts, shown) : await targetsInProject(childrenOf(parts.controller.items));
    await verify(parts, { targets, against: 'HEAD', origin: shown?.item });
  });
}

async function verify(parts: VerifyDependencies, request: Request, proposal?: Proposal): Promise<void> {
  const { context, cli, controller, tree, runners, inTurn } = parts;
  const { targets, against, origin } = request;
  const [first] = targets;
  if (!first) return;
  const root = rootOf(first);
  const files = targets.filter(isFileBacked);
  const used: RunKind[] = toolNames.filter((tool) => files.some((item) => toolOf(item) === tool));
  if (needsTwoNodes(targets)) used.push('twoNodes');
  const settings = await confirmVerify(context, cli, used, root, proposal);
  if (!settings || !(await saveBeforeProof(root))) return;

  const name = `Verify my fix: ${targets.length === 1 ? first.label : projectOf(first).label}`;
  const cancellation = new CancellationTokenSource();
  const { token } = cancellation;
  const kind = isFileBacked(first) ? toolOf(first) : 'twoNodes';
  const page = runners[kind].track({ name, roots: [root], tab: tools[kind].tab, cancellation });
  // The test run holds the output, and lets the Testing view cancel too.
  const run = controller.createTestRun(new TestRunRequest(targets), name);
  run.token.onCancellationRequested(() => cancellation.cancel());
  const cancelWhileQueued = token.onCancellationRequested(() => page.end());
  const write = (text: string) => run.appendOutput(`${text}\n`.replace(/\r?\n/g, '\r\n'));

  function conclude(result: RunView | string): void {
    if (typeof result === 'string' || !result.comparison) {
      const why = typeof result === 'string' ? result : result.verdict;
      write(why);
      page.conclude({ text: `Could not verify: ${why}` });
      return;
    }
    const verification = verificationOf(result, result.comparison);
    write([result.verdict, ...verification.reasons.map(({ message }) => message)].join('\n  '));
    if (verification.verdict === 'fixed' && result.comparison.haveAllFilesPassed) {
      const passed = targets.flatMap(withDescendants);
      for (const item of passed) if (item.children.size === 0) run.passed(item);
      for (const tool of used) runners[tool].forget((id) => id === origin || passed.some((item) => item.id === id));
    }
    page.conclude({ text: result.verdict, verification }, (message, column) =>
      message.type === 'open-reason'
        ? openLine(Uri.joinPath(root, message.path), message.line, column)
        : (message.type === 'verify-again' ? verify : verifyAgainstOtherCommit)(parts, request),
    );
  }

  try {
    await inTurn(async () => {
      cancelWhileQueued.dispose();
      // Formatting on save may have moved the line of a target.
      await tree.settled();
      if (token.isCancellationRequested) return;
      const args = [
        ...files.map(fileAndLineArgument),
        ...(used.includes('twoNodes') ? ['--from-tests'] : []),
        `--against=${against}`,
        ...settings.args,
      ];
      const blocked: Blocked[] = [];
      const result = await runCli(cli, { ...settings, args }, cancellation, { report: page.report, write }, blocked);
      if (!token.isCancellationRequested) {
        conclude(result);
        await saveProposal(root, proposal);
      }
      void offerToAllow(blocked, page, (proposed) => verify(parts, request, proposed));
    });
  } finally {
    page.end();
    run.end();
  }
}

/** Returns the report, or an error message. Adds what the fence blocks to `blocked`. */
function runCli(
  cli: LabCli,
  invocation: Invocation,
  { token }: CancellationTokenSource,
  { report, write }: Readonly<Record<'report' | 'write', (text: string) => void>>,
  blocked: Blocked[],
): Thenable<RunView | string> {
  return window.withProgress({ location: ProgressLocation.Window, title: 'Verify' }, async (progress) => {
    let result: RunView | string = '';
    const tell = (message: string): void => {
      progress.report({ message });
      report(message);
    };
    const handle = (event: LabEvent): void => {
      if (event.type === 'message') write(event.text);
      if (event.type === 'message' && !event.isAnnouncement) tell(event.text);
      if (event.type === 'progress') tell(progressText(event));
      if (event.type === 'blocked' || event.type === 'refused') blocked.push(event);
      if (event.type === 'error') result = event.message;
      if (event.type === 'report') result = event.view;
    };
    tell('Starting');
    await cli.run(invocation, handle, token);
    return result;
  });
}

/** Asks for another base commit and verifies again. Needed once the fix is committed, because `HEAD` then no longer has the bug. */
async function verifyAgainstOtherCommit(parts: VerifyDependencies, request: Request): Promise<void> {
  const against = await window.showInputBox({
    title: 'Verify against another commit',
    prompt: 'A commit, branch or tag that still has the bug',
    value: `${request.against}~1`,
    ignoreFocusOut: true,
  });
  if (against?.trim()) await verify(parts, { ...request, against: against.trim() });
}
