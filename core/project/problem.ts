/** Reports parse errors in a project's non-Elixir files. */
import type { ReadProblem } from '../text/problem';
import { type TextFile, textFileOf } from './text-files';

/** Returns the parse error of the file at a project-relative path. Ignores YAML that belongs to other tools, and files whose path marks them as templates. */
export function manifestProblemOf(path: string, text: string): ReadProblem | undefined {
  const file = textFileOf(path, text);
  if (!file?.facts.error) return undefined;
  const { error } = file.facts;
  if (file.kind === 'yaml' && !deploymentKeys.test(text) && !/compose[^/]*$/i.test(path)) return undefined;
  if (!isTemplate(file)) return error;
  // A chart's templates are rendered before they are read. Nothing renders the others.
  const isUnread = (file.kind === 'yaml' || file.kind === 'fly') && !/(?:^|\/)templates\//.test(path) && !templateNamePattern.test(path);
  return isUnread ? { ...error, cause: 'it cannot be parsed before its template is filled in' } : undefined;
}

const templateNamePattern = /\.(?:eex|erb|j2|jinja2?|tpl|tmpl|template|in)(?:\.|$)/i;

const deploymentKeys = /^["']?(?:apiVersion|kind|services)["']?\s*:/m;

function isTemplate({ path, text, kind }: TextFile): boolean {
  if (kind === 'lock') return false;
  if (templateNamePattern.test(path)) return true;
  // Matches Go template, Jinja, EEx and ERB tags, or an `envsubst` variable at the start of a line or as a bare TOML value.
  return /\{\{|\{%|<%|^[ \t]*(?:\$[{(A-Z]|%\{)/m.test(text) || (kind === 'fly' && /=[ \t]*\$/.test(text));
}
