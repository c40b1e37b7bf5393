/** A page object that drives VS Code's window with the keyboard and the mouse. */
import type { FrameLocator, Locator, Page } from 'playwright-core';
import { saveScreenshot } from './host/browser';

/** A workbench in which a folder is open. */
export interface Workbench {
  readonly page: Page;
  /** The active text editor. */
  readonly editor: Locator;
  /** Opens a workspace file by name, and waits until its editor has the focus. */
  open(name: string): Promise<void>;
  /** Runs a command by its title. */
  run(title: string): Promise<void>;
  /** Runs an entry of *Test on Real Nodes…* by its title. */
  runInLab(title: string): Promise<void>;
  /** Selects an entry of the open quick pick. */
  pick(choice: string): Promise<void>;
  /** A line of the editor with this text. */
  line(text: string): Locator;
  /** The first squiggle of this severity in the active editor. */
  underlined(severity: 'error' | 'warning' | 'info'): Locator;
  /** Puts the caret on a squiggle or a word. Retries, because the editor may redraw it just before the click. */
  caretAt(at: Locator): Promise<void>;
  /** The visible hover widget. */
  hover(): Locator;
  /** Hovers over `at` until all of `seen` are visible. Retries, because VS Code sometimes leaves part of a hover empty. */
  point(at: Locator, ...seen: readonly Locator[]): Promise<void>;
  /** Moves the pointer away, and waits until no hover is open. */
  pointAway(): Promise<void>;
  /** Rows of the Problems panel. */
  problems(): Locator;
  /** Fills in the filter of the visible Problems panel, which renders only the rows that fit. */
  filterProblems(text: string): Promise<void>;
  /** Empties a filter that hides rows, and waits until they are back. VS Code keeps the filter if the panel closes before that. */
  clearProblemsFilter(): Promise<void>;
  /** The language status item in the status bar. Hovering over it shows `statusRows`. */
  readonly status: Locator;
  /** Rows of the language status. */
  statusRows(): Locator;
  /** The visible notification toasts. */
  messages(): Locator;
  /** Waits for a message in the list of notifications. It may have no toast: VS Code shows at most three in 800 ms, progress included. */
  untilNotified(text: string): Promise<void>;
  /** The light bulb at the caret. */
  bulb(): Locator;
  /** The open completion list. */
  completions(): Locator;
  /** Picks a code action from the open menu. */
  choose(title: string): Promise<void>;
  /** Opens the quick fix menu at the caret and picks an action, also from its lists. Retries, because a busy VS Code drops the request. */
  quickFix(title: string): Promise<void>;
  /** A tab stop in the editor that has the focus. */
  tabStop(): Locator;
  /** The page of the proposed changes. */
  readonly preview: FrameLocator;
  readonly previewTab: Locator;
  endPreview(button: 'Apply' | 'Discard'): Promise<void>;
  /** Saves a screenshot in `out/screenshots`. */
  picture(name: string): Promise<void>;
}

/** Calls `ask` up to four times, with growing timeouts. The first is short because VS Code often drops the first request. */
export async function withRetries(ask: (timeout: number) => Promise<void>, reset: () => Promise<void>): Promise<void> {
  for (let times = 1; ; times++) {
    try {
      return await ask(2500 * times ** 2);
    } catch (error) {
      if (times === 4) throw error;
      await reset();
    }
  }
}

