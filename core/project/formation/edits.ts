/** Edits of deployment files, in whichever style they are written. Undefined stands for an edit that cannot be made. */

import { type Label, labelOf } from '../../text/labels';
import type { Place, Range } from '../../text/positions';
import { isInProduction } from '../environment';
import { at, type Data, itemsAt, textAt } from '../platforms/documents';
import { literalOf, type Variable } from '../platforms/values';
import type { Option } from './discovery-sites';
import type { Edit, Remedy, Subject } from './problem';

export type Edits = readonly (Edit | undefined)[];

type Files = Pick<Subject, 'project'>;

/** Nothing if one of the edits cannot be made. */
export const remedy = (label: Label | string, edits: Edits): readonly Remedy[] =>
  edits.length > 0 && edits.every((edit) => edit !== undefined) ? [{ ...labelOf(label), edits }] : [];

export const insertion = (path: string, offset: number, newText: string): Edit => ({
  path,
  range: { start: offset, end: offset },
  newText,
});

export const appending = ({ path, text }: { readonly path: string; readonly text: string }, newText: string): Edit =>
  insertion(path, text.trimEnd().length, newText);

export const textIn = ({ project }: Files, { path, range }: Place): string => project.textOf(path)?.slice(range.start, range.end) ?? '';

/** The first match in a place. A group is the end of the match, and the result is only that part. */
export function matchIn(subject: Files, place: Place, pattern: RegExp | string): Place | undefined {
  const text = textIn(subject, place);
  const match = typeof pattern === 'string' ? Object.assign([pattern], { index: text.indexOf(pattern) }) : pattern.exec(text);
  if (!match || match.index < 0) return undefined;
  const end = place.range.start + match.index + (match[0]?.length ?? 0);
  return { path: place.path, range: { start: end - (match.at(-1)?.length ?? 0), end } };
}

export const wholeFile = ({ project }: Files, path: string): Place => ({
  path,
  range: { start: 0, end: project.textOf(path)?.length ?? 0 },
});

/** Where the value of a variable is written, also inside a start command. */
export function valuePlace(subject: Files, name: string, variable: Variable | undefined): Place | undefined {
  if (!variable) return undefined;
  const { place, valueRange } = variable;
  if (valueRange) return { path: place.path, range: valueRange };
  // A value that a branch of a script assigns is only one of several.
  if (variable.value.some((part) => typeof part !== 'string' && part.options)) return undefined;
  const start = matchIn(subject, place, `${name}=`)?.range.end;
  const rest = start === undefined ? undefined : { path: place.path, range: { start, end: place.range.end } };
  return rest && matchIn(subject, rest, /^\\?["']?((?:\$\([^)]{0,200}\)|[^\s;"'\\]){1,500})/);
}

/** The text between the start of its line and an offset. */
export function marginAt({ project }: Files, path: string, offset: number): string {
  const text = project.textOf(path) ?? '';
  return text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset);
}

export type Yaml = string | boolean | readonly Yaml[] | { readonly [key: string]: Yaml };

const scalarOf = (text: string): string =>
  /^[a-z][\w.@$()/-]*$/i.test(text) && !/^(?:true|false|yes|no|on|off|null|y|n)$/i.test(text) ? text : JSON.stringify(text);

function blockOf(value: Exclude<Yaml, string | boolean>): readonly string[] {
  return Object.entries(value).flatMap(([key, item]) => {
    if (typeof item !== 'object') return `${Array.isArray(value) ? '-' : `${key}:`} ${typeof item === 'string' ? scalarOf(item) : item}`;
    const lines = blockOf(item);
    return Array.isArray(value)
      ? lines.map((line, i) => `${i === 0 ? '-' : ' '} ${line}`)
      : [`${key}:`, ...lines.map((line) => `  ${line}`)];
  });
}

/** Adds entries at the start of a mapping, or items at the start of a list. */
export function prepending(subject: Files, data: Data | undefined, added: Exclude<Yaml, string | boolean>): Edit | undefined {
  if (!data) return undefined;
  const { path, range } = data.place;
  const written = textIn(subject, data.place);
  if (/^(?:\[|\{(?!\{))/.test(written)) {
    const isEmpty = (data.items?.length ?? data.entries?.size) === 0;
    return insertion(path, range.start + 1, JSON.stringify(added).slice(1, -1) + (isEmpty ? '' : ', '));
  }
  const margin = marginAt(subject, path, range.start);
  if (!/^[ -]*$/.test(margin) || !(data.items ? /^-\s/ : /^["'\w<]/).test(written)) return undefined;
  const lines = blockOf(added).map((line) => `${line}\n${' '.repeat(margin.length)}`);
  return insertion(path, range.start, lines.join(''));
}

/** Replaces a mapping. */
export function replacingMapping(subject: Files, data: Data | undefined, entries: Readonly<Record<string, string>>): Edit | undefined {
  if (!data || textIn(subject, data.place).includes('{{')) return undefined;
  const margin = marginAt(subject, data.place.path, data.place.range.start);
  return { ...data.place, newText: /^ +$/.test(margin) ? blockOf(entries).join(`\n${margin}`) : JSON.stringify(entries) };
}

/** Adds entries at the top of a container's `env`, so that the other entries can use them. */
export function addingToPod(subject: Files, container: Data, entries: readonly Yaml[]): Edit | undefined {
  const key = container.keys?.get('env');
  if (!key) return prepending(subject, container, { env: entries });
  const following = textIn(subject, { path: key.path, range: { start: key.range.end, end: key.range.end + 400 } });
  if (!/^:\s*\{\{/.test(following)) return prepending(subject, at(container, 'env'), entries);
  // A template writes the first entry.
  const [, width, spaces] = /indent (\d{1,2})\b|\n( {1,99})- /.exec(following) ?? [];
  const margin = width === undefined ? spaces : ' '.repeat(Number(width));
  if (margin === undefined) return undefined;
  const lines = blockOf(entries).map((line) => `\n${margin}${line}`);
  return insertion(key.path, key.range.end + 1, lines.join(''));
}

export const hasPodVariable = (container: Data, name: string): boolean =>
  itemsAt(container, 'env').some((item) => textAt(item, 'name') === name);

/** Gives an option of discovery another value, where that value comes from: a literal, a variable of the deployment or a setting. */
export function rewriting(subject: Subject, option: Option, old: string, value: string): Edit | undefined {
  const { project, node } = subject;
  const quoted = (path: string, range: Range): Edit => ({ path, range, newText: `"${value}"` });
  if (option.literal) return quoted(option.path, option.literal);
  const references = option.value.filter((part) => typeof part !== 'string');
  const keys = references.map(({ setting }) => setting?.[1]);
  const settings = project.config.filter((entry) => keys.includes(entry.keys.at(-1)) && isInProduction(entry));
  const sources = [option, ...settings.reverse()];
  for (const name of sources.flatMap((source) => textIn(subject, source).match(/(?<=")[A-Z]\w{0,99}(?=")/g) ?? [])) {
    const variable = node.start.variable(name);
    const place = variable && literalOf(variable.value) === old ? valuePlace(subject, name, variable) : undefined;
    if (place) return { ...place, newText: value };
  }
  const [literal] = sources.flatMap((source) => matchIn(subject, source, `"${old}"`) ?? []);
  const place = literal ?? matchIn(subject, settings[0] ?? option, /^:?\w+[:,]\s+(\S[\s\S]*)/);
  return place && quoted(place.path, place.range);
}
