/** What a deployment says about who runs the migrations of the database: every instance when it starts, or somebody once. */

import type { Place } from '../text/positions';
import { isForTrial } from './manifests';
import type { TextFile } from './text-files';

export interface MigrationsOfDeployment {
  /** Commands that migrate and then start the node. */
  readonly atStart: readonly Place[];
  /** A release command or a job does it, once for each deployment. */
  readonly once: boolean;
}

export function migrationsOf(texts: readonly TextFile[]): MigrationsOfDeployment {
  const deployed = texts.filter(({ path }) => !isForTrial(path.replace(chart, '/')));
  const telling = deployed.filter(({ kind, text }) => kind === 'fly' || /migrat/i.test(text));
  const scripts = telling.filter(({ kind }) => kind === 'script' || kind === 'shell');
  const atStart = deployed.flatMap(({ path, text, kind, facts }): readonly Place[] => {
    if (kind === 'yaml' && /migrat/i.test(text)) return lines(path, text).filter(({ line }) => inOneLine.test(line));
    return facts.commands.flatMap(({ words, range }): readonly Place[] => {
      if (inOneLine.test(words.join(' '))) return [{ path, range }];
      const script = scripts.find((each) => words.some((word) => nameOf(word) === nameOf(each.path).replace(/\.eex$/, '')));
      const first = script && lines(script.path, script.text).find(({ line }) => migrating.test(line));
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

/** Where Helm keeps its manifests. */
const chart = /\/templates\/(?=[^/]+$)/;

/** `bin/shop eval "Shop.Release.migrate()" && bin/shop start`, `bin/migrate && bin/server`. */
const inOneLine = /\bbin\/[^\n]{0,200}migrat[^\n]{0,100}(?:&&|;)\s*(?:exec\s+)?\S*bin\/\S+/i;
const migrating = /\bbin\/\S*\s+(?:eval|rpc|command)\b.*migrat|\bbin\/migrate\b|\becto\.migrate\b/i;

const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/** The lines that are no comments. */
function lines(path: string, text: string): readonly (Place & { readonly line: string })[] {
  return [...text.matchAll(/^[ \t]*([^\s#][^\r\n]{0,2000})/gm)].map((match) => {
    const [whole, line = ''] = match;
    const end = match.index + whole.length;
    return { path, line, range: { start: end - line.length, end } };
  });
}
