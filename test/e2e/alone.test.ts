/** Tests first use with Netsplit as the only extension: its details page, the walkthrough and Elixir syntax highlighting. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { FrameLocator } from 'playwright-core';
import { labChoices } from '../../client/src/lab/choices';
import { packageGrammarExtension } from './host/neighbour';
import { folder, install, story, workbench } from './window';

/** Two findings with safe fixes. */
const votes = `defmodule Inventory.Votes do
  # netsplit:disable-for-next-line clock-wall-elapsed, drill-state-on-one-node -- a cache
  def voters, do: :ets.new(:voters, [])
  # netsplit:disable-for-next-line clock-wall-elapsed, drill-state-on-one-node -- a tally
  def counts, do: :ets.new(:counts, [])
end
`;

/** The example on the extension's page. */
const example = /```elixir\n([^`]+)```/.exec(readFileSync('client/extension-page.md', 'utf8'))?.[1] ?? '';

const step = story('alone', {
  settings: { 'terminal.integrated.env.linux': { PATH: folder } },
  viewport: { width: 1400, height: 900 },
  prepare() {
    writeFileSync(path.join(folder, 'lib/votes.ex'), votes);
    writeFileSync(path.join(folder, 'lib/example.ex'), example);
    writeFileSync(path.join(folder, 'lib/empty.ex'), '');
  },
});

function visibleWebview(): FrameLocator {
  return workbench.page.frameLocator('iframe.webview:visible').frameLocator('iframe#active-frame');
}

async function openExtensionPage(name: string): Promise<void> {
  await workbench.page
    .locator('.activitybar')
    .getByRole('tab', { name: /^Extensions/ })
    .click();
  await workbench.page.locator('.extension-list-item .name', { hasText: name }).first().click();
  await workbench.page.locator('.extension-editor .name', { hasText: name }).waitFor();
}

step('the Details and Changelog tabs have no dead link and no broken image', async () => {
  await openExtensionPage('Netsplit');
  for (const [tab, heading] of [
    ['Details', 'In your project'],
    ['Changelog', JSON.parse(readFileSync('package.json', 'utf8')).version],
  ] as const) {
    await workbench.page.locator('.extension-editor .navbar').getByText(tab).click();
    await visibleWebview().getByRole('heading', { name: heading }).waitFor();
    // VS Code removes the target from a link or an image that it cannot resolve.
    const dead = visibleWebview().locator('a:not([href^="https://"], #scroll-to-top), img:not([src^="https://"])');
    assert.equal(await dead.count(), 0, tab);
    await workbench.picture(`extension ${tab}`);
  }
  await workbench.run('View: Show Explorer');
});

const steps: readonly Record<'id' | 'description', string>[] = JSON.parse(readFileSync('package.json', 'utf8')).contributes.walkthroughs[0]
  .steps;

async function openWalkthroughStep(id: string): Promise<void> {
  await workbench.page.locator(`.getting-started-step[data-step-id$="#${id}"] .step-title`).click();
  await workbench.page.locator(`.getting-started-step.expanded[data-step-id$="#${id}"]`).waitFor();
}

step('every step of the walkthrough shows its picture', async () => {
  await workbench.run('Welcome: Open Walkthrough');
  await workbench.pick('Get Started with Netsplit');
  for (const { id } of [...steps].reverse()) {
    await openWalkthroughStep(id);
    const picture = workbench.page.locator(`.getting-started-media img[srcset*="${id}-"]:visible`);
    // decode() rejects if the image is broken.
    await picture.evaluate((image) => (image as unknown as { decode(): Promise<void> }).decode());
    await workbench.picture(`walkthrough ${id}`);
  }
});

const pressed = new Set<string>();

async function press(name: string): Promise<void> {
  await workbench.page.locator('.getting-started-step.expanded').getByRole('button', { name, exact: true }).click();
  pressed.add(name);
}

const untitled = () => workbench.page.locator('.monaco-editor[data-uri^="untitled:"]');
const message = (hasText: string) => workbench.messages().filter({ hasText });
const closeTab = (hasText: string | RegExp) => workbench.page.locator('.tab', { hasText }).click({ button: 'middle' });

async function closeUntitled(): Promise<void> {
  await untitled().click();
  await workbench.run('View: Revert and Close Editor');
  await untitled().waitFor({ state: 'hidden' });
}

step('the first step opens a room that each node has for itself', async () => {
  await press('Open a room that breaks on two nodes');
  await untitled().locator('.squiggly-warning, .squiggly-info').first().waitFor();
  await closeUntitled();
});

step('the first step opens an example, whose bug is underlined', async () => {
  await press('Open an example with a bug');
  await untitled().locator('.squiggly-error').first().waitFor();
  await workbench.picture('walkthrough example');
});

step('the first step leads to the setting that turns off the check of the whole project', async () => {
  const name = 'Workspace Diagnostics';
  await workbench.page.locator('.getting-started-step.expanded').getByText(name, { exact: true }).click();
  pressed.add(name);
  const settings = workbench.page.locator('.settings-editor');
  await settings.locator('.setting-item-label', { hasText: name }).waitFor();
  await workbench.run('View: Close Editor');
  await settings.waitFor({ state: 'hidden' });
});

step('the second step fixes the example once, opens it if it is closed, and explains its bug', async () => {
  const fixed = untitled().locator('.view-line', { hasText: /div\(cluster_size,\s2\)\s\+\s1$/ });
  await openWalkthroughStep('fixes');
  await press('Fix the example');
  await fixed.waitFor();
  await untitled().locator('.squiggly-error').first().waitFor({ state: 'hidden' });
  await workbench.picture('walkthrough fixed');
  await press('Fix the example');
  await message('Nothing to fix').waitFor();
  await closeUntitled();
  await press('Fix the example');
  await fixed.waitFor();
  await closeUntitled();
  await press('Explain this bug');
  await visibleWebview().getByRole('heading', { name: 'quorum-half-is-not-majority' }).waitFor();
  await closeTab('quorum-half');
});

step('the third step offers both kinds of snippet, and a local cluster', async () => {
  await openWalkthroughStep('snippets');
  await press('Insert a snippet');
  for (const hasText of ['ra-cluster', 'libcluster-topology'])
    await workbench.page.locator('.quick-input-list .monaco-list-row', { hasText }).waitFor();
  await workbench.picture('walkthrough Insert a snippet');
  await workbench.page.keyboard.press('Escape');
  await press('Start a Local Cluster');
  await message('Elixir is not on the terminal’s PATH').waitFor();
  await workbench.run('Terminal: Kill All Terminals');
});

step('the fourth step opens the wizard with its use cases', async () => {
  await openWalkthroughStep('design');
  await press('CAP Design Wizard');
  await visibleWebview().getByRole('button', { name: 'Shopping cart' }).click();
  await visibleWebview().getByRole('tab', { name: 'Decision' }).waitFor();
  await closeTab('Design: Shopping cart');
});

step('the last step opens the simulator, and no button of the walkthrough is left untried', async () => {
  await openWalkthroughStep('drill');
  await press('Simulate a partition');
  await visibleWebview().getByRole('heading', { level: 1 }).waitFor();
  await closeTab(/simulat/i);
  assert.deepEqual(pressed, new Set(steps.flatMap(({ description }) => description.match(/(?<=\[)[^\]]+(?=\]\()/g) ?? [])));
  await closeTab(/Welcome|Walkthrough/);
});

step('Apply All Safe Fixes counts its fixes, and says when none is left', async () => {
  await workbench.open('votes.ex');
  await workbench.run('Netsplit: Apply All Safe Fixes');
  await message('Fixed 2 findings in votes.ex.').waitFor();
  await workbench.line('next-line drill-state-on-one-node -- a tally').waitFor();
  await workbench.run('Netsplit: Apply All Safe Fixes');
  await message('No safe fixes in votes.ex.').waitFor();
});

step('the example on the extension page is underlined, and its quick fix works', async () => {
  await workbench.open('example.ex');
  await workbench.underlined('error').waitFor();
  await workbench.line('length(acks) >= quorum').click();
  await workbench.quickFix('Require one more than half');
  await workbench.line('quorum = div(cluster_size, 2) + 1').waitFor();
});

step('a module that is pasted into an untitled file is underlined, also behind a comment', async () => {
  await workbench.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  for (const text of [example, `# Counts the votes\n\n${example}`]) {
    await workbench.run('File: New Untitled Text File');
    await untitled().click();
    await workbench.page.evaluate(`navigator.clipboard.writeText(${JSON.stringify(text)})`);
    await workbench.page.keyboard.press('Control+V');
    await untitled().locator('.squiggly-error').first().waitFor();
    await closeUntitled();
  }
});

