/**
 * Manages the VS Code window of a test file, with the extension and a copy of `examples/inventory`. A story is a sequence of dependent UI
 * tests. Starting VS Code takes longer than most stories, so those of one file share a window; each gets fresh files and a new language
 * server.
 */
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { after } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import type { Browser, ViewportSize } from 'playwright-core';
import { disableVisualEffects, startBrowser } from './host/browser';
import { serverProcesses } from './host/processes';
import { createProfile, type Settings, writeSettings } from './host/profile';
import { installExtension, pageAddress, type Server, scratchFolder, startServer } from './host/server';
import { type Workbench, workbenchOf } from './workbench';

export interface StoryOptions {
  /** User settings, read only when a window starts: see `newWindow`. If this is a function, it is called after `prepare`. */
  readonly settings: Settings | (() => Settings);
  readonly viewport: ViewportSize;
  /** Start with an empty folder instead of a copy of `examples/inventory`. */
  readonly empty?: true;
  /**
   * Starts VS Code again. A shared window keeps the user settings of its first story. It can also keep a closed document, and then refuses
   * to save over the replaced file.
   */
  readonly newWindow?: true;
  /** Loads the real chat, without a network. Only for the first story of a file. */
  readonly withChat?: true;
  /** Changes the folder before the first step. */
  prepare?(): void | Promise<void>;
}

/** Defines a test that continues from the previous step. On failure it saves a screenshot. */
export type Step = (name: string, run: () => Promise<void>) => void;

const timeoutMs = 120_000;

const scratch = scratchFolder();
export const folder = path.join(scratch, 'inventory');
export const profile = createProfile(scratch);

/** Assigned when the first step starts. */
export let workbench: Workbench;

let installed: Promise<void> | undefined;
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

/**
 * Replaces `.vscode/settings.json`, which `prepare` must have created. Sets `title` as the window title, to detect when VS Code has read
 * the file.
 */
export async function setFolderSettings(title: string, settings: Settings): Promise<void> {
  writeFileSync(path.join(folder, '.vscode/settings.json'), JSON.stringify({ 'window.title': title, ...settings }));
  await workbench.page.locator('.part.titlebar').getByText(title).waitFor();
}

/** Starts a sequence of dependent tests named `TITLE: NAME`. Only the first story of a file can observe the extension's activation. */
export function story(title: string, options: StoryOptions): Step {
  let begun: Promise<void> | undefined;
  let stuck: string | undefined;
  return (name, run) =>
    void test(`${title}: ${name}`, async () => {
      if (stuck !== undefined) throw new Error(`This goes on from “${stuck}”, which failed.`);
      try {
        begun ??= isUsable && !options.newWindow ? reuse(options) : open(options);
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

/** Turns off parts of VS Code that no story uses, and that work after each edit, search or change of editor. */
const lowCpuSettings: Settings = {
  'editor.colorDecorators': false,
  'editor.links': false,
  'editor.occurrencesHighlight': 'off',
  'editor.stickyScroll.enabled': false,
  'workbench.commandPalette.experimental.enableNaturalLanguageSearch': false,
  'workbench.localHistory.enabled': false,
};

/** Replaces the folder's content and the user settings. The folder itself is kept, because VS Code watches it. */
async function fill({ settings, empty, prepare }: StoryOptions): Promise<void> {
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(folder)) rmSync(path.join(folder, name), { recursive: true });
  if (!empty) cpSync('examples/inventory', folder, { recursive: true });
  await prepare?.();
  writeSettings(profile, { ...lowCpuSettings, ...(typeof settings === 'function' ? settings() : settings) });
}

/** F1 opens the palette empty. It would list and sort thousands of commands, and again for the text that a test then enters. */
const emptyPalette = { key: 'f1', command: 'workbench.action.quickOpen', args: '?nothing' };

/** Resets the window to its initial layout. It opens the palette last, as a signal that the other commands have finished. */
const resetKeybinding = {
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
      { command: emptyPalette.command, args: emptyPalette.args },
    ],
  },
};

const saveAll = { key: 'ctrl+alt+f11', command: 'workbench.action.files.saveFiles' };

async function open(options: StoryOptions): Promise<void> {
  await close();
  await fill(options);
  writeFileSync(path.join(profile.userData, 'User/keybindings.json'), JSON.stringify([resetKeybinding, saveAll, emptyPalette]));
  installed ??= installExtension(path.resolve('out/netsplit.vsix'), profile);
  await installed;
  [server, browser] = await Promise.all([startServer({ profile, withChat: options.withChat === true }), startBrowser()]);
  const context = await browser.newContext({ viewport: options.viewport });
  context.setDefaultTimeout(timeoutMs);
  const page = await context.newPage();
  await disableVisualEffects(page);
  workbench = workbenchOf(page);
  await page.goto(pageAddress(server, { folder }), { waitUntil: 'commit' });
  await page.locator('.explorer-folders-view').waitFor();
  isUsable = true;
}

async function reuse(options: StoryOptions): Promise<void> {
  const { page } = workbench;
  const palette = page.locator('.quick-input-widget:visible');
  const discard = page.locator('.monaco-dialog-box').getByRole('button', { name: "Don't Save" });
  // Focus the status bar first: a webview that is still loading swallows key presses.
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

/** Waits until Quick Open lists a new marker file, because it serves a stale file list until it has rescanned. */
async function refreshFileSearch(): Promise<void> {
  const { page } = workbench;
  const marker = `marker-${++markers}`;
  const rows = page.locator('.quick-input-list .monaco-list-row');
  const signal = AbortSignal.timeout(timeoutMs);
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

/** Restarts the language server so that it reads the new files from disk, because VS Code's file events arrive late. */
async function restartServer(): Promise<void> {
  const old = serverProcesses(process.pid);
  await workbench.run('Netsplit: Troubleshoot');
  await workbench.pick('Restart Server');
  const signal = AbortSignal.timeout(timeoutMs);
  while (serverProcesses(process.pid).every((id) => old.includes(id))) await delay(100, undefined, { signal });
}

async function close(): Promise<void> {
  await browser?.close();
  await server?.stop();
  browser = server = undefined;
}
