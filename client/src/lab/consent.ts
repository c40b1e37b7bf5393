/** Checks whether the editor may run a project's code: it must be on disk, in a trusted workspace, and confirmed once by the user. */
import {
  CancellationError,
  type CancellationToken,
  commands,
  type ExtensionContext,
  ProgressLocation,
  type Uri,
  window,
  workspace,
} from 'vscode';
import { variablesOf, verifyVariables } from '../../../core/lab/variables';
import { joinWithAnd } from '../../../core/text/words';
import { verifyArguments } from '../verify/settings';
import { describeProposal, listWith, type Proposal } from './blocked';
import type { Invocation, LabCli } from './cli';
import { type Settings, settingsOf } from './settings';
import { type RunKind, type Tool, tools } from './tools';

interface Refusal {
  readonly message: string;
  /** Whether trusting the workspace removes the obstacle. */
  readonly needsTrust?: true;
}

/** Why this window cannot run the project's code, or undefined if it can. The message starts with `subject`, a plural. */
export function refusalOf(cli: LabCli | undefined, subject = 'Races and drills'): Refusal | undefined {
  const folders = workspace.workspaceFolders ?? [];
  const refuse = (why: string): Refusal => ({ message: `${subject} run your application with Elixir, ${why}` });
  if (!cli) return refuse('which a browser cannot start. Open the project on a desktop or in a codespace.');
  if (cli.isOnWindows) return refuse('and do not support Windows. Open the project in WSL.');
  if (folders.length === 0) return refuse('so they need a Mix project. Open its folder.');
  if (folders.every(({ uri }) => uri.scheme !== 'file'))
    return refuse('which cannot read a virtual workspace. Clone the project, and open its folder.');
  if (workspace.isTrusted) return undefined;
  return { message: `${subject} run your application, so they need a trusted workspace.`, needsTrust: true };
}

/** Whether races and drills can run in this window. If not, shows the reason. */
export function canRun(cli: LabCli | undefined, tool?: RunKind): boolean {
  return canRunApplication(cli, tool && tools[tool].plural);
}

export function canRunApplication(cli: LabCli | undefined, subject: string | undefined): boolean {
  const refusal = refusalOf(cli, subject);
  if (!refusal) return true;
  void window
    .showErrorMessage(refusal.message, ...(refusal.needsTrust ? ['Manage Workspace Trust'] : []))
    .then((choice) => choice && commands.executeCommand('workbench.trust.manage'));
  return false;
}

function readSettings(tool: RunKind, root: Uri, proposal: Proposal | undefined): Settings & Pick<Invocation, 'env'> {
  const settings = workspace.getConfiguration('netsplit', root);
  // A two-node test run uses `race.env`, because races run the same tests.
  const env = variablesOf(settings.get(tool === 'drill' ? 'drill.env' : 'race.env'));
  const read = (setting: string): unknown => {
    const added = proposal?.get(setting);
    return added ? listWith(root, setting, added) : settings.get(setting);
  };
  return { ...settingsOf(tool, read), env };
}

/** Asks the user, once, for consent to run the project. Returns the CLI invocation, or undefined if they decline or cancel. */
export function confirmRun(
  context: ExtensionContext,
  cli: LabCli,
  tool: RunKind,
  root: Uri,
  token?: CancellationToken,
  proposal?: Proposal,
): Promise<Invocation | undefined> {
  return prepare(context, cli, root, questionOf(tool, root, proposal), token);
}

/** Asks the question of `confirmRun` early, for a command that writes a file before its run. */
export const agreesToRun = (context: ExtensionContext, cli: LabCli, tool: RunKind, root: Uri): Promise<boolean> =>
  askOnce(context, cli, root, questionOf(tool, root, undefined));

function questionOf(tool: RunKind, root: Uri, proposal: Proposal | undefined): ConsentQuestion {
  return { ...tools[tool], ...readSettings(tool, root, proposal), proposal, name: tool, tool: tool === 'race' ? tool : 'drill' };
}

/** Verifying has its own confirmation, because it also runs the tests and the code of a commit. */
export async function confirmVerify(
  context: ExtensionContext,
  cli: LabCli,
  used: readonly RunKind[],
  root: Uri,
  proposal?: Proposal,
): Promise<Invocation | undefined> {
  const asked = verifyQuestionOf(used, root, proposal);
  return asked && prepare(context, cli, root, asked);
}

/** Asks the question of `confirmVerify` early, before a file is written for the run. */
export async function agreesToVerify(context: ExtensionContext, cli: LabCli, used: readonly RunKind[], root: Uri): Promise<boolean> {
  const asked = verifyQuestionOf(used, root, undefined);
  return asked !== undefined && askOnce(context, cli, root, asked);
}

