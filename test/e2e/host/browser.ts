/** Launches the headless Chromium that displays the VS Code workbench. */
import { existsSync, mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { findChromium } from './machine';

const offlineFlags = ['--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1', '--disable-background-networking', '--disable-sync'];

/** A container has no sandbox and no GPU, and no page needs WebGL. */
const containerFlags = ['--no-sandbox', '--disable-gpu', '--disable-software-rasterizer'];

/** Pages are too short-lived for TurboFan, parallel GC or a small heap to pay off. */
const v8Flags =
  '--no-turbofan --single-threaded-gc --min-semi-space-size=32 --initial-old-space-size=512 --no-memory-reducer --no-flush-bytecode';

/** Saves CPU: frames are rendered in software. */
const lowCpuFlags = ['--disable-smooth-scrolling', `--js-flags=${v8Flags}`];

/**
 * VS Code defers most of its startup until the page is idle, which takes minutes on a busy machine. Without the idle callback API, as in
 * Safari, it starts everything at once.
 */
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

/**
 * VS Code receives each message of its server as a Blob, and reads it with a FileReader. Both go through the browser process. This keeps
 * the bytes in the page.
 */
const withoutBlobs = `if (window === top) {
  window.WebSocket = class extends WebSocket {
    constructor(...all) { super(...all); this.binaryType = 'arraybuffer'; }
  };
  const { readAsArrayBuffer } = FileReader.prototype;
  FileReader.prototype.readAsArrayBuffer = function (data) {
    if (data instanceof ArrayBuffer) this.onload({ target: { result: data } });
    else readAsArrayBuffer.call(this, data);
  };
}`;

/** Starts a headless Chromium that resolves no host except 127.0.0.1. */
export async function startBrowser(flags: readonly string[] = []): Promise<Browser> {
  const executablePath = findChromium();
  if (!executablePath) throw new Error('There is no Chromium: install it, or say where it is in CHROMIUM_PATH.');
  const browser = await chromium.launch({
    executablePath,
    args: [...offlineFlags, ...containerFlags, ...lowCpuFlags, ...flags],
    // Playwright's default --disable-dev-shm-usage passes frames and messages through files on disk.
    ignoreDefaultArgs: hasSharedMemory() ? ['--disable-dev-shm-usage'] : [],
  });
  browser.on('context', (context) => context.addInitScript(withoutIdling + withoutStaleFocus + withoutBlobs));
  return browser;
}

/** Whether /dev/shm has over 4 GiB free. Chromium crashes with a container's default of 64 MB. */
function hasSharedMemory(): boolean {
  if (!existsSync('/dev/shm')) return false;
  const { bavail, bsize } = statfsSync('/dev/shm');
  return bavail * bsize > 4 * 1024 ** 3;
}

/**
 * Turns off round corners, shadows, spinners and fades, which dominate rendering time or force 60 frames a second. The layout and the
 * extension's webviews, which are iframes, are unaffected.
 */
export async function disableVisualEffects(page: Page): Promise<void> {
  const plain = ['border-radius: 0', 'box-shadow: none', 'backdrop-filter: none'].map((rule) => `${rule} !important;`).join(' ');
  const animated = '.progress-bit, .codicon, .codicon::before, .scrollbar, .monaco-hover';
  const css = `* { ${plain} } ${animated} { animation: none !important; transition: none !important; }`;
  await page.addInitScript(`if (window === top) {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(${JSON.stringify(css)});
    document.adoptedStyleSheets.push(sheet);
  }`);
}

/**
 * Saves a screenshot in `out/screenshots` for manual inspection. Uses CDP, because Playwright's screenshot visits every frame and
 * compresses harder.
 */
export async function saveScreenshot(page: Page, name: string): Promise<void> {
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { optimizeForSpeed: true });
  await session.detach();
  const folder = path.resolve('out/screenshots');
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, `${name}.png`), data, 'base64');
}