const listed = () => workbench.page.locator('.quick-input-list .monaco-list-row');

async function searchPalette(query: string): Promise<void> {
  await workbench.page.keyboard.press('F1');
  await workbench.page.locator('.quick-input-widget:visible input').first().fill(`>${query}`);
}

step('the palette finds the snippets by their libraries, and has at most twelve entries until a file is open', async () => {
  await workbench.open('example.ex');
  await searchPalette('Netsplit: ');
  for (const hasText of ['Record a Lesson', 'Copy the Prompt']) await listed().filter({ hasText }).waitFor();
  await workbench.run('File: Save All Files');
  await workbench.run('View: Close All Editors');
  await workbench.editor.waitFor({ state: 'hidden' });
  await searchPalette('Netsplit: ');
  await listed().filter({ hasText: 'Test on Real Nodes' }).waitFor();
  await workbench.picture('palette');
  assert.ok((await listed().filter({ hasText: 'Netsplit: ' }).count()) <= 12);
  for (const query of ['libcluster', 'raft', ':ra', 'ra cluster']) {
    await searchPalette(query);
    const highlight = listed().filter({ hasText: 'Netsplit: Insert a Snippet' }).locator('.highlight');
    await highlight
      .filter({ hasText: query.split(' ').at(-1) ?? '' })
      .first()
      .waitFor();
  }
  await workbench.page.keyboard.press('Escape');
});

