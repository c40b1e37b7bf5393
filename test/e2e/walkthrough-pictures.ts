/** The screenshots of the README and of the walkthrough: one scene for each step, in a light and a dark theme. `npm run pictures` takes them. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { startBrowser } from './host/browser';
import { createProfile, type Settings } from './host/profile';
import { installExtension, pageAddress, scratchFolder, startServer } from './host/server';
import { type Workbench, workbenchOf } from './workbench';

const themes = { light: 'Light Modern', dark: 'Dark Modern' };

/** Hides everything except the editor and the panel. */
const settings: Settings = {
  'breadcrumbs.enabled': false,
  'editor.occurrencesHighlight': 'off',
  'editor.stickyScroll.enabled': false,
  'workbench.activityBar.location': 'hidden',
  'workbench.statusBar.visible': false,
};

const files = {
  'lib/inventory/votes.ex': `defmodule Inventory.Votes do
  def reached?(acks, cluster_size) do
    quorum = div(cluster_size, 2)
    length(acks) >= quorum
  end
end
`,
  'lib/inventory/seats.ex': '',
};

const smallViewport = { width: 720, height: 390 };

/** Width of a picture in pixels: sharp enough on a dense screen, and small enough to ship. */
const pictureWidth = 800;

const webview = (page: Page) => page.frameLocator('iframe.webview:visible').frameLocator('iframe#active-frame');

/** Opens the wizard and picks with the keyboard, because a row's tooltip would intercept a click. */
async function openWizard(page: Page, run: Workbench['run']): Promise<void> {
  await run('Netsplit: CAP Design Wizard');
  await page.mouse.move(0, 0);
  await page.locator('.quick-input-list .monaco-list-row.focused', { hasText: 'Stock, seats, quotas' }).waitFor();
  await page.keyboard.press('Enter');
  await webview(page).getByRole('heading', { level: 1, name: 'Raft' }).waitFor();
}

/** Sets up the screenshot of each walkthrough step, keyed by step id. Each scene continues from the previous one. */
const scenes: Readonly<Record<string, (workbench: Workbench) => Promise<void>>> = {
  async findings({ open, point, underlined, hover, editor }) {
    await open('votes.ex');
    await editor.locator('.view-line span span').getByText('defmodule', { exact: true }).waitFor();
    await point(underlined('error'), hover().getByText('Explain quorum-half-is-not-majority').first(), hover().getByText('Quick Fix...'));
  },
  async fixes({ page, line, bulb }) {
    await page.keyboard.press('Escape');
    await line('length(acks) >= quorum').click();
    await bulb().click();
    await page.locator('.action-widget .action').first().waitFor();
  },
  async snippets({ page, open, completions }) {
    await page.keyboard.press('Escape');
    await open('seats.ex');
    await page.keyboard.type('ra-');
    await page.keyboard.press('Control+Space');
    await completions().getByText('ra-cluster').first().waitFor();
  },
  async design({ page, run }) {
    await page.keyboard.press('Escape');
    await run('View: Revert and Close Editor');
    await run('View: Close All Editors');
    await page.setViewportSize({ width: 980, height: 860 });
    await openWizard(page, run);
  },
  async drill({ page, run, runInLab }) {
    await run('View: Close All Editors');
    await runInLab('Open a Drill History');
    await page.locator('.quick-input-list').getByText('history.json').click();
    await webview(page).getByRole('heading', { level: 1, name: 'Two leaders' }).waitFor();
  },
};

/** Writes `STEP-light.webp` and `STEP-dark.webp` into `target`. */
export async function takePictures(vsix: string, target: string): Promise<void> {
  const more = { 'history.json': electionHistory() };
  const browser = await startBrowser();
  try {
    for (const [kind, theme] of Object.entries(themes)) {
      await inWindow(
        browser,
        vsix,
        theme,
        async (workbench) => {
          for (const [step, scene] of Object.entries(scenes)) {
            await scene(workbench);
            writeFileSync(path.join(target, `${step}-${kind}.webp`), await toWebp(browser, await stableScreenshot(workbench.page)));
          }
        },
        more,
      );
    }
  } finally {
    await browser.close();
  }
}

