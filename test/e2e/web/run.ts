/** Tests the extension in a web worker, where there are no Node APIs and files are read through VS Code. */
import {
  type CodeAction,
  type CompletionList,
  commands,
  env,
  extensions,
  languages,
  Position,
  type SemanticTokens,
  type SnippetString,
  UIKind,
  Uri,
  window,
  workspace,
} from 'vscode';
import { semanticTokenTypes } from '../../../core/workspace/protocol';
import { fix, fixedVotes, quorum, votes, votesFindings } from '../suite/texts';
import { assertJsonEqual, until } from './expect';

/** The outcome of one test. `error` is absent if it passed. */
export interface Result {
  readonly title: string;
  readonly error?: string;
}

const folder = Uri.from({ scheme: 'tmp', path: '/shop' });
const file = Uri.joinPath(folder, 'lib/votes.ex');
const configuration = Uri.joinPath(folder, '.netsplit.json');

const election = `defmodule Depot.Standby do
  use GenServer

  def start_link(leader), do: GenServer.start_link(__MODULE__, leader, name: __MODULE__)

  @impl true
  def init(leader) do
    :ok = :net_kernel.monitor_nodes(true)
    {:ok, %{leader: leader}}
  end

  @impl true
  def handle_info({:nodedown, down}, state) do
    if down == state.leader do
      {:noreply, %{state | leader: node()}}
    else
      {:noreply, state}
    end
  end

  def handle_info(_message, state), do: {:noreply, state}
end
`;

