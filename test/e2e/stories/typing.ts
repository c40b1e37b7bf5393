/** Types key by key, to check that lines indent, that completion leaves ordinary Elixir alone and that snippet prefixes complete. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { folder, setFolderSettings, story, workbench } from '../window';

const pathOf = (name: string) => path.join(folder, 'lib/shop', name);

/** A line for each rule of indentation and of closing pairs. */
const typed = String.raw`defmodule A do
  @doc """
  ${'`a`'}'s
  """
  def a(<<n>>), do: %{n: [n]}
  def b(ra) do
    # to do
    fn c ->
      case c do
        ?" ->
          "a\"b?"
      end
    end
    if ra do
      ra
      |> d
    else
      nil
    end
  rescue
    _ -> nil
  end
end
`;

const step = story('typing', {
  settings: {},
  viewport: { width: 1000, height: 600 },
  empty: true,
  prepare() {
    for (const name of ['.vscode', 'config', 'lib/shop']) mkdirSync(path.join(folder, name), { recursive: true });
    for (const name of ['typed.ex', 'quote.ex', 'ledger.ex']) writeFileSync(pathOf(name), '');
    writeFileSync(path.join(folder, 'mix.exs'), 'defmodule Shop.MixProject do\n  def project, do: [app: :shop]\nend\n');
    writeFileSync(path.join(folder, 'config/runtime.exs'), 'import Config\n# range libclustered\n');
    writeFileSync(path.join(folder, '.vscode/settings.json'), '{}');
  },
});

const rows = () => workbench.completions().locator('.monaco-list-row');

async function save(name: string): Promise<void> {
  await workbench.page.keyboard.press('Control+s');
  await workbench.page.locator('.tab.active:not(.dirty)', { hasText: name }).waitFor();
}

/** Types without asking for completion, and waits until the snippet is the selected entry. */
async function typePrefix(keys: string, prefix = keys): Promise<void> {
  await workbench.page.keyboard.type(keys);
  await workbench.completions().locator('.monaco-list-row.focused', { hasText: prefix }).waitFor();
}

step('a module is saved as it was typed, and indented', async () => {
  const { keyboard } = workbench.page;
  // VS Code completes the words of open files with or without Netsplit.
  await setFolderSettings('No words', { 'editor.wordBasedSuggestions': 'off' });
  await workbench.open('typed.ex');
  for (const [index, line] of typed.trim().split(/\n */).entries()) {
    await keyboard.type(line);
    // Keywords have a colour once Netsplit is running.
    if (index === 0) await workbench.editor.locator('.view-line span span:not(.mtk1)', { hasText: 'defmodule' }).waitFor();
    // Outside a function, this word lists snippets, and Enter would take one.
    if (line === 'ra') {
      await keyboard.press('Control+Space');
      await workbench.completions().getByText('No suggestions').waitFor();
    }
    await keyboard.press('Enter');
  }
  await save('typed.ex');
  assert.equal(readFileSync(pathOf('typed.ex'), 'utf8'), typed);
});

step('a quote closes itself', async () => {
  await workbench.open('quote.ex');
  await workbench.page.keyboard.type('a = "b');
  await save('quote.ex');
  assert.equal(readFileSync(pathOf('quote.ex'), 'utf8'), 'a = "b"');
});

step('typing ra lists the ra-* snippets; continuing with rate dismisses them, and with ra-cl keeps them', async () => {
  const { keyboard } = workbench.page;
  await workbench.open('ledger.ex');
  await typePrefix('ra', 'ra-cluster');
  await keyboard.type('te\n');
  await save('ledger.ex');
  assert.equal(readFileSync(pathOf('ledger.ex'), 'utf8'), 'rate\n');
  await keyboard.press('Control+a');
  await keyboard.press('Delete');
  await typePrefix('ra-cl', 'ra-cluster');
  await keyboard.press('Enter');
  await workbench.line('defmodule Shop.Ledger do').waitFor();
  await save('ledger.ex');
  await workbench.run('View: Close All Editors');
});

step('ra-config is offered beside the words of the file, and configures the existing module', async () => {
  const { keyboard } = workbench.page;
  await setFolderSettings('Words', {});
  await workbench.open('runtime.exs');
  await keyboard.press('Control+End');
  await typePrefix('ra', 'ra-config');
  await keyboard.press('Enter');
  await workbench.tabStop().waitFor();
  await keyboard.press('Escape');
  await keyboard.press('Control+End');
  await workbench.line('config :shop, Shop.Ledger, nodes: ra_nodes').waitFor();
});

step('libcluster-topology is offered once, with the name from mix.exs', async () => {
  const { keyboard } = workbench.page;
  await keyboard.press('Control+End');
  await typePrefix('\nlibcluster-topology', 'libcluster-topology');
  assert.equal(await rows().filter({ hasText: 'libcluster-topology' }).count(), 1);
  await keyboard.press('Enter');
  await save('runtime.exs');
  assert.match(readFileSync(path.join(folder, 'config/runtime.exs'), 'utf8'), /node_basename: "shop"/);
});

step('an untitled file completes a prefix, and Insert Snippet lists the snippets', async () => {
  const { keyboard } = workbench.page;
  await workbench.run('File: New Untitled Text File');
  await workbench.page.locator('.monaco-editor.focused[data-uri^="untitled:"]').waitFor();
  await workbench.run('Change Language Mode');
  await workbench.page.getByPlaceholder('Select Language Mode').waitFor();
  await workbench.pick('Elixir');
  await workbench.page.locator('[id="status.editor.mode"]', { hasText: 'Elixir' }).waitFor();
  await typePrefix('libcluster-epmd');
  await keyboard.press('Enter');
  await workbench.line('strategy: Cluster.Strategy.Epmd').first().waitFor();
  await keyboard.press('Control+a');
  await workbench.run('Snippets: Insert Snippet');
  await workbench.page.getByPlaceholder('Select a snippet').waitFor();
  await workbench.pick('ra-machine');
  await workbench.line('@behaviour :ra_machine').waitFor();
  await workbench.run('View: Revert and Close Editor');
});
