/** The window that a test file works in: VS Code with the extension, and a copy of `examples/inventory`. */
import { cpSync, rmSync } from 'node:fs';
import path from 'node:path';
import test, { after, before } from 'node:test';
import type { Browser } from 'playwright-core';
import { startBrowser } from './host/browser';
import { createProfile, type Settings } from './host/profile';
import { installExtension, type Profile, pageAddress, type Server, scratchFolder, startServer } from './host/server';
import { type Workbench, workbenchOf } from './workbench';

export interface WindowOptions {
  readonly settings: Settings;
  readonly viewport: { readonly width: number; readonly height: number };
  /** Changes the copy before it is opened. */
  prepare?(): void;
  /** Packages another extension, which is installed as well. */
  neighbour?(scratch: string): Promise<string>;
}

const scratch = scratchFolder();
export const folder = path.join(scratch, 'inventory');

/** There as soon as the first test begins. */
export let workbench: Workbench;

let profile: Profile;

/** Installs another extension into the window that is open. */
export async function installWhileOpen(neighbour: (scratch: string) => Promise<string>): Promise<void> {
  await installExtension(await neighbour(scratch), profile);
}

/** Opens the window before the tests of this file, and closes it after them. */
export function openWindow({ settings, viewport, prepare, neighbour }: WindowOptions): void {
  let server: Server | undefined;
  let browser: Browser | undefined;

  before(async () => {
    cpSync('examples/inventory', folder, { recursive: true });
    prepare?.();
    profile = createProfile(scratch, settings);
    if (neighbour) await installExtension(await neighbour(scratch), profile);
    await installExtension(path.resolve('out/netsplit.vsix'), profile);
    [server, browser] = await Promise.all([startServer({ profile }), startBrowser()]);
    const context = await browser.newContext({ viewport });
    context.setDefaultTimeout(60_000);
    const page = await context.newPage();
    workbench = workbenchOf(page);
    await page.goto(pageAddress(server, { folder }), { waitUntil: 'commit' });
    await page.locator('.explorer-folders-view').waitFor();
  });

  after(async () => {
    await browser?.close();
    await server?.stop();
    rmSync(scratch, { recursive: true, force: true });
  });
}

let stuck: string | undefined;

/** A test that begins where the one before it ended. It leaves a picture of what was seen when it failed. */
export function step(name: string, run: () => Promise<void>): void {
  test(name, async () => {
    if (stuck !== undefined) throw new Error(`This goes on from “${stuck}”, which failed.`);
    try {
      await run();
    } catch (error) {
      stuck = name;
      await workbench.picture(`failed: ${name}`);
      throw error;
    }
  });
}
