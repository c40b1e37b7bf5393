/** VS Code's window as a person uses it: keys, the mouse, and what is seen. */
import type { Locator, Page } from 'playwright-core';
import { keepPicture } from './host/browser';

/** A workbench in which a folder is open. */
export interface Workbench {
  readonly page: Page;
  /** The editor that is seen. */
  readonly editor: Locator;
  /** Opens a file of the folder by its name, and waits until keys go to it. */
  open(name: string): Promise<void>;
  /** Runs a command by its title. */
  run(title: string): Promise<void>;
  /** Answers the question that a command asks, with one of its choices. */
  pick(choice: string): Promise<void>;
  /** A line of the editor with this text. */
  line(text: string): Locator;
  /** The first underline of this severity in a line. */
  underlined(severity: 'error' | 'warning' | 'info'): Locator;
  /** What the pointer rests on is explained here. */
  hover(): Locator;
  /** Rests the pointer on something until all of this is seen: moved away and back where VS Code leaves a part of its hover empty. */
  point(at: Locator, ...seen: readonly Locator[]): Promise<void>;
  /** Rows of the Problems panel. */
  problems(): Locator;
  /** The language status in the status bar; the pointer on it opens its rows. */
  readonly status: Locator;
  /** Rows of the language status. */
  statusRows(): Locator;
  /** Messages that lie over the window. */
  messages(): Locator;
  /** The light bulb at the caret. */
  bulb(): Locator;
  /** What is offered to complete the text before the caret, once that has been asked for. */
  completions(): Locator;
  /** Takes a code action from the list that is open. */
  choose(title: string): Promise<void>;
  /** Takes a code action at the caret with the keyboard: asked for again where VS Code drops the request on a busy machine. */
  quickFix(title: string): Promise<void>;
  /** A tab stop in the editor that has the focus. */
  tabStop(): Locator;
  /** The panel of the refactor preview. */
  readonly preview: Locator;
  endPreview(button: 'Apply' | 'Discard'): Promise<void>;
  /** Keeps what is seen as a picture. */
  picture(name: string): Promise<void>;
}

/** Asks VS Code up to four times. It often drops the first request, so that timeout is short. */
async function insist(ask: (timeout: number) => Promise<void>, reset: () => Promise<void>): Promise<void> {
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

  /** Lines are made of spans in which spaces are non-breaking. */
  const line = (text: string) => editor.locator('.view-line').filter({ hasText: new RegExp(escaped(text).replaceAll(' ', '\\s')) });

  async function take(query: string, row: string): Promise<void> {
    await input.fill(query);
    await rows.filter({ hasText: row }).first().click();
    // The next list opens under the pointer, and the tooltip of a row would take the click.
    await page.mouse.move(0, 0);
  }

  const dismiss = () => page.keyboard.press('Escape');

  // A page that is still loading takes no keys.
  const palette = () =>
    insist(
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

  const point = (at: Locator, ...seen: readonly Locator[]) =>
    insist(
      async (timeout) => {
        await at.hover({ force: true });
        for (const part of seen) await part.waitFor({ timeout });
      },
      async () => {
        await page.mouse.move(0, 0);
        await hover().first().waitFor({ state: 'hidden' });
      },
    );

  const action = (title: string) => page.locator('.action-widget .action', { hasText: title }).first();

  const quickFix = (title: string) =>
    insist(async (timeout) => {
      await page.keyboard.press('Control+.');
      await action(title).waitFor({ timeout });
      await action(title).click({ timeout: 15_000 });
    }, dismiss);

  const preview = page.locator('.bulk-edit-panel');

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
    pick: (choice) => take(choice, choice),
    underlined: (severity) => editor.locator(`.squiggly-${severity}`).first(),
    hover,
    point,
    problems: () => page.locator('.markers-panel .monaco-list-row'),
    status: page.locator('[id="status.languageStatus"]'),
    statusRows: () => page.locator('.hover-language-status:visible'),
    messages: () => page.locator('.notification-toast:visible'),
    bulb: () => editor.locator('.lightBulbWidget:visible, .glyph-margin-widgets [class*="lightbulb"]').first(),
    completions: () => page.locator('.suggest-widget.visible'),
    choose: async (title) => action(title).click(),
    quickFix,
    tabStop: () => page.locator('.monaco-editor.focused .snippet-placeholder').first(),
    preview,
    endPreview: async (name) => {
      await preview.locator('.monaco-list-row').first().waitFor();
      await preview.getByRole('button', { name }).click();
      await preview.waitFor({ state: 'hidden' });
    },
    picture: (name) => keepPicture(page, name),
  };
}

function escaped(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
}
