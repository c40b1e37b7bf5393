/** Opens the built webview pages in Chromium with a mock VS Code API, which persists their state and records their messages. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { afterEach } from 'node:test';
import type { AxeResults, RunOptions } from 'axe-core';
import type { BrowserContext, Page } from 'playwright-core';
import type { DiagnosisRequest } from '../../client/webview/diagnosis/messages';
import type { DrillRequest } from '../../client/webview/drill/messages';
import { documentOf, type PageKind } from '../../client/webview/html';
import type { RunRequest, ToExtension, ToPage } from '../../client/webview/messages';
import type { RaceRequest } from '../../client/webview/race/messages';
import { saveScreenshot, startBrowser } from '../e2e/host/browser';
import themes from './themes.json';

/** The themes whose CSS variables were captured from VS Code. */
export type ThemeName = keyof typeof themes;

export const themeNames = Object.keys(themes) as ThemeName[];

type Request = ToExtension | DiagnosisRequest | RaceRequest | DrillRequest | RunRequest;

/** An open webview page of any kind. */
export interface DesignPage {
  readonly page: Page;
  /** The messages that the page posted to the extension. */
  readonly said: readonly Request[];
  /** Uncaught and console errors, including Content Security Policy violations. */
  readonly complaints: readonly string[];
  tell(message: ToPage | Readonly<Record<string, unknown>>): Promise<void>;
  /** Opens the combobox `label` with the keyboard and clicks an option. */
  choose(label: string, choice: string): Promise<void>;
  /** Waits until the page has posted a message of this type, and returns the first one. */
  asked<Type extends Request['type']>(type: Type): Promise<Extract<Request, { type: Type }>>;
  /** Empties `said`. */
  forget(): void;
  reload(): Promise<void>;
  picture(name: string): Promise<void>;
}

export interface PageOptions {
  readonly kind?: PageKind;
  /** `none` is a browser outside VS Code. */
  readonly theme?: ThemeName | 'none';
  readonly width?: number;
  readonly height?: number;
  /** The initial result of the webview's `getState()`. */
  readonly state?: unknown;
}

const address = 'https://page.test/';

/** Runs in the page and defines `acquireVsCodeApi`. State is kept in sessionStorage, so it survives reloads as in VS Code. */
function mockVsCodeApi(state: unknown): void {
  const key = 'state';
  if (state !== null && sessionStorage.getItem(key) === null) sessionStorage.setItem(key, JSON.stringify(state));
  Object.assign(window, {
    acquireVsCodeApi: () => ({
      postMessage: (message: unknown) => (window as unknown as { say(message: unknown): void }).say(message),
      getState: () => JSON.parse(sessionStorage.getItem(key) ?? 'null') ?? undefined,
      setState: (value: unknown) => sessionStorage.setItem(key, JSON.stringify(value)),
    }),
  });
}

function applyTheme({
  body,
  kind,
  variables,
}: {
  readonly body: string;
  readonly kind: string;
  readonly variables: Readonly<Record<string, string>>;
}): void {
  const put = () => {
    for (const [name, value] of Object.entries(variables)) document.documentElement.style.setProperty(name, value);
    document.body.className = body;
    document.body.dataset.vscodeThemeKind = kind;
  };
  document.addEventListener('DOMContentLoaded', put);
}

/** Saves a screenshot in `out/screenshots` for people to look at, which nobody does in CI. */
export async function picture(page: Page, name: string): Promise<void> {
  if (process.env.CI !== 'true') await saveScreenshot(page, name.toLowerCase().replaceAll(' ', '-'));
}

const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/**
 * Returns axe's accessibility violations. Pass `contrast = false` under forced colours, where axe would read the page's colours instead of
 * the system's.
 */
export function violations(page: Page, contrast = true): Promise<readonly string[]> {
  return runAxe(page, { rules: { 'color-contrast': { enabled: contrast } } });
}

/** For a test that shows the same page in every theme. The markup is the same too, so only the first theme gets the rules about it. */
export function violationsIn(theme: ThemeName, page: Page): Promise<readonly string[]> {
  return theme === themeNames[0] ? violations(page) : runAxe(page, { runOnly: ['color-contrast', 'link-in-text-block'] });
}

