/** The extension alone in an empty profile: classic bugs are fixed from the light bulb. `lsp/four-bugs` has the other edits. */
import assert from 'node:assert/strict';
import { cpSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { designPage, waitForFileText } from '../design-window';
import { folder, story, workbench } from '../window';

const depotFolder = path.join(folder, 'lib/depot');

const step = story('four-bugs', {
  settings: { 'workbench.colorTheme': 'Light Modern' },
  viewport: { width: 1280, height: 760 },
  prepare() {
    cpSync('test/fixtures/four-bugs/lib/depot', depotFolder, { recursive: true });
    // Files are opened by name, so remove the example's file that has the same name.
    rmSync(path.join(folder, 'lib/inventory/quorum.ex'));
    // Two more projects: `yard` has no configured cluster size, and `kiosk` has no sign of a cluster.
    cpSync('test/fixtures/four-bugs/mix.exs', path.join(folder, 'yard/mix.exs'));
    renameSync(path.join(depotFolder, 'standby.ex'), path.join(folder, 'yard/standby.ex'));
    cpSync('test/fixtures/lsp/no-cluster', path.join(folder, 'kiosk'), { recursive: true });
    rmSync(path.join(folder, '.netsplit.json'));
  },
});

const squiggles = () => workbench.editor.locator('.squiggly-error, .squiggly-warning');

/** Opens the light bulb on the file's first squiggle and picks its first entry, which must match `title`. */
async function takeFromBulb(file: string, title: RegExp): Promise<void> {
  await workbench.open(file);
  // The light bulb appears only when the caret moves.
  await workbench.page.keyboard.press('Control+Home');
  await workbench.caretAt(squiggles().first());
  await workbench.bulb().click();
  const entries = workbench.page.locator('.action-widget .action');
  await entries.filter({ hasText: 'Disable' }).first().waitFor();
  const titles = await entries.allInnerTexts();
  assert.match(titles[0] ?? '', title);
  assert.match(titles.at(-1) ?? '', /^Disable .*…/);
  await workbench.picture(`bulb in ${file}`);
  await workbench.choose((titles[0] ?? '').trim());
}

step('the light bulb of an election opens the wizard for its module, in the project that holds it', async () => {
  await workbench.open('standby.ex');
  await workbench.caretAt(squiggles().first());
  await workbench.quickFix('Design this…');
  await designPage().getByRole('tab', { name: 'Code', exact: true }).click();
  await designPage().getByText('Depot.StandbyLeader').first().waitFor();
  await workbench.picture('wizard from the bulb');
  await workbench.page.locator('.tab', { hasText: 'Design: Depot.Standby' }).click({ button: 'middle' });
});

step('without a configured cluster size, the election edit leaves a tab stop for it', async () => {
  await takeFromBulb('standby.ex', /^Require a majority, and step down.* \(fill in\)/);
  await workbench.preview.locator('ins').first().waitFor();
  await workbench.picture('preview of an election');
  await workbench.endPreview('Apply');
  await workbench.tabStop().waitFor();
  await workbench.picture('tab stop');
  await workbench.page.keyboard.type('5');
  await workbench.page.keyboard.press('Control+s');
  // Apply has saved the file, so its tab may still look clean.
  const text = await waitForFileText('yard/standby.ex', '\n  defp cluster_size do\n    5\n  end\n');
  assert.ok(text.includes('\n      leader != nil or state.leader == node() -> {:noreply, %{state | leader: leader}}\n'), text);
});

step('the quorum edit changes half to a majority', async () => {
  await takeFromBulb('quorum.ex', /^Require one more than half/);
  await squiggles().first().waitFor({ state: 'detached' });
  await workbench.page.keyboard.press('Control+s');
  await waitForFileText('lib/depot/quorum.ex', 'quorum = div(cluster_size, 2) + 1\n');
});

step('Declare a cluster raises a downgraded finding from info to error', async () => {
  await workbench.open('prices.ex');
  await workbench.underlined('info').waitFor();
  await workbench.caretAt(workbench.underlined('info'));
  await workbench.quickFix('Declare a cluster');
  await workbench.underlined('error').waitFor();
});

step('the light bulb disables a rule in the existing project configuration', async () => {
  await workbench.caretAt(workbench.underlined('error'));
  await workbench.quickFix('for this project');
  await workbench.underlined('error').waitFor({ state: 'detached' });
});
