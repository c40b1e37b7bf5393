/** Edits of `.netsplit.json` that keep its comments, layout and line ends. */
import { findNodeAtLocation, type Node, type ParseError, parseTree } from 'jsonc-parser';
import { jsonDepthErrorIn } from '../text/data-limits';
import { applyEdits, indentationAt, lineEnding, minimalEditBetween, type TextEdit } from '../text/positions';
import type { ConfigurationChange } from './protocol';

type Path = readonly [string, ...string[]];

/** Returns the edits that apply `change`, or undefined if the JSON is too broken to edit. Pass an empty `text` for a new file. */
export function configurationEdits(text: string, change: ConfigurationChange): readonly TextEdit[] | undefined {
  if ('baseline' in change) return settingEdits(text, ['baseline'], change.baseline);
  if ('cluster' in change) return settingEdits(text, ['cluster'], change.cluster);
  let changed = text;
  for (const id of change.disable) {
    const edits = settingEdits(changed, ['rules', id], 'off');
    if (!edits) return undefined;
    changed = applyEdits(changed, edits);
  }
  return [minimalEditBetween(text, changed)];
}

function settingEdits(text: string, path: Path, value: unknown): readonly TextEdit[] | undefined {
  if (text === '') return [insertion(0, `${JSON.stringify(nestUnderPath(path, value), null, 2)}\n`)];
  if (jsonDepthErrorIn(text)) return undefined;
  const errors: ParseError[] = [];
  const root = parseTree(text, errors, { allowTrailingComma: true });
  const edit = root && errors.length === 0 ? setValue(text, root, path, value) : undefined;
  if (!root || !edit) return undefined;
  // An override that names the rule would keep it on for its files.
  const overrides = findNodeAtLocation(root, ['overrides'])?.children ?? [];
  const overriding = overrides.flatMap((override) => findNodeAtLocation(override, [...path]) ?? []);
  return [edit, ...overriding.map((node) => replacement(node, value))].sort((a, b) => a.range.start - b.range.start);
}

/** The path of the baseline that a configuration names. */
export function baselineIn(text: string): string | undefined {
  const root = jsonDepthErrorIn(text) ? undefined : parseTree(text);
  const node = root && findNodeAtLocation(root, ['baseline']);
  return node?.type === 'string' ? node.value : undefined;
}

function setValue(text: string, node: Node, [key, ...rest]: readonly string[], value: unknown): TextEdit | undefined {
  if (key === undefined) return replacement(node, value);
  if (node.type !== 'object') return undefined;
  const child = findNodeAtLocation(node, [key]);
  return child ? setValue(text, child, rest, value) : addProperty(text, node, key, nestUnderPath(rest, value));
}

/**
 * Inserts a property at the start of the object, after any `$schema`. jsonc-parser's `modify` would move comments to other properties, and
 * reformat their lines.
 */
function addProperty(text: string, object: Node, key: string, value: unknown): TextEdit {
  const properties = object.children ?? [];
  const comma = properties.length > 0 ? ',' : '';
  const unit = /^[ \t]+(?=")/m.exec(text)?.[0] ?? '  ';
  const newLine = lineEnding(text) + indentationAt(text, object.offset);
  const property = `\n${JSON.stringify(key)}: ${JSON.stringify(value, null, unit)}${comma}`;
  const lines = property.replaceAll('\n', newLine + unit);
  const [opening = '{'] = /^\{\s*"\$schema"\s*:\s*"[^"\\]*",/.exec(text.slice(object.offset)) ?? [];
  const start = object.offset + opening.length;
  const [restOfLine] = /^[ \t]*(?:\/\/[^\r\n]*)?(?=[\r\n])/.exec(text.slice(start)) ?? [];
  if (restOfLine !== undefined) return insertion(start + restOfLine.length, lines);
  return insertion(start, properties.length === 0 ? lines + newLine : property.replace(/\n\s*/g, ' '));
}

const nestUnderPath = (path: readonly string[], value: unknown): unknown => path.reduceRight((inner, key) => ({ [key]: inner }), value);

const insertion = (at: number, newText: string): TextEdit => ({ range: { start: at, end: at }, newText });

const replacement = ({ offset, length }: Node, value: unknown): TextEdit => ({
  range: { start: offset, end: offset + length },
  newText: JSON.stringify(value),
});
