/** Chromium without a window: what a workbench is shown in. */
import { existsSync, mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { findChromium } from './machine';

const offline = ['--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1', '--disable-background-networking', '--disable-sync'];

/** A container has no sandbox and no GPU, and no page needs WebGL. */
const contained = ['--no-sandbox', '--disable-gpu', '--disable-software-rasterizer'];

/** Each frame is drawn by the CPU, so nothing glides. Pages live too briefly for V8's last tier and its parallel collections to pay. */
const cheap = ['--disable-smooth-scrolling', '--js-flags=--no-turbofan --single-threaded-gc --min-semi-space-size=32'];

/** VS Code starts most of its parts when the page is idle, which takes minutes on a busy machine. Without these, as in Safari, it starts them at once. */
const withoutIdling = 'delete window.requestIdleCallback; delete window.cancelIdleCallback;';

/**
 * A webview polls whether it has the focus. Its report can arrive after a link in it has focused a file, and VS Code then activates the wrong
 * editor group. This drops a report that is no longer true.
 */
const withoutStaleFocus = `if (window === top) {
  const { set } = Object.getOwnPropertyDescriptor(MessagePort.prototype, 'onmessage');
  const isStale = ({ data }) => data?.channel === 'did-focus' && !document.activeElement?.matches('iframe');
  Object.defineProperty(MessagePort.prototype, 'onmessage', {
    set(receive) { set.call(this, receive && ((event) => isStale(event) || receive.call(this, event))); },
  });
}`;

/** Starts it without a window. It reaches nothing but this machine. */
export async function startBrowser(flags: readonly string[] = []): Promise<Browser> {
  const executablePath = findChromium();
  if (!executablePath) throw new Error('There is no Chromium: install it, or say where it is in CHROMIUM_PATH.');
  const browser = await chromium.launch({
    executablePath,
    args: [...offline, ...contained, ...cheap, ...flags],
    // With this flag, frames and messages pass through files on the disk.
    ignoreDefaultArgs: hasSharedMemory() ? ['--disable-dev-shm-usage'] : [],
  });
  browser.on('context', (context) => context.addInitScript(withoutIdling + withoutStaleFocus));
  return browser;
}

/** A container has 64 MB by default, with which Chromium crashes. */
function hasSharedMemory(): boolean {
  if (!existsSync('/dev/shm')) return false;
  const { bavail, bsize } = statfsSync('/dev/shm');
  return bavail * bsize > 4 * 1024 ** 3;
}

/**
 * Draws a workbench without round corners, shadows and spinners, which take most of the time of a frame or cause 60 frames a second. Every box
 * keeps its place and size, and the extension's pages, which are frames, keep their look.
 */
export async function drawPlainly(page: Page): Promise<void> {
  const plain = ['border-radius: 0', 'box-shadow: none', 'backdrop-filter: none'].map((rule) => `${rule} !important;`).join(' ');
  const css = `* { ${plain} } .progress-bit, .codicon, .codicon::before { animation: none !important; }`;
  await page.addInitScript(`if (window === top) {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(${JSON.stringify(css)});
    document.adoptedStyleSheets.push(sheet);
  }`);
}

/** Keeps what is seen in `out/screenshots`, for people to look at. Playwright's own screenshot also visits every frame and compresses harder. */
export async function keepPicture(page: Page, name: string): Promise<void> {
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { optimizeForSpeed: true });
  await session.detach();
  const folder = path.resolve('out/screenshots');
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, `${name}.png`), data, 'base64');
}
