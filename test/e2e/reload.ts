/** Reloads the window once its tabs are stored. */
import type { Page } from 'playwright-core';

/** VS Code stores its open editors in IndexedDB every few seconds, and sends no event when it has. A reload before that would lose the tab. */
export async function reloadWithTab(page: Page, title: string): Promise<void> {
  await page.evaluate(`(async () => {
    const done = (request) => new Promise((resolve, reject) => Object.assign(request, { onsuccess: () => resolve(request.result), onerror: reject }));
    for (const signal = AbortSignal.timeout(120_000); ; signal.throwIfAborted()) {
      for (const { name } of await indexedDB.databases()) {
        if (!name.startsWith('vscode-web-state-db-')) continue;
        const database = await done(indexedDB.open(name));
        const editors = await done(database.transaction('ItemTable').objectStore('ItemTable').get('memento/workbench.parts.editor'));
        database.close();
        if (String(editors).includes(${JSON.stringify(title)})) return;
      }
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  })()`);
  await page.reload({ waitUntil: 'commit' });
}
