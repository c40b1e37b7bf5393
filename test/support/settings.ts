/** The VS Code settings that the manifest declares. */
import { readFileSync } from 'node:fs';

interface Setting {
  readonly order?: number;
  readonly scope?: string;
  readonly default?: unknown;
  readonly markdownDescription?: string;
}

type Settings = Readonly<Record<string, Setting>>;

export const settingGroups: readonly { readonly order?: number; readonly properties: Settings }[] = JSON.parse(
  readFileSync('package.json', 'utf8'),
).contributes.configuration;

/** The settings of all groups, by id. */
export const declaredSettings: Settings = Object.fromEntries(settingGroups.flatMap(({ properties }) => Object.entries(properties)));
