/** Tests the extension in an untrusted folder, where everything works except races, which would run the folder's code. */
import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { disableVisualEffects, startBrowser } from './host/browser';
import { packageGrammarExtension } from './host/neighbour';
import { createProfile } from './host/profile';
import { installExtension, pageAddress, scratchFolder, startServer } from './host/server';
import { workbenchOf } from './workbench';

test('in Restricted Mode diagnostics and quick fixes work, but races are refused and unlisted until the folder is trusted', async (t) => {
  const scratch = scratchFolder();
  const folder = path.join(scratch, 'inventory');
  cpSync('examples/inventory', folder, { recursive: true });
  const profile = createProfile(scratch, {
    'security.workspace.trust.enabled': true,
    'security.workspace.trust.startupPrompt': 'never',
    'security.workspace.trust.emptyWindow': false,
  });
  await installExtension(packageGrammarExtension(scratch), profile);
  await installExtension(path.resolve('out/netsplit.vsix'), profile);
  const server = await startServer({ profile, asksForTrust: true });
  t.after(() => server.stop());
  const browser = await startBrowser();
  t.after(() => browser.close());
  // Hooks run in order, and the server writes here until it has stopped.
  t.after(() => rmSync(scratch, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 }));
  const context = await browser.newContext({ viewport: { width: 1280, height: 760 } });
  context.setDefaultTimeout(120_000);
  const page = await context.newPage();
  await disableVisualEffects(page);
  const workbench = workbenchOf(page);
  await page.goto(pageAddress(server, { folder }), { waitUntil: 'commit' });
  await page.locator('.explorer-folders-view').waitFor();
  await page.getByText('Restricted Mode').first().waitFor();

  await workbench.open('quorum.ex');
  await workbench.underlined('error').waitFor();
  await workbench.line('length(acks) >= quorum').click();
  await workbench.quickFix('Require one more than half');
  await workbench.line('quorum = div(cluster_size, 2) + 1').waitFor();
  assert.equal(await workbench.messages().count(), 0);
  await workbench.picture('restricted');

  await workbench.run('Netsplit: Test on Real Nodes');
  await page.getByPlaceholder('they need a trusted workspace').waitFor();
  await workbench.pick('Find Races from the Tests');
  await workbench.messages().filter({ hasText: 'they need a trusted workspace' }).waitFor();
  assert.equal(await page.locator('.monaco-dialog-box').count(), 0);
  await workbench.run('Netsplit: Start a Local Cluster');
  await workbench.messages().filter({ hasText: 'Local nodes run your application, so they need a trusted workspace' }).waitFor();
  assert.equal(await page.locator('.xterm').count(), 0);

  await page.getByRole('tab', { name: /^Testing/ }).click();
  await page.getByText('No tests have been found').waitFor();
  await workbench.run('Workspaces: Manage Workspace Trust');
  await page
    .locator('.workspace-trust-editor')
    .getByRole('button', { name: /^Trust\b/ })
    .first()
    .click();
  await page.locator('.test-explorer .monaco-list-row', { hasText: 'inventory' }).waitFor();
});
