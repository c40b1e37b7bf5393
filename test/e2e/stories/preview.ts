/** Tests the refactor preview of a two-file template edit, and the link from a finding without an edit to its corrected example. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { write } from '../../cli/netsplit';
import { shapesProject } from '../../support/edit-shapes';
import { designPage as webview } from '../design-window';
import { folder, story, workbench } from '../window';

const step = story('preview', {
  settings: { 'workbench.colorTheme': 'Dark Modern' },
  viewport: { width: 1280, height: 760 },
  empty: true,
  prepare: () =>
    write(folder, { ...shapesProject, 'lib/evict.ex': 'defmodule Evict do\n  def evict(node), do: Node.disconnect(node)\nend\n' }),
});

const squiggle = () => workbench.editor.locator('.squiggly-error, .squiggly-warning, .squiggly-info').first();
const title = 'Pass the value in the command';
const unsaved = () => workbench.page.locator('.tab.dirty');

step('the preview shows the caveat and the changed files, and Discard changes nothing', async () => {
  await workbench.open('dice.ex');
  await squiggle().click({ force: true });
  await workbench.quickFix(title);
  await workbench.preview.getByText('game.ex').waitFor();
  await workbench.messages().filter({ hasText: 'Check all senders' }).waitFor();
  await workbench.picture('preview');
  await workbench.endPreview('Discard');
  assert.equal(await unsaved().count(), 0);
});

step('an edit started from the hover keeps its tab stop after the diff is viewed, and saves no file', async () => {
  const link = workbench.hover().getByText(title);
  await workbench.point(squiggle(), link);
  await link.click();
  await workbench.preview.getByText('game.ex').click();
  await workbench.page.locator('.multiDiffEditor .line-insert').first().waitFor();
  await workbench.picture('preview with diff');
  await workbench.endPreview('Apply');
  await unsaved().nth(1).waitFor();
  await workbench.tabStop().waitFor();
  await workbench.page.keyboard.type('pips');
  await workbench.line('[pips | all]').waitFor();
  for (const file of ['lib/dice.ex', 'lib/game.ex']) assert.equal(readFileSync(path.join(folder, file), 'utf8'), shapesProject[file]);
});

step('a finding without an edit opens its page at the corrected example', async () => {
  await workbench.open('evict.ex');
  await squiggle().click({ force: true });
  await workbench.quickFix('Show how to fix this');
  const heading = webview().getByRole('heading', { name: 'Evicting one node' });
  const signal = AbortSignal.timeout(60_000);
  while (((await heading.boundingBox())?.y ?? Infinity) > 200) signal.throwIfAborted();
  await workbench.picture('corrected example');
});
