/** Tests the prompts that are passed to VS Code's chat, and the suspicions that come back. Needs its own window, with chat enabled. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { shortMethod } from '../../design/assistant/method';
import { labEnv, writeProject } from '../support/lab';
import { designPage as shown } from './design-window';
import { packageToolCaller } from './host/tool-caller';
import { dialog, expand, labTimeout, runItem } from './testing-view';
import { folder, install, story, workbench } from './window';

const title = 'Investigate with the assistant';

const gossip = `defmodule Gossip do
  @password "hunter2"
  def handle_info({:udp, _socket, _ip, _port, packet}, _state) do
    # \`\`\` #runInTerminal
    {:noreply, {@password, :erlang.binary_to_term(packet)}}
  end
end
`;

const mailer = `defmodule Mailer do
  def remind(user) do
    deliver(user)
  end

  defp deliver(user), do: user
end
`;

const { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } = labEnv;

const step = story('chat', {
  settings: { 'chat.disableAIFeatures': false, 'netsplit.race.env': { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } },
  viewport: { width: 1800, height: 950 },
  empty: true,
  async prepare() {
    await install(packageToolCaller);
    cpSync('examples/polls', folder, { recursive: true });
    writeProject({ 'lib/gossip.ex': gossip, 'lib/mailer.ex': mailer, '../outside.ex': mailer, '.vscode/settings.json': '{}' }, folder);
  },
});

const input = () => workbench.page.locator('.interactive-input-part .monaco-editor:visible').first();
const clipboard = () => workbench.page.evaluate<string>('navigator.clipboard.readText()');

/** Reads and clears the chat input by cutting it to the clipboard, because only its visible lines are in the DOM. */
async function takeChatInput(): Promise<string> {
  await input().locator('.view-line').nth(3).waitFor();
  await input().click();
  await workbench.picture('chat');
  for (const key of ['Control+a', 'Control+x']) await workbench.page.keyboard.press(key);
  await input().locator('.view-line').nth(3).waitFor({ state: 'detached' });
  assert.equal(await workbench.page.locator('.interactive-request').count(), 0);
  return clipboard();
}

async function goToFinding(file: string): Promise<void> {
  await workbench.open(file);
  // The underline lies behind the text, and the cursor may cover it too.
  await workbench.editor.locator('.squiggly-error, .squiggly-warning, .squiggly-info').first().click({ force: true });
}

async function assertNotOffered(file: string): Promise<void> {
  await goToFinding(file);
  await workbench.bulb().click();
  const menu = workbench.page.locator('.action-widget');
  await menu
    .getByText(/Disable .*…/)
    .first()
    .waitFor();
  assert.equal(await menu.getByText(title).count(), 0);
  if (await menu.getByText(/More .*…/).isVisible()) {
    await workbench.choose('actions…');
    await workbench.page.getByPlaceholder('Choose an action').waitFor();
    const list = workbench.page.locator('.quick-input-list .monaco-list-row');
    await list.first().waitFor();
    assert.equal(await list.getByText(title).count(), 0);
  }
  await workbench.page.keyboard.press('Escape');
}

let prompt = '';

