/** Takes the picture of a cut by running `examples/guests` on a local cluster in VS Code. It needs the libraries of `test:hex`. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { copyGuests } from '../hex/guests';
import { freePort } from '../support/free-port';
import { startBrowser } from './host/browser';
import { createProfile } from './host/profile';
import { installExtension, pageAddress, scratchFolder, startServer } from './host/server';
import { type Workbench, workbenchOf } from './workbench';

const width = 1100;
const gap = 4;
const timeoutMs = 180_000;

const settings = {
  'workbench.colorTheme': 'Dark Modern',
  'workbench.activityBar.location': 'hidden',
  'breadcrumbs.enabled': false,
  'editor.occurrencesHighlight': 'off',
};

export async function takeCutPicture(vsix: string, file: string): Promise<void> {
  const scratch = scratchFolder();
  const folder = path.join(scratch, 'guests');
  // The contributor's startup files could put another Elixir first on the PATH.
  const profile = createProfile(scratch, { ...settings, 'terminal.integrated.env.linux': { ...copyGuests(folder), HOME: scratch } });
  await installExtension(vsix, profile);
  // The contributor may run a local cluster too. VS Code inherits this variable.
  process.env.ERL_EPMD_PORT = String(await freePort());
  const [server, browser] = await Promise.all([startServer({ profile }), startBrowser()]);
  try {
    const workbench = workbenchOf(await newPage(browser, width, 310));
    await workbench.page.goto(pageAddress(server, { folder }), { waitUntil: 'commit' });
    const parts = await loseGuest(workbench, browser).catch(async (error) => {
      await workbench.picture('failed: cut picture');
      throw error;
    });
    const page = await newPage(browser, width, 1);
    await page.setContent(
      `<body style="margin: 0; background: #555; font: 15px sans-serif; display: flex; flex-wrap: wrap; gap: ${gap}px">${parts.join('')}`,
    );
    await page.screenshot({ path: file, fullPage: true });
  } finally {
    await browser.close();
    await server.stop();
    rmSync(scratch, { recursive: true, force: true });
  }
}

async function newPage(browser: Browser, width: number, height: number): Promise<Page> {
  const context = await browser.newContext({ viewport: { width, height }, deviceScaleFactor: 2 });
  context.setDefaultTimeout(timeoutMs);
  return context.newPage();
}

const image = (png: Buffer): string => `<img style="display: block; zoom: 0.5" src="data:image/png;base64,${png.toString('base64')}">`;

/** Takes the manual's steps, and returns the parts of the picture as HTML. */
async function loseGuest(workbench: Workbench, browser: Browser): Promise<readonly string[]> {
  const { page, open, line, run, pick, status, messages, pointAway } = workbench;
  const cluster = (state: string) => page.locator('.statusbar-item', { hasText: `Cluster: ${state}` });
  await page.locator('.explorer-folders-view').waitFor();
  await open('list.ex');
  await status.waitFor();
  await run('View: Toggle Primary Side Bar Visibility');
  await run('Netsplit: Start a Local Cluster');
  await page.locator('.terminal-tabs-entry', { hasText: 'c@127' }).waitFor();
  await messages().filter({ hasText: 'Starting nodes' }).waitFor({ state: 'hidden' });
  await run('Notifications: Clear All Notifications');
  await run('View: Toggle Panel Visibility');
  await cluster('connected').click();

  async function visit(name: string): Promise<Page> {
    const row = page.locator('.quick-input-list .monaco-list-row', { hasText: `Open ${name} in Browser` });
    const tab = await newPage(browser, (width - 2 * gap) / 3, 190);
    await tab.goto(`http://127.0.0.1:${/localhost:(\d+)/.exec(await row.innerText())?.[1]}`);
    await tab.locator('.phx-connected').waitFor();
    return tab;
  }
  const guest = (tab: Page, name: string) => tab.getByRole('listitem').filter({ hasText: name });
  async function signUp(tab: Page, name: string): Promise<void> {
    await tab.getByRole('textbox').fill(name);
    await tab.getByRole('button').click();
    await guest(tab, name).waitFor();
    await tab.mouse.click(1, 1);
  }
  const panel = async (tab: Page, title: string) =>
    `<div><div style="background: #e4e4e7; padding: 6px 16px">${title}</div>${image(await tab.screenshot())}</div>`;

  const [a, b] = [await visit('a'), await visit('b')];
  await signUp(a, 'Ada');
  await guest(b, 'Ada').waitFor();
  await pick('Cut Off a Node');
  await pick('a@127.0.0.1');
  await cluster('cut a | b c').waitFor();
  await guest(b, 'Ada').waitFor({ state: 'hidden' });
  await signUp(a, 'Grace');
  await signUp(b, 'Joe');
  const during = [await panel(a, 'Node a, cut off'), await panel(b, 'Node b, at the same time')];

  await cluster('cut a | b c').click();
  await pick('Heal');
  await messages().getByRole('button', { name: 'Open Guests.List' }).waitFor();
  await guest(b, 'Grace').waitFor();
  await guest(b, 'Joe').waitFor({ state: 'hidden' });
  // The status bar item shows its tooltip while it has the focus.
  await line('defmodule').click();
  await pointAway();
  const top = (await page.locator('.part.titlebar').boundingBox())?.height ?? 0;
  const editor = await page.screenshot({ clip: { x: 0, y: top, width, height: 1000 }, animations: 'disabled' });
  return [...during, await panel(b, 'Node b, after <i>Heal</i>: Joe is gone'), image(editor)];
}
