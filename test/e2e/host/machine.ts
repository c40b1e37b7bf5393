/** Checks the prerequisites of the browser tests: Chromium, direnv, iproute2 and the VS Code server. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { isOnPath } from '../../support/machine/path';
import { findInstallation, unsupportedReason } from './install';

export { install, unsupportedReason } from './install';

export const debianPackages = ['chromium-headless-shell', 'fonts-liberation'];

/** In order of preference: the headless shell uses less CPU. */
const browserNames = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome-stable', 'google-chrome'];

/** Returns the browser's executable: CHROMIUM_PATH if set, else the first match on the PATH. */
export function findChromium(): string | undefined {
  const asked = process.env.CHROMIUM_PATH;
  const folders = (process.env.PATH ?? '').split(path.delimiter).filter(Boolean);
  const candidates = asked ? [asked] : browserNames.flatMap((name) => folders.map((folder) => path.join(folder, name)));
  return candidates.find((file) => existsSync(file));
}

/** Why the tests cannot run now; undefined when they can. */
export function missing(): string | undefined {
  const reason = unsupportedReason();
  if (reason) return reason;
  return chromiumMissing() ?? direnvMissing() ?? ipMissing() ?? (findInstallation() ? undefined : 'the VS Code server is not installed');
}

/** Returns a message if direnv is not installed, else undefined. */
export function direnvMissing(): string | undefined {
  return isOnPath('direnv') ? undefined : 'there is no `direnv` on the PATH';
}

/** The real chat runs in a network namespace, whose loopback needs `ip`. */
export function ipMissing(): string | undefined {
  return isOnPath('ip') ? undefined : 'there is no `ip` on the PATH';
}

/** Returns a message if Chromium is not installed, else undefined. */
export function chromiumMissing(): string | undefined {
  return findChromium() ? undefined : 'there is no Chromium on the PATH, nor in CHROMIUM_PATH';
}
