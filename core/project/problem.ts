/** Reports parse errors in a project's non-Elixir files. */
import type { ReadProblem } from '../text/problem';
import { type TextFile, textFileOf } from './text-files';

/** Returns the parse error of the file at a project-relative path. Ignores templates, and YAML that belongs to other tools. */
export function manifestProblemOf(path: string, text: string): ReadProblem | undefined {
  const file = textFileOf(path, text);
  if (!file?.facts.error || isTemplate(file)) return undefined;
  return file.kind !== 'yaml' || deploymentKeys.test(text) || /compose[^/]*$/i.test(path) ? file.facts.error : undefined;
}

const deploymentKeys = /^["']?(?:apiVersion|kind|services)["']?\s*:/m;

function isTemplate({ path, text, kind }: TextFile): boolean {
  if (kind === 'lock') return false;
  if (/\.(?:eex|erb|j2|jinja2?|tpl|tmpl|template|in)(?:\.|$)/i.test(path)) return true;
  // Matches Go template, Jinja, EEx and ERB tags, or an `envsubst` variable at the start of a line or as a bare TOML value.
  return /\{\{|\{%|<%|^[ \t]*(?:\$[{(A-Z]|%\{)/m.test(text) || (kind === 'fly' && /=[ \t]*\$/.test(text));
}