const tests: Readonly<Record<string, () => Promise<void>>> = {
  async 'the tests run in a browser, on a virtual file system'() {
    assertJsonEqual(env.uiKind, UIKind.Web);
    assertJsonEqual(env.remoteName ?? 'none', 'none');
    assertJsonEqual(
      workspace.workspaceFolders?.map(({ uri }) => uri.toString()),
      [folder.toString()],
    );
  },

  async 'an opened file has its findings'() {
    await write(file, votes);
    await window.showTextDocument(file);
    await until('findings', () => findings(file), votesFindings);
    assertJsonEqual(extensions.getExtension('netsplit.netsplit')?.isActive, true);
  },

  async 'the configuration of the folder is read through VS Code'() {
    await write(configuration, `{ "rules": { "${quorum}": "off" } }`);
    await until('findings', () => findings(file), []);
    await workspace.fs.delete(configuration);
    await until('findings', () => findings(file), votesFindings);
  },

  async 'quick fixes edit the text and clear the findings'() {
    const document = await workspace.openTextDocument(file);
    for (const line of [1, 2]) {
      const actions = await commands.executeCommand<CodeAction[]>('vscode.executeCodeActionProvider', file, document.lineAt(line).range);
      const action = actions.find(({ title }) => title === fix);
      if (!action?.edit) throw new Error(`There is no fix in ${actions.map(({ title }) => title).join(', ')}`);
      await workspace.applyEdit(action.edit);
    }
    assertJsonEqual(document.getText(), fixedVotes);
    await until('findings', () => findings(file), []);
  },

  async 'semantic tokens mark defmodule as a keyword'() {
    const tokens = await commands.executeCommand<SemanticTokens>('vscode.provideDocumentSemanticTokens', file);
    assertJsonEqual([...tokens.data.slice(0, 4)], [0, 0, 'defmodule'.length, semanticTokenTypes.indexOf('keyword')]);
  },

  async 'a long edit is previewed and applied, even in an untitled document'() {
    const document = await workspace.openTextDocument({ language: 'elixir', content: election });
    await window.showTextDocument(document);
    await until('a finding', () => findings(document.uri).length > 0, true);
    const range = languages.getDiagnostics(document.uri)[0]?.range;
    const [action] = await commands.executeCommand<CodeAction[]>('vscode.executeCodeActionProvider', document.uri, range);
    await commands.executeCommand(action?.command?.command ?? '', ...(action?.command?.arguments ?? []));
    await until('the preview', () => window.tabGroups.activeTabGroup.activeTab?.label, 'Proposed Changes');
    assertJsonEqual(document.getText(), election);
    await commands.executeCommand('netsplit.applyProposedChanges');
    await until('the edit', () => document.getText().includes('defp cluster_size'), true);
    await commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
  },

  async 'a rule is explained'() {
    await commands.executeCommand('netsplit.explainRule', quorum);
    await until('the page', () => window.tabGroups.all.some(({ tabs }) => tabs.some(({ label }) => label.includes(`${quorum}.md`))), true);
  },

  async 'a log is diagnosed with the project'() {
    const log = Uri.joinPath(folder, 'app.log');
    await write(Uri.joinPath(folder, 'mix.exs'), 'defmodule Shop.MixProject do\n  def project, do: [app: :shop]\nend\n');
    await write(log, '** System NOT running to use fully qualified hostnames **\n');
    await commands.executeCommand('netsplit.diagnose', log);
    await until('the page', () => window.tabGroups.all.some(({ tabs }) => tabs.some(({ label }) => label === 'Cluster Diagnosis')), true);
    await workspace.fs.delete(Uri.joinPath(folder, 'mix.exs'));
  },

  async 'a snippet completes once, with the name from mix.exs'() {
    const [mix, runtime] = [Uri.joinPath(folder, 'mix.exs'), Uri.joinPath(folder, 'config/runtime.exs')];
    await write(mix, 'defmodule Kiosk.MixProject do\n  def project, do: [app: :kiosk]\nend\n');
    await write(runtime, 'ra-');
    await workspace.openTextDocument(runtime);
    const { items } = await commands.executeCommand<CompletionList>('vscode.executeCompletionItemProvider', runtime, new Position(0, 3));
    assertJsonEqual(
      items.map(({ insertText }) => (insertText as SnippetString).value.includes(':Kiosk.Raft}')),
      [true],
    );
    await workspace.fs.delete(mix);
  },

  async 'the server is restarted'() {
    const other = Uri.joinPath(folder, 'lib/other.ex');
    await write(other, votes);
    await window.showTextDocument(other);
    await until('findings', () => findings(other), votesFindings);
    const counts: number[] = [];
    const watching = languages.onDidChangeDiagnostics(() => counts.push(findings(other).length));
    await commands.executeCommand('netsplit.restartServer');
    await until('findings to go and to come back', () => counts.includes(0) && counts.at(-1) === votesFindings.length, true);
    watching.dispose();
  },

  async 'races are refused'() {
    assertJsonEqual(await commands.executeCommand('netsplit.race'), false);
  },
};

declare const location: { readonly origin: string };
declare function fetch(url: string, options: { readonly method: string; readonly body: string }): Promise<unknown>;

/** Runs all tests and posts their results to the test's web server. */
export async function run(): Promise<void> {
  const results: Result[] = [];
  for (const [title, body] of Object.entries(tests)) {
    try {
      await body();
      results.push({ title });
    } catch (error) {
      results.push({ title, error: error instanceof Error ? (error.stack ?? error.message) : String(error) });
    }
  }
  const { extensionUri } = extensions.getExtension('netsplit.netsplit') ?? { extensionUri: Uri.parse(location.origin) };
  await fetch(`http://${extensionUri.authority}/results`, { method: 'POST', body: JSON.stringify(results) });
}

async function write(uri: Uri, text: string): Promise<void> {
  await workspace.fs.writeFile(uri, new TextEncoder().encode(text));
}

/** Returns the document's findings as sorted "LINE RULE" strings, with 1-based lines. */
function findings(uri: Uri): readonly string[] {
  const own = languages.getDiagnostics(uri).filter(({ source }) => source === 'netsplit');
  return own.map(({ range, code }) => `${range.start.line + 1} ${typeof code === 'object' ? code.value : code}`).sort();
}
