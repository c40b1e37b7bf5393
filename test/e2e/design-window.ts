/** Helpers to locate the design page and to wait for the files that it writes. */
import { existsSync, readFileSync, watch } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { FrameLocator, Locator } from 'playwright-core';
import { folder, workbench } from './window';

export function designPage(): FrameLocator {
  return workbench.page.locator('iframe.webview').first().contentFrame().frameLocator('iframe#active-frame');
}

/** Searches the wizard's picker and takes the first row. The extension filters the list, so an earlier click can hit another kind. */
export async function chooseKind(kind: string, query = kind): Promise<void> {
  const { page } = workbench;
  const rows = page.locator('.quick-input-list .monaco-list-row');
  await rows.filter({ hasText: 'Stock, seats, quotas' }).waitFor();
  const lastUnfiltered = rows.nth((await rows.count()) - 1);
  await page.getByPlaceholder('For example: inventory').fill(query);
  await lastUnfiltered.waitFor({ state: 'hidden' });
  await rows.first().filter({ hasText: kind }).waitFor();
  await page.keyboard.press('Enter');
}

/** Clicks *Create the files*, and accepts the assumed answer of each question that the page asks first. */
export async function createFiles(...questions: readonly string[]): Promise<void> {
  await designPage().getByRole('button', { name: 'Create the files' }).click();
  for (const name of questions) await designPage().getByRole('group', { name }).getByRole('button', { name: 'I do not know' }).click();
}

/** A button of the proposed changes. */
export function previewButton(name: 'Apply' | 'Discard'): Locator {
  return workbench.preview.locator(`#${name.toLowerCase()}`);
}

export async function untilRemoved(file: string): Promise<void> {
  const signal = AbortSignal.timeout(60_000);
  while (existsSync(file)) await delay(50, undefined, { signal });
}

/** Waits until the workspace file contains `text`, and returns its content. */
export async function waitForFileText(name: string, text: string): Promise<string> {
  const file = path.join(folder, name);
  const read = () => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  const changes = watch(folder, { recursive: true });
  try {
    const limit = AbortSignal.timeout(60_000);
    for (;;) {
      const content = read();
      if (content.includes(text)) return content;
      await new Promise<void>((resolve, reject) => {
        changes.once('change', () => resolve());
        limit.onabort = () => reject(new Error(`${name} does not hold ${text}:\n${content}`));
      });
    }
  } finally {
    changes.close();
  }
}
