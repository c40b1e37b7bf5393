/** Tests Doctor in the VS Code UI on a cluster that does not form: from log lines to the cause, the code and a saved investigation. */

import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { designPage as shown, waitForFileText } from '../design-window';
import { folder, story, workbench } from '../window';

const log = [
  '03:00:00.000 [info] Running InventoryWeb.Endpoint',
  '03:00:01.000 [info] RELEASE_COOKIE=hunter2 <b>ready</b>',
  '03:00:02.000 [error] ** System NOT running to use fully qualified hostnames **',
  '03:00:02.000 [error] ** Hostname 10.0.1.2 is illegal **',
  '03:00:02.001 [warning] [libcluster:k8s] unable to connect to :"inventory@10.0.1.2"',
  '',
].join('\n');

const noise = '03:00:00.000 [info] Sent 200 in 1ms, request_id=F8xk2mQ0pZ7aBc0AAABh path=/api/stock/items\n';

const step = story('diagnosis', {
  settings: { 'workbench.colorTheme': 'Dark Modern' },
  viewport: { width: 1440, height: 900 },
  prepare() {
    writeFileSync(path.join(folder, 'rel/env.sh.eex'), '#!/bin/sh\nexport RELEASE_DISTRIBUTION=sname\n');
    writeFileSync(path.join(folder, 'app.log'), log);
    copyFileSync('test/fixtures/probe/other-cookie.txt', path.join(folder, 'probe.log'));
    // Large enough to be read as a stream.
    writeFileSync(path.join(folder, 'large.log'), noise.repeat(800_000) + log);
    writeFileSync(path.join(folder, 'packed.log'), gzipSync(log));
    writeFileSync(path.join(folder, 'cut.log'), gzipSync(log).subarray(0, 60));
  },
});

const headline = () => shown().getByRole('heading', { level: 1, name: /short/i });
const position = (line: number) => workbench.page.locator('[id="status.editor.selection"]', { hasText: `Ln ${line},` });

async function diagnoseFromExplorer(name: string): Promise<void> {
  await workbench.page.locator('.explorer-folders-view .monaco-list-row', { hasText: name }).click({ button: 'right' });
  const item = workbench.page.getByRole('menuitem', { name: 'Doctor: Find the Cause in This Log' });
  await item.hover();
  await workbench.page.keyboard.press('Enter');
}

step('Doctor finds the cause in the selected lines of a log', async () => {
  // Wait for a diagnostic: the palette lists the commands only once the extension has loaded.
  await workbench.open('quorum.ex');
  await workbench.underlined('error').waitFor();
  await workbench.open('app.log');
  for (const key of ['ArrowDown', 'Control+Shift+End']) await workbench.page.keyboard.press(key);
  await workbench.run('Netsplit: Doctor');
  await workbench.page.locator('.quick-input-list .monaco-list-row', { hasText: 'The selection' }).waitFor();
  await workbench.picture('diagnosis-picker');
  await workbench.page.keyboard.press('Enter');
  await headline().waitFor();
  await shown().getByRole('heading', { name: 'How the nodes meet' }).waitFor();
  await workbench.picture('diagnosis');
});

step('evidence links open the log and the project file at the right line', async () => {
  const cause = shown().locator('.cause[open]');
  await cause.getByRole('button', { name: 'Line 3 of the log' }).click();
  await position(3).waitFor();
  const topology = shown().locator('.cause', { hasText: 'The libcluster topology is incomplete' });
  await topology.getByRole('heading', { level: 3 }).click();
  await topology.getByRole('button', { name: 'config/runtime.exs:7' }).click();
  await workbench.page.locator('.tab.active', { hasText: 'runtime.exs' }).waitFor();
  await position(7).waitFor();
});

step('the diagnosis is saved as a bug investigation', async () => {
  await shown().getByRole('button', { name: 'Save the investigation' }).click();
  const text = await waitForFileText('project-learnings.md', 'netsplit:end investigation/log/');
  assert.match(
    text,
    /### Evidence\n[\s\S]*line 3 of the log[\s\S]*System NOT running to use fully qualified hostnames[\s\S]*### Verification/,
  );
  assert.doesNotMatch(text, /hunter2|MyApp/);
  await workbench.line('## Bug investigation:').waitFor();
  await workbench.picture('diagnosis-saved');
});

step('Doctor reads a log from the clipboard, and shows it with secrets masked', async () => {
  await workbench.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await workbench.page.evaluate(`navigator.clipboard.writeText(${JSON.stringify(log)})`);
  await workbench.run('Netsplit: Doctor');
  await workbench.pick('The clipboard');
  await shown().getByText('Diagnosis of the log in the clipboard').waitFor();
  await shown().locator('.cause[open]').getByRole('button', { name: 'Line 3 of the log' }).click();
  await workbench.line('RELEASE_COOKIE=***').waitFor();
});

step('a large log is streamed from the explorer’s menu, gzip is read, and a damaged file is refused', async () => {
  await diagnoseFromExplorer('large.log');
  await shown().locator('.cause[open]').getByRole('button', { name: 'Line 800003 of the log' }).waitFor();
  await diagnoseFromExplorer('packed.log');
  await shown().getByText('Diagnosis of the log in packed.log').waitFor();
  await headline().waitFor();
  await diagnoseFromExplorer('cut.log');
  await workbench.untilNotified('cut.log: the gzip data is damaged or incomplete.');
});

step('without a log the project’s files are diagnosed, and the probe can be copied', async () => {
  await workbench.run('Netsplit: Doctor');
  await workbench.pick('Only the project');
  await shown().getByText('Diagnosis of the project’s files').waitFor();
  await workbench.run('Netsplit: Doctor');
  await workbench.pick('Copy the probe');
  await workbench.pick('On the host');
  await workbench.untilNotified('Copied');
  assert.match(
    await workbench.page.evaluate<string>('navigator.clipboard.readText()'),
    /^PROBE='[^']*netsplit-probe[^']*'\nbin\/inventory rpc "\$PROBE"$/,
  );
});

step('files that are selected together are read together, and a link opens the right one', async () => {
  const row = (name: string) => workbench.page.locator('.explorer-folders-view .monaco-list-row', { hasText: name });
  await workbench.open('probe.log');
  await row('probe.log').click();
  await row('app.log').click({ modifiers: ['Control'] });
  await diagnoseFromExplorer('app.log');
  await shown()
    .getByText(/in (?:app\.log, probe\.log|probe\.log, app\.log)/)
    .waitFor();
  await shown().getByRole('heading', { name: 'Who sees whom' }).waitFor();
  await shown()
    .getByRole('img', { name: /^\d nodes: / })
    .waitFor();
  await shown().getByRole('button', { name: 'Line 3 of app.log', includeHidden: true }).first().dispatchEvent('click');
  await workbench.page.locator('.tab.active', { hasText: 'app.log' }).waitFor();
  await position(3).waitFor();
});