step('Test on Real Nodes shows each sentence in full, and starts the chosen command', async () => {
  await workbench.run('Netsplit: Test on Real Nodes');
  for (const { detail } of labChoices) await listed().filter({ hasText: detail }).waitFor();
  await workbench.picture('test on real nodes');
  const widths = await listed()
    .locator('.quick-input-list-label-meta .monaco-icon-label-container')
    .evaluateAll((all) => all.map((each) => each.scrollWidth - each.clientWidth));
  assert.deepEqual(
    widths,
    labChoices.map(() => 0),
  );
  await workbench.page.keyboard.press('Escape');
  await workbench.runInLab('Drill for Split Brain and Lost Writes');
  const dialog = workbench.page.locator('.monaco-dialog-box');
  await dialog.getByText('Run your application on real nodes, and inject faults?').waitFor();
  await dialog.getByRole('button', { name: 'Cancel' }).click();
});

/** Locates the syntax token with exactly this text. */
const token = (text: string) => workbench.editor.locator('.view-line span span').getByText(text, { exact: true }).first();

for (const [theme, kind] of [
  ['Dark 2026', 'vs-dark'],
  ['Light 2026', 'vs'],
  ['Dark Modern', 'vs-dark'],
  ['Light Modern', 'vs'],
] as const) {
  step(`keywords, modules, functions, atoms, strings and numbers differ in colour in ${theme}`, async () => {
    await workbench.open('leader.ex');
    await workbench.run('Preferences: Color Theme');
    await workbench.pick(theme);
    await workbench.page.locator(`.monaco-workbench.${kind}`).waitFor();
    const pieces = ['defmodule', 'Inventory.Leader', 'start_link', ':tick', '"leader"', '5_000'];
    // Each CSS class is one theme colour; mtk1 is the colour of plain text.
    const coloured = (text: string) => token(text).and(workbench.editor.locator(':not(.mtk1)')).getAttribute('class');
    assert.equal(new Set(await Promise.all(pieces.map(coloured))).size, pieces.length);
    await workbench.picture(`colours ${theme}`);
  });
}

step('distributed calls are bold, and other calls are not', async () => {
  await workbench.open('quorum.ex');
  await workbench.editor.locator('.mtkb', { hasText: 'list' }).first().waitFor();
  assert.equal(await workbench.editor.locator('.mtkb', { hasText: /length|div/ }).count(), 0);
});

/** Waits until VS Code's token inspector, opened on `defmodule`, matches the filter. */
async function inspect(filter: { hasText: string; hasNotText: string }): Promise<void> {
  const inspector = workbench.page.locator('.token-inspect-widget');
  await workbench.open('leader.ex');
  await token('defmodule').click();
  await workbench.run('Developer: Inspect Editor Tokens and Scopes');
  await inspector.filter(filter).waitFor();
  await workbench.page.keyboard.press('Escape');
}

step("installing an extension with an Elixir grammar turns off Netsplit's highlighting", async () => {
  await inspect({ hasText: 'semantic token type', hasNotText: 'source.elixir' });
  await install(packageGrammarExtension);
  // The grammar colours the parts of a module's name one by one; a semantic token would join them.
  await token('Phoenix').waitFor();
  await inspect({ hasText: 'source.elixir', hasNotText: 'semantic token type' });
});

step('beside that extension, Netsplit neither indents nor closes quotes', async () => {
  await workbench.open('empty.ex');
  await workbench.page.keyboard.type('if a do \n"');
  await workbench.page.keyboard.press('Control+s');
  await workbench.page.locator('.tab.active:not(.dirty)').waitFor();
  assert.equal(readFileSync(path.join(folder, 'lib/empty.ex'), 'utf8'), 'if a do \n"');
});

step("uninstalling the grammar extension restores Netsplit's highlighting", async () => {
  await openExtensionPage('elixir-colours');
  await workbench.page.locator('.extension-editor').getByRole('button', { name: 'Uninstall' }).first().click();
  await workbench.open('leader.ex');
  await token('Phoenix.PubSub').waitFor();
  await token('defmodule').waitFor();
});
