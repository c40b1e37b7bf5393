/** Tests the review in the VS Code UI: its offer and its links. */

import type { FrameLocator } from 'playwright-core';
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

step('the review is offered, and starts with the verdict', async () => {
  await workbench.open('quorum.ex');
  await workbench.messages().getByRole('button', { name: 'Review the Cluster' }).click();
  await visibleWebview()
    .getByRole('heading', { level: 1, name: /^Split brain/ })
    .waitFor();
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