async function runAxe(page: Page, options: RunOptions): Promise<readonly string[]> {
  // The page's Content Security Policy blocks script tags, but not `evaluate`.
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axeSource);
  const all: RunOptions = { ...options, resultTypes: ['violations'] };
  const { violations: found } = (await page.evaluate(`axe.run(document, ${JSON.stringify(all)})`)) as AxeResults;
  return found.flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html.slice(0, 160)}\n  ${failureSummary}`));
}

let context: Promise<BrowserContext> | undefined;

/** Keeps a blank page open, so that the single renderer process and its compiled scripts survive between tests. */
async function startContext(): Promise<BrowserContext> {
  const started = await (await startBrowser(['--renderer-process-limit=1'])).newContext();
  started.setDefaultTimeout(60_000);
  await started.newPage();
  return started;
}

afterEach(async () => {
  for (const page of (await context)?.pages().slice(1) ?? []) await page.close();
});

export async function closeBrowser(): Promise<void> {
  await (await context)?.browser()?.close();
  context = undefined;
}

/** Creates a page with its own session storage that serves `html` and the webview script, and aborts all other requests. */
async function newPage(html: string, { theme = 'Dark Modern', width = 1280, height = 900 }: PageOptions): Promise<Page> {
  context ??= startContext();
  const page = await (await context).newPage();
  await page.setViewportSize({ width, height });
  await page.route('**/*', (route) => {
    const { pathname } = new URL(route.request().url());
    if (pathname === '/') return route.fulfill({ contentType: 'text/html', body: html });
    if (pathname === '/webview.js') return route.fulfill({ contentType: 'text/javascript', body: readFileSync('dist/client.js') });
    return route.abort();
  });
  if (theme !== 'none') await page.addInitScript(applyTheme, themes[theme]);
  return page;
}

/** Opens a page without scripts. */
export async function openStatic(html: string, opening: PageOptions = {}): Promise<Page> {
  const page = await newPage(html, opening);
  await page.goto(address);
  return page;
}

export async function openPage(opening: PageOptions = {}): Promise<DesignPage> {
  const page = await newPage(documentOf({ kind: opening.kind ?? 'design', script: '/webview.js', nonce: 'test' }), opening);
  const said: Request[] = [];
  const complaints: string[] = [];
  const waiting = new Set<() => void>();
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('console', (message) => message.type() === 'error' && complaints.push(message.text()));
  await page.exposeFunction('say', (message: Request) => {
    said.push(message);
    for (const wake of waiting) wake();
  });
  await page.addInitScript(mockVsCodeApi, opening.state ?? null);
  await page.goto(address);

  const asked: DesignPage['asked'] = async (type) => {
    const limit = AbortSignal.timeout(30_000);
    for (;;) {
      const found = said.find((message) => message.type === type);
      if (found) return found as never;
      await new Promise<void>((resolve, reject) => {
        waiting.add(resolve);
        limit.addEventListener('abort', () => reject(new Error(`The page did not ask for ${type}: ${JSON.stringify(said)}`)));
      });
    }
  };
  /** Answers as the extension does for a result whose files have not changed. */
  async function untilReady(): Promise<void> {
    await asked('ready');
    await page.evaluate(`new Promise((resolve) => {
      addEventListener('message', resolve, { once: true });
      postMessage({ type: 'outdated' }, '*');
    })`);
  }
  await untilReady();
  const opened: DesignPage = {
    page,
    said,
    complaints,
    asked,
    tell: (message) => page.evaluate((data) => void window.postMessage(data, '*'), message),
    choose: async (label, choice) => {
      const combobox = page.getByRole('combobox', { name: label, exact: true });
      await combobox.focus();
      await page.keyboard.press('Enter');
      const option = page.getByRole('option', { name: choice, exact: true });
      await option.waitFor();
      await option.click();
    },
    forget: () => void said.splice(0),
    reload: async () => {
      said.length = 0;
      await page.reload();
      await untilReady();
    },
    picture: (name) => picture(page, name),
  };
  return opened;
}
