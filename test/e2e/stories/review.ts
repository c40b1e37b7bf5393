/** Tests the review and simulator pages in the VS Code UI: their layout and their links. */

import assert from 'node:assert/strict';
import type { FrameLocator } from 'playwright-core';
import { reloadWithTab } from '../reload';
import { story, workbench } from '../window';

const step = story('review', {
  settings: { 'workbench.colorTheme': 'Dark Modern', 'netsplit.offerReview': true },
  viewport: { width: 1440, height: 900 },
  // The offer depends on the workspace's state.
  newWindow: true,
});

function visibleWebview(): FrameLocator {
  return workbench.page.frameLocator('iframe.webview:visible').frameLocator('iframe#active-frame');
}

step('the review is offered, and starts with the verdict and the Do first section', async () => {
  await workbench.open('quorum.ex');
  await workbench.messages().getByRole('button', { name: 'Review the Cluster' }).click();
  await visibleWebview()
    .getByRole('heading', { level: 1, name: /^Split brain/ })
    .waitFor();
  const titles = await visibleWebview().getByRole('heading', { level: 2 }).allInnerTexts();
  assert.equal(titles[0], 'Do first');
  assert.deepEqual(titles.slice(2, 7), [
    'Consistency model',
    'Clustering strategy',
    'Failure modes',
    'Split-brain risk',
    'Recommendations',
  ]);
  await workbench.picture('review');
});

step('a link of the review opens the file at its line', async () => {
  await visibleWebview().getByRole('link', { name: 'lib/inventory/leader.ex:42' }).first().click();
  await workbench.page.locator('.tab.active', { hasText: 'leader.ex' }).waitFor();
  await workbench.page.getByRole('button', { name: /^Ln 42, Col 1/ }).waitFor();
});

step('the review keeps its expanded sections across tab switches, and a rule link opens its page', async () => {
  await workbench.page.locator('.tab', { hasText: 'Cluster Review' }).click();
  await visibleWebview().locator('#evidence > summary').click();
  await visibleWebview().locator('summary', { hasText: 'Node monitoring' }).click();
  await workbench.page.locator('.tab', { hasText: 'leader.ex' }).click();
  await workbench.page.locator('.tab.active', { hasText: 'leader.ex' }).waitFor();
  await workbench.page.locator('.tab', { hasText: 'Cluster Review' }).click();
  await visibleWebview().getByRole('link', { name: 'nodedown-not-handled' }).click();
  await workbench.page.locator('.tab.active', { hasText: 'nodedown-not-handled' }).waitFor();
});

step('the simulator shows the network, play button and verdict without scrolling', async () => {
  // Focus an editor first: a webview that is still loading swallows key presses.
  await workbench.page.locator('.tab', { hasText: 'quorum.ex' }).click();
  await workbench.page.locator('.monaco-editor.focused[data-uri$="/quorum.ex"]').waitFor();
  await workbench.run('Netsplit: Simulate a Partition');
  const frame = (await workbench.page.locator('iframe.webview:visible').boundingBox())!;
  for (const part of [
    visibleWebview().locator('.drawing svg'),
    visibleWebview().getByRole('button', { name: 'Play', exact: true }),
    visibleWebview().getByRole('heading', { name: /^Safe/ }),
    visibleWebview().getByRole('slider', { name: 'Time' }),
  ]) {
    await part.waitFor();
    const { x, y, width, height } = (await part.boundingBox())!;
    assert.ok(x >= frame.x && y >= frame.y && x + width <= frame.x + frame.width && y + height <= frame.y + frame.height, String(part));
  }
  await workbench.picture('simulator');
});

step('the review and simulator pages switch to a light theme', async () => {
  await workbench.run('Preferences: Color Theme');
  await workbench.pick('Light Modern');
  await workbench.page.locator('.monaco-workbench.vs').waitFor();
  for (const title of ['Cluster Review', 'Partition Simulator']) {
    await workbench.page.locator('.tab', { hasText: title }).click();
    await visibleWebview().locator('body[data-vscode-theme-name="Light Modern"]').waitFor();
    await workbench.picture(`${title} light`);
  }
});

step('the review and its links survive a window reload', async () => {
  await reloadWithTab(workbench.page, 'Cluster Review');
  await workbench.page.locator('.tab', { hasText: 'Cluster Review' }).click();
  await visibleWebview()
    .getByRole('heading', { level: 1, name: /^Split brain/ })
    .waitFor();
  await visibleWebview().getByRole('link', { name: 'lib/inventory/leader.ex:42' }).first().click();
  await workbench.page.locator('.tab.active', { hasText: 'leader.ex' }).waitFor();
});
