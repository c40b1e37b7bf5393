/** The editor's settings `netsplit.*`, per resource. */
import type { Connection } from 'vscode-languageserver';
import type { Level, Profile } from '../../../core/lint/configuration';
import type { Rule } from '../../../core/lint/rule';
import { unknownRuleWarning } from '../../../core/lint/rule-ids';

const scopes = ['off', 'project', 'open', 'all'] as const;

export interface Settings {
  readonly enable: boolean;
  /** When a document is linted: with every change, or when it is opened and saved. */
  readonly run: 'onType' | 'onSave';
  /** A profile in `.netsplit.json` takes precedence. */
  readonly profile: Profile;
  /**
   * Maps a rule id to a severity or `off`. `.netsplit.json` takes precedence, so that a team gets the same findings in every editor and in
   * CI.
   */
  readonly rules: ReadonlyMap<string, Level>;
  /** Shows the findings that the baseline of `.netsplit.json` would hide. */
  readonly showBaseline: boolean;
  /**
   * Which closed files to lint: none (`off`), those in projects with an open file (`open`), or all.
   * `project` covers the projects in which a file was opened, and lists only errors and warnings.
   */
  readonly workspaceDiagnostics: (typeof scopes)[number];
  /** Projects with more files get no project-wide analysis. Also limits how many files are linted in the background. */
  readonly maxFiles: number;
}

const defaults: Settings = {
  enable: true,
  run: 'onType',
  profile: 'default',
  rules: new Map(),
  showBaseline: false,
  workspaceDiagnostics: 'project',
  maxFiles: 20_000,
};

const levels: ReadonlySet<unknown> = new Set<Level>(['error', 'warning', 'info', 'hint', 'off']);

/** Parses the `netsplit` settings section. Invalid values fall back to their defaults. */
export function parseSettings(section: unknown): Settings {
  if (typeof section !== 'object' || section === null) return defaults;
  const { enable, run, profile, rules, showBaseline, workspaceDiagnostics, maxFiles } = section as Record<string, unknown>;
  return {
    enable: typeof enable === 'boolean' ? enable : defaults.enable,
    run: run === 'onSave' ? 'onSave' : defaults.run,
    profile: profile === 'strict' ? 'strict' : defaults.profile,
    rules: new Map(
      Object.entries(typeof rules === 'object' && rules !== null ? rules : {}).filter((entry): entry is [string, Level] =>
        levels.has(entry[1]),
      ),
    ),
    showBaseline: showBaseline === true,
    workspaceDiagnostics: scopes.find((scope) => scope === workspaceDiagnostics) ?? defaults.workspaceDiagnostics,
    maxFiles: typeof maxFiles === 'number' && maxFiles >= 0 ? maxFiles : defaults.maxFiles,
  };
}

export interface SettingsSource {
  /** Returns the settings of a document or folder, or of the window if `uri` is omitted. */
  of(uri?: string): Promise<Settings>;
  /** Handles `workspace/didChangeConfiguration`. `pushed` is the notification's `settings` value. */
  changed(pushed: unknown): void;
}

/** Fetches settings with `workspace/configuration`, and caches them per resource. */
export function pulledSettings(connection: Connection): SettingsSource {
  const cache = new Map<string | undefined, Promise<Settings>>();
  return {
    of(uri) {
      let settings = cache.get(uri);
      if (!settings) {
        settings = connection.workspace
          .getConfiguration(uri === undefined ? { section: 'netsplit' } : { section: 'netsplit', scopeUri: uri })
          .then(parseSettings, (error: unknown) => {
            connection.console.warn(`Using default settings for ${uri ?? 'the window'}, because the client sent none: ${error}`);
            return defaults;
          });
        cache.set(uri, settings);
      }
      return settings;
    },
    changed: () => cache.clear(),
  };
}

/**
 * For clients without `workspace/configuration`: uses the settings from `initializationOptions`, then from the latest change notification.
 */
export function pushedSettings(initial: unknown): SettingsSource {
  let settings = parseSettings(initial);
  return {
    of: async () => settings,
    changed(pushed) {
      const section = typeof pushed === 'object' && pushed !== null && 'netsplit' in pushed ? pushed.netsplit : undefined;
      if (section !== undefined) settings = parseSettings(section);
    },
  };
}

/** Logs a warning, once, for each id in `netsplit.rules` that names no rule. */
export function withUnknownRulesLogged(source: SettingsSource, rules: readonly Rule[], connection: Connection): SettingsSource {
  const checked = new Set<string>();
  return {
    ...source,
    async of(uri) {
      const settings = await source.of(uri);
      for (const id of settings.rules.keys()) {
        const warning = !checked.has(id) && unknownRuleWarning(id, rules);
        if (warning) connection.console.warn(`netsplit.rules: ${warning}`);
        checked.add(id);
      }
      return settings;
    },
  };
}
