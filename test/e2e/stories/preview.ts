/** Tests the preview of a two-file template edit and of an edit with a conflict, and the ways on from a finding without an edit. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { write } from '../../cli/netsplit';
import { refillTitle, tides, tracker } from '../../support/conflicting-code';
import { shapesProject } from '../../support/edit-shapes';
import { designPage as webview } from '../design-window';
import { folder, story, workbench } from '../window';

const step = story('preview', {
  settings: { 'workbench.colorTheme': 'Dark Modern' },
  viewport: { width: 1280, height: 760 },
  empty: true,
  // Drops the tabs that the story before has set, also for those that follow.
  newWindow: true,
  prepare: () =>
    write(folder, {
      ...shapesProject,
      'lib/tides.ex': tides,
      'lib/tracker.ex': tracker,
      'lib/evict.ex': 'defmodule Evict do\n  def evict(node), do: Node.disconnect(node)\nend\n',
    }),
});

const squiggle = () => workbench.editor.locator('.squiggly-error, .squiggly-warning, .squiggly-info').first();
const title = 'Pass the value in the command';
const changedGame = `# Mine.\n${shapesProject['lib/game.ex']}`;
const unsaved = () => workbench.page.locator('.tab.dirty');

async function openPreview(): Promise<void> {
  await workbench.open('dice.ex');
  await workbench.caretAt(squiggle());
  await workbench.quickFix(title);
  await workbench.preview.getByText('lib/game.ex').waitFor();
}

step('a narrow preview clips no code and keeps the caveat and Apply in sight, and Escape discards it', async () => {
  const { page, preview } = workbench;
  await openPreview();
  await workbench.picture('preview');
  await page.setViewportSize({ width: 640, height: 480 });
  const caveat = preview.getByRole('note').filter({ hasText: 'Check all senders' });
  const signal = AbortSignal.timeout(60_000);
  while (((await caveat.boundingBox())?.width ?? Infinity) > 640) signal.throwIfAborted();
  await preview.locator('ins').last().scrollIntoViewIfNeeded();
  await workbench.picture('preview narrow');
  assert.ok(await preview.locator('html').evaluate((root) => root.scrollTop > 0 && root.scrollWidth <= root.clientWidth));
  for (const part of [caveat, preview.getByRole('button', { name: 'Apply' })])
    assert.ok(await part.evaluate((element) => element.getBoundingClientRect().top >= 0));
  await page.keyboard.press('Escape');
  await workbench.previewTab.waitFor({ state: 'hidden' });
  await page.setViewportSize({ width: 1280, height: 760 });
  assert.equal(await unsaved().count(), 0);
});

step('Ctrl+Enter applies the edit to both files, and one undo reverts it', async () => {
  await openPreview();
  await workbench.page.keyboard.press('Control+Enter');
  await unsaved().nth(1).waitFor();
  await workbench.tabStop().waitFor();
  await workbench.page.keyboard.press('Control+z');
  await unsaved().first().waitFor({ state: 'hidden' });
});

step('the preview closes when another program changes one of its files', async () => {
  await openPreview();
  write(folder, { 'lib/game.ex': changedGame });
  await workbench.previewTab.waitFor({ state: 'hidden' });
  await workbench.messages().filter({ hasText: 'Nothing was applied, because lib/game.ex changed' }).waitFor();
  assert.equal(await unsaved().count(), 0);
  await workbench.open('game.ex');
  await workbench.line('# Mine.').waitFor();
  await workbench.open('dice.ex');
});

step('an edit started from the hover and applied from the palette keeps its tab stop, and its files are saved together', async () => {
  const link = workbench.hover().getByText(title);
  await workbench.point(squiggle(), link);
  await link.click();
  await workbench.preview.locator('ins').first().waitFor();
  await workbench.run('Netsplit: Apply Proposed Changes');
  await unsaved().nth(1).waitFor();
  await workbench.tabStop().waitFor();
  await workbench.page.keyboard.type('pips');
  await workbench.line('[pips | all]').waitFor();
  assert.equal(readFileSync(path.join(folder, 'lib/dice.ex'), 'utf8'), shapesProject['lib/dice.ex']);
  assert.equal(readFileSync(path.join(folder, 'lib/game.ex'), 'utf8'), changedGame);
  await workbench.page.keyboard.press('Control+s');
  await unsaved().first().waitFor({ state: 'hidden' });
  assert.notEqual(readFileSync(path.join(folder, 'lib/game.ex'), 'utf8'), changedGame);
});

step('an edit with a conflict lists it first, links to its line, and needs Apply Anyway', async () => {
  const { page, preview } = workbench;
  await workbench.open('tides.ex');
  await workbench.caretAt(squiggle());
  await workbench.quickFix(refillTitle);
  const conflicts = preview.getByRole('region', { name: 'Conflicts' });
  await conflicts.getByRole('link', { name: 'Let a race judge this edit…' }).waitFor();
  await workbench.picture('preview with a conflict');
  const apply = preview.getByRole('button', { name: 'Apply Anyway' });
  assert.ok((await conflicts.boundingBox())!.y < (await apply.boundingBox())!.y);
  await conflicts.getByRole('link', { name: 'lib/tides.ex:13' }).click();
  await page.locator('.statusbar').getByText('Ln 13').waitFor();
  await workbench.picture('conflict beside the preview');
  assert.equal(await page.locator('.tab.dirty', { hasText: 'tides.ex' }).count(), 0);
  await workbench.endPreview('Apply');
  await workbench.line(':ets.delete_object').first().waitFor();
  await workbench.untilNotified('Deal with its 1 conflict');
  await workbench.run('View: Join All Editor Groups');
});

step('the light bulb says why there is no quick fix, and goes to that line', async () => {
  await workbench.open('tracker.ex');
  await workbench.caretAt(squiggle());
  await workbench.quickFix('Why is there no quick fix?');
  await workbench.page.locator('.statusbar').getByText('Ln 10').waitFor();
  await workbench.picture('why no quick fix');
  await workbench.untilNotified('The nodes that are already connected would miss this step.');
});

step('a finding without an edit opens its page at the corrected example', async () => {
  await workbench.open('evict.ex');
  await workbench.caretAt(squiggle());
  await workbench.quickFix('Show how to fix this');
  const heading = webview().getByRole('heading', { name: 'Evicting one node' });
  const signal = AbortSignal.timeout(60_000);
  while (((await heading.boundingBox())?.y ?? Infinity) > 200) signal.throwIfAborted();
  await workbench.picture('corrected example');
});
