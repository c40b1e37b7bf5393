/** Finds the code that may use the rooms, but has no IR: templates, quoted code, and files with a syntax error. */

import { textOf } from '../../../../elixir/facts';
import { withBlankProse } from '../../../../elixir/tokens';
import type { Conflict } from '../../../../lint/rule';
import { nodeLocalCallPattern } from '../../../../project/manifests';
import type { ProjectFacts } from '../../../../project/project';
import { wordOf } from '../../analysis/rooms/registry-uses';
import type { Rooms } from '../../analysis/rooms/rooms';
import { productionFilesWith } from '../../analysis/rooms/server-code';
import { inlineTemplatesIn } from '../../analysis/rooms/templates';

const localPidCalls = String.raw`Process\.(?:alive\?|info|read_timer)`;

export function unreadCodeConflicts({ code, templates }: ProjectFacts, { registry, supervisors, near }: Rooms): readonly Conflict[] {
  const names = [registry, ...supervisors].map((name) => wordOf(name).replace(/\W/g, '\\$&')).join('|');
  const named = String.raw`\b(?:Registry(?:\.\w+[?!]?\(|,\s*\{)|\w*Supervisor\.\w+\()\s*(?:[\w.:]*\b(?:${names})\b|unquote\b|@)`;
  // A component or a `use` may get the values of a room without naming it.
  const anywhere = String.raw`${named}|\b${localPidCalls}`;
  const conflictsIn = ({ path, start, text }: { path: string; start: number; text: string }, pattern: string, what: string) =>
    [...text.matchAll(new RegExp(pattern, 'g'))].map(({ 0: match, index }) => ({
      path,
      range: { start: start + index, end: start + index + match.length },
      message: `The edit cannot follow ${what}: check that this works for a process on another node, or call the cluster registry.`,
    }));
  const files = [...templates].map(([path, text]) => ({ path, start: 0, text }));
  const inTemplates = [...files, ...code.gather([nodeLocalCallPattern], inlineTemplatesIn)].flatMap((template) => {
    const stem = template.path.replace(/(?:_html)?\/[^/]*\.html\.\w+$|\.html\.\w+$/, '');
    const isNear = [...near].some((path) => path.startsWith(stem));
    return conflictsIn(template, `${anywhere}|monotonic_time${isNear ? '|:ets\\.\\w+' : ''}`, 'a template');
  });
  const inCode = productionFilesWith(code, new RegExp(String.raw`\b(?:Registry|${names})\b|${localPidCalls}`)).flatMap((file) => {
    const { path, errorAt = file.tooDeepAt ?? (file.broken ? 0 : undefined) } = file;
    if (errorAt !== undefined)
      return {
        path,
        range: { start: errorAt, end: errorAt },
        message: 'Correct this file first: it may use the registry, and the edit cannot read all of it.',
      };
    const quotes = file.exprs.filter(({ kind }) => kind === 'quote');
    return quotes.flatMap(({ range }) =>
      conflictsIn({ path, start: range.start, text: withBlankProse(textOf(file, range)) }, anywhere, 'a `quote`'),
    );
  });
  return [...inTemplates, ...inCode];
}
