/** Creates isolated VS Code profiles with prompts, recommendations and network features turned off. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Profile } from './server';

export type Settings = Readonly<Record<string, unknown>>;

/** Turns off prompts, updates, telemetry and animations. */
export const quietSettings: Settings = {
  'chat.commandCenter.enabled': false,
  'chat.disableAIFeatures': true,
  'editor.accessibilitySupport': 'off',
  'editor.cursorBlinking': 'solid',
  'editor.minimap.enabled': false,
  'extensions.autoCheckUpdates': false,
  'extensions.autoUpdate': false,
  'extensions.ignoreRecommendations': true,
  'files.autoSave': 'off',
  'http.systemCertificates': false,
  'netsplit.offerReview': false,
  'remote.autoForwardPorts': false,
  'security.workspace.trust.enabled': false,
  'telemetry.telemetryLevel': 'off',
  // Runs read the variables of the default shell, which must report its prompt.
  'terminal.integrated.defaultProfile.linux': 'bash',
  'update.mode': 'none',
  'window.confirmBeforeClose': 'never',
  'workbench.enableExperiments': false,
  // A webview takes the focus some time after it is shown, when the palette may be open already.
  'workbench.quickOpen.closeOnFocusLost': false,
  'workbench.reduceMotion': 'on',
  'workbench.secondarySideBar.defaultVisibility': 'hidden',
  'workbench.startupEditor': 'none',
  'workbench.tips.enabled': false,
};

/** Makes the folders of a profile below `folder`. */
export function createProfile(folder: string, settings: Settings = {}): Profile {
  const profile = { userData: path.join(folder, 'user-data'), extensions: path.join(folder, 'extensions') };
  mkdirSync(profile.extensions, { recursive: true });
  writeSettings(profile, settings);
  return profile;
}

/** Replaces the user settings with `settings` on top of `quietSettings`. A running VS Code does not notice that. */
export function writeSettings({ userData }: Profile, settings: Settings): void {
  const file = path.join(userData, 'User/settings.json');
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ ...quietSettings, ...settings }, null, 2));
}
