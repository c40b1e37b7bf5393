/** Locators and actions for the Testing view, and for the dialogs, problems and pages of its runs. */
import { workbench } from './window';

export const row = (label: string | RegExp) => workbench.page.locator('.test-explorer').getByRole('treeitem', { name: label });
export const dialog = () => workbench.page.locator('.monaco-dialog-box');
export const problem = (text: string) => workbench.problems().filter({ hasText: text });

/** A longer timeout for steps that wait on real nodes. */
export const labTimeout = { timeout: 240_000 };

/** The Testing view has this button only during a run. */
export const cancelButton = () => workbench.page.locator('.part.sidebar').getByRole('button', { name: /^Cancel Test Run/ });

/** Needs the Testing view to be open. The status bar cannot show the end of a run, because newer progress hides the run's. */
export const untilRunEnds = () => cancelButton().waitFor({ ...labTimeout, state: 'hidden' });

export async function runItem(label: string): Promise<void> {
  await row(label).hover();
  await row(label).getByRole('button', { name: 'Run Test', exact: true }).click();
}

export async function expand(label: string): Promise<void> {
  // Wait until the row is expandable: a file is listed before the server has parsed it.
  await row(label).and(workbench.page.locator('[aria-expanded]')).waitFor();
  if ((await row(label).getAttribute('aria-expanded')) === 'false') await row(label).locator('.monaco-tl-twistie').click();
}

export async function closeDrillPage(): Promise<void> {
  await workbench.page.getByRole('tab', { name: /^Drill/ }).click({ button: 'middle' });
  await workbench.page.getByRole('tab', { name: /^Drill/ }).waitFor({ state: 'hidden' });
}
