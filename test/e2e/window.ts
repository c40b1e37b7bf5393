/**
 * The window that a test file works in: VS Code with the extension, and a copy of `examples/inventory`. A start of VS Code costs more than most
 * stories, so the stories of a file share one window. Each gets its own files, settings and language server.
 */
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { after } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import type { Browser, ViewportSize } from 'playwright-core';
import { drawPlainly, startBrowser } from './host/browser';
import { serverProcesses } from './host/processes';
import { createProfile, type Settings, writeSettings } from './host/profile';
import { installExtension, pageAddress, type Server, scratchFolder, startServer } from './host/server';
import { type Workbench, workbenchOf } from './workbench';

export interface StoryOptions {
  /** A function is called after `prepare`. */
  readonly settings: Settings | (() => Settings);
  readonly viewport: ViewportSize;
  /** The folder begins without the copy. */
  readonly empty?: true;
  /** Changes the folder before the first step. */
  prepare?(): void | Promise<void>;
}

/** A test that begins where the one before it ended. It leaves a picture of what was seen when it failed. */
export type Step = (name: string, run: () => Promise<void>) => void;

const limit = 120_000;

const scratch = scratchFolder();
export const folder = path.join(scratch, 'inventory');
const profile = createProfile(scratch);

/** There as soon as the first step begins. */
export let workbench: Workbench;

let server: Server | undefined;
let browser: Browser | undefined;

/** Whether the window is open, and no step has failed in it. */
let isUsable = false;

after(async () => {
  await close();
  rmSync(scratch, { recursive: true, force: true });
});

/** Installs another extension, before the window opens or while it is open. */
export async function install(neighbour: (scratch: string) => string): Promise<void> {
  await installExtension(neighbour(scratch), profile);
}

/** Replaces `.vscode/settings.json`, which `prepare` has to create. The window shows the new title when VS Code has read the file. */
export async function setFolderSettings(title: string, settings: Settings): Promise<void> {
  writeFileSync(path.join(folder, '.vscode/settings.json'), JSON.stringify({ 'window.title': title, ...settings }));
  await workbench.page.locator('.part.titlebar').getByText(title).waitFor();
}

/** Begins a story, whose steps are named `TITLE: NAME`. Only the first story of a file sees the extension start. */
export function story(title: string, options: StoryOptions): Step {
  let begun: Promise<void> | undefined;
  let stuck: string | undefined;
  return (name, run) =>
    void test(`${title}: ${name}`, async () => {
      if (stuck !== undefined) throw new Error(`This goes on from “${stuck}”, which failed.`);
      try {
        begun ??= isUsable ? reuse(options) : open(options);
        await begun;
        await run();
      } catch (error) {
        stuck = name;
        isUsable = false;
        if (workbench?.page.isClosed() === false) await workbench.picture(`failed: ${name}`);
        throw error;
      }
    });
}

/** The folder itself stays, because VS Code watches it. */
async function fill({ settings, empty, prepare }: StoryOptions): Promise<void> {
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(folder)) rmSync(path.join(folder, name), { recursive: true });
  if (!empty) cpSync('examples/inventory', folder, { recursive: true });
  await prepare?.();
  writeSettings(profile, typeof settings === 'function' ? settings() : settings);
}

/** Puts the window back as it opened. The palette comes last, to show that the rest is done. */
const tidyUp = {
  key: 'ctrl+alt+f12',
  command: 'runCommands',
  args: {
    commands: [
      'workbench.action.closeAllEditors',
      'workbench.action.clearEditorHistoryWithoutConfirm',
      'workbench.action.closePanel',
      'notifications.clearAll',
      'workbench.files.action.focusFilesExplorer',
      'workbench.files.action.collapseExplorerFolders',
      'workbench.action.showCommands',
    ],
  },
};

const saveAll = { key: 'ctrl+alt+f11', command: 'workbench.action.files.saveFiles' };

async function open(options: StoryOptions): Promise<void> {
  await close();
  await fill(options);
  writeFileSync(path.join(profile.userData, 'User/keybindings.json'), JSON.stringify([tidyUp, saveAll]));
  await installExtension(path.resolve('out/netsplit.vsix'), profile);
  [server, browser] = await Promise.all([startServer({ profile }), startBrowser()]);
  const context = await browser.newContext({ viewport: options.viewport });
  context.setDefaultTimeout(limit);
  const page = await context.newPage();
  await drawPlainly(page);
  workbench = workbenchOf(page);
  await page.goto(pageAddress(server, { folder }), { waitUntil: 'commit' });
  await page.locator('.explorer-folders-view').waitFor();
  isUsable = true;
}

async function reuse(options: StoryOptions): Promise<void> {
  const { page } = workbench;
  const palette = page.locator('.quick-input-widget:visible');
  const discard = page.locator('.monaco-dialog-box').getByRole('button', { name: "Don't Save" });
  // A page that is still loading takes no keys.
  await page.locator('.part.statusbar').focus();
  await page.keyboard.press('Control+Alt+F12');
  await palette.or(discard).waitFor();
  if (await discard.isVisible()) await discard.click();
  await palette.waitFor();
  await page.keyboard.press('Escape');
  await page.setViewportSize(options.viewport);
  await fill(options);
  await refreshFileSearch();
  await restartServer();
}

let markers = 0;

/** The search for files answers from its old list until it has a new one. */
async function refreshFileSearch(): Promise<void> {
  const { page } = workbench;
  const marker = `marker-${++markers}`;
  const rows = page.locator('.quick-input-list .monaco-list-row');
  const signal = AbortSignal.timeout(limit);
  writeFileSync(path.join(folder, marker), '');
  for (let isListed = false; !isListed; signal.throwIfAborted()) {
    await page.keyboard.press('F1');
    await page.locator('.quick-input-widget:visible input').first().fill(marker);
    await rows.filter({ hasText: new RegExp(`${marker}|No matching results`) }).waitFor();
    isListed = await rows.filter({ hasText: marker }).isVisible();
    await page.keyboard.press('Escape');
  }
  rmSync(path.join(folder, marker));
}

/** VS Code reports changed files at some later time. A new server reads them from the disk. */
async function restartServer(): Promise<void> {
  const old = serverProcesses(process.pid);
  await workbench.run('Netsplit: Troubleshoot');
  await workbench.pick('Restart Server');
  const signal = AbortSignal.timeout(limit);
  while (serverProcesses(process.pid).every((id) => old.includes(id))) await delay(100, undefined, { signal });
}

async function close(): Promise<void> {
  await browser?.close();
  await server?.stop();
  browser = server = undefined;
}
