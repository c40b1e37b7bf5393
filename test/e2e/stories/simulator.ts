/** Tests that the simulator shows the most recently requested scenario, whether its page was closed or hidden. */
import type { FrameLocator } from 'playwright-core';
import { story, workbench } from '../window';

const step = story('simulator', { settings: { 'workbench.colorTheme': 'Dark Modern' }, viewport: { width: 1440, height: 900 } });

function visibleWebview(): FrameLocator {
  return workbench.page.frameLocator('iframe.webview:visible').frameLocator('iframe#active-frame');
}

function scenario(title: string) {
  return visibleWebview().locator(`.timeline svg[aria-label$="${title}"]`);
}

/** Focuses quorum.ex and runs the simulator code action on the line that contains `code`. */
async function simulateFinding(code: string): Promise<void> {
  await workbench.page.locator('.tab', { hasText: 'quorum.ex' }).click();
  await workbench.page.locator('.monaco-editor.focused[data-uri$="/quorum.ex"]').waitFor();
  await workbench.underlined('error').waitFor();
  await workbench.line(code).click();
  await workbench.quickFix('Show what happens in a partition');
}

step('a finding opens its scenario', async () => {
  await workbench.open('quorum.ex');
  await simulateFinding('length(acks) >= quorum');
  await scenario('Half of the nodes as a quorum').waitFor();
});

step('a second finding replaces the scenario while the simulator is in the background', async () => {
  await simulateFinding('Enum.count(nodes, &(&1 in Cluster.members())) >= div(length(nodes), 2) + 1');
  await scenario('A majority of the visible nodes').waitFor();
});

step("returning to the simulator tab keeps the user's changes to the scenario", async () => {
  await visibleWebview().getByRole('button', { name: 'Crash n1' }).click();
  await visibleWebview().getByRole('button', { name: 'Restart n1' }).waitFor();
  await workbench.page.locator('.tab', { hasText: 'quorum.ex' }).click();
  await workbench.page.locator('iframe.webview:visible').waitFor({ state: 'hidden' });
  await workbench.page.locator('.tab', { hasText: 'Partition Simulator' }).click();
  await visibleWebview().getByRole('button', { name: 'Restart n1' }).waitFor();
  await visibleWebview().getByRole('button', { name: 'Reset' }).click();
  await visibleWebview().getByRole('button', { name: 'Crash n1' }).waitFor();
});
