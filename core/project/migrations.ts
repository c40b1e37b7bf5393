/** Detects when a deployment runs database migrations: at the start of every instance, or once per deploy. */

import type { Place } from '../text/positions';
import { isDevOrSamplePath } from './manifests';
import type { TextFile } from './text-files';

export interface MigrationsOfDeployment {
  /** Commands that migrate and then start the node. */
  readonly atStart: readonly Place[];
  /**
   * Whether migrations appear to run once per deploy: `fly.toml` has a release command, or a YAML file with a Kubernetes Job mentions
   * migrations.
   */
  readonly once: boolean;
}

export function migrationsOf(texts: readonly TextFile[]): MigrationsOfDeployment {
  const deployed = texts.filter(({ path }) => !isDevOrSamplePath(path.replace(helmTemplatesDir, '/')));
  const telling = deployed.filter(({ kind, text }) => kind === 'fly' || /migrat/i.test(text));
  const scripts = telling.filter(({ kind }) => kind === 'script' || kind === 'shell');
  const atStart = deployed.flatMap(({ path, text, kind, facts }): readonly Place[] => {
    if (kind === 'yaml' && /migrat/i.test(text))
      return nonCommentLines(path, text).filter(({ line }) => migrateThenStartPattern.test(line));
    return facts.commands.flatMap(({ words, range }): readonly Place[] => {
      if (migrateThenStartPattern.test(words.join(' '))) return [{ path, range }];
      const script = scripts.find((each) => words.some((word) => fileNameOf(word) === fileNameOf(each.path).replace(/\.eex$/, '')));
      const first = script && nonCommentLines(script.path, script.text).find(({ line }) => migrateCommandPattern.test(line));
      return first ? [first] : [];
    });
  });
  const once = telling.some(
    ({ kind, text }) =>
      (kind === 'fly' && /^[^#\r\n]{0,500}\brelease_command["']?[ \t]*=/m.test(text)) ||
      (kind === 'yaml' && /^[ \t]*kind:[ \t]*["']?Job\b/m.test(text)),
  );
  return { atStart: atStart.map(({ path, range }) => ({ path, range })), once };
}

/** Matches Helm's `templates/` folder, which holds real manifests despite its name. */
const helmTemplatesDir = /\/templates\/(?=[^/]+$)/;

/** Matches a command that migrates and then starts the node, such as `bin/migrate && bin/server`. */
const migrateThenStartPattern = /\bbin\/[^\n]{0,200}migrat[^\n]{0,100}(?:&&|;)\s*(?:exec\s+)?\S*bin\/\S+/i;
const migrateCommandPattern = /\bbin\/\S*\s+(?:eval|rpc|command)\b.*migrat|\bbin\/migrate\b|\becto\.migrate\b/i;

const fileNameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/** Returns the lines that are neither blank nor comments, with their locations. */
function nonCommentLines(path: string, text: string): readonly (Place & { readonly line: string })[] {
  return [...text.matchAll(/^[ \t]*([^\s#][^\r\n]{0,2000})/gm)].map((match) => {
    const [whole, line = ''] = match;
    const end = match.index + whole.length;
    return { path, line, range: { start: end - line.length, end } };
  });
}