export function workbenchOf(page: Page): Workbench {
  const editor = page.locator('.editor-group-container.active .editor-instance .monaco-editor').first();
  const input = page.locator('.quick-input-widget:visible input').first();
  const rows = page.locator('.quick-input-list .monaco-list-row');
  const problemsFilter = page.getByPlaceholder(/^Filter \(e\.g\. text/);

  /** Matches spaces with `\s`, because the editor renders them as non-breaking. */
  const line = (text: string) =>
    editor.locator('.view-line').filter({ hasText: new RegExp(text.split(' ').map(RegExp.escape).join('\\s')) });

  async function take(query: string, row: string): Promise<void> {
    await input.fill(query);
    await rows.filter({ hasText: row }).first().click();
    // Move the pointer away: the next list opens under it, and a row's tooltip would intercept the click.
    await page.mouse.move(0, 0);
  }

  const dismiss = () => page.keyboard.press('Escape');

  // Retries with the status bar focused, because a webview that is still loading swallows key presses.
  const palette = () =>
    withRetries(
      async (timeout) => {
        await page.keyboard.press('F1');
        await input.waitFor({ timeout });
      },
      () => page.locator('.part.statusbar').focus(),
    );

  async function search(query: string, row: string): Promise<void> {
    await palette();
    await take(query, row);
  }

  const hover = () => page.locator('.monaco-hover:visible');

  async function pointAway(): Promise<void> {
    await page.mouse.move(0, 0);
    // A status item's hover that is redrawn as the pointer leaves stays open until a key is pressed.
    await withRetries((timeout) => hover().first().waitFor({ state: 'hidden', timeout }), dismiss);
  }

  const point = (at: Locator, ...seen: readonly Locator[]) =>
    withRetries(async (timeout) => {
      await at.hover({ force: true });
      for (const part of seen) await part.waitFor({ timeout });
    }, pointAway);

  async function caretAt(at: Locator): Promise<void> {
    await at.waitFor();
    await withRetries(
      (timeout) => at.click({ force: true, timeout }),
      () => at.waitFor(),
    );
  }

  const action = (title: string) => page.locator('.action-widget .action', { hasText: title }).first();

  const quickFix = (title: string) =>
    withRetries(async (timeout) => {
      await page.keyboard.press('Control+.');
      const list = page.locator('.action-widget .action', {
        hasText: / this (line|file|project)$| the whole folder /.test(title) ? /Disable .*…/ : /More .*…/,
      });
      await action(title).or(list).first().waitFor({ timeout });
      if (await action(title).isVisible()) return action(title).click({ timeout: 15_000 });
      await list.click({ timeout: 15_000 });
      await rows.filter({ hasText: title }).first().click({ timeout: 15_000 });
    }, dismiss);

  const preview = page.locator('iframe.webview').last().contentFrame().frameLocator('iframe#active-frame');
  const previewTab = page.locator('.tab', { hasText: 'Proposed Changes' });

  return {
    page,
    editor,
    line,
    open: async (name) => {
      await search(name, name);
      await page.locator('.tab.active', { hasText: name }).waitFor();
      await page.locator(`.monaco-editor.focused[data-uri$="/${name}"]`).waitFor();
    },
    run: (title) => search(`>${title}`, title),
    runInLab: async (title) => {
      await search('>Netsplit: Test on Real Nodes', 'Netsplit: Test on Real Nodes');
      await page.locator('.quick-input-title', { hasText: 'Test on Real Nodes' }).waitFor();
      await take(title, title);
    },
    pick: (choice) => take(choice, choice),
    underlined: (severity) => editor.locator(`.squiggly-${severity}`).first(),
    caretAt,
    hover,
    point,
    pointAway,
    problems: () => page.locator('.markers-panel .monaco-list-row'),
    filterProblems: (text) => problemsFilter.fill(text),
    clearProblemsFilter: async () => {
      const hiddenRows = page.locator('.viewpane-filter-badge:not(.hidden)');
      await hiddenRows.waitFor({ state: 'attached' });
      await problemsFilter.clear();
      await hiddenRows.waitFor({ state: 'detached' });
    },
    status: page.locator('[id="status.languageStatus"]'),
    statusRows: () => page.locator('.hover-language-status:visible'),
    messages: () => page.locator('.notification-toast:visible'),
    untilNotified: async (text) => {
      await search('>Notifications: Show Notifications', 'Notifications: Show Notifications');
      await page.locator('.notifications-center').getByText(text).waitFor();
      await page.getByRole('button', { name: 'Hide Notifications' }).first().click();
    },
    bulb: () => editor.locator('.lightBulbWidget:visible, .glyph-margin-widgets [class*="lightbulb"]').first(),
    completions: () => page.locator('.suggest-widget.visible'),
    choose: async (title) => action(title).click(),
    quickFix,
    tabStop: () => page.locator('.monaco-editor.focused .snippet-placeholder').first(),
    preview,
    previewTab,
    endPreview: async (name) => {
      await preview.locator(`#${name.toLowerCase()}`).click();
      await previewTab.waitFor({ state: 'hidden' });
    },
    picture: (name) => saveScreenshot(page, name),
  };
}