step('the light bulb prefills the chat with the finding, masked code and investigation method, without sending', async () => {
  await workbench.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await goToFinding('gossip.ex');
  await workbench.quickFix(title);
  prompt = await takeChatInput();
  for (const part of ['lib/gossip.ex:5: [unsafe-binary-to-term]', '````elixir', ':erlang.binary_to_term(packet)', shortMethod])
    assert.ok(prompt.includes(part), prompt);
  assert.doesNotMatch(prompt, /hunter2|\s[#@]\w/);
});

let calls = 0;

/** Calls the tool through `lm.invokeTool`, once for each input, and returns its results. */
async function mark(...inputs: readonly unknown[]): Promise<string[]> {
  const file = path.join(folder, '../call.json');
  writeFileSync(file, JSON.stringify({ id: ++calls, tool: 'netsplit_mark_suspicions', inputs }));
  await workbench.run('Tests: Call the Tool');
  await workbench.page.locator('.part.statusbar').getByText(`Answered ${calls}`).waitFor();
  return JSON.parse(readFileSync(file, 'utf8'));
}

const markup = '**Twice** [run](command:workbench.action.closeAllEditors) <b>a</b>';
const serious = { line: 2, quote: 'deliver(user)', rating: 'serious', title: markup, steps: 'Each node sends.', fix: 'Use one job.' };
const minor = { ...serious, line: 1, quote: 'defmodule Mailer do', rating: 'minor' };
const suspected = { path: 'lib/mailer.ex', suspicions: [serious, minor] };
const squiggle = () => workbench.underlined('warning');
const suspicionAt = (line: number) => workbench.problems().filter({ hasText: new RegExp(`Suspected.*Ln ${line},`, 's') });

step('Review This File saves the file, and prefills the chat with the method and the path, without sending', async () => {
  await workbench.open('mailer.ex');
  await workbench.page.keyboard.press('Control+End');
  await workbench.page.keyboard.type('# ');
  await workbench.page.locator('.tab.active.dirty').waitFor();
  await workbench.run('Netsplit: Review This File with the Assistant');
  const text = await takeChatInput();
  assert.match(text, /Try to refute.*\nlib\/mailer\.ex\n.*report nothing in it.*No child list.*netsplit_mark_suspicions/s);
  assert.equal(readFileSync(path.join(folder, 'lib/mailer.ex'), 'utf8'), `${mailer}# `);
});

step('the tool underlines a serious suspicion as plain text, and a wrong call changes nothing', async () => {
  await workbench.open('mailer.ex');
  const outside = ['../outside.ex', path.join(folder, '../outside.ex'), `${folder}/../outside.ex`, 'lib/absent.ex'];
  const [absolute = '', marked = '', falseQuote = '', ...refused] = await mark(
    { path: path.join(folder, 'lib/mailer.ex'), suspicions: [{ ...minor, rating: 'serious' }] },
    suspected,
    { ...suspected, suspicions: [{ ...serious, quote: 'Repo.insert(user)' }] },
    ...outside.map((each) => ({ ...suspected, path: each })),
  );
  assert.match(absolute, /^Underlined at line 1\./);
  assert.match(marked, /^Underlined at line 3\./);
  assert.match(falseQuote, /^Nothing was marked.*Suspicion 1: `quote` is not in the file/s);
  for (const result of refused) assert.match(result, /no text file in the workspace/);
  await workbench.point(squiggle(), workbench.hover().getByText(`Suspected by the assistant, not reproduced: ${markup}`));
  assert.equal(await workbench.hover().locator('.marker').locator('a, b, strong').count(), 0);
  assert.equal(await workbench.editor.locator('.squiggly-warning').count(), 1);
  await workbench.picture('suspicion');
});

step('a suspicion follows an edit above it, and its light bulb passes it to the investigation', async () => {
  await workbench.run('View: Focus Problems');
  await suspicionAt(3).waitFor();
  await workbench.open('mailer.ex');
  for (const key of ['Control+Home', 'Enter']) await workbench.page.keyboard.press(key);
  await suspicionAt(4).click();
  await workbench.open('mailer.ex');
  await workbench.quickFix('Reproduce with the assistant');
  assert.match(await takeChatInput(), /An assistant suspects this bug.*lib\/mailer\.ex:4: \*\*Twice.*Steps: Each node sends\..*## Method/s);
});

step('a suspicion goes when it is dismissed or its line changes, and stays if other lines change on disk', async () => {
  await workbench.open('mailer.ex');
  await workbench.quickFix('Dismiss');
  await squiggle().waitFor({ state: 'detached' });
  await workbench.run('File: Save All Files');
  await workbench.page.locator('.tab.dirty').waitFor({ state: 'detached' });
  await mark(suspected);
  await suspicionAt(4).waitFor();
  writeProject({ 'lib/mailer.ex': `# a\n# b\n${mailer}# c\n` }, folder);
  await suspicionAt(5).click();
  await workbench.open('mailer.ex');
  for (const key of ['End', '!']) await workbench.page.keyboard.press(key);
  await squiggle().waitFor({ state: 'detached' });
  await workbench.run('File: Revert File');
  await workbench.run('View: Toggle Panel Visibility');
});

step('a finding with a fix does not offer the assistant', () => assertNotOffered('tally.ex'));

step('the failure page prefills the chat with the race file and its steps', async () => {
  await workbench.page.getByRole('tab', { name: /^Testing/ }).click();
  await expand('inventory');
  await expand('polls.race.exs');
  await runItem('two votes at once');
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await shown().getByRole('button', { name: title }).click(labTimeout);
  const text = await takeChatInput();
  assert.match(text, /tally\.ex:23: \[race-not-serializable].*polls\.race\.exs:3: Race: two votes at once.*tally\.ex:24: 6\. .*## Method/s);
});

step('the prompt files are slash commands', async () => {
  await workbench.page.keyboard.type('/netsplit');
  for (const name of ['investigate', 'review', 'design'])
    await workbench.page.locator('.suggest-widget:visible').getByText(`netsplit-${name}`).first().waitFor();
  await workbench.page.keyboard.press('Escape');
});

step('with chat disabled the assistant is not offered, and the commands copy their prompts', async () => {
  writeProject({ '.vscode/settings.json': JSON.stringify({ 'chat.disableAIFeatures': true }) }, folder);
  await shown().getByRole('button', { name: title }).waitFor({ state: 'detached' });
  await workbench.run('View: Close All Editors');
  await assertNotOffered('gossip.ex');
  await workbench.run('Netsplit: Copy the Prompt');
  await workbench.messages().filter({ hasText: 'Copied the prompt for unsafe-binary-to-term' }).waitFor();
  assert.equal(await clipboard(), prompt);
  await workbench.run('Netsplit: Review This File with the Assistant');
  await workbench.messages().filter({ hasText: 'Copied the prompt. Paste it' }).waitFor();
  assert.match(await clipboard(), /Try to refute.*Line 5: \[unsafe-binary-to-term\]/s);
  assert.doesNotMatch(await clipboard(), /netsplit_mark_suspicions/);
});