/** Returns undefined after showing why the settings cannot be combined. */
function verifyQuestionOf(used: readonly RunKind[], root: Uri, proposal: Proposal | undefined): ConsentQuestion | undefined {
  const settings = { race: readSettings('race', root, proposal), drill: readSettings('drill', root, proposal) };
  const variables = verifyVariables(
    used.filter((tool) => tool !== 'twoNodes'),
    { race: settings.race.env, drill: settings.drill.env },
  );
  if ('conflict' in variables) {
    void window.showErrorMessage(
      `${variables.conflict} differs between netsplit.race.env and netsplit.drill.env, so races and drills cannot be verified together. Choose “Verify my fix” on the page of a failure.`,
    );
    return undefined;
  }
  const args = verifyArguments(used.flatMap((tool) => readSettings(tool, root, proposal).args));
  const parts = { race: ['your races'], drill: ['your drills', 'the default scenarios'], twoNodes: ['your tests on two nodes'] };
  const runs = used.flatMap((tool) => parts[tool]);
  return {
    name: `verify.${used.join('.')}`,
    tool: 'verify',
    question: 'Run your application on real nodes, before and after your change?',
    mixEnv: used.includes('drill') ? 'dev and test' : 'test',
    effect: `both as committed and as it is now, and run ${joinWithAnd([...runs, 'mix test'])} on local nodes.`,
    described: args.length > 0 ? [`Arguments from the settings: ${args.join(' ')}`] : [],
    args,
    env: variables.env,
    proposal,
  };
}

interface ConsentQuestion extends Settings, Pick<Invocation, 'tool' | 'env'>, Pick<Tool, 'question' | 'effect' | 'mixEnv'> {
  /** Part of the key under which the user's consent is stored. */
  readonly name: string;
  /** It is part of the arguments already, and is saved when the run has ended. */
  readonly proposal: Proposal | undefined;
}

/** Shows the consent dialog, unless the user has already accepted it for this project with the same environment and arguments. */
async function askOnce({ workspaceState }: ExtensionContext, cli: LabCli, root: Uri, asked: ConsentQuestion): Promise<boolean> {
  const { name, question, effect, args, described, env } = asked;
  const mixEnv = (env.MIX_ENV ?? cli.mixEnv) || asked.mixEnv;
  const key = `${name}.confirmed:${root}`;
  // The values may be secrets, so only their hash is stored. A consent without `shell` did not cover the shell's variables.
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(JSON.stringify([mixEnv, args, env, 'shell'])));
  const terms = new Uint32Array(hash).join();
  if (workspaceState.get(key) !== terms) {
    const detail = [
      `Netsplit will compile the Mix project in ${root.fsPath} with MIX_ENV=${mixEnv}, ${effect}`,
      `Ecto Repos use a scratch database, and the project’s files are changed only in a copy. ${
        mixEnv.includes('test')
          ? 'In the test environment, services on this machine, such as Redis, are real.'
          : 'Services on this machine are blocked.'
      } Other machines, programs and writes outside the project are blocked, unless the settings allow them. NIFs, compilation, development tools and allowed programs are not fenced.`,
      ...(args.includes('--offline') ? ['After its boot, a node also opens no connection and starts no program.'] : []),
      ...described,
      ...(asked.proposal ? [describeProposal(root)] : []),
      ...(Object.keys(env).length > 0 ? [`Variables from the settings: ${Object.keys(env).join(', ')}`] : []),
      'The run gets your shell’s variables, such as direnv’s. You are asked once for this project and these settings.',
    ].join('\n\n');
    if (!(await window.showWarningMessage(question, { modal: true, detail }, 'Run'))) return false;
    await workspaceState.update(key, terms);
  }
  return true;
}

async function prepare(
  context: ExtensionContext,
  cli: LabCli,
  root: Uri,
  asked: ConsentQuestion,
  token?: CancellationToken,
): Promise<Invocation | undefined> {
  if (!(await askOnce(context, cli, root, asked))) return undefined;
  const { tool, args, env } = asked;
  try {
    const progress = { location: ProgressLocation.Window, title: 'Reading your shell’s variables: waiting for its prompt' };
    const shell = await window.withProgress(progress, (_, progressToken) => cli.environment(root, token ?? progressToken));
    return { tool, cwd: root.fsPath, args, env, shell };
  } catch (error) {
    if (!(error instanceof CancellationError)) void window.showErrorMessage((error as Error).message);
    return undefined;
  }
}
