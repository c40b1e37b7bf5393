/** Goes from a change to the page of a failing drill in VS Code's real chat, with a scripted model and no network. Needs its own window. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { shortMethod } from '../../design/assistant/method';
import { labEnv, writeProject } from '../support/lab';
import { designPage as shown } from './design-window';
import { type ModelRequest, packageScriptedModel, type Script } from './host/scripted-model';
import { closeDrillPage, dialog, expand, labTimeout, problem, runItem } from './testing-view';
import { folder, install, profile, story, workbench } from './window';
import { withRetries } from './workbench';

const title = 'Investigate with the assistant';

const gossip = `defmodule Gossip do
  @password "hunter2"
  def handle_info({:udp, _socket, _ip, _port, packet}, _state) do
    # \`\`\` #runInTerminal
    {:noreply, {@password, :erlang.binary_to_term(packet)}}
  end
end
`;

/** The story is the manual's example. */
const manual = readFileSync('docs/assistant.md', 'utf8');
const blocksOf = (language: string) => manual.match(new RegExp(`(?<=^\`{3}${language}\\n)[^]*?(?=^\`{3}$)`, 'gm')) ?? [];
const [mailer = '', drill = ''] = blocksOf('elixir');
const [slashCommand = '', , drillFailure = '', reproduced = ''] = blocksOf('text');
const drillFile = 'test/netsplit/mailer.drill.exs';

const { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } = labEnv;
const env = { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS };

const step = story('chat', {
  settings: {
    'chat.disableAIFeatures': false,
    // The scripted model runs in the local agent. The default, Copilot's, needs an SDK that the tests do not install.
    'chat.defaultToCopilotHarness': false,
    'chat.editor.preferCopilotHarness': false,
    'netsplit.race.env': env,
    'netsplit.drill.env': env,
  },
  viewport: { width: 1800, height: 950 },
  empty: true,
  withChat: true,
  async prepare() {
    await install(packageScriptedModel);
    writeProject({ 'User/chatLanguageModels.json': '[{ "name": "Scripted", "vendor": "scripted" }]' }, profile.userData);
    cpSync('examples/polls', folder, { recursive: true });
    writeProject({ 'lib/gossip.ex': gossip, '../outside.ex': mailer, '.vscode/settings.json': '{}' }, folder);
    const commit = 'git init -qb main && git add . && git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm a';
    execFileSync('sh', ['-c', `${commit} && git checkout -qb reminders`], { cwd: folder });
  },
});

const chat = () => workbench.page.locator('.interactive-input-part');
const input = () => chat().locator('.monaco-editor:visible').first();
const filled = () => input().locator('.view-line').nth(1);
const response = () => workbench.page.locator('.interactive-response');
const clipboard = () => workbench.page.evaluate<string>('navigator.clipboard.readText()');

/** Reads and clears the chat input by cutting it to the clipboard, because only its visible lines are in the DOM. */
async function takeChatInput(): Promise<string> {
  await filled().waitFor();
  await input().click();
  for (const key of ['Control+a', 'Control+x']) await workbench.page.keyboard.press(key);
  await filled().waitFor({ state: 'detached' });
  return clipboard();
}

let replies = 0;

/** Sends the chat's input, and returns the model's last request once it has made these calls and replied. */
async function send(calls: Script['calls'], meanwhile?: () => Promise<void>): Promise<ModelRequest> {
  const script: Script = { calls, reply: `Reply ${++replies}` };
  writeFileSync(path.join(folder, '../script.json'), JSON.stringify(script));
  await filled().waitFor();
  await input().click();
  await workbench.page.keyboard.press('Enter');
  await meanwhile?.();
  await response().getByText(script.reply).waitFor(labTimeout);
  return JSON.parse(readFileSync(path.join(folder, '../request.json'), 'utf8'));
}

