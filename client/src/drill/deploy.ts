/** The questions of “Drill a deploy”: from which git ref, and with what traffic. */
import { type QuickPickItem, Uri, window, workspace } from 'vscode';
import type { LabCli } from '../lab/cli';

export interface Deploy {
  readonly from: string;
  readonly explores: boolean;
}

/** Whether the folder is in a git repository. Looks for `.git` instead of running git, since the workspace may be untrusted. */
export async function isInRepository(folder: Uri): Promise<boolean> {
  try {
    await workspace.fs.stat(Uri.joinPath(folder, '.git'));
    return true;
  } catch {
    const parent = Uri.joinPath(folder, '..');
    return parent.path !== folder.path && isInRepository(parent);
  }
}

type DeployChoice = QuickPickItem & Partial<Deploy>;

const trafficChoices: readonly DeployChoice[] = [
  { label: 'Without traffic', detail: 'Shows only what the nodes do by themselves.', explores: false },
  { label: 'With explored traffic', detail: 'Calls functions of your application, after you have confirmed them.', explores: true },
];

const refChoice = (from: string, description: string): DeployChoice => ({
  label: escapeIconSyntax(from),
  description: escapeIconSyntax(description),
  from,
});

/** Asks for the git ref and then the traffic, in one quick pick. Between two quick picks, an open webview would steal the focus. */
export async function askForDeploy(cli: LabCli, root: Uri, project: string): Promise<Deploy | undefined> {
  const refs = [
    refChoice('HEAD', 'The last commit'),
    ...(await cli.refsIn(root.fsPath)).map(({ name, subject }) => refChoice(name, subject)),
  ];
  const list = window.createQuickPick<DeployChoice>();
  list.title = `Drill a deploy of ${project}`;
  list.placeholder = 'Which version does the working tree replace? Pick or type a git ref.';
  list.ignoreFocusOut = true;
  list.items = refs;
  const typing = list.onDidChangeValue((value) => {
    const typed = value.trim();
    list.items = refs.some(({ from }) => from?.includes(typed)) ? refs : [{ ...refChoice(typed, 'Use this ref'), alwaysShow: true }];
  });
  return new Promise<Deploy | undefined>((resolve) => {
    list.onDidHide(() => resolve(undefined));
    list.onDidAccept(() => {
      const { from, explores } = list.selectedItems[0] ?? {};
      if (from === undefined) return;
      if (explores !== undefined) return resolve({ from, explores });
      typing.dispose();
      list.value = '';
      list.placeholder = `Which traffic during the deploy from ${from}?`;
      list.items = trafficChoices.map((choice) => ({ ...choice, from }));
    });
    list.show();
  }).finally(() => list.dispose());
}

const escapeIconSyntax = (text: string): string => text.replace(/\$\([\w~-]+\)/g, '\\$&');
