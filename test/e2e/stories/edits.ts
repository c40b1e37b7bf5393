/**
 * Applies each kind of edit from the light bulb, and expects the same bytes as from the CLI, whatever the editor's indentation settings.
 */
import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { after } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Locator } from 'playwright-core';
import { netsplit, write } from '../../cli/netsplit';
import { type EditShape, shapes, shapesProject } from '../../support/edit-shapes';
import { oneCause } from '../../support/one-cause';
import { scratchFolder } from '../host/server';
import { folder, story, workbench } from '../window';

const change = (name: string, sign: string): string => `
  def ${name}(show) do
    [{^show, left}] = :ets.lookup(:seats, show)
    :ets.insert(:seats, {show, left ${sign} 1})
    :ok
  end
`;

/** Two findings with the same cause, each with its own fix. */
const seats = `defmodule Seats do
  def create, do: :ets.new(:seats, [:named_table, :public])
${change('take', '-')}${change('give_back', '+')}end
`;

const step = story('edits', {
  settings: {
    'workbench.colorTheme': 'Light Modern',
    'editor.detectIndentation': false,
    '[elixir]': { 'editor.insertSpaces': false, 'editor.tabSize': 3 },
    // Tab would accept a completion.
    'editor.quickSuggestions': { other: 'off', comments: 'off', strings: 'off' },
  },
  viewport: { width: 1280, height: 760 },
  empty: true,
  newWindow: true,
  prepare() {
    write(path.join(folder, 'shop'), shapesProject);
    write(path.join(folder, 'zones'), { ...oneCause, 'lib/seats.ex': seats });
  },
});

const copy = scratchFolder();
after(() => rmSync(copy, { recursive: true, force: true }));

type Texts = Readonly<Record<string, string>>;

const textsIn = (root: string, files: Texts): Texts =>
  Object.fromEntries(Object.keys(files).map((file) => [file, readFileSync(path.join(root, file), 'utf8')]));

async function applyWithCli(files: Texts, file: string, line: number): Promise<Texts> {
  write(copy, files);
  const { status, stderr } = await netsplit(['check', '--apply-suggestion', `${file}:${line}`], { cwd: copy });
  assert.equal(status, 0, stderr);
  const texts = textsIn(copy, files);
  for (const each of Object.keys(files)) rmSync(path.join(copy, each));
  return texts;
}

const unsavedBadge = (): Locator => workbench.page.locator('.activitybar .badge[aria-label*="unsaved file"]');

/** Repeats Save All until the files on disk match `expected`, because edits are applied asynchronously. */
async function untilSaved(project: string, expected: Texts): Promise<void> {
  const read = (): Texts => textsIn(path.join(folder, project), expected);
  const signal = AbortSignal.timeout(120_000);
  let texts = read();
  while (!isDeepStrictEqual(texts, expected) && !signal.aborted) {
    await workbench.page.keyboard.press('Control+Alt+F11');
    await delay(200);
    texts = read();
  }
  for (const [file, text] of Object.entries(texts)) assert.equal(text, expected[file]);
  // Wait for the save to end: an undo during it would not reach the disk. The badge also counts unsaved files without a tab.
  await unsavedBadge().waitFor({ state: 'hidden' });
}

/** Puts the caret into the first occurrence of `part`. Returns its line. */
async function goTo(text: string, part: string): Promise<number> {
  const lines = text.slice(0, text.indexOf(part) + 1).split('\n');
  await workbench.page.keyboard.press('Control+g');
  await workbench.page
    .locator('.quick-input-widget:visible input')
    .first()
    .fill(`:${lines.length}:${(lines.at(-1)?.length ?? 0) + 1}`);
  await workbench.page.keyboard.press('Enter');
  await workbench.page.locator('.quick-input-widget').waitFor({ state: 'hidden' });
  return lines.length;
}

async function applyQuickFix({ file, at, title }: EditShape): Promise<number> {
  await workbench.editor.locator('.squiggly-error, .squiggly-warning, .squiggly-info').first().waitFor();
  const line = await goTo(shapesProject[file] ?? '', at);
  await workbench.quickFix(title);
  await workbench.previewTab.or(unsavedBadge()).filter({ visible: true }).waitFor();
  if (await workbench.previewTab.isVisible()) await workbench.endPreview('Apply');
  return line;
}

// Applies each edit, then fills in its tab stops or, if it has none, checks that one undo reverts it.
for (const [name, shape] of Object.entries(shapes)) {
  step(name, async () => {
    const { file, alsoOpen, stops = [] } = shape;
    const before = textsIn(path.join(folder, 'shop'), shapesProject);
    for (const each of [...(alsoOpen ? [alsoOpen] : []), file]) await workbench.open(path.basename(each));
    const expected = await applyWithCli(before, file, await applyQuickFix(shape));
    await untilSaved('shop', expected);
    if (stops.length === 0) {
      await workbench.page.keyboard.press('Control+z');
      return untilSaved('shop', before);
    }
    let typed = expected[file] ?? '';
    for (const [index, stop] of stops.entries()) {
      await workbench.page.keyboard.type(`v${index}`);
      await workbench.page.keyboard.press('Tab');
      typed = typed.replaceAll(stop, `v${index}`);
    }
    await untilSaved('shop', { ...expected, [file]: typed });
  });
}

step('the caveat of an edit without a preview is shown in full', async () => {
  await workbench.run('Notifications: Show Notifications');
  const messages = workbench.page.locator('.notifications-center .notification-list-item');
  // A collapsed notification would show only the first line of the caveat.
  await messages.filter({ hasText: 'Its default scope' }).and(workbench.page.locator('.expanded')).waitFor();
  assert.equal(await messages.locator('.codicon-error').count(), 0);
  await workbench.run('Notifications: Clear All Notifications');
});

const problem = (text: string | RegExp): Locator => workbench.problems().filter({ hasText: text });

step('findings with one cause are grouped as one problem, and a secondary location keeps its edit', async () => {
  await workbench.run('View: Close All Editors');
  await workbench.open('zones.ex');
  await workbench.run('Problems: Focus on Problems View');
  await workbench.filterProblems('zones.ex');
  await problem('Also in 2 more places').waitFor();
  assert.equal(await problem('Startup order race').count(), 1);
  await workbench.picture('one cause');
  await problem('[Ln 8,').dblclick();
  await workbench.bulb().click();
  await workbench.page.locator('.action-widget .action', { hasText: 'Disable' }).first().waitFor();
  await workbench.picture('bulb at another place');
  await workbench.choose('Start it after');
  await untilSaved('zones', await applyWithCli(oneCause, 'lib/zones.ex', 8));
  await problem('Also in 1 more place.').waitFor();
});

step('suppressing the first location of a group makes the remaining one the problem', async () => {
  await goTo(oneCause['lib/zones.ex'], 'North');
  await workbench.quickFix('for this line');
  await problem(/Startup order race.*Ln 9,/).waitFor();
  assert.equal(await problem(/Also in|The same cause/).count(), 0);
});

step('all findings of a rule in a file are fixed at once, from any of them', async () => {
  await workbench.filterProblems('seats.ex');
  await workbench.open('seats.ex');
  await problem('Lost update').nth(1).waitFor();
  await goTo(seats, 'insert(:seats, {show, left +');
  await workbench.quickFix('Fix all');
  await problem('Lost update').first().waitFor({ state: 'detached' });
  assert.equal(await workbench.line(':ets.update_counter').count(), 2);
  await workbench.clearProblemsFilter();
});