async function goToFinding(file: string): Promise<void> {
  await workbench.open(file);
  // The underline lies behind the text, and the cursor may cover it too.
  await workbench.caretAt(workbench.editor.locator('.squiggly-error, .squiggly-warning, .squiggly-info').first());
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

const markup = '**Twice** [run](command:workbench.action.closeAllEditors) https://a.example <b>a</b>';
const serious = { line: 2, quote: 'deliver(user)', rating: 'serious', title: markup, steps: `Each node sends. ${markup}`, fix: 'One job.' };
const minor = { ...serious, line: 1, quote: 'defmodule Mailer do', rating: 'minor' };
const suspected = { path: 'lib/mailer.ex', suspicions: [serious, minor] };
const marking = (...inputs: readonly unknown[]): Script['calls'] => inputs.map((each) => ['netsplit_mark_suspicions', each]);
const squiggle = () => workbench.underlined('warning');
const suspicionAt = (line: number) => workbench.problems().filter({ hasText: new RegExp(`Suspected.*Ln ${line},`, 's') });

step('without a change, Review My Changes says so, and offers the list, whose button passes all its files', async () => {
  await workbench.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await workbench.page.getByRole('tab', { name: /^Source Control/ }).click();
  await workbench.page.locator('.scm-view:not(.scm-history-view)').hover();
  await workbench.page.getByRole('button', { name: 'Review My Changes with the Assistant' }).click();
  await workbench.messages().filter({ hasText: 'Nothing is uncommitted' }).getByRole('button', { name: 'List the Files' }).click();
  await shown().getByRole('link', { name: 'Review them with the assistant' }).click();
  await workbench.picture('chat list');
  assert.match(await takeChatInput(), /^\/netsplit-review Review these files.*\nlib\/gossip\.ex\n.*lib\/polls\/tally\.ex\n/s);
  await workbench.run('View: Close All Editors');
});

step('Review My Changes leaves Ask mode and sends nothing; once sent, a serious suspicion is underlined', async () => {
  // This enables the chat for a model of the user's own.
  await chat().getByText('Scripted').waitFor();
  await workbench.run('Chat: Manage Language Models');
  await workbench.page.getByRole('button', { name: 'Add Models' }).waitFor();
  await workbench.page.keyboard.press('Escape');
  await chat().getByText('Set BYOK utility models').waitFor();
  // The chat's extension adds Ask some time after it starts, and an open menu does not change.
  await withRetries(
    async (timeout) => {
      await chat().getByText('Agent', { exact: true }).click();
      await workbench.page.locator('.action-widget').getByText('Ask', { exact: true }).click({ timeout });
    },
    () => workbench.page.keyboard.press('Escape'),
  );
  await chat().getByText('Ask', { exact: true }).waitFor();
  writeProject({ 'lib/mailer.ex': mailer }, folder);
  await workbench.run('Netsplit: Review My Changes');
  await filled().waitFor();
  assert.equal(await workbench.page.locator('.interactive-request').count(), 0);
  const outside = ['../outside.ex', `${folder}/../outside.ex`, 'lib/absent.ex'];
  const { text, tools, results } = await send(
    marking(
      { path: path.join(folder, 'lib/mailer.ex'), suspicions: [{ ...minor, rating: 'serious' }] },
      suspected,
      { ...suspected, suspicions: [{ ...serious, quote: 'Repo.insert(user)' }] },
      ...outside.map((each) => ({ ...suspected, path: each })),
    ),
  );
  for (const part of ['Try to refute', ...slashCommand.replace('/netsplit-review', '').split('…')])
    assert.ok(text.includes(part.trim()), part);
  assert.ok(tools.includes('mcp_netsplit_check') && !tools.includes('mcp_netsplit_drill'), tools.join());
  const expected = [/^Underlined at line 1\./, /^Underlined at line 3\./, /^Nothing was marked.*`quote` is not in the file/s];
  for (const [index, result] of [...expected, ...outside.map(() => /no text file in the workspace/)].entries())
    assert.match(results[index] ?? '', result);
});

step('the light bulb prefills the chat with the finding and masked code; after a refusal, the assistant only writes the file', async () => {
  await goToFinding('gossip.ex');
  await workbench.quickFix(title);
  assert.match(await dialog().innerText(), /no sandbox.*all trusted workspaces/s);
  await dialog().getByRole('button', { name: 'Only Write the File' }).click();
  const prompt = await takeChatInput();
  assert.match(prompt, /^\/netsplit-investigate .*lib\/gossip\.ex:5: \[unsafe-binary-to-term].*````elixir.*Run nothing.*Testing view\.$/s);
  assert.doesNotMatch(prompt, /hunter2|\s[#@]\w|## Method/);
  assert.doesNotMatch(readFileSync(path.join(profile.userData, 'User/settings.json'), 'utf8'), /allowRun/);
});

step('the hover has the assistant’s words as plain text, and its link leads through the consent to a drill that fails', async () => {
  await workbench.open('mailer.ex');
  const link = workbench.hover().getByText('Reproduce with the assistant');
  await workbench.point(squiggle(), workbench.hover().getByText(`Suspected, not reproduced: ${markup}`), link);
  await workbench.hover().getByText(serious.steps).waitFor();
  assert.equal(await workbench.hover().locator('a[data-href], b').count(), 1);
  assert.equal(await workbench.editor.locator('.squiggly-warning').count(), 1);
  await workbench.picture('suspicion');
  await link.click();
  await dialog().getByRole('button', { name: 'Allow Runs' }).click();
  // VS Code takes half a second to notice the server's new definition. It then stops the old server, and the next message starts it.
  await filled().waitFor();
  await workbench.run('MCP: List Servers');
  await workbench.page.locator('.quick-input-list .monaco-list-row', { hasText: /Netsplit.*Stopped/ }).waitFor();
  await workbench.page.keyboard.press('Escape');
  const { text, results } = await send(
    [
      ['create_file', { filePath: path.join(folder, drillFile), content: drill }],
      ['netsplit_drill', { files: [drillFile], offline: true }],
    ],
    async () => {
      // VS Code asks before the run, and again before it passes the result to the model.
      await response().getByText('Allow in this Session').click();
      await response().getByText('Allow Without Review in this Session').click(labTimeout);
    },
  );
  assert.match(text, /## Method.*An assistant suspects this bug.*`outcome`.*lib\/mailer\.ex:3: \*\*Twice.*Steps: Each node sends\./s);
  const result = results.at(-1) ?? '';
  assert.match(result, /drill-assertion-fails/);
  for (const part of drillFailure.split('…')) assert.ok(result.includes(part.trim()), `${part}\n\n${result}`);
});

step('a suspicion follows an edit above it, also into the investigation', async () => {
  await workbench.run('View: Focus Problems');
  await workbench.open('mailer.ex');
  for (const key of ['Control+Home', 'Enter']) await workbench.page.keyboard.press(key);
  await suspicionAt(4).click();
  await workbench.open('mailer.ex');
  await workbench.quickFix('Reproduce with the assistant');
  assert.match(await takeChatInput(), /lib\/mailer\.ex:4: \*\*Twice.*```$/s);
});

step(
  'Review This File asks to save the file; a suspicion goes when it is dismissed or its line changes, but not with other lines',
  async () => {
    await workbench.open('mailer.ex');
    await workbench.quickFix('Dismiss');
    await squiggle().waitFor({ state: 'detached' });
    await workbench.run('Netsplit: Review This File with the Assistant');
    await workbench.page.locator('.monaco-dialog-box').getByRole('button', { name: 'Save and Continue' }).click();
    assert.match((await send(marking(suspected))).text, /Review this file.*\nlib\/mailer\.ex\n.*report nothing in it.*No child list/s);
    assert.equal(readFileSync(path.join(folder, 'lib/mailer.ex'), 'utf8'), `\n${mailer}`);
    await suspicionAt(4).waitFor();
    writeProject({ 'lib/mailer.ex': `# a\n# b\n${mailer}# c\n` }, folder);
    await suspicionAt(5).click();
    await workbench.open('mailer.ex');
    for (const key of ['End', '!']) await workbench.page.keyboard.press(key);
    await squiggle().waitFor({ state: 'detached' });
    await workbench.run('File: Revert File');
    await workbench.run('View: Toggle Panel Visibility');
  },
);

step('a finding with a fix does not offer the assistant', () => assertNotOffered('tally.ex'));

step('an outcome changes only its suspicion, and the hover’s link ends on the page of the failure', async () => {
  const passing = 'test/netsplit/polls.race.exs';
  const outcome = (line: number, reproduced: boolean, file: string) => ({
    path: suspected.path,
    suspicions: [],
    outcome: { line, reproduced, file },
  });
  const reminder = { ...serious, line: 5, title: 'Each node sends its own reminder' };
  const others = [
    { ...minor, line: 3, rating: 'serious', title: 'Refuted' },
    { ...serious, line: 8, quote: 'defp deliver(user)', title: 'Untried' },
  ];
  const refused = ['test/netsplit/absent.drill.exs', 'lib/mailer.ex', '../test/netsplit/outside.drill.exs'];
  writeProject({ '../test/netsplit/outside.drill.exs': drill }, folder);
  await workbench.open('mailer.ex');
  await workbench.run('Netsplit: Review This File with the Assistant');
  const { results } = await send(
    marking(
      { ...suspected, suspicions: [reminder, ...others] },
      ...refused.map((file) => outcome(8, true, file)),
      outcome(5, true, drillFile),
      outcome(3, false, passing),
    ),
  );
  for (const result of results.slice(-5, -2)) assert.match(result, /`file` must be a `.race.exs` or `.drill.exs` file that exists/);
  await workbench.run('View: Focus Problems');
  for (const text of [reproduced.trim(), 'Suspected, not reproduced: Untried']) await problem(text).waitFor();
  await problem(`did not reproduce, as ${passing} passed: Refuted`).locator('.codicon-info').waitFor();
  await workbench.run('View: Toggle Panel Visibility');

  await workbench.open('mailer.ex');
  const link = workbench.hover().getByText('Run that file in the Testing view');
  await workbench.point(squiggle(), workbench.hover().getByText(reproduced.trim()), link);
  await link.click();
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await shown().getByText('Mailer.remind(:ann)) == :skipped').first().waitFor(labTimeout);
  await shown().getByRole('button', { name: title }).waitFor();
  await workbench.picture('suspicion reproduced');
  await closeDrillPage();
});

step('the failure page prefills the chat with the race file and its steps', async () => {
  await workbench.page.getByRole('tab', { name: /^Testing/ }).click();
  await expand('inventory');
  await expand('polls.race.exs');
  await runItem('two votes at once');
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await shown().getByRole('button', { name: title }).click(labTimeout);
  const text = await takeChatInput();
  assert.match(text, /tally\.ex:23: \[race-not-serializable].*polls\.race\.exs:3: Race: two votes at once.*tally\.ex:24: 6\. /s);
});

step('with chat disabled the assistant is not offered, and the commands copy their whole prompts', async () => {
  writeProject({ '.vscode/settings.json': JSON.stringify({ 'chat.disableAIFeatures': true }) }, folder);
  await shown().getByRole('button', { name: title }).waitFor({ state: 'detached' });
  await workbench.run('View: Close All Editors');
  await assertNotOffered('gossip.ex');
  await workbench.run('Netsplit: Copy the Prompt');
  await workbench.messages().filter({ hasText: 'Copied the prompt for unsafe-binary-to-term' }).waitFor();
  for (const part of ['lib/gossip.ex:5: [unsafe-binary-to-term]', shortMethod]) assert.ok((await clipboard()).includes(part), part);
  await workbench.run('Netsplit: Review This File with the Assistant');
  await workbench.messages().filter({ hasText: 'Copied the prompt. Paste it' }).waitFor();
  assert.match(await clipboard(), /Line 5: \[unsafe-binary-to-term\].*Try to refute/s);
  assert.doesNotMatch(await clipboard(), /netsplit_mark_suspicions/);
});