/** Runs a drill of `examples/election` and returns its history as JSON. Needs Elixir. */
function electionHistory(): string {
  const scratch = scratchFolder();
  const file = path.join(scratch, 'history.json');
  try {
    const args = [path.resolve('dist/cli.js'), 'drill', 'test/netsplit/election.drill.exs', '--scenario', 'cut', '--history', file];
    const { status, stderr } = spawnSync(process.execPath, args, { cwd: 'examples/election', encoding: 'utf8' });
    if (status !== 1) throw new Error(`The drill of examples/election found no failure: ${stderr}`);
    return readFileSync(file, 'utf8');
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Writes `editor.png` and `design.png` of the README into `target`. */
export async function takeReadmePictures(vsix: string, target: string): Promise<void> {
  const browser = await startBrowser();
  try {
    await inWindow(browser, vsix, themes.dark, async ({ page, open, run, problems, point, underlined, hover }) => {
      await page.setViewportSize({ width: 1280, height: 720 });
      await open('quorum.ex');
      await run('View: Focus Problems');
      await problems().first().waitFor();
      await point(underlined('error'), hover().getByText('Explain quorum-half-is-not-majority').first(), hover().getByText('Quick Fix...'));
      writeFileSync(path.join(target, 'editor.png'), await stableScreenshot(page));

      await page.keyboard.press('Escape');
      await run('View: Toggle Panel Visibility');
      await run('View: Close All Editors');
      await page.setViewportSize({ width: 960, height: 900 });
      await openWizard(page, run);
      await webview(page).getByRole('textbox', { name: 'What do you call it?' }).fill('seat reservations');
      await webview(page).getByRole('heading', { level: 1, name: 'seat reservations' }).click();
      writeFileSync(path.join(target, 'design.png'), await stableScreenshot(page));
    });
  } finally {
    await browser.close();
  }
}

async function inWindow(
  browser: Browser,
  vsix: string,
  theme: string,
  use: (workbench: Workbench) => Promise<void>,
  more: Readonly<Record<string, string>> = {},
): Promise<void> {
  const scratch = scratchFolder();
  const folder = path.join(scratch, 'inventory');
  cpSync('examples/inventory', folder, { recursive: true });
  for (const [file, text] of Object.entries({ ...files, ...more })) writeFileSync(path.join(folder, file), text);
  const profile = createProfile(scratch, { ...settings, 'workbench.colorTheme': theme });
  await installExtension(vsix, profile);
  const server = await startServer({ profile });
  const context = await browser.newContext({ viewport: smallViewport, deviceScaleFactor: 2 });
  context.setDefaultTimeout(180_000);
  const workbench = workbenchOf(await context.newPage());
  try {
    await workbench.page.goto(pageAddress(server, { folder }), { waitUntil: 'commit' });
    await workbench.page.locator('.explorer-folders-view').waitFor();
    await workbench.run('View: Toggle Primary Side Bar Visibility');
    await use(workbench);
  } catch (error) {
    await workbench.picture('failed: walkthrough pictures');
    throw error;
  } finally {
    await context.close();
    await server.stop();
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Takes screenshots of the window below its title bar until two in a row are identical. */
async function stableScreenshot(page: Page): Promise<Buffer> {
  const { width, height } = page.viewportSize() ?? smallViewport;
  const top = (await page.locator('.part.titlebar').boundingBox())?.height ?? 0;
  const take = () => page.screenshot({ clip: { x: 0, y: top, width, height: height - top }, animations: 'disabled' });
  let last = await take();
  for (let tries = 0; tries < 20; tries++) {
    const next = await take();
    if (next.equals(last)) return next;
    last = next;
  }
  throw new Error('The window keeps changing.');
}

/** Scales a PNG to `pictureWidth` and encodes it as WebP, using Chromium. */
async function toWebp(browser: Browser, png: Buffer): Promise<Buffer> {
  const page = await browser.newPage();
  try {
    const url = await page.evaluate<string>(`(async () => {
      const image = Object.assign(new Image(), { src: 'data:image/png;base64,${png.toString('base64')}' });
      await image.decode();
      const size = { width: ${pictureWidth}, height: Math.round((image.height * ${pictureWidth}) / image.width) };
      const canvas = Object.assign(document.createElement('canvas'), size);
      Object.assign(canvas.getContext('2d'), { imageSmoothingQuality: 'high' }).drawImage(image, 0, 0, size.width, size.height);
      return canvas.toDataURL('image/webp', 0.35);
    })()`);
    return Buffer.from(url.slice(url.indexOf(',') + 1), 'base64');
  } finally {
    await page.close();
  }
}
